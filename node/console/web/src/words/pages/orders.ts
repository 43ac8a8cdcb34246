import type { Words } from '..'

// Texts for standing orders: blocks, isolations and suppressions, and what they achieve at each site.
export default {
  orders: {
    total: ['共 {n} 条指令', 'Orders: {n}'],
    total_active: ['{n} 条指令尚未结束', 'Orders that have not ended: {n}'],
    with_ended: ['含已结束', 'Include ended'],
    find: ['完整的 IP 地址或主机名', 'Whole address or host name'],
    none: ['当前没有封禁、隔离或抑制指令', 'No order blocks, isolates or suppresses'],
    none_help: [
      '在告警、主机页面或本页下达的指令都列在这里。封禁名单见“策略”。',
      'Orders given on an alert, on a host or here appear in this list. Block lists are under Policies.',
    ],
    gone: ['该指令已结束或不存在。', 'This order has ended, or does not exist.'],
    direct: ['直接下达给设备或主机代理', 'Given straight to a device or an agent'],
    from_alert: ['处置告警时下达', 'Given on an alert'],
    about_address: ['{address} 的详情', 'About {address}'],
    by_site: ['各站点执行情况', 'At each site'],
    ends: ['{time} 到期', 'Ends {time}'],
    ended: ['{time} 结束', 'Ended {time}'],
    end_unconfirmed: ['{sites}尚未确认解除', 'Its end is not yet confirmed by {sites}'],
    ask_owner: ['如需延长或解除，请联系{site}', 'Ask {site} to extend or lift it'],
    more_notices: ['另有 {n} 条提示，详见“联动处置”', '{n} more: see Response'],
    blocked: ['已封禁', 'Blocked'],
    blocks: ['封禁情况', 'Blocks'],
    column: {
      scope: ['范围 / 下达者', 'Scope / by'],
      end: ['期限', 'End'],
      actions: ['操作', 'Actions'],
    },
    action: {
      all: ['全部动作', 'All actions'],
      block: ['封禁', 'Block'],
      isolate: ['隔离', 'Isolate'],
      suppress: ['抑制', 'Suppress'],
    },
    noun: {
      block: ['封禁', 'block'],
      isolate: ['隔离', 'isolation'],
      suppress: ['抑制', 'suppression'],
    },
    state: {
      in_force: ['已生效', 'In force'],
      partial: ['部分生效', 'Partly in force'],
      pending: ['下发中', 'On its way'],
      failed: ['执行失败', 'Failed'],
      unconfirmed: ['未确认', 'Not confirmed'],
      unused: ['不执行', 'Declined'],
      lifting: ['解除中', 'Being lifted'],
      lifted: ['已解除', 'Lifted'],
      expired: ['已到期', 'Expired'],
    },
    tally: {
      wanted: ['应生效 {n} 个站点', '{n} sites wanted'],
      in_force: ['已生效 {n}', '{n} in force'],
      pending: ['下发中 {n}', '{n} on its way'],
      declined: ['不执行 {n}', '{n} declined'],
      refused: ['执行失败 {n}', '{n} refused'],
      unconfirmed: ['未确认 {n}', '{n} not confirmed'],
    },
    place: {
      kind: {
        node: ['节点 {name} 的防火墙', 'Firewall of node {name}'],
        agent: ['主机代理 {name}', 'Agent {name}'],
        device: ['设备 {name}', 'Device {name}'],
      },
      state: {
        in_force: ['生效至 {time}', 'Until {time}'],
        pending: ['执行中', 'Under way'],
        failed: ['失败', 'Failed'],
        unconfirmed: ['未确认', 'Unconfirmed'],
        unused: ['未使用', 'Not used'],
      },
    },
    scope: {
      subtree: ['{site}及全部下级', '{site} and all below'],
      alone: ['仅{site}本级', '{site} alone'],
      choose: ['请选择站点', 'Choose a site'],
      add: ['添加站点', 'Add a site'],
      remove: ['移除', 'Remove'],
    },
    field: {
      action: ['动作', 'Action'],
      target: {
        block: ['IP 地址', 'IP address'],
        isolate: ['IP 地址或主机名', 'IP address or host name'],
      },
      scope: ['执行站点', 'Sites'],
      duration: ['时长', 'Duration'],
      from_now: ['时长（从现在起算）', 'Duration, from now'],
      reason: ['理由', 'Reason'],
      optional_reason: ['理由（选填）', 'Reason (optional)'],
    },
    give: ['下达指令', 'Give an order'],
    ask: {
      block: ['封禁 {target}？', 'Block {target}?'],
      isolate: ['隔离主机 {target}？', 'Isolate the host {target}?'],
    },
    effect: {
      block: [
        '站点按自己的封禁方式拦截该地址。到期自动解除，也可随时延长或解除。',
        'Each site blocks the address by its own method. The order ends by itself, and you can extend or lift it.',
      ],
      isolate: [
        '所在站点将通过防火墙、联动设备和主机代理隔离该主机，其业务会中断。到期自动解除，也可随时延长或解除。',
        "The site's firewall, devices and agent cut the host off, which interrupts its services. You can extend or lift the order.",
      ],
    },
    given: {
      block: ['已下令封禁 {target}，{duration}', 'Ordered a block of {target} for {duration}'],
      isolate: ['已下令隔离 {target}，{duration}', 'Ordered the isolation of {target} for {duration}'],
    },
    attacked_host: ['攻击了 {name}', 'It attacked {name}'],
    extend: {
      button: ['延长', 'Extend'],
      title: ['延长对 {target} 的{order}', 'Extend the {order} of {target}'],
      confirm: ['延长{order}', 'Extend the {order}'],
      done: ['已延长对 {target} 的{order}', 'Extended the {order} of {target}'],
    },
    lift: {
      button: ['解除', 'Lift'],
      title: ['解除对 {target} 的{order}？', 'Lift the {order} of {target}?'],
      confirm: ['解除{order}', 'Lift the {order}'],
      done: ['已下令解除对 {target} 的{order}', 'Ordered the end of the {order} of {target}'],
      effect: {
        block: ['本指令将不再拦截该地址。', 'This order will no longer stop the address.'],
        isolate: [
          '主机将恢复联网，请先确认威胁已清除。',
          'The host will be back on the network. Make sure that it is clean.',
        ],
        suppress: ['同类行为将重新产生告警。', 'Such activity will raise alerts again.'],
      },
    },
    release: {
      button: ['解除隔离', 'Lift the isolation'],
      offer: ['同时解除对 {name} 的隔离', 'Also lift the isolation of {name}'],
      help: ['不勾选则保持隔离，直至到期或另行解除。', 'Otherwise it stays cut off until its order ends or is lifted.'],
      done: ['已下令解除隔离', 'the end of the isolation is ordered'],
      failed: ['隔离尚未解除。{why}', 'The isolation is not lifted. {why}'],
      still_isolated: ['仍在隔离', 'Still isolated'],
      incident_closed: [
        '事件已结案，但隔离尚未解除。',
        'The incident is closed, but an isolation has not been lifted.',
      ],
    },
    more_hosts: [
      '此处只查询前 {n} 台主机，查看全部隔离指令',
      'Only the first {n} hosts count here. See all isolations',
    ],
    history: {
      title: ['指令记录', 'History'],
      give: ['下令{order}，至 {until}', 'Ordered the {order} until {until}'],
      extend: ['延长{order}，至 {until}', 'Extended the {order} until {until}'],
      lift: ['解除{order}', 'Lifted the {order}'],
      expire: ['{order}到期', 'The {order} expired'],
    },
  },
} satisfies Words
