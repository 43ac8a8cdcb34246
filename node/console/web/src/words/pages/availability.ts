import type { Words } from '..'

// Texts of the availability and storage node sections of the System page.
export default {
  availability: {
    title: ['可用性', 'Availability'],
    target_note: ['目标 {target}%，计划内停机同样计入', 'The target is {target}%, including planned downtime'],
    month: ['月份', 'Month'],
    last_12_months: ['近 12 个月', 'Last 12 months'],
    percent: ['可用率', 'Availability'],
    planned: ['计划内停机', 'Planned downtime'],
    unplanned: ['计划外停机', 'Unplanned downtime'],
    met: ['达标', 'met'],
    missed: ['未达标', 'missed'],
    target: ['目标', 'Target'],
    maintenance_window: ['计划维护：{from} 至 {to}，{reason}', 'Maintenance from {from} to {to}: {reason}'],
    schedule_maintenance: ['登记计划维护', 'Schedule maintenance'],
    cancel_maintenance: ['取消维护', 'Cancel maintenance'],
    from: ['开始（北京时间）', 'Start (Beijing time)'],
    to: ['结束（北京时间）', 'End (Beijing time)'],
    reason: ['原因', 'Reason'],
    storage_nodes: ['存储节点', 'Storage nodes'],
    address: ['地址', 'Address'],
    disk: ['磁盘', 'Disk'],
    node_down: ['故障，检索结果不完整：{why}', 'Down. Search results are incomplete: {why}'],
  },
} satisfies Words
