import type { Words } from '..'

export default {
  alertlist: {
    total: ['{0} 组，归并为 {1} 行', '{0} groups in {1} rows'],
    others: ['另 {n} 条规则', 'and 1 more rule | and {n} more rules'],
    alongside: [
      '同一请求另有 {n} 组告警，此处的操作一并生效。',
      'The same request raised {n} more. Actions here apply to them too.',
    ],
    fold: ['合并同一请求的告警', 'One row per request'],
    unfold: ['展开或收起同一请求的告警', 'Show or hide the other rules of a request'],
    more: ['加载更多（已显示 {n} 行，共 {all} 行）', 'Show more ({n} of {all})'],
    words_help: [
      '筛选范围是所选时段内的告警名称、规则号、资产名称、IP、IP:端口和网段。URL 等其他条件请用“检索”。',
      'The filter takes names, rules, assets, IP, IP:port and networks, within the period. For URLs and other fields use Search.',
    ],
    no_asset: ['未关联资产', 'No asset'],
    and: ['；', '; '],
    references: ['参考资料', 'References'],
    by_class: [
      '以上是该类规则的通用说明，请结合证据研判。',
      'This holds for the class of the rule; judge by the evidence.',
    ],
    by: {
      title: ['分组', 'Group by'],
      none: ['不分组', 'No grouping'],
      rule: ['按规则', 'By rule'],
      attacker: ['按攻击源', 'By attacker'],
      victim: ['按受害主机', 'By victim'],
      asset: ['按资产', 'By asset'],
    },
    column: {
      level: ['最高级别', 'Top level'],
      groups: ['告警组', 'Groups'],
      outcome: ['最严重结果', 'Worst outcome'],
      last: ['最近告警', 'Latest'],
    },
    all: {
      title: ['批量处置', 'Act on all'],
      head: ['符合筛选条件的全部 {n} 组', 'All {n} that match the filter'],
      ask: ['对全部 {n} 组执行“{verb}”？', '{verb}: all {n} groups?'],
      then: [
        '将作用于符合当前筛选条件的 {n} 组，含尚未加载的，不含此后新增的。一次最多 {limit} 组，完成后可撤销。',
        'This applies to the {n} groups that match the filter now, loaded or not. The limit is {limit} at once. It can be undone.',
      ],
      too_many: [
        '符合条件的有 {n} 组，超过一次 {limit} 组的上限，请缩小筛选范围',
        '{n} groups match, over the limit of {limit} at once. Narrow the filter',
      ],
      progress: ['已处理 {n} 组，共 {all} 组', '{n} of {all} done'],
    },
    block: {
      ask: ['封禁以下 {what}？', 'Block these {what}?'],
      then: ['封禁 24 小时，可随时撤销。', 'They are blocked for 24 hours. It can be undone.'],
      some_own: [
        '其中 {n} 个是本单位地址或已登记资产，封禁 24 小时期间其业务会中断。',
        'Of these, {n} belong to the site, and their services stop for 24 hours.',
      ],
      off: ['{places}未开启封禁，流量不会被拦截', 'blocking is off in {places}, so no traffic is dropped there'],
      failing: ['{places}的封禁功能异常，流量可能未被拦截', 'blocking fails in {places}, so traffic may still pass'],
      offline: ['{places}失联，恢复后才能收到', '{places} is offline, and gets the order when it is back'],
      unknown: ['无法确认{places}是否已开启封禁', 'it is not known whether blocking is on in {places}'],
    },
  },
} satisfies Words
