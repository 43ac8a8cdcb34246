import type { Words } from '..'

export default {
  receivers: {
    title: ['信息共享', 'Sharing with other systems'],
    help: [
      '本节点启动以来的数量；接收方在配置文件的 share 中设置',
      'since this node started; receivers are set under share in its configuration',
    ],
    none: ['未设置接收方。', 'No receiver is set.'],
    name: ['接收方', 'Receiver'],
    state: ['状态', 'State'],
    well: ['正常', 'working'],
    sent: ['已发送', 'Sent'],
    left: ['已过滤', 'Filtered out'],
    refused: ['被拒收', 'Refused'],
    missed: ['未送达', 'Missed'],
  },
} satisfies Words
