name: several-stages
title: One script or process tree took steps of several stages of an intrusion
title_zh: 同一脚本或进程树执行了多个入侵阶段的操作
description: Each step could be administration. Together they resemble a back door, which fetches a program, secures access and weakens the defences.
description_zh: 每一步单独看都可能是运维操作，合在一起则与植入后门的过程相似，如下载程序、维持访问、削弱防护。
advice: Read the host's other alerts of these minutes, also the low ones, and ask the administrator whether the work was planned. If not, isolate the host.
advice_zh: 查看该主机同一时段的其他告警（含低危），向管理员核实是否为计划内操作。如不是，隔离该主机。
level: medium
proves: intrusion victim:suspicious
tags: [attack.t1059]
correlation:
  type: stage_count
  rules: [windows-*, linux-*]
  timespan: 10m
  condition: {gte: 3}
---
name: several-weak-signals
title: One process tree showed several weak signs of an intruder
title_zh: 同一进程树出现多种轻微的入侵迹象
description: Three different kinds of exploring or of changing settings followed each other within two minutes, outside any script file.
description_zh: 两分钟内接连出现三种不同的信息探查或设置修改操作，且均非由脚本文件执行。
level: medium
proves: none
tags: [attack.t1082, attack.t1059]
correlation:
  type: weak_signal_count
  rules: [windows-*, linux-*]
  timespan: 2m
  condition: {gte: 3}
