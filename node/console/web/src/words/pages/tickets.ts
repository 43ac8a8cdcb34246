import type { Words } from '..'

export default {
  tickets: {
    open: ['没有在办的工单 | 1 张工单未办结 | {n} 张工单未办结', 'No ticket is open | 1 ticket is open | {n} tickets are open'],
    for_unit: ['没有待整改的工单 | 1 张工单待整改 | {n} 张工单待整改', 'No ticket waits for you | 1 ticket waits for you | {n} tickets wait for you'],
    for_centre: [
      '这一页没有等运营中心办的。 | 这一页有 1 张等发出、复测或结案。 | 这一页有 {n} 张等发出、复测或结案。',
      'None on this page waits for the centre. | 1 on this page is to be sent, retested or closed. | {n} on this page are to be sent, retested or closed.',
    ],
    others: [
      '改好后申请复测，通过才算办结。 | 另有 1 张在等分析员，不用你处理。 | 另有 {n} 张在等分析员，不用你处理。',
      'When it is fixed, ask for a retest. | 1 more waits for an analyst, not for you. | {n} more wait for an analyst, not for you.',
    ],
    by_unit: ['各单位整改', 'Remediation by unit'],
    assets: ['我的资产', 'Our assets'],
    how: ['整改要求', 'What to do'],
    retest: ['复测', 'Retest'],
    retest_help: ['通过才能办结', 'it closes when one is passed'],
    passed: ['第 {n} 次通过', 'No. {n} passed'],
    failed: ['第 {n} 次未通过', 'No. {n} failed'],
    not_asked: ['第 {n} 次，等单位申请', 'No. {n}, when the unit asks'],
    asked: ['第 {n} 次，已申请，等分析员', 'No. {n} is asked for'],
    talk_unit: ['留言', 'Comments'],
    talk_centre: ['留言', 'Comments'],
    write: ['留言将记入工单', 'It stays on the ticket'],
  },
} satisfies Words
