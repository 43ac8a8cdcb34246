import type { Words } from '..'

// Texts of the section that lists the external systems to which this node sends data.
export default {
  receivers: {
    title: ['信息共享', 'Sharing with other systems'],
    help: [
      '本节点启动以来的数量；接收方在配置文件的 share 中设置',
      'totals since this node started; configure receivers under share in the configuration file',
    ],
    none: ['未设置接收方。', 'No receivers configured.'],
    name: ['接收方', 'Receiver'],
    state: ['状态', 'Status'],
    well: ['正常', 'healthy'],
    sent: ['已发送', 'Sent'],
    left: ['已过滤', 'Filtered out'],
    refused: ['被拒收', 'Rejected'],
    missed: ['未送达', 'Undelivered'],
  },
} satisfies Words
