import type { Words } from '..'

export default {
  tickets: {
    open: [
      '没有在办的工单 | 1 张工单未办结 | {n} 张工单未办结',
      'No ticket is open | 1 ticket is open | {n} tickets are open',
    ],
    for_unit: [
      '没有待整改的工单 | 1 张工单待整改 | {n} 张工单待整改',
      'No ticket waits for you | 1 ticket waits for you | {n} tickets wait for you',
    ],
    for_centre: [
      '这一页没有等运营中心办的。 | 这一页有 1 张等发出、复测或结案。 | 这一页有 {n} 张等发出、复测或结案。',
      'None on this page waits for the centre. | 1 on this page is to be sent, retested or closed. | {n} on this page are to be sent, retested or closed.',
    ],
    others: [
      '改好后申请复测，通过才算办结。 | 另有 1 张在等分析员，不用你处理。 | 另有 {n} 张在等分析员，不用你处理。',
      'When it is fixed, ask for a retest. | 1 more waits for an analyst, not for you. | {n} more wait for an analyst, not for you.',
    ],
    all: ['全部工单', 'All tickets'],
    no_units: [
      '通讯录中暂无单位。此处填写的名称须是本站的用户组，否则无人会收到通知。',
      'The directory has no units. Unless this name is a user group of the site, nobody will be notified.',
    ],
    way: {
      inbox: ['站内通知', 'inbox'],
      phone: ['电话', 'telephone'],
      sms: ['短信', 'SMS'],
      mail: ['邮件', 'mail'],
      webhook: ['Webhook', 'webhook'],
      file: ['文件', 'file'],
    },
    reach: {
      title: ['通知结果', 'Who was notified'],
      to: ['接收人', 'Recipients'],
      missed: ['未通知到任何人', 'Nobody was notified'],
      unsent: {
        pending: ['将通知{unit}的以下人员：', 'These people of {unit} will be notified:'],
        nobody: [
          '无人会收到通知：{unit}没有可通过账号、短信或邮件通知的人员。',
          'Nobody will be notified: {unit} has no person whom an account, SMS or mail reaches.',
        ],
        below: [
          '由{site}按其通讯录通知{unit}，结果将显示在工单上。',
          '{site} notifies {unit} by its own directory, and the ticket will show the result.',
        ],
      },
      sent: {
        pending: ['{unit}尚无通知结果。', 'It is not known yet whether {unit} was notified.'],
        reached: ['已通知到{unit}。', '{unit} was notified.'],
        nobody: [
          '未通知到任何人：{unit}没有可通过账号、短信或邮件通知的人员。',
          'Nobody was notified: {unit} has no person whom an account, SMS or mail reaches.',
        ],
        failed: [
          '未通知到任何人：发往{unit}的通知全部发送失败。',
          'Nobody was notified: every delivery to {unit} has failed.',
        ],
      },
      advice: ['整改时限已开始计算，请电话通知该单位。', 'The deadline is running: telephone the unit.'],
      via: ['{way}', '{way}'],
      waiting: ['{way}待发送', '{way} pending'],
      failed: ['{way}发送失败', '{way} failed'],
      no_way: ['无账号，也无可用通道', 'no account and no channel'],
      call: ['记录电话通知', 'Log a call to the unit'],
      deliveries: ['查看通知记录', 'See the deliveries'],
    },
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
