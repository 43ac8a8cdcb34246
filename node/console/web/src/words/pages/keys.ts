import type { Words } from '..'

// Descriptions of the keyboard shortcuts, shown in the shortcut dialog and on the Help page.
export default {
  keys: {
    title: ['本页快捷键', 'Shortcuts on this page'],
    enable_single_key: ['启用单键快捷键', 'Enable single-key shortcuts'],
    undo: ['撤销上一步', 'Undo the last action'],
    hold: ['暂停或继续刷新告警', 'Pause or resume alert updates'],
    table: ['图换成表格', 'Show charts as tables'],
    find: ['查找或跳转', 'Search or jump to'],
    sibling: ['上一个、下一个同级站点', 'Previous or next sibling site'],
    next: ['下一行', 'Next row'],
    previous: ['上一行', 'Previous row'],
    close: ['收起', 'Close'],
    filter: ['输入条件', 'Focus the filter'],
    situation: ['前往态势', 'Go to situation'],
    compromised: ['前往失陷主机', 'Go to compromised hosts'],
    alerts: ['前往告警', 'Go to alerts'],
    incidents: ['前往事件', 'Go to incidents'],
    warnings: ['前往预警', 'Go to warnings'],
    tickets: ['前往工单', 'Go to tickets'],
    search: ['前往检索', 'Go to search'],
  },
} satisfies Words
