name: windows-server-shell
title: A web or database server ran a system command
title_zh: Web 或数据库进程执行了系统命令
description: IIS, Tomcat, PHP or SQL Server started a command that looks round or downloads. That is usually an exploit or a web shell.
description_zh: IIS、Tomcat、PHP 或 SQL Server 启动了探测或下载命令，通常是漏洞利用或网页后门。
advice: "Treat the server as compromised: keep its logs and memory, isolate it, look for web shells in its folders, and find the exploited page in the access log of that time."
advice_zh: 按服务器已失陷处置：保留日志和内存，隔离主机，在网站目录中排查后门，并根据同一时间的访问日志找出被利用的漏洞。
level: critical
proves: web_shell victim:conclusive
tags: [attack.t1505.003]
logsource: {product: windows}
detection:
  parent:
  - ParentImage|re|i: &server '\\(w3wp|httpd|nginx|php-cgi|tomcat\d*|javaw?|sqlservr|mysqld)\.exe$'
  - ParentProcessName|re|i: *server
  command: {CommandLine|re|i: '\b(whoami|systeminfo|quser|nltest|certutil|bitsadmin|mshta|net1?\s+(user|group|localgroup|view)|downloadstring)\b|echo\s+\[S\]'}
  condition: parent and command
---
name: windows-office-shell
title: An office program started a command interpreter
title_zh: 办公软件启动了命令解释器
description: Word, Excel or WPS started a script or a shell, as when a document with a macro or an exploit is opened.
description_zh: Word、Excel 或 WPS 启动了脚本或命令行，通常是打开了带宏或带漏洞利用的文档。
advice: Ask whether an administrator did it on purpose. If not, isolate the machine, keep its processes, files and logs, find the way in, and reset the passwords that were used on it.
advice_zh: 核实是否为管理员的计划内操作。如不是，隔离主机，保留进程、文件和日志，查明入侵途径，并重置该主机上用过的口令。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1204.002]
logsource: {product: windows}
detection:
  parent:
  - ParentImage|endswith: &office [\winword.exe, \excel.exe, \powerpnt.exe, \eqnedt32.exe, \wps.exe, \et.exe, \wpp.exe]
  - ParentProcessName|endswith: *office
  child:
  - Image|endswith: &shells [\cmd.exe, \powershell.exe, \pwsh.exe, \wscript.exe, \cscript.exe, \mshta.exe, \certutil.exe, \bitsadmin.exe, \regsvr32.exe, \whoami.exe]
  - NewProcessName|endswith: *shells
  own: {CommandLine|contains: [\Kingsoft\, \WPS Office\]}
  condition: parent and child and not own
---
name: windows-powershell-download
title: PowerShell downloaded code and ran it
title_zh: PowerShell 下载并执行代码
description: The script is fetched and run without being saved, as loaders of malware do.
description_zh: 脚本不落盘，直接从网络取回执行，是木马加载器的常见做法。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1059.001, attack.t1105]
logsource: {product: windows}
detection:
  cradle:
  - CommandLine|re|i: &cradle '\b(iex|invoke-expression)\b.{0,80}(downloadstring|downloaddata|\b(iwr|irm|invoke-webrequest)\b)|(downloadstring|downloaddata|\b(iwr|irm)\s).{0,200}\|\s*(iex|invoke-expression)\b'
  - ScriptBlockText|re|i: *cradle
  condition: cradle
---
name: windows-powershell-hidden
title: PowerShell ran an encoded command in a hidden window
title_zh: PowerShell 隐藏窗口执行编码命令
description: An encoded command with no window is what attack frameworks generate to start.
description_zh: 编码加隐藏窗口是攻击框架生成的启动命令的典型形式。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1059.001, attack.t1027]
logsource: {product: windows}
detection:
  encoded: {CommandLine|re|i: '(powershell|pwsh).*\s[-/]e(c|n[a-z]*)?\s+"?[a-z0-9+/]{40}'}
  hidden: {CommandLine|re|i: '\s[-/]w[a-z]*\s+(1|h[a-z]*)\s'}
  condition: encoded and hidden
---
name: windows-powershell-attack
title: PowerShell ran an attack script
title_zh: PowerShell 执行攻击脚本
description: The script has code that turns AMSI off, injects into memory, opens a reverse shell or maps the domain.
description_zh: 脚本包含绕过 AMSI、注入内存、反弹 Shell 或枚举域的代码。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1059.001, attack.t1562.001]
logsource: {product: windows}
detection:
  script:
  - ScriptBlockText|contains: [amsiInitFailed, Invoke-ReflectivePEInjection, Invoke-Shellcode, Invoke-BloodHound, Invoke-SMBExec, Invoke-WMIExec, Invoke-PowerShellTcp, Get-GPPPassword]
  - ScriptBlockText|contains|all: [VirtualAlloc, GetDelegateForFunctionPointer, FromBase64String]
  - ScriptBlockText|contains|all: [Net.Sockets.TCPClient, GetStream(), 'iex ']
  condition: script
---
name: windows-system-tool-download
title: A Windows tool fetched or ran remote code
title_zh: 系统自带程序被用来下载或执行远程代码
description: certutil, bitsadmin, mshta, regsvr32 and their like are signed by Microsoft, so intruders use them to get past protection.
description_zh: certutil、bitsadmin、mshta、regsvr32 等有微软签名，常被用来绕过防护。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1105, attack.t1218]
logsource: {product: windows}
detection:
  fetched:
  - CommandLine|re|i: 'certutil.*[-/](urlcache|verifyctl).*https?://|bitsadmin.*/(transfer|addfile).*https?://'
  - CommandLine|re|i: 'mshta(\.exe)?"?\s+"?(https?://|javascript:|vbscript:.*(execute|getobject))|rundll32(\.exe)?"?\s+javascript:'
  - CommandLine|re|i: 'regsvr32.*[-/]i:"?https?://|wmic.*/format:"?https?://'
  condition: fetched
---
name: windows-remote-command
title: A command was run from another machine by Impacket or its like
title_zh: 主机被 Impacket 类工具远程执行命令
description: The output goes to an administrative share or a temporary file for the other side to fetch, as wmiexec, smbexec and atexec do.
description_zh: 命令的输出被写到管理共享供对方取回，wmiexec、smbexec 和 atexec 都这样做。
level: high
proves: remote_execution victim:suspicious
tags: [attack.t1047, attack.t1021.002]
logsource: {product: windows}
detection:
  output: {CommandLine|re|i: '>\s*\\\\(127\.0\.0\.1|localhost|%computername%)\\(admin|c)\$\\|cmd(\.exe)?\s+/c\s.*>\s*\S*\\temp\\[a-z]{8}\.tmp\s+2>&1'}
  condition: output
---
name: windows-service-command
title: A new service runs a command line
title_zh: 新建的服务直接运行命令行
description: An ordinary service names a program. One that runs cmd or PowerShell is usually made by a tool for lateral movement or for becoming SYSTEM.
description_zh: 正常服务指向程序文件；运行 cmd 或 PowerShell 的服务多为横向移动或提权工具所建。
level: high
proves: remote_execution victim:suspicious
tags: [attack.t1569.002]
logsource: {product: windows}
detection:
  installed:
  - {EventID: 7045, ImagePath|re|i: &command '(%comspec%|\bcmd(\.exe)?)"?\s.*/[ck]\s|powershell.*\s-(e|nop|w)|\\\\\.\\pipe\\|\\admin\$\\'}
  - {EventID: 4697, ServiceFileName|re|i: *command}
  condition: installed
---
name: windows-psexec
title: The machine was controlled with PsExec or its like
title_zh: 主机被 PsExec 类工具远程控制
description: PsExec or a tool like it installed its service. Administrators use it, and so do intruders.
description_zh: PsExec 或同类工具安装了服务。管理员和入侵者都会使用它。
level: medium
proves: remote_execution victim:suspicious
tags: [attack.t1569.002]
logsource: {product: windows}
detection:
  installed: {EventID: [7045, 4697], ServiceName: [PSEXESVC, PAExec*, RemComSvc, csexecsvc, winexesvc]}
  condition: installed
---
name: windows-tunnel
title: A Windows machine started a tunnel or a port forward
title_zh: Windows 主机运行内网穿透或端口转发
description: frp, nps, lcx and the port proxy of netsh open inside services to other networks.
description_zh: frp、nps、lcx 或 netsh 端口转发会把内网服务暴露给其他网络。
level: high
proves: tunnel victim:suspicious
tags: [attack.t1572, attack.t1090]
logsource: {product: windows}
detection:
  tunnel:
  - CommandLine|re|i: '(^|[\\"\s])frpc(\.exe)?"?\s+-c\s|\s-slave\s+\S+\s+\d+\s+\S+\s+\d+|netsh.*portproxy\s+add|plink.*\s-R\s+\S*:3389|\sclient\s.*\sR:(\d+:)?socks\b'
  - CommandLine|contains|all: ['-server=', '-vkey=']
  condition: tunnel
---
name: windows-miner
title: A Windows machine started a miner
title_zh: Windows 主机运行挖矿程序
description: The command line names a mining pool or has the options of a miner.
description_zh: 命令行带有矿池地址或挖矿程序的参数。
level: high
proves: mining victim:conclusive
tags: [attack.t1496]
logsource: {product: windows}
detection:
  miner: {CommandLine|contains: ['stratum+tcp://', 'stratum+ssl://', --donate-level, --randomx-, '--coin=monero', '--coin monero']}
  condition: miner
---
name: windows-domain-discovery
title: A machine listed domain administrators or trusts
title_zh: 主机查询了域管理员或域信任关系
description: These are among the first things that an intruder asks in a domain.
description_zh: 入侵者进入域内主机后，通常先做这类查询。
level: medium
proves: intrusion victim:suspicious
tags: [attack.t1087.002, attack.t1482]
logsource: {product: windows}
detection:
  asked: {CommandLine|re|i: 'net(\.exe)?"?\s+group\s+"?(domain admins|enterprise admins|domain controllers)"?\s+/do|nltest.*/(domain_trusts|dclist)|--collectionmethods?\s|adfind.*objectcategory='}
  condition: asked
