name: windows-mimikatz
title: A Windows machine ran Mimikatz commands
title_zh: Windows 主机运行 Mimikatz 命令
description: A command line or script names a module of Mimikatz, which steals passwords and tickets.
description_zh: 命令行或脚本中出现 Mimikatz 的模块名，它用于窃取口令和票据。
advice: Isolate the machine, and reset every account that has logged in to it. If a domain controller is involved, reset krbtgt twice.
advice_zh: 隔离主机，重置曾在该主机登录过的所有账号的口令；涉及域控制器时，连续两次重置 krbtgt 口令。
level: critical
proves: credential_theft victim:conclusive
tags: [attack.t1003.001]
logsource: {product: windows}
detection:
  module:
  - CommandLine|contains: &modules ['sekurlsa::', 'lsadump::', 'kerberos::golden', 'kerberos::ptt', 'privilege::debug', 'dpapi::masterkey', Invoke-Mimikatz]
  - ScriptBlockText|contains: *modules
  condition: module
---
name: windows-lsass-dump
title: The memory of LSASS was dumped
title_zh: LSASS 进程内存被转储
description: The memory of LSASS holds the password hashes and tickets of those who are logged in.
description_zh: LSASS 的内存中有已登录用户的口令散列和票据。
level: critical
proves: credential_theft victim:conclusive
tags: [attack.t1003.001]
logsource: {product: windows}
detection:
  dump:
  - CommandLine|re|i: 'comsvcs(\.dll)?\W+(minidump|#\+?0*24)\b'
  - CommandLine|re|i: '\s[-/]m[amp]\s+(-\w+\s+)*lsass'
  - {EventID: 11, TargetFilename|re|i: '\\(lsass[^\\]*|dumpert)\.dmp$'}
  - {EventID: 10, TargetImage|endswith: \lsass.exe, CallTrace|contains: [dbghelp.dll, dbgcore.dll], GrantedAccess: ['0x1fffff', '0x1f3fff', '0x1410']}
  - {EventID: 8, TargetImage|endswith: \lsass.exe, StartModule: [null, '-']}
  condition: dump
---
name: windows-hive-saved
title: The SAM or SECURITY hive was saved
title_zh: 注册表 SAM 或 SECURITY 被导出
description: These hives hold the hashes of local accounts and cached credentials.
description_zh: 这些注册表文件含有本地账号的口令散列和缓存的凭据。
level: high
proves: credential_theft victim:suspicious
tags: [attack.t1003.002]
logsource: {product: windows}
detection:
  saved: {CommandLine|re|i: 'reg(\.exe)?"?\s+(save|export)\s+"?(hklm|hkey_local_machine)\\(sam|security)"?\s'}
  condition: saved
---
name: windows-ntds-copied
title: The domain database was copied
title_zh: 域数据库 ntds.dit 被导出
description: ntds.dit holds the password hash of every account of the domain.
description_zh: ntds.dit 含有域内全部账号的口令散列。
level: critical
proves: credential_theft victim:conclusive
tags: [attack.t1003.003]
logsource: {product: windows}
detection:
  copied:
  - CommandLine|re|i: 'ntdsutil.*\bifm\b.*\bcr'
  - CommandLine|re|i: '(copy|esentutl).*(shadowcopy|/vss|/y\s).*\\ntds\.dit'
  condition: copied
---
name: windows-dcsync
title: An account that is no domain controller replicated passwords
title_zh: 普通账号复制了域口令数据（DCSync）
description: Only domain controllers and directory synchronisation need to replicate passwords.
description_zh: 只有域控制器和目录同步服务才需要复制口令数据。
level: critical
proves: credential_theft victim:suspicious
tags: [attack.t1003.006]
logsource: {product: windows, service: security}
detection:
  replicated: {EventID: 4662, Properties|contains: 1131f6ad-9c07-11d1-f79f-00c04fc2dcd2}
  expected: [{SubjectUserName|endswith: $}, {SubjectUserName|startswith: MSOL_}]
  condition: replicated and not expected
---
name: windows-zerologon
title: A computer account's password was changed anonymously
title_zh: 计算机账号口令被匿名修改（Zerologon）
description: That is what CVE-2020-1472 leaves behind. If the computer is a domain controller, the domain is compromised.
description_zh: 这是 CVE-2020-1472 被成功利用的痕迹；若目标是域控制器，整个域已失陷。
level: critical
proves: exploit victim:conclusive
tags: [attack.t1210]
logsource: {product: windows, service: security}
detection:
  changed: {EventID: 4742, SubjectUserSid: S-1-5-7, PasswordLastSet|contains: ':'}
  condition: changed
---
name: windows-kerberos-tool
title: A Windows machine ran a Kerberos attack tool
title_zh: Windows 主机运行 Kerberos 攻击工具
description: The command line has the arguments with which tools such as Rubeus request, export or forge tickets.
description_zh: 命令行带有 Rubeus 等工具申请、导出或伪造票据的参数。
level: high
proves: credential_theft victim:suspicious
tags: [attack.t1558]
logsource: {product: windows}
detection:
  tool:
  - CommandLine|re|i: '\s(kerberoast|asreproast|tgtdeleg)(\s|$)|\s(asktgt|s4u)\s+/user:|\sptt\s+/ticket:'
  - ScriptBlockText|contains: [Invoke-Kerberoast, Get-DomainSPNTicket]
  condition: tool
---
name: windows-cleartext-enabled
title: Windows was told to keep passwords in clear
title_zh: WDigest 明文口令缓存被开启
description: From now on the password of whoever logs in can be read from memory.
description_zh: 开启后，此后登录者的明文口令都可以从内存中读出。
level: high
proves: credential_theft victim:suspicious
tags: [attack.t1112]
logsource: {product: windows}
detection:
  enabled:
  - CommandLine|re|i: 'UseLogonCredential.*(/d|-value)\s+"?(0x)?0*1\b'
  - {TargetObject|endswith: \WDigest\UseLogonCredential, Details: DWORD (0x00000001)}
  condition: enabled
---
name: windows-pass-the-hash
title: A logon that looks like pass-the-hash
title_zh: 疑似哈希传递登录
description: A process took on other credentials for the network, as Mimikatz does with a hash. runas /netonly looks the same.
description_zh: 进程换用了另一套网络凭据，Mimikatz 传递哈希时如此；runas /netonly 也会触发。
advice: Ask whether an administrator did it on purpose. If not, isolate the machine, keep its processes, files and logs, find the way in, and reset the passwords that were used on it.
advice_zh: 核实是否为管理员的计划内操作。如不是，隔离主机，保留进程、文件和日志，查明入侵途径，并重置该主机上用过的口令。
level: medium
proves: credential_theft victim:suspicious
tags: [attack.t1550.002]
logsource: {product: windows, service: security}
detection:
  logon: {EventID: 4624, LogonType: 9, LogonProcessName|startswith: seclogo}
  condition: logon
