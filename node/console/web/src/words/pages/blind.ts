import type { Words } from '..'

export default {
  blind: {
    title: ['采集健康', 'Sensor health'],
    state: { blind: ['盲区', 'blind'], warning: ['注意', 'warning'], note: ['说明', 'note'] },
    opening: [
      '检测有盲区，待办 {n} 项',
      'Attacks would be missed: 1 item needs attention | Attacks would be missed: {n} items need attention',
    ],
    no_alerts: ['这不等于没有攻击：{why}。', 'That does not mean that there were no attacks. {why}.'],
    verb: {
      setup: ['前往接入', 'Set up'],
      sensors: ['查看采集', 'Sensors'],
      rules: ['查看规则', 'Rules'],
      channels: ['新增通道', 'Add a channel'],
      duty: ['前往排班', 'Roster'],
    },
  },
  replayed: {
    note: ['抓包于 {at}', 'captured {at}'],
    of: ['回放 {name}，抓包于 {at}', 'replay of {name}, captured {at}'],
  },
  upload: {
    title: ['上传抓包文件', 'Upload a capture'],
    help: [
      'pcap 或 pcapng，可以用 gzip、zstd 或 lz4 压缩，最大 1 GB。文件不保存；产生的是真实告警，会通知值班人员并上报。',
      'pcap or pcapng, plain or compressed with gzip, zstd or lz4, up to 1 GB. The file is not kept. Its alerts are real: they notify people and go to the parent.',
    ],
    pick: ['选择文件', 'Choose a file'],
    right: ['上传抓包文件需要系统管理员角色。', 'Uploading a capture takes the system administrator role.'],
    sending: ['正在上传并检测 {name}', 'Uploading and inspecting {name}'],
    cancelled: ['已取消。取消之前产生的告警仍然保留。', 'Cancelled. Alerts raised until then stay.'],
    empty: ['{name} 是空文件。', '{name} is empty.'],
    large: [
      '{name} 有 {size}，超过 1 GB。请先用 gzip 压缩，或用 editcap -c 切分。',
      '{name} has {size}, over 1 GB. Compress it with gzip, or split it with editcap -c.',
    ],
    archive: [
      '{name} 是压缩包。请先解压，再选择里面的抓包文件。',
      '{name} is an archive. Unpack it and choose the capture inside.',
    ],
    format: [
      '{name} 不是 pcap 或 pcapng 文件。请用 Wireshark 另存为 pcapng。',
      '{name} is neither pcap nor pcapng. Save it as pcapng with Wireshark.',
    ],
    broken: ['未读完：{why}', 'Not read to its end: {why}'],
    done: [
      '{name}：{packets} 个报文，{flows} 条流，{alerts} 条告警',
      '{name}: packets {packets}, flows {flows}, alerts {alerts}',
    ],
    times: [
      '抓包时间 {first} 至 {last}。告警和事件按上传时间 {at} 排列。',
      'Captured from {first} to {last}. Alerts and events are listed under the time of the upload, {at}.',
    ],
    cut: [
      '文件在一个报文中间截断，之前的内容都已检测。',
      'The file ends inside a packet. Everything before was inspected.',
    ],
    alerts: ['查看告警', 'Show the alerts'],
  },
  selftest: {
    title: ['自测', 'Self-test'],
    help: [
      '让一条无害的测试事件走一遍检测、入库、通知和上报。值班人员会收到一条标明“测试”的通知；它不计入告警。',
      'Passes a harmless test event through detection, ledger, notification and the parent. Whoever is on duty gets a message marked as a test. It counts as no alert.',
    ],
    run: ['开始自测', 'Run the test'],
    running: ['正在自测，最多 20 秒', 'Testing, for 20 seconds at most'],
    right: ['自测需要系统管理员角色。', 'The self-test takes the system administrator role.'],
    state: {
      passed: ['通过', 'passed'],
      not_set_up: ['未设置', 'not set up'],
      failed: ['失败', 'failed'],
      skipped: ['未测', 'skipped'],
    },
  },
} satisfies Words
