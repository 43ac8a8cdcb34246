import type { Words } from '..'

// Texts of the alert list's grouping, filter and bulk actions; an alert group is the alerts of one rule, source and
// target on one day.
export default {
  alert_list: {
    total: ['{0} 组，归并为 {1} 行', '{0} groups in {1} rows'],
    more_rules: ['另 {n} 条规则', 'and 1 more rule | and {n} more rules'],
    same_request: [
      '同一次攻击另有 {n} 组告警，此处的操作一并生效。',
      'The same attack raised {n} more. Actions here also apply to them.',
    ],
    merge_by_request: ['合并同一次攻击的告警', 'One row per attack'],
    toggle_request_alerts: ['展开或收起同一次攻击的告警', 'Expand or collapse alerts from the same attack'],
    load_more: ['加载更多（已显示 {n} 行，共 {all} 行）', 'Load more ({n} of {all})'],
    filter_help: [
      '筛选范围是所选时段内的告警名称、规则号、资产名称、IP、IP:端口和网段。URL 等其他条件请用“检索”。',
      'Filter the selected period by alert name, rule ID, asset name, IP, IP:port or network. For URLs and other fields, use Search.',
    ],
    no_asset: ['未关联资产', 'No asset'],
    separator: ['；', '; '],
    references: ['参考资料', 'References'],
    generic_guidance: [
      '以上是该类规则的通用说明，请结合证据研判。',
      'This is general guidance for this class of rule. Check the evidence when you triage.',
    ],
    low_confidence: [
      '该规则置信度低，正常流量也常会命中，请先核实再处置。',
      'This rule has low confidence and often matches harmless traffic. Verify before you act.',
    ],
    sort: {
      title: ['排序', 'Sort'],
      urgency: ['紧急优先', 'Most urgent'],
      time: ['最新优先', 'Newest'],
    },
    group_by: {
      title: ['分组', 'Group by'],
      none: ['不分组', 'No grouping'],
      rule: ['按规则', 'By rule'],
      attacker: ['按攻击源', 'By attacker'],
      victim: ['按受害主机', 'By victim'],
      asset: ['按资产', 'By asset'],
    },
    column: {
      level: ['最高级别', 'Max severity'],
      groups: ['告警组', 'Groups'],
      outcome: ['最严重结果', 'Worst outcome'],
      last: ['最近告警', 'Latest'],
    },
    bulk: {
      title: ['批量处置', 'Bulk actions'],
      heading: ['符合筛选条件的全部 {n} 组', 'All {n} matching groups'],
      confirm_title: ['对全部 {n} 组执行“{verb}”？', '{verb}: all {n} groups?'],
      confirm_text: [
        '将作用于符合当前筛选条件的 {n} 组，含尚未加载的，不含此后新增的。一次最多 {limit} 组，完成后可撤销。',
        'This applies to all {n} groups that currently match the filter, including those not loaded yet. The limit is {limit} at a time. You can undo it.',
      ],
      too_many: [
        '符合条件的有 {n} 组，超过一次 {limit} 组的上限，请缩小筛选范围',
        '{n} groups match, but the limit is {limit} at a time. Narrow the filter',
      ],
      progress: ['已处理 {n} 组，共 {all} 组', '{n} of {all} done'],
    },
    // The confirmation of a block, and warnings keyed by the state of blocking at the affected sites.
    block: {
      confirm_title: ['封禁以下 {what}？', 'Block these {what}?'],
      confirm_text: ['封禁 24 小时，可随时撤销。', 'They will be blocked for 24 hours. You can undo this at any time.'],
      includes_internal: [
        '其中 {n} 个是本单位地址或已登记资产，封禁 24 小时期间其业务会中断。',
        'Internal addresses or registered assets among them: {n}. Their services will be interrupted for 24 hours.',
      ],
      off: ['{places}未开启封禁，流量不会被拦截', 'blocking is off in {places}, so no traffic is dropped there'],
      failing: [
        '{places}的封禁功能异常，流量可能未被拦截',
        'blocking is failing in {places}, so traffic may still get through',
      ],
      offline: ['{places}失联，恢复后才能收到', '{places} is offline and will receive the block when it reconnects'],
      one_way: [
        '{places}是单向链路，收不到封禁指令，请通过其他途径告知',
        '{places} is behind a one-way link and cannot receive the block, so tell it by another way',
      ],
      by_files: ['{places}将随下一批摆渡文件收到', '{places} will receive the block with the next files'],
      unknown: ['无法确认{places}是否已开启封禁', 'cannot confirm that blocking is enabled in {places}'],
    },
  },
} satisfies Words
