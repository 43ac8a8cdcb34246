import type { Words } from '..'

// Texts for the Help page: the legend of symbols, common situations, keyboard shortcuts, query syntax and the manual.
export default {
  help: {
    title: ['帮助', 'Help'],
    // Keyed by topic ID, as is `intro`: `signs` is the legend and `when` the common situations.
    topic: {
      signs: ['图例', 'Legend'],
      when: ['常见情形', 'What to do'],
      keys: ['按键', 'Shortcuts'],
      search: ['检索条件', 'Queries'],
      manual: ['手册', 'Manual'],
    },
    manual: {
      guide: ['初次使用，请先读入门指南', 'New here? Begin with the guide'],
      index: ['手册目录', 'Table of contents'],
      not_found: ['手册中没有此页。', 'This page is not in the manual.'],
      load_failed: ['此页加载失败，请刷新页面。', 'This page could not be loaded. Try reloading.'],
    },
    intro: {
      signs: [
        '灰色表示正常，彩色表示需要关注。各标记不依赖颜色也可识别。',
        'Grey means normal; colour means something needs attention. Every symbol can also be recognised without colour.',
      ],
      when: [
        '待办事项列在态势页右侧，按紧急程度排序。',
        'Action items are listed on the right of the Situation page, most urgent first.',
      ],
      keys: [
        '在输入框里和用输入法时，字母键不起作用。每一页按 ? 可看它自己的按键。',
        'Letter shortcuts are disabled while you type in a field. Press ? on any page to see its shortcuts.',
      ],
      search: [
        '流量、日志、告警用同一种写法（LogsQL）。点开一条记录，可以看到它的字段名。',
        'Traffic, logs and alerts use the same query language, LogsQL. Expand a row to see its field names.',
      ],
    },
    legend: {
      severity_bars: [
        '竖条表示告警级别：条数越多，级别越高。',
        'Bars show the level of an alert: more bars, higher severity.',
      ],
      flag: [
        '旗是事件的级别或预警的颜色：蓝、黄、橙、红，I 级最重。',
        "A flag shows an incident's level or a warning's colour: blue, yellow, orange or red. Level I is the most severe.",
      ],
      delivery_progress: [
        '记录从县到市到省的上报进度。实心表示该级已入库。',
        'Forwarding progress from county to city to province. A filled dot means that tier has stored the record.',
      ],
      site_status_bars: [
        '点名，一格一个下级：灰色在线，黄色在补传，红色斜纹失联，空心从未连接。',
        'One bar per child site: grey is online, amber is catching up, hatched red is offline, hollow has never connected.',
      ],
      site: [
        '站点。三个点是多节点，一个点是单节点；黄圈在补传，红叉失联。',
        'A site. Three dots mean several nodes, one dot a single node. An amber ring means catching up, a red cross offline.',
      ],
      critical_ring: [
        '待处置的危急告警组数，认领后消失。',
        'The number of unassigned critical alert groups. It disappears once they are assigned.',
      ],
      reconciliation: [
        '每条记录均可对账。磁盘不足时先丢弃低优先级记录，并计数。',
        'Every record is accounted for. When disk space runs low, low-priority records are dropped first and counted.',
      ],
    },
    // `below` is a child site, `above` the parent, and `grey` a lost connection to the node.
    situation: {
      critical: ['提示音响起', 'The alarm sounds'],
      incident: ['发生安全事件', 'An incident occurs'],
      below: ['下级失联', 'A child site is offline'],
      above: ['上级失联', 'The parent is offline'],
      grey: ['整页变灰', 'The page turns grey'],
      refused: ['策略被拒绝', 'A policy was rejected'],
      locked: ['无法登录', 'You cannot log in'],
    },
    // Keyed like `situation`.
    advice: {
      incident: [
        '在告警上按 I，核实并定级，然后照左边的时限从上往下办。先打电话，后记录。',
        'Press I on the alert, verify and grade the incident, then work through the deadlines on the left from top to bottom. Call first, and log it afterwards.',
      ],
      critical: [
        '有危急告警。按 G A 去告警页，打开它，按 A 认领；点错了，10 秒内按 Z。',
        'There is a critical alert. Press G A to go to Alerts, open it, and press A to assign it to yourself. Press Z within 10 seconds to undo.',
      ],
      below: [
        '请电话确认是链路还是设备故障。链路中断时当地照常检测，恢复后自动补传。',
        'Call the site to find out whether the link or the equipment has failed. While the link is down, the site keeps detecting and sends its backlog on reconnecting.',
      ],
      above: [
        '照常值班，记录暂存本站。有时限的报告改用电话，并报修链路。',
        'Work as usual; records are queued at this site. Make reports that have a deadline by phone, and report the link failure.',
      ],
      grey: [
        '浏览器无法连接节点，顶栏写着数据停在何时。它会自动重连；也可以换本站另一个节点。',
        'The browser cannot reach the node; the top bar shows when data was last updated. It reconnects automatically, or you can use another node of this site.',
      ],
      refused: [
        '在策略页打开它，每个节点都写了原因。改好后签发新版本。',
        "Open it on the Policies page to see each node's reason. Fix the problem and issue a new version.",
      ],
      locked: [
        '连续失败 5 次将暂时锁定，请联系系统管理员；管理员无法登录时，在节点上运行 fengsui user reset。',
        'Five failed attempts in a row temporarily lock the account. Contact a system administrator. If the administrator is locked out, run fengsui user reset on the node.',
      ],
    },
    search: {
      word: [
        '任何字段里的一个词，不分大小写；中文可以是句子的一部分',
        'A word in any field, case-insensitive; Chinese text can be part of a sentence',
      ],
      exact: ['精确匹配', 'Exact match'],
      network: ['一个网段', 'A network'],
      several: ['几个值之一', 'One of several values'],
      number: ['数值比较', 'Numeric comparison'],
      pattern: ['正则表达式', 'A regular expression'],
      logic: ['或者、并且、排除', 'Or, and, not'],
      pipe: ['统计（只算本站）', 'Statistics (this site only)'],
    },
  },
} satisfies Words
