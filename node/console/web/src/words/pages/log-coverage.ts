import type { Words } from '..'

// Texts about which logs hosts send, and which techniques the site can detect.
export default {
  log_hosts: {
    summary: [
      '{windows} 台 Windows 主机和 {linux} 台 Linux 主机正在发送日志',
      'Hosts that send logs: {windows} Windows, {linux} Linux',
    ],
    limits: [
      '仅统计本站点最近 10 天的日志，从未发送日志的主机不在其中。“待确认”的检测项依赖很少产生、目前尚未收到的日志。',
      'Counted at this site over 10 days. Hosts that never sent a log are not listed. Unconfirmed detections need a rare log that has not been seen.',
    ],
    none: ['尚无主机发送日志', 'No host has sent logs yet'],
    none_help: [
      '新增日志接入并配置主机转发日志后，主机会出现在这里。',
      'Hosts appear here once a log input exists and they forward their logs to it.',
    ],
    no_match: ['没有符合条件的主机', 'No host matches'],
    search: ['主机名', 'Host name'],
    shown: ['共 {total} 台，显示失效检测项最多的 {n} 台', 'The {n} of {total} hosts with the most blind detections'],
    column: {
      host: ['主机', 'Host'],
      platform: ['系统', 'System'],
      working: ['有效检测项', 'Working'],
      unconfirmed: ['待确认', 'Unconfirmed'],
      blind: ['失效', 'Blind'],
      last: ['最近日志', 'Last log'],
    },
    platform: { windows: ['Windows', 'Windows'], linux: ['Linux', 'Linux'], other: ['其他', 'Other'] },
    state: {
      arriving: ['正常', 'Arriving'],
      stopped: ['已中断', 'Stopped'],
      missing: ['缺失', 'Missing'],
      not_seen: ['未见', 'Not seen'],
    },
    adds: ['可增加 {n} 个检测项。', 'Detections gained: {n}.'],
    blind: ['失效的检测项', 'Blind detections'],
    unconfirmed: ['待确认的检测项', 'Unconfirmed detections'],
    needs: ['需要：{logs}', 'Needs: {logs}'],
    label: ['主机日志', 'Host logs'],
    sends_none: [
      '未收到该主机的日志，无法看到主机内部的活动。',
      'No logs of this host arrive, so what happens on it cannot be seen.',
    ],
    none_by_address: [
      '主机名未知，也未收到来自该地址的主机日志。',
      'Its name is not known, and no host logs arrive under its address.',
    ],
    blind_count: ['正在发送，{n} 个检测项因缺少日志而失效', 'Arriving; blind detections: {n}'],
  },
  attack_matrix: {
    summary: [
      'ATT&CK 的 {total} 项攻击技术中，按现有数据可检测 {n} 项',
      'With the data that arrives, {n} of the {total} techniques of ATT&CK can be detected',
    ],
    partly: ['其中 {partly} 项只有部分主机发送所需日志。', 'For {partly} of them, only some hosts send the logs.'],
    gaps: [
      '另有 {no_data} 项缺少数据，{no_detection} 项没有启用的内置检测。',
      'Another {no_data} lack data, and {no_detection} have no built-in detection that is on.',
    ],
    limits: [
      '按企业矩阵第 {version} 版和 {hosts} 台主机的日志统计，不含导入的规则。可检测不代表能发现该技术的所有手法。',
      'Based on version {version} of the Enterprise matrix and the hosts that send logs ({hosts}), without imported rules. Not every form of a technique is detected.',
    ],
    no_traffic: ['本站点目前没有采集流量。', 'This site captures no traffic now.'],
    column: {
      technique: ['攻击技术', 'Technique'],
      tactics: ['战术', 'Tactics'],
      hosts: ['主机', 'Hosts'],
      traffic: ['流量', 'Traffic'],
      detections: ['检测项', 'Detections'],
    },
    hosts_with_data: ['{covered}/{hosts} 台主机', '{covered} of {hosts} hosts'],
    unconfirmed: ['待确认', 'Unconfirmed'],
    no_data: ['无数据', 'No data'],
    no_detection: ['无检测', 'No detection'],
    in_traffic: ['可检测', 'Detectable'],
  },
} satisfies Words
