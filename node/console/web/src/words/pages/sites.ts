import type { Words } from '..'

// Texts for the Sites page and other views of the site tree; a site is the installation of one province, city or
// county, and forwards its records to its parent. Each text is a pair: Chinese, then English.
export default {
  // Keyed by tier: 0 is a province, 1 a city, 2 a county and 3 anything lower.
  tier: {
    platform_name: {
      '0': ['省平台', 'Province'],
      '1': ['市平台', 'City'],
      '2': ['县区平台', 'County'],
      '3': ['上级', 'Parent'],
    },
    online: {
      cities: ['{n}/{of} 地市在线', '{n}/{of} cities online'],
      counties: ['{n}/{of} 县区在线', '{n}/{of} counties online'],
      sites: ['{n}/{of} 下级在线', '{n}/{of} online'],
    },
  },
  // The status of a site's link to its parent: `well` is online, `behind` has a backlog, and `none` has never
  // connected.
  link_status: {
    well: ['在线', 'online'],
    offline: ['失联 {time}', 'offline {time}'],
    behind: ['待上报 {n}', '{n} pending'],
    none: ['从未连接', 'never connected'],
    unknown: ['未知 {time}', 'unknown {time}'],
    clock_skew: ['时钟不准', 'clock skew'],
  },
  tier_diagram: {
    delivered: ['已上报 {n}', '{n} delivered'],
    written: ['已写出 {n}', '{n} written'],
    produced: ['已存 {n} 条记录', '{n} in the ledger'],
    none_pending: ['已全部收到，无待上报记录', 'no records pending'],
    unknown_since: ['{at} 之后情况未知', 'status unknown since {at}'],
    reconnecting: ['正在自动重连', 'reconnecting automatically'],
    nodes: ['{n} 节点，主节点 {leader}', '1 node, {leader} | {n} nodes, leader {leader}'],
    rate: ['{n} 条/小时', '{n}/h'],
  },
  // What still works while the parent is unreachable, keyed by the API's names of health checks.
  offline_capabilities: {
    title: ['链路中断期间', 'While disconnected'],
    capture: ['检测', 'Detection'],
    enforcement: ['封禁', 'Blocking'],
    ledger: ['登录', 'Login'],
    disk: ['存储', 'Storage'],
    report: ['上报', 'Reports'],
    well: ['照常', 'Working'],
    needs_attention: ['需要检查', 'Needs attention'],
    by_phone: ['电话报告', 'By phone'],
    help: {
      capture: ['{n} 条特征规则，上级可能已有更新', '{n} signatures; the parent may have newer ones'],
      enforcement: ['本节点封禁 {n} 项', '{n} block entries on this node'],
      ledger: ['账号和处置记录都在本站', 'Accounts and actions are stored at this site'],
      disk: ['待上报记录存在本站记录库里', 'Pending records are stored in the ledger'],
      report: ['报告的时限不因断线而停', 'Reporting deadlines still apply during an outage'],
    },
  },
  // The table and map of child sites.
  places: {
    name: ['地区', 'Region'],
    link: ['链路', 'Link'],
    alerts_last_hour: ['过去 1 小时告警', 'Alerts, last hour'],
    critical: ['危急告警无人认领', 'critical, unassigned'],
  },
  // The check that produced = delivered + shed (dropped) + pending.
  reconciliation: {
    produced: ['产生', 'recorded'],
    delivered: ['已上报', 'delivered'],
    written: ['已写出', 'written'],
    shed: ['已丢弃', 'dropped'],
    pending: ['待上报', 'pending'],
    send_order: ['按送出的先后', 'in sending order'],
    total_to_this_site: ['累计，送到本级', 'total, to this site'],
    total_to_parent: ['累计，送到{site}', 'total, to the parent'],
    as_of: ['截至最后一次联系', 'as of last contact'],
    partly: ['累计，失联的截至最后联系', 'offline sites as of last contact'],
  },
  sites: {
    filter: ['名称或代码', 'Name or code'],
    child_count: ['{n} 个下级', 'child sites: {n}'],
    silent: ['{n} 个失联', '{n} offline'],
    unknown: ['本站之下没有 {code}', 'No site {code} under this site'],
    foreign: ['第三方平台', 'third-party platform'],
    probe: ['探针', 'probe'],
    drained: ['不再接收下级', 'not accepting child sites'],
    direct: ['必要时越级直报', 'bypasses its parent if needed'],
    clock_skew: ['{text}，请检查对时', '{text}: check NTP'],
    situation: ['查看态势', 'Situation'],
    more: ['更多操作', 'More actions'],
    // Keyed by link status (see `link_status`) or by the link's role; `hidden` is a site behind an offline parent.
    status_text: {
      top: [
        '最上级站点：下级的记录汇到这里，策略从这里下发。',
        'The top-level site. Records from child sites are collected here, and policies are issued from here.',
      ],
      self: [
        '本站。自己的和下级的记录都从这里送往上级。',
        'This site. It forwards its own records and those of child sites to the parent.',
      ],
      cut: [
        '{at} 起与上级断开。检测照常，记录复联后补传。',
        'Disconnected from the parent since {at}. Detection continues; records are sent on reconnecting.',
      ],
      well: ['{at} 起已连接{parent}，无积压。', 'Connected to {parent} since {at}, no backlog.'],
      behind: [
        '{at} 起已连接{parent}，积压正在补传，重要记录优先。',
        'Connected to {parent} since {at}. Sending the backlog, high-priority records first.',
      ],
      offline: [
        '{at} 起失联。下面是最后一次联系时的情况。',
        'Offline since {at}. The details below are as of last contact.',
      ],
      hidden: [
        '{at} 起情况未知：{parent}失联，这里随之不可见。',
        'Status unknown since {at} because {parent} is offline.',
      ],
      backup: [
        '无法连接{parent}，{at} 起改用备用上级{other}，恢复后自动切回。',
        'Cannot reach {parent}. Using backup parent {other} since {at}; it will switch back automatically.',
      ],
      direct: [
        '无法连接{parent}，{at} 起事件和高危告警直报{other}，其余留在当地。',
        'Cannot reach {parent}. Since {at}, cases and high-severity alerts go directly to {other}; other records are queued locally.',
      ],
      moving: [
        '正在改接到{other}，接通之前仍走{parent}。',
        'Moving to {other}. It keeps using {parent} until the new link is up.',
      ],
      moved: [
        '已改接到{parent}，{other}正在交认领里的记录。',
        'Moved to {parent}. {other} is handing over its records.',
      ],
      none: [
        '已同意加入，从未连接。在那边运行 fengsui node run。',
        'Approved, but never connected. Run fengsui node run at that site.',
      ],
    },
    nodes: ['节点', 'Nodes'],
    version: ['版本 {v}', 'version {v}'],
    version_and_level: ['版本 {v}，能力级别 {level}', 'version {v}, ability level {level}'],
    lacks: ['全部节点升级之前，该站点不能：{list}。', 'Until all its nodes are upgraded, it cannot: {list}.'],
    leader: ['主', 'leader'],
    node_up: ['正常', 'up'],
    node_down: ['失联', 'down'],
    unseen: ['未知', 'unknown'],
    link_details: {
      peer: ['对端', 'Peer'],
      cipher: ['加密', 'Cipher'],
      cipher_value: ['SM2 双向认证，SM4-GCM', 'SM2 mutual authentication, SM4-GCM'],
      carrier: ['承载方式', 'Carrier'],
      carrier_proxy: ['TCP，经 HTTP 代理', 'TCP through an HTTP proxy'],
      carrier_files: ['文件摆渡', 'Files'],
      carrier_one_way: ['文件摆渡（单向）', 'Files, one-way'],
      missing: ['缺失的数据', 'Missing data'],
      missing_value: ['部分文件未到达，其中有 {count} 条记录', 'Some files have not arrived, with {count} records'],
      offset: ['时钟偏差', 'Clock offset'],
      backlog: ['积压', 'Backlog'],
      backup: ['备用上级', 'Backup parent'],
      key: ['指纹', 'Key fingerprint'],
      error: ['连接失败', 'Error'],
    },
    recent: ['最近', 'Recent'],
    event: {
      online: ['{name}连接', '{name} connected'],
      offline: ['{name}失联', '{name} went offline'],
      unknown: ['{name}情况未知', '{name} status became unknown'],
      moved: ['{name}已不在本级之下', '{name} is no longer under this site'],
      standby: ['{name}可以改走本级', '{name} can fail over to this site'],
      approved: ['同意{name}加入', '{name} was approved'],
      rejected: ['拒绝{name}加入：', '{name} was rejected:'],
      revoking: ['已下令{name}退出级联：', 'The revocation of {name} was ordered:'],
      revoked: ['{name}退出级联：', '{name} was revoked:'],
    },
    revoking: {
      title: ['{name}尚未断开', '{name} is not cut off yet'],
      unconfirmed: ['等待{parent}确认', 'Waiting for {parent} to confirm the revocation'],
      offline: ['等待{parent}确认，该站点已失联', 'Waiting for {parent}, which is offline'],
      one_way: ['指令无法送达{parent}，请在该站点执行 {command}', 'No order reaches {parent}: run {command} there'],
      old_release: [
        '{parent}运行的版本无法确认，请在该站点执行 {command}',
        '{parent} runs a release that cannot confirm it: run {command} there',
      ],
    },
    halted: ['记录与其签名不一致，已停止接收', 'no longer accepted: its records do not match its signature'],
    reason: ['理由（记入审计）', 'Reason (recorded in the audit log)'],
    invite: {
      verb: ['邀请', 'Invite'],
      title: ['邀请加入', 'Invite a site'],
      code: ['站点代码（GB/T 2260）', 'Site code (GB/T 2260)'],
      name: ['站点名称', 'Site name'],
      create: ['生成邀请', 'Create invitation'],
      token: ['只显示这一次，只能用一次，{until} 前有效', 'Shown only once, single use, valid until {until}'],
      instructions: [
        '在那台机器上把邀请存为文件 {file}，然后运行：',
        'On that machine, save the invitation as {file}, and run:',
      ],
      copy: ['复制并关闭', 'Copy and close'],
      copied: ['已复制邀请', 'Invitation copied'],
    },
    // Dialogs from here on: `verb` is the button, `done` the success message, and `first` and `then` the consequences.
    approve: {
      title: ['同意{name}加入？', 'Let {name} join?'],
      verb: ['同意加入', 'Approve'],
      done: ['已同意{name}加入', 'Approved {name}'],
      verify_fingerprint: ['先打电话核对密钥指纹：{print}', 'First verify its key fingerprint by phone: {print}'],
      then: ['它会收到本级的策略，并开始上报', "It will receive this site's policies and start reporting"],
    },
    reject: {
      title: ['拒绝{name}？', 'Reject {name}?'],
      verb: ['拒绝', 'Reject'],
      done: ['已拒绝{name}', 'Rejected {name}'],
      then: ['再申请需要新的邀请', 'It will need a new invitation to apply again'],
    },
    revoke: {
      title: ['让{name}退出级联？', 'Remove {name} from the site tree?'],
      verb: ['退出级联', 'Revoke'],
      done: ['{name}已退出级联', 'Revoked {name}'],
      alerts: [
        '不再收到它的告警 | 不再收到它和下级共 {n} 个站点的告警',
        'Its alerts will no longer be received | Alerts from its {n} sites will no longer be received',
      ],
      pending: [
        '其上级断开链路，{n} 条待上报记录留在当地',
        'Its parent closes the link; {n} pending records stay at that site',
      ],
      then: [
        '当地检测和封禁照常，规则不再更新',
        'It keeps detecting and blocking, but its rules are no longer updated',
      ],
    },
    move: {
      title: ['给{name}改接上级？', 'Move {name}?'],
      verb: ['改接上级', 'Move'],
      to: ['新的上级', 'New parent'],
      done: ['{name}开始改接', '{name} is moving'],
      first: [
        '新上级会收到它的全部记录和事件，不丢不重',
        'The new parent receives all its records and cases, without loss or duplicates',
      ],
      then: ['{parent}的策略随即失效，改用新上级的', 'Policies from {parent} are replaced by those of the new parent'],
    },
    backup: {
      title: ['{name}的备用上级', 'Backup parent of {name}'],
      verb: ['设置备用上级', 'Set backup parent'],
      to: ['备用上级', 'Backup parent'],
      none: ['不设', 'None'],
      done: ['已设置{name}的备用上级', 'Set the backup parent of {name}'],
      first: [
        '{parent} 8 秒无响应则改用备用上级',
        'The backup parent takes over when {parent} has not responded for 8 seconds',
      ],
      then: [
        '备用上级能看到它的记录和事件，不能向它下发策略',
        'The backup parent can see the records and cases of {name} but cannot issue policies to it',
      ],
    },
    remove: {
      title: ['移除节点 {name}？', 'Remove node {name}?'],
      verb: ['移除', 'Remove'],
      done: ['已移除 {name}', 'Removed {name}'],
      then: ['它的密钥作废，再加入需要新的邀请', 'Its key is revoked; it will need a new invitation to rejoin'],
      nodes_left: ['本站还剩 {n} 个节点', '1 node will remain | {n} nodes will remain'],
    },
    resume: {
      title: ['继续接收{name}？', 'Resume receiving from {name}?'],
      verb: ['继续接收', 'Resume'],
      done: ['已继续接收{name}', 'Resumed {name}'],
      then: ['第 {n} 条处不一致，先查明原因再继续', 'Mismatch at record {n}. Find the cause before resuming'],
    },
  },
} satisfies Words
