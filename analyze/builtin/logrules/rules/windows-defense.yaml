name: windows-log-cleared
title: A Windows event log was cleared
title_zh: Windows 事件日志被清除
description: The Security log or another event log was emptied. Intruders do so to hide what they did.
description_zh: 安全日志或其他事件日志被清空，入侵者常以此掩盖痕迹。
advice: Ask the administrator whether it was planned. If not, treat the machine as compromised, and read the logs that it had sent before.
advice_zh: 向管理员核实是否为计划内操作。如不是，按主机已失陷处置，并查阅其此前已上报的日志。
level: high
tags: [attack.t1070.001]
logsource: {product: windows}
detection:
  cleared: {EventID: [104, 1102], Provider_Name: Microsoft-Windows-Eventlog}
  condition: cleared
