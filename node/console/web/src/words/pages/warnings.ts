import type { Words } from '..'

// Texts of the pages for warnings (colour-graded threat notices to child sites) and key periods (times of heightened
// protection).
export default {
  warnings: {
    periods: ['重保和演习', 'Key periods'],
    active_count: ['预警生效 | {n} 个预警生效', 'Active warning | {n} active warnings'],
    active_since: ['{at} 起生效', 'In effect since {at}'],
    acknowledged_count: ['{all} 家中 {n} 家已确认收悉', '{n} of {all} acknowledged'],
    awaiting: ['{names}未确认', 'waiting for {names}'],
    time_left: ['，还剩 {time}', ', {time} left'],
    overdue: ['，已超时 {time}', ', overdue by {time}'],
    change_level: ['调整级别', 'Change level'],
    clear: ['解除', 'Clear'],
    propose_clear: ['提议解除', 'Propose clearing'],
    content: ['预警内容', 'Warning details'],
    indicators: ['附带的情报', 'Indicators'],
    public_statement: ['公开信息', 'Public statement'],
    not_approved: ['尚未批准，不能对外发布', 'not approved: do not publish'],
    acknowledgements: ['确认情况', 'Acknowledgements'],
    local_acknowledgements: ['本级人员确认情况', 'Acknowledgements at this site'],
    red_team: ['攻击队', 'Red team'],
    red_team_help: [
      '来自这些地址的告警自动归入本次演习，下级不可见',
      'alerts from these addresses are added to this exercise; hidden from child sites',
    ],
    summary: ['总结', 'Summary'],
    acknowledged_by: ['确认人', 'Acknowledged by'],
    reminded: ['催办', 'Reminded'],
    child_sites: ['下级', 'Child sites'],
    not_acknowledged: ['已送达，未确认', 'not acknowledged'],
    offline: ['失联，未送达', 'offline'],
    in_transit: ['尚未送达', 'not delivered yet'],
    by_phone: ['电话确认', 'Confirm by phone'],
    done_count: ['{n} / {all} 已办', '{n} of {all}'],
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
