import type { Words } from '..'

export default {
  keys: {
    title: ['这一页的按键', 'Keys of this page'],
    letters: ['使用单个字母的按键', 'Use keys of one letter'],
    undo: ['撤销上一步', 'Undo the last action'],
    table: ['图换成表格', 'Charts as tables'],
    find: ['查找或跳转', 'Find, or go anywhere'],
    sibling: ['上一个、下一个同级站点', 'Previous, next site of the tier'],
    next: ['下一行', 'Next row'],
    previous: ['上一行', 'Previous row'],
    close: ['收起', 'Close'],
    filter: ['输入条件', 'Type a filter'],
    hold: ['暂停或继续实时更新', 'Pause or resume live updates'],
    situation: ['前往态势', 'Go to the situation'],
    alerts: ['前往告警', 'Go to alerts'],
    incidents: ['前往事件', 'Go to incidents'],
    warnings: ['前往预警', 'Go to warnings'],
    tickets: ['前往工单', 'Go to tickets'],
    search: ['前往检索', 'Go to search'],
  },
} satisfies Words
