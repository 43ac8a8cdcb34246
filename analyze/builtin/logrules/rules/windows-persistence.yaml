name: windows-admin-group
title: A Windows account joined an administrators' group
title_zh: Windows 账号被加入管理员组
description: From now on the account administers the machine, or the whole domain.
description_zh: 该账号从此拥有本机或整个域的管理权限。
advice: Ask the administrator for the approved change. If there is none, undo it, and find out from where the acting account logged in.
advice_zh: 向管理员核实是否有对应的变更审批。如没有，撤销该变更，并排查操作者账号的登录来源。
level: medium
proves: none
tags: [attack.t1098]
logsource: {product: windows, service: security}
detection:
  joined: {EventID: [4728, 4732, 4756], TargetSid|re: '^S-1-5-32-544$|^S-1-5-21-.*-(512|518|519)$'}
  domain_join: {MemberSid|endswith: '-512'}
  condition: joined and not domain_join
---
name: windows-hidden-account
title: A hidden Windows account was made
title_zh: Windows 新增隐藏账号
description: net user does not list a user whose name ends in $, which makes it a common back door.
description_zh: 以 $ 结尾的用户账号不会出现在 net user 的列表中，常被用作后门。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1136.001, attack.t1564.002]
logsource: {product: windows, service: security}
detection:
  made: {EventID: 4720, TargetUserName|endswith: $}
  system: {SubjectUserSid: S-1-5-18, TargetUserName: HomeGroupUser$}
  condition: made and not system
---
name: windows-sticky-keys
title: An accessibility program of the login screen was replaced
title_zh: 登录界面的辅助功能程序被替换
description: Anyone at the login screen can now get a SYSTEM shell, for example by pressing Shift five times.
description_zh: 替换后，任何人在登录界面按五次 Shift 即可得到 SYSTEM 权限的命令行。
advice: Ask whether an administrator did it on purpose. If not, isolate the machine, keep its processes, files and logs, find the way in, and reset the passwords that were used on it.
advice_zh: 核实是否为管理员的计划内操作。如不是，隔离主机，保留进程、文件和日志，查明入侵途径，并重置该主机上用过的口令。
level: critical
proves: backdoor victim:conclusive
tags: [attack.t1546.008]
logsource: {product: windows}
detection:
  replaced:
  - CommandLine|re|i: 'Image File Execution Options\\(sethc|utilman|osk|magnify|narrator)\.exe.*debugger|copy\s.*cmd\.exe\s.*(sethc|utilman)\.exe'
  - TargetObject|re|i: 'Image File Execution Options\\(sethc|utilman|osk|magnify|narrator)\.exe\\Debugger$'
  condition: replaced
---
name: windows-autostart-script
title: A scheduled task or autostart entry runs a suspicious script
title_zh: 计划任务或启动项运行可疑脚本
description: A new task or autostart entry runs an encoded command, or fetches code from the network.
description_zh: 新建的任务或启动项会运行编码的命令，或从网络取回代码。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1547.001, attack.t1053.005]
logsource: {product: windows}
detection:
  entry:
  - CommandLine|re|i: '(schtasks.*/create|reg.*\sadd\s.*\\CurrentVersion\\Run).*(\s-e(nc[a-z]*)?\s+[a-z0-9+/]{20}|frombase64string|downloadstring|\biex\b|mshta|/i:http)'
  - {EventID: 4698, TaskContent|re|i: &script '\s-e(nc[a-z]*)?\s+[a-z0-9+/]{20}|frombase64string|downloadstring|\biex\b|mshta|/i:http|powershell.*\s-w[a-z]*\s+hidden.*\s-enc'}
  - {TargetObject|contains: \CurrentVersion\Run, Details|re|i: *script}
  condition: entry
---
name: windows-wmi-subscription
title: A WMI subscription that runs code was made
title_zh: 新增了执行命令的 WMI 订阅
description: A WMI subscription runs a command or script after every restart, without a file.
description_zh: WMI 订阅不需要文件即可在重启后继续运行命令或脚本。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1546.003]
logsource: {product: windows}
detection:
  consumer: {EventID: 20, Provider_Name: Microsoft-Windows-Sysmon, Operation: Created, Type: [Command Line, Script]}
  condition: consumer
---
name: windows-web-shell-written
title: A web server wrote a script file
title_zh: Web 服务进程写入了脚本文件
description: The web server itself made a page that runs code. It is probably a web shell.
description_zh: Web 服务进程自己生成了可执行的网页脚本，很可能是网页后门。
advice: "Treat the server as compromised: keep its logs and memory, isolate it, look for web shells in its folders, and find the exploited page in the access log of that time."
advice_zh: 按服务器已失陷处置：保留日志和内存，隔离主机，在网站目录中排查后门，并根据同一时间的访问日志找出被利用的漏洞。
level: critical
proves: web_shell victim:suspicious
tags: [attack.t1505.003]
logsource: {product: windows}
detection:
  written: {EventID: 11, Image|endswith: [\w3wp.exe, \sqlservr.exe], TargetFilename|endswith: [.asp, .aspx, .ashx, .asmx, .cer, .php, .jsp]}
  compiled: {TargetFilename|contains: \Temporary ASP.NET Files\}
  condition: written and not compiled
