import type { Words } from '..'

export default {
  help: {
    title: ['帮助', 'Help'],
    topic: {
      signs: ['图例', 'Signs'],
      when: ['常见情形', 'What to do'],
      keys: ['按键', 'Keys'],
      search: ['检索条件', 'Queries'],
      manual: ['手册', 'Manual'],
    },
    manual: {
      index: ['手册目录', 'Index of the manual'],
      unknown: ['手册中没有此页。', 'The manual has no such page.'],
      unread: ['此页加载失败，请刷新页面。', 'This page could not be loaded. Reload it.'],
    },
    about: {
      signs: [
        '灰色表示正常，彩色表示需要关注。各标记不依赖颜色也可识别。',
        'Grey means normal; colour needs attention. Every sign also reads without its colour.',
      ],
      when: [
        '待办事项列在态势页右侧，按紧急程度排序。',
        'Whatever needs attention is listed at the right of the situation page, the most urgent first.',
      ],
      keys: [
        '在输入框里和用输入法时，字母键不起作用。每一页按 ? 可看它自己的按键。',
        'Letters do nothing while you type in a field. On any page, ? lists its own keys.',
      ],
      search: [
        '流量、日志、告警用同一种写法（LogsQL）。点开一条记录，可以看到它的字段名。',
        'Traffic, logs and alerts share one language, LogsQL. Open a row to see the names of its fields.',
      ],
    },
    signs: {
      fires: ['竖条表示告警级别：条数越多，级别越高。', 'Bars show the level of an alert: more bars, higher severity.'],
      flag: [
        '旗是事件的级别或预警的颜色：蓝、黄、橙、红，I 级最重。',
        'A flag is the level of an incident or the colour of a warning: I, red, is the most severe.',
      ],
      road: [
        '记录从县到市到省的上报进度。实心表示该级已入库。',
        'How far a record has been forwarded. A filled dot is a tier that has committed it and cannot lose it.',
      ],
      roll: [
        '点名，一格一个下级：灰色在线，黄色在补传，红色斜纹失联，空心从未连接。',
        'The roll call, a bar a site: plain is online, amber catching up, hatched offline, hollow never seen.',
      ],
      site: [
        '站点。三个点是多节点，一个点是单节点；黄圈在补传，红叉失联。',
        'A site: three dots for several nodes, one for a single node; amber is catching up, a cross offline.',
      ],
      ring: [
        '待处置的危急告警组数，认领后消失。',
        'Groups of critical alerts that nobody has taken there. It goes when somebody does.',
      ],
      books: [
        '每条记录均可对账。磁盘不足时先丢弃低优先级记录，并计数。',
        'Every record is accounted for. When the disk runs out the least urgent are dropped, and counted.',
      ],
    },
    when: {
      critical: ['提示音响起', 'The tone sounds'],
      incident: ['发生安全事件', 'There is an incident'],
      below: ['下级失联', 'A site below is offline'],
      above: ['上级失联', 'The parent is offline'],
      grey: ['整页变灰', 'The page turns grey'],
      refused: ['策略被拒绝', 'A policy was refused'],
      locked: ['无法登录', 'You cannot log in'],
    },
    then: {
      incident: [
        '在告警上按 I，核实并定级，然后照左边的时限从上往下办。先打电话，后记录。',
        'Press I on the alert, verify and grade, then work down the clocks at the left. Call first, and log it afterwards.',
      ],
      critical: [
        '有危急告警。按 G A 去告警页，打开它，按 A 认领；点错了，10 秒内按 Z。',
        'A critical alert has come. Press G A, open it, and take it with A. Z undoes that for 10 seconds.',
      ],
      below: [
        '请电话确认是链路还是设备故障。链路中断时当地照常检测，恢复后自动补传。',
        'Call them: is it the link or the machine? Without a link they go on detecting, and catch up later.',
      ],
      above: [
        '照常值班，记录暂存本站。有时限的报告改用电话，并报修链路。',
        'Work as usual: records wait. Make reports that have a deadline by telephone, and have the link fixed.',
      ],
      grey: [
        '浏览器无法连接节点，顶栏写着数据停在何时。它会自动重连；也可以换本站另一个节点。',
        'The node does not answer; the top bar says since when. The page keeps trying. Any other node of the site will do too.',
      ],
      refused: [
        '在策略页打开它，每个节点都写了原因。改好后签发新版本。',
        'Open it under Policies: each node says why. Fix that, and issue a new version.',
      ],
      locked: [
        '连续失败 5 次将暂时锁定，请联系系统管理员；管理员无法登录时，在节点上运行 fengsui user reset。',
        'Five failures lock an account for a while. Ask the system administrator, who has fengsui user reset on the node.',
      ],
    },
    search: {
      word: [
        '任何字段里的一个词，不分大小写；中文可以是句子的一部分',
        'A word in any field, in any case; Chinese also inside a sentence',
      ],
      exact: ['精确匹配', 'Exactly this value'],
      network: ['一个网段', 'A network'],
      several: ['几个值之一', 'One of several values'],
      number: ['数值比较', 'Numbers'],
      pattern: ['正则表达式', 'A regular expression'],
      logic: ['或者、并且、排除', 'Or, and, not'],
      pipe: ['统计（只算本站）', 'Statistics, of this site'],
    },
  },
} satisfies Words
