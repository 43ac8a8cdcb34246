import type { Words } from '..'

// Texts of small shared components: the deadline timer, progress steps, level flags and form fields.
export default {
  // Partly keyed by the timer's state: `running` counts down to a deadline, `counting` counts up without one.
  deadline: {
    days_and_hours: ['{d} 天 {h} 时', '{d} d {h} h'],
    provisional: ['{text}（暂定）', '{text} (provisional)'],
    running: ['还剩 {time}', '{time} left'],
    counting: ['已用 {time}', '{time} elapsed'],
    over: ['超 {time}', '+{time}'],
    late: ['迟 {time}', '{time} late'],
    due: ['{at} 到期', 'due {at}'],
    since: ['{at} 起', 'since {at}'],
    paused: ['暂停计时', 'paused'],
    met: ['按时，{at}', 'on time, {at}'],
    done: ['{at} 完成', 'done {at}'],
  },
  step: {
    done: ['已办', 'done'],
    now: ['现在', 'now'],
    later: ['未开始', 'not started'],
    missed: ['未响应', 'missed'],
    breadcrumb: ['所在位置', 'Breadcrumb'],
  },
  level_flag: {
    none: ['未定级', 'not graded'],
    level: ['{level} 级', 'level {level}'],
    colour: { 1: ['红色', 'Red'], 2: ['橙色', 'Orange'], 3: ['黄色', 'Yellow'], 4: ['蓝色', 'Blue'] },
  },
  form_field: {
    empty: ['待填写', 'not filled in'],
  },
} satisfies Words
