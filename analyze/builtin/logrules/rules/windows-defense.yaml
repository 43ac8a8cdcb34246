name: windows-log-cleared
title: A Windows event log was cleared
title_zh: Windows 事件日志被清除
description: The Security log or another event log was emptied. Intruders do so to hide what they did.
description_zh: 安全日志或其他事件日志被清空，入侵者常以此掩盖痕迹。
advice: Ask the administrator whether it was planned. If not, treat the machine as compromised, and read the logs that it had sent before.
advice_zh: 向管理员核实是否为计划内操作。如不是，按主机已失陷处置，并查阅其此前已上报的日志。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1070.001]
logsource: {product: windows}
detection:
  cleared: {EventID: [104, 1102], Provider_Name: Microsoft-Windows-Eventlog}
  condition: cleared
---
name: windows-audit-disabled
title: Windows auditing was turned off
title_zh: Windows 审计被关闭
description: The command cleared the audit policy, or stopped the event log or Sysmon.
description_zh: 命令清除了审计策略，或停止了事件日志、Sysmon。
level: medium
proves: none
tags: [attack.t1562.002]
logsource: {product: windows}
detection:
  disabled: {CommandLine|re|i: 'auditpol.*(/clear|/success:disable)|wevtutil(\.exe)?"?\s+sl\s.*/e:false|(sc|net)(\.exe)?"?\s+stop\s+(eventlog|sysmon(64)?)\b|fltmc.*unload\s+sysmon'}
  condition: disabled
---
name: windows-defender-disabled
title: Windows Defender was turned off or bypassed
title_zh: Windows Defender 被关闭或绕过
description: The command turned real-time protection off, or excluded a whole disk or a temporary folder from scans.
description_zh: 命令关闭了实时防护，或把整个磁盘、临时目录排除在扫描之外。
advice: Ask whether an administrator did it on purpose. If not, isolate the machine, keep its processes, files and logs, find the way in, and reset the passwords that were used on it.
advice_zh: 核实是否为管理员的计划内操作。如不是，隔离主机，保留进程、文件和日志，查明入侵途径，并重置该主机上用过的口令。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1562.001]
logsource: {product: windows}
detection:
  disabled:
  - CommandLine|re|i: &off 'Set-MpPreference.*-DisableRealtimeMonitoring\s+(\$true|1)|(Add|Set)-MpPreference.*-ExclusionPath\s+["'']?([a-z]:\\?(["'']|\s|$)|\S*\\(temp|public)\b)'
  - ScriptBlockText|re|i: *off
  condition: disabled
---
name: windows-malware-found
title: Windows Defender found malware
title_zh: Windows Defender 发现恶意程序
description: The virus scanner found malware on the machine. Removed or not, it had got in.
description_zh: 杀毒软件在该主机上发现了恶意程序，不论是否已清除，都说明它已进入主机。
advice: Check that it was removed, find out where the file came from, and look for it on other machines.
advice_zh: 确认是否已清除，查明文件来源，并在其他主机上查找同一文件。
level: high
proves: none
tags: [attack.t1204.002]
logsource: {product: windows, service: windefend}
detection:
  found: {EventID: [1006, 1116]}
  condition: found
---
name: windows-backups-destroyed
title: Shadow copies or backups were deleted
title_zh: 卷影副本或系统备份被删除
description: Ransomware does this before it encrypts, so that nothing can be restored.
description_zh: 勒索软件在加密文件之前会这样做，使系统无法恢复。
advice: Take the machine off the network now, but leave it running. Check whether shares and backups are being encrypted, and start the ransomware plan.
advice_zh: 立即断开该主机的网络但不要关机；检查共享目录和备份是否被加密，并启动勒索软件应急预案。
level: critical
proves: ransomware victim:suspicious
tags: [attack.t1490]
logsource: {product: windows}
detection:
  destroyed: {CommandLine|re|i: 'vssadmin.*delete\s+shadows.*/all|wmic.*shadowcopy\s+delete|wbadmin.*delete\s+catalog|bcdedit.*recoveryenabled\s+no|win32_shadowcopy.*(\.delete\(|remove-wmiobject)'}
  condition: destroyed
