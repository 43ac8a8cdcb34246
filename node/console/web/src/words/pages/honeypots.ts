import type { Words } from '..'

// Texts of the Honeypots page: connections, session transcripts, weekly reports and honeypot settings.
export default {
  honeypots: {
    title: ['蜜罐', 'Honeypots'],
    honeypot: ['蜜罐', 'Honeypot'],
    summary: ['本级有 {n} 个蜜罐在监听', 'Honeypots listening at this site: {n}'],
    always_alerts: ['每次访问都会告警。', 'Every connection raises an alert.'],
    latest_only: ['只列出最近 {n} 次', 'Showing the latest {n}'],
    search_placeholder: ['来源、蜜罐、命令', 'Source, honeypot, command'],
    none: ['暂无蜜罐访问记录', 'No honeypot connections'],
    none_help: [
      '蜜罐是无业务用途的仿真服务，任何访问均属可疑。',
      'A honeypot is an emulated service with no legitimate use, so any connection is suspicious.',
    ],
    no_match: ['无匹配的访问', 'No matching connections'],
    none_deployed: [
      '默认不开启，由安全管理员布设。',
      'Honeypots are off by default. A security administrator can deploy them.',
    ],
    source: ['来源', 'Source'],
    attack_stage: ['攻击阶段', 'Attack stage'],
    add: ['布设蜜罐', 'Add honeypot'],
    add_help: [
      '节点会打开这个端口。应答由受限的子进程模拟，它不能读写文件，也不能向外连接。',
      'The node will open this port. Responses are emulated by a sandboxed process that cannot access files or make outbound connections.',
    ],
    edit: ['修改', 'Edit'],
    transcript: ['会话记录', 'Transcript'],
    emulated_note: ['应答都是模拟的，没有任何命令真正执行', 'All responses were emulated; no commands were run'],
    no_data_sent: ['只建立了连接，没有发送内容。', 'The client connected but sent no data.'],
    lines_not_saved: ['另有 {n} 行未保存。', 'Additional lines not saved: {n}.'],
    session_ended: ['{at} 连入，停留 {time}。', 'Connected at {at} for {time}.'],
    session_open: ['{at} 连入，尚未记录到断开。', 'Connected at {at}; no disconnect recorded yet.'],
    view_alerts: ['查看告警', 'View alerts'],
    search_traffic: ['查询全部流量', 'Search all traffic'],
    weekly_report: ['七日报告', 'Weekly report'],
    report_due: ['{day} 过后自动生成', 'Generated after {day}'],
    current_week: ['本期，进行中', 'In progress'],
    week_from: ['{day} 起的七天', 'Week of {day}'],
    unlisted: [
      '地址过多，其中 {n} 次访问未记录来源。',
      'There were too many addresses: {n} connections are counted without one.',
    ],
    totals: ['{addresses} 个地址，共访问 {n} 次。', 'Connections: {n}. Addresses: {addresses}.'],
    internal_sources: ['{n} 个来自内部，可能已经失陷。', '{n} internal, possibly compromised.'],
    internal: ['内部', 'internal'],
    daily_connections: ['每日访问', 'Daily connections'],
    connections: ['次数', 'Connections'],
    // Keyed by the API's values of what a client did.
    activity: {
      connect: ['连接探测', 'Probe'],
      login: ['尝试登录', 'Login attempt'],
      command: ['执行操作', 'Command'],
      exploit: ['尝试利用', 'Exploit attempt'],
      bridge: ['试图外连', 'Outbound attempt'],
    },
    // While a honeypot is listening, its state names the sandbox that confines it.
    state: {
      off: ['已关闭', 'off'],
      no_response: ['节点尚未回应', 'no response from node yet'],
      full_sandbox: ['监听中，命名空间加系统调用过滤', 'listening; namespaces and seccomp'],
      seccomp_only: ['监听中，系统调用过滤', 'listening; seccomp'],
    },
    field: {
      id: ['名称', 'Name'],
      service: ['服务', 'Service'],
      listen: ['监听的地址和端口', 'Listen address and port'],
      node: ['节点（留空则是当前节点）', 'Node (leave empty for this node)'],
      host: ['伪装的主机名', 'Emulated hostname'],
      ignore: ['忽略的地址（自己的扫描器）', 'Ignored addresses (your scanners)'],
      off: ['暂时关闭', 'Disabled'],
    },
  },
} satisfies Words
