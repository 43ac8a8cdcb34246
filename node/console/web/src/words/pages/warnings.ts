import type { Words } from '..'

// Texts of the pages for warnings (colour-graded threat notices to child sites) and key periods (times of heightened
// protection).
export default {
  warnings: {
    periods: ['重保和演习', 'Key periods'],
    in_force: ['预警生效 | {n} 个预警生效', 'Active warning | {n} active warnings'],
    since: ['{at} 起生效', 'In effect since {at}'],
    confirmed: ['{all} 家中 {n} 家已确认收悉', '{n} of {all} acknowledged'],
    silent: ['{names}未确认', 'waiting for {names}'],
    left: ['，还剩 {time}', ', {time} left'],
    over: ['，已超时 {time}', ', overdue by {time}'],
    change: ['调整级别', 'Change level'],
    clear: ['解除', 'Clear'],
    propose_end: ['提议解除', 'Propose clearing'],
    content: ['预警内容', 'Warning details'],
    indicators: ['附带的情报', 'Indicators'],
    public: ['公开信息', 'Public statement'],
    not_public: ['尚未批准，不能对外发布', 'not approved: do not publish'],
    who: ['确认情况', 'Acknowledgements'],
    people: ['本级人员确认情况', 'Acknowledgements at this site'],
    attackers: ['攻击队', 'Red team'],
    attackers_help: [
      '来自这些地址的告警自动归入本次演习，下级不可见',
      'alerts from these addresses are added to this exercise; hidden from child sites',
    ],
    summary: ['总结', 'Summary'],
    confirmer: ['确认人', 'Acknowledged by'],
    reminded: ['催办', 'Reminded'],
    below: ['下级', 'Child sites'],
    unconfirmed: ['已送达，未确认', 'not acknowledged'],
    offline: ['失联，未送达', 'offline'],
    under_way: ['尚未送达', 'not delivered yet'],
    by_phone: ['电话确认', 'Confirm by phone'],
    done: ['{n} / {all} 已办', '{n} of {all}'],
    targets: ['发布范围（默认全部）', 'Target sites (default: all)'],
    from: ['第一天', 'First day'],
    until: ['最后一天', 'Last day'],
    mode: {
      key_period: ['重保期', 'Key period'],
      exercise: ['演习', 'Exercise'],
      special_check: ['专项检查', 'Special inspection'],
    },
  },
} satisfies Words
