import type { Words } from '..'

// Texts for the evidence viewer, which shows the packets and logs stored for an alert.
export default {
  evidence: {
    title: ['证据', 'Evidence'],
    related: ['相关', 'Related'],
    back: ['返回告警', 'Back to alert'],
    wide_view: ['宽屏查看', 'Wide view'],
    host: ['主机', 'Host'],
    status: ['状态码', 'Status'],
    unanswered: ['未见响应', 'No response captured'],
    nearest: ['本会话 {n} 个请求中时间最接近的一个', "closest in time of this session's {n} requests"],

    line: ['触发告警的记录', 'The record behind the alert'],
    unmask: ['查看未脱敏的完整记录（需填写理由）', 'Show the whole records unmasked (needs a reason)'],
    reason: ['查看理由，如：核实攻击是否成功', 'Reason, e.g. check whether the attack succeeded'],
    fetch: ['查看证据', 'Show evidence'],
    reuse_reason: [
      '本班次沿用此理由（最长 {hours} 小时，退出登录即失效）',
      'Reuse this reason for my shift (up to {hours} hours, or until I log out)',
    ],
    audited: [
      '证据留存在{site}，每次查看均将姓名和理由记入两端的审计日志',
      "Evidence is stored in {site}. Each view is recorded with your name and reason in both sites' audit logs",
    ],
    alert_reason: ['理由：{why}', 'Reason: {why}'],
    shift_reason: ['本班次理由（至 {until}）：{why}', 'Reason for this shift (until {until}): {why}'],
    withdraw: ['停用此理由', 'Stop using this reason'],
    fetching: ['正在从{site}获取证据…', 'Fetching evidence from {site}…'],
    waiting: [
      '{site}仍在留存该会话的报文（默认至告警后 30 秒），完成后自动显示…',
      '{site} is still recording this session (by default until 30 s after the alert). The evidence will appear automatically…',
    ],
    fetched: ['取自{site}', 'From {site}'],
    none: ['{site}未留存这条告警的报文', '{site} has no stored packets for this alert'],
    role_required: [
      '原始证据留存在{site}，需分析员角色方可查看',
      'Raw evidence is stored in {site}. Viewing it requires the analyst role',
    ],
    problem: {
      unavailable: [
        '{site}失联。证据留存在该站点，请在链路恢复后重试',
        '{site} is offline. The evidence is stored there; try again when it reconnects',
      ],
      timeout: ['{site}响应超时，请重试', '{site} timed out. Try again'],
      not_found: [
        '{site}暂无该证据：仍在留存，或因存储已满而删除',
        'Evidence not available from {site}: it is still being recorded, or was deleted because storage was full',
      ],
    },

    view: {
      http: ['请求与响应', 'Request and response'],
      stream: ['数据流', 'Stream'],
      packets: ['报文列表', 'Packets'],
      lines: ['相关日志', 'Related logs'],
      events: ['本会话日志', 'Session events'],
    },
    request: ['请求', 'Request'],
    response: ['响应', 'Response'],
    headers: ['头部', 'Headers'],
    body: ['正文', 'Body'],
    show_headers: ['展开头部', 'Show headers'],
    hide_headers: ['收起头部', 'Hide headers'],
    decompressed: ['已解压 {encoding}', '{encoding} decompressed'],
    no_request: [
      '留存的报文中无对应请求：请求早于留存范围，或未被采集到',
      'No request in the stored packets: it was sent before recording began, or was not captured',
    ],
    no_response: [
      '留存的报文中无响应：服务器未响应、响应晚于留存范围，或未被采集到。不能据此认定攻击失败',
      'No response in the stored packets: none was sent, it came after recording ended, or it was not captured. The attack may still have succeeded',
    ],
    absent: ['留存的报文中无此内容', 'Not in the stored packets'],
    other_requests: [
      '以上为第 {own} 个请求。本会话的其他请求：',
      'Showing request {own}. Other requests in this session:',
    ],
    byte_range: [
      '共 {all} 字节，此处显示第 {from} 至 {to} 字节；其余请下载报文查看',
      'Bytes {from} to {to} of {all}; download the packets for the rest',
    ],
    from_client: ['客户端 → 服务器', 'Client → server'],
    from_server: ['服务器 → 客户端', 'Server → client'],
    endpoints: ['客户端 {client}，服务器 {server}', 'Client {client}, server {server}'],
    alert_marker: ['告警位置', 'Alert'],
    missing: ['此处缺失 {n} 字节（未采集到）', '{n} bytes missing here (not captured)'],
    earlier: ['显示之前的内容（{n} 段）', 'Show earlier segments ({n})'],
    later: ['显示之后的内容（{n} 段）', 'Show later segments ({n})'],
    // Columns of the packet list; `way` is the direction.
    packet: {
      number: ['序号', 'No.'],
      time: ['时间（秒）', 'Time (s)'],
      way: ['方向', 'Direction'],
      flags: ['协议与标志', 'Protocol, flags'],
      bytes: ['长度', 'Length'],
      payload: ['载荷', 'Payload'],
      layers: ['逐层解析', 'Layers'],
      expand: ['展开', 'Show'],
      collapse: ['收起', 'Hide'],
      data: ['数据', 'Data'],
    },
    // Keyed by the API's note codes; `short` is `incomplete` with a known byte count.
    note: {
      damaged: ['报文文件已损坏，仅显示可读取的部分', 'The capture file is damaged; only the readable part is shown'],
      no_start: ['留存的报文不含会话的开始', 'The stored packets do not include the start of the session'],
      no_end: [
        '留存的报文不含会话的结束，之后可能还有数据',
        'The stored packets do not include the end of the session; more data may have followed',
      ],
      one_sided: ['留存的报文只有一个方向', 'The stored packets cover only one direction'],
      snapped: ['{n} 个报文在采集时被截断', '{n} packets were truncated during capture'],
      not_reassembled: [
        '报文无法重组为 TCP 数据流，按原始报文逐个显示',
        'The packets could not be reassembled into a TCP stream and are shown individually',
      ],
      encrypted: [
        '会话已加密，握手之后的内容无法查看',
        'The session is encrypted; content after the handshake cannot be viewed',
      ],
      match_not_shown: [
        '命中内容经过解码或变换，未能在原文中标出，请参见告警依据',
        'The match is in decoded or transformed data and cannot be highlighted here; see “Why it was raised”',
      ],
      packets_limit: ['另有 {n} 个报文未列出', '{n} more packets are not listed'],
      exchanges_limit: ['另有 {n} 个请求未显示', '{n} more requests are not shown'],
      stream_limit: ['数据流另有 {n} 段未显示', '{n} more stream segments are not shown'],
      unpacked_limit: [
        '解压总量已达上限 {size}，之后的报文未读取',
        'The decompression limit of {size} was reached; later packets were not read',
      ],
      gap: ['部分报文未采集到，内容不完整', 'Some packets were not captured, so the content is incomplete'],
      incomplete: ['内容在留存的报文中未结束', 'The content continues beyond the stored packets'],
      short: ['内容不完整：比声明的长度少 {n} 字节', 'The content is {n} bytes shorter than its declared length'],
      body_limit: ['正文超出上限，仅读取前 {size}', 'The body exceeds the size limit; only the first {size} was read'],
      not_unpacked: [
        '未能按声明的压缩方式解压，原始字节见数据流',
        'Could not decompress with the declared encoding; see the stream for the raw bytes',
      ],
    },
    events: {
      none: [
        '暂无本会话的日志：尚未入库，或已过保存期限',
        'No events for this session: they are not stored yet, or are past their retention period',
      ],
      partial: ['{site}未完整响应，日志可能不全', 'Partial response from {site}; events may be missing'],
      more: ['另有 {n} 条较早的日志', '{n} earlier events are not shown'],
      search_session: ['检索本会话', 'Search this session'],
      search_between: ['检索两个地址间的全部日志', 'Search all events between these addresses'],
      file: ['文件', 'File'],
      flow: ['会话', 'Flow'],
    },
    decode: {
      title: ['解码', 'Decode'],
      input: ['选中上方的文字，或在此粘贴', 'Select text above, or paste it here'],
      url: ['URL', 'URL'],
      base64: ['Base64', 'Base64'],
      hex: ['十六进制', 'Hex'],
      unicode: ['Unicode 转义', 'Unicode escapes'],
      html: ['HTML 实体', 'HTML entities'],
      gbk: ['GBK', 'GBK'],
      undo: ['撤销一步', 'Undo last step'],
      failed: ['无可按“{name}”解码的内容', 'Nothing to decode as {name}'],
    },

    download: ['下载报文', 'Download packets'],
    attach: ['存入安全事件', 'Add to an incident'],
    attach_to: ['存入安全事件 {number}', 'Add to incident {number}'],
    attach_other: ['存入其他安全事件', 'Add to another incident'],
    attached: ['已存入安全事件 {number}', 'Added to incident {number}'],
    no_incident: ['暂无未办结的安全事件，请先将告警转为事件', 'No open incidents. Create one from this alert first'],
    // Texts in and about the files that are attached to an incident.
    file: {
      header: ['告警 {id}，站点 {site}，北京时间 {at}', 'Alert {id}, site {site}, {at} Beijing time'],
      match: ['命中 {buffer}：{option}', 'Matched in {buffer}: {option}'],
      capture: ['告警 {id} 的原始报文，取自站点 {site}', 'Raw packets of alert {id}, from site {site}'],
      transcript: [
        '告警 {id} 的会话还原文本，所据报文的 SM3 为 {sm3}',
        'Session transcript of alert {id}, reconstructed from packets with SM3 {sm3}',
      ],
    },
  },
} satisfies Words
