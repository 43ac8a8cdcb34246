import type { Words } from '..'

// Texts for the Business page, which shows who accesses which data in business systems and traces access to a session,
// person and machine.
export default {
  business: {
    system: ['业务系统', 'Business system'],
    time_range: ['时间范围', 'Time range'],
    days: { 1: ['今天', 'Today'], 7: ['7 天', '7 days'], 30: ['30 天', '30 days'] },
    summary: ['{n} 个系统，{troubled} 个有异常行为', '{n} monitored, {troubled} with abnormal behaviour'],
    none: ['尚未描述业务系统', 'No business systems defined yet'],
    none_help: [
      '有了系统描述，即可从业务系统的日志中发现越权访问和批量读取，并追溯数据由谁取走。描述的写法见手册。',
      'With its definition, the logs of a system show misuse and bulk reads, and who took data. The manual says how to write one.',
    ],
    import: ['导入系统描述', 'Import a definition'],
    // Table columns; `acts` counts operations, and `last` is the time of the latest one.
    acts: ['操作次数', 'Operations'],
    reads: ['读取次数', 'Reads'],
    rows: ['读取条数', 'Rows read'],
    sensitive_rows: ['其中敏感', 'Sensitive'],
    changes: ['修改次数', 'Changes'],
    alerts: ['行为告警', 'Alerts'],
    last: ['最近操作', 'Last operation'],
    no_events: ['无日志', 'no events'],
    idle: ['该时段无日志或流量符合它的描述', 'No logs or traffic match its definition in this time range'],
    no_activity_help: [
      '请确认该系统的日志已经接入，且描述与日志的格式一致。',
      'Check that its logs are collected, and that the definition matches their format.',
    ],
    system_summary: [
      '{acts} 次操作，读取 {rows} 条，其中敏感数据 {sensitive} 条。',
      '{acts} operations read {rows} rows, {sensitive} of them sensitive.',
    ],
    latest_alerts: ['最近的告警', 'Latest alerts'],
    no_anomalies: ['该时段无异常行为。', 'No abnormal behaviour in this time range.'],
    graph: ['数据访问关系', 'Data access'],
    graph_note: [
      '单位：条；线越粗读得越多，点账号可以溯源',
      'In rows; thicker lines mean more reads. Click an account to trace it',
    ],
    graph_note_by_role: [
      '单位：条；按角色汇总，账号不出本级',
      'In rows, grouped by role; account names stay at their own site',
    ],
    by_hour: ['各时段的操作次数', 'Operations by hour'],
    reader: ['访问者', 'Accessed by'],
    resource: ['页面或表', 'Page or table'],
    others: ['其余 {n} 个', '{n} others'],
    unnamed: ['未具名', 'Unnamed'],
    other_pages: ['其他页面', 'Other pages'],
    alarmed: ['告警', 'alert'],
    table: ['库表', 'table'],
    sensitive: ['敏感', 'sensitive'],
    session: ['会话', 'Session'],
    person: ['人员', 'Person'],
    program: ['程序', 'Program'],
    machine: ['终端', 'Machine'],
    operation: {
      view: ['查看', 'View'],
      change: ['修改', 'Change'],
      export: ['导出', 'Export'],
      alter: ['修改结构或权限', 'Alter'],
      login: ['登录', 'Log in'],
      logout: ['退出', 'Log out'],
    },
    trace: {
      title: ['溯源', 'Trace'],
      subtitle: ['溯源到会话、人员和终端', 'Trace to session, person and machine'],
      start: ['溯源起点', 'Start from'],
      // Keyed by the kind of starting point, as is `hint`; `clue` is a leaked value.
      by: { clue: ['泄露的内容', 'Leaked value'], account: ['账号', 'Account'], address: ['地址', 'Address'] },
      hint: {
        clue: ['泄露记录里的身份证号、手机号或编号', 'An ID, phone or file number from the leaked data'],
        account: ['该系统的登录名', 'A login name in this system'],
        address: ['访问者的 IP 地址', 'The IP address of a client'],
      },
      find: ['查询会话', 'Find sessions'],
      other_site: [
        '日志和人员信息留在{site}，溯源在那里做。',
        'Logs and personal details stay at {site}. Run the trace there.',
      ],
      searching: ['正在查询日志和流量', 'Searching logs and traffic'],
      one_person: ['{who} 在 {where} 上读取了 {rows} 条', '{who} read {rows} rows on {where}'],
      likely_person: ['可能是 {who}，在 {where} 上', 'Possibly {who}, on {where}'],
      several_sessions: ['涉及 {n} 个人员会话', '{n} user sessions involved'],
      nobody: ['未关联到人员', 'No person identified'],
      basis: [
        '依据 {n} 条原始记录。这次查询已记入审计。',
        'Based on {n} stored events. This search was recorded in the audit log.',
      ],
      view_alert: ['查看告警', 'View alert'],
      no_session_id: ['按地址和时间归并', 'Grouped by address and time'],
      amount: ['{acts} 次操作，读取 {rows} 条', '{acts} operations, {rows} rows read'],
      inferred: ['按时间和条数推断，日志没有直接写明', 'Inferred from timing and row counts, not stated in the logs'],
      dhcp_lease: ['{at} 由 DHCP 分配', 'Assigned by DHCP at {at}'],
      timeline: ['经过', 'Timeline'],
      inferred_tag: ['推断', 'inferred'],
      refused: ['被拒绝', 'denied'],
      rows: ['{n} 条', '{n} rows'],
    },
    // Why a trace is incomplete, keyed by the API's values.
    gap: {
      events: [
        '无匹配的记录：可能尚未入库，或已过保存期。',
        'No matching events. They may not be stored yet, or may be past their retention period.',
      ],
      cut: [
        '记录未完整读取或有节点未响应，实际数量可能更多。',
        'Some events were not read or a node did not respond. Actual numbers may be higher.',
      ],
      person: [
        '部分账号无法通过通讯录和日志关联到人员。',
        'Some accounts could not be linked to a person through the directory or logs.',
      ],
      machine: [
        '部分地址无法通过 DHCP 记录和资产关联到终端。',
        'Some addresses could not be linked to a machine through DHCP leases or the asset inventory.',
      ],
    },
    evidence: {
      title: ['把这次溯源封成证据包？', 'Create an evidence package from this trace?'],
      confirm: ['生成证据包', 'Create package'],
      contents: [
        '包含溯源结果和 {n} 条原始记录，由本级用 SM2 签名',
        'Contains the trace and {n} events, signed by this site with SM2',
      ],
      audit: [
        'SM3 摘要、取证人和理由记入审计',
        'Its SM3 digest, your name and the reason are recorded in the audit log',
      ],
      verify: ['fengsui business verify 可以离线验证', 'Verify it offline with fengsui business verify'],
      reason: ['理由', 'Reason'],
      unmasked: ['姓名和号码不脱敏', 'Leave names and numbers unmasked'],
      done: ['已生成 {name}', 'Created {name}'],
    },
  },
} satisfies Words
