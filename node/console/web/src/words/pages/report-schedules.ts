import type { Words } from '..'

// Texts for the schedules by which reports are drafted.
export default {
  report_schedules: {
    title: ['定时起草', 'Schedules'],
    none: ['可以让周报、月报到期自动起草，并通知值班人员签发。', 'Have reports drafted when their period ends.'],
    add: ['添加定时', 'Add a schedule'],
    help: [
      '到时自动起草刚结束一期的报告，并通知值班员和签发人。报告仍须由人审签。',
      'At that time, the report of the period that has just ended is drafted. The duty officer and those who can issue it are notified, and a person still signs it.',
    ],
    report: ['报告', 'Report'],
    kind: {
      day: ['日报', 'Daily report'],
      week: ['周报', 'Weekly report'],
      month: ['月报', 'Monthly report'],
      half: ['半年报', 'Half-yearly report'],
      year: ['年报', 'Yearly report'],
    },
    day: ['起草日期', 'Day'],
    time: ['起草时间（北京时间）', 'Time (Beijing)'],
    on: {
      day: ['每天', 'Every day'],
      week: ['每{weekday}', 'Every {weekday}'],
      month: ['每月 {day} 日', 'Day {day} of each month'],
      half: ['每年 1 月和 7 月的 {day} 日', '{day} January and {day} July'],
      year: ['每年 1 月 {day} 日', '{day} January'],
    },
    next: ['下次 {at}', 'next: {at}'],
    failure: ['上一期未能起草：{why}', 'The last one was not drafted: {why}'],
    replaces: [
      '这份报告已有定时，保存后改用新的时间。',
      'This report has a schedule already. Saving changes its time.',
    ],
    save: ['保存', 'Save'],
    change: ['修改', 'Change'],
    remove: ['停止', 'Stop'],
    removed: ['已停止定时起草{name}', 'Stopped: {name}'],
  },
} satisfies Words
