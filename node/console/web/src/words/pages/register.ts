import type { Words } from '..'

export default {
  register: {
    title: ['台账', 'Registers'],
    next: ['下一次', 'Next'],
    due: ['{at} 前', 'by {at}'],
    overdue: ['{at} 已过', 'was due {at}'],
    on_change: ['有变化就更新', 'whenever something changes'],
    add: ['登记', 'Add a record'],
    for_this: ['登记这一项', 'Record this one'],
    added: ['已登记', 'Recorded'],
    correct: ['更正', 'Correct'],
    at: ['登记时间', 'Entered'],
    text: ['说明', 'Note'],
    who: ['登记人', 'By'],
    late: ['迟', 'late'],
    none: ['暂无记录', 'No records yet'],
    none_help: ['登记第一条以后，按预案的周期计时。', "From the first one on, the plan's cycle runs."],
  },
} satisfies Words
