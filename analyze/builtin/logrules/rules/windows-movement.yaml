name: windows-remote-command
title: A command was run from another machine by Impacket or its like
title_zh: 主机被 Impacket 类工具远程执行命令
description: The output goes to an administrative share or a temporary file for the other side to fetch, as wmiexec, smbexec and atexec do.
description_zh: 命令的输出被写到管理共享供对方取回，wmiexec、smbexec 和 atexec 都这样做。
advice: Find the source and the account in the network logon just before. Unless an administrator did it, isolate both machines and reset the account.
advice_zh: 根据此前的网络登录记录确定来源主机和账号。如非管理员操作，隔离两台主机，并重置该账号的口令。
level: high
proves: remote_execution victim:suspicious
tags: [attack.t1047, attack.t1021.002]
logsource: {product: windows, category: activity}
detection:
  command:
  - Command|contains: [\admin$\, \c$\]
    Command|re: '> ?\\\\(127\.0\.0\.1|localhost|%computername%)\\(admin|c)\$\\'
  - Command|re: 'cmd (/q )?/c .*> ?\S*\\temp\\([a-z]{6}|[a-z]{8}\.tmp) 2>&1'
  fetched: {EventID: 5145, ShareName|endswith: [\ADMIN$, \C$], RelativeTargetName|re: '^\\?__(output|\d{5,10}(\.\d+)?)$'}
  written: {Path|re: '(:|\\windows)\\__(output|\d{5,10}(\.\d+)?)$'}
  condition: command or fetched or written
---
name: windows-service-command
title: A new service runs a command line
title_zh: 新建的服务直接运行命令行
description: An ordinary service names a program. One that runs cmd or PowerShell is usually made by a tool for lateral movement or for becoming SYSTEM.
description_zh: 正常服务指向程序文件；运行 cmd 或 PowerShell 的服务多为横向移动或提权工具所建。
level: high
proves: remote_execution victim:suspicious
routine: loaded
tags: [attack.t1569.002, attack.t1543.003]
logsource: {product: windows, category: service_creation}
detection:
  command:
  - Command|re: '(^|[\\ ])cmd( .*)? ?/[ckr]\b'
  - Command|re: '(^| |\\(v1\.0|7|system32|syswow64)\\)(powershell|pwsh|mshta)( |$)'
  - Command|re: '(^|\\)cmd$'
  - Command|contains: ['\\\\.\pipe\', \admin$\]
  # Administrators start business software this way. The rule windows-autostart-unusual reports it.
  start_script:
    fengsui.inventory.kind: service
    FinalFolder: [installed, null]
    Command|re: '^(\S*\\)?cmd /[ck] (start )?[a-z]:\\[^&|<>:]+\\[^&|<>:]+\.(bat|cmd)$'
  condition: command and not start_script
---
name: windows-psexec
title: The machine was controlled with PsExec
title_zh: 主机被 PsExec 远程控制
description: PsExec installed its service or opened its pipes. Administrators use it, and so do intruders.
description_zh: PsExec 安装了服务或打开了命名管道。管理员和入侵者都会使用它。
level: low
proves: none
tags: [attack.t1569.002, attack.t1021.002]
logsource: {product: windows, category: activity}
detection:
  service: {Service: [psexesvc, psexec]}
  program: [{ParentProgram: psexesvc}, {Activity: process_creation, Program: psexesvc}]
  pipe: [{PipeName: \psexesvc}, {ShareName|endswith: \IPC$, RelativeTargetName: psexesvc}]
  key_file: {Path|re: '\\windows\\psexec-[^\\]+\.key$'}
  condition: service or program or pipe or key_file
---
name: windows-psexec-suspicious
title: PsExec gave a shell or SYSTEM, or ran under another name
title_zh: PsExec 类工具打开了命令行、取得 SYSTEM 权限或被改名
description: PsExec started a shell or a program as SYSTEM, its service was renamed, or one of the clones that attack tools use was run.
description_zh: PsExec 启动了命令行或以 SYSTEM 身份运行程序，或其服务被改名，或出现了攻击工具常用的同类程序。
level: medium
proves: remote_execution victim:suspicious
routine: script
tags: [attack.t1569.002, attack.t1021.002]
logsource: {product: windows, category: activity}
detection:
  child: {Activity: process_creation, ParentProgram: psexesvc}
  powerful: [{Program: [cmd, powershell, pwsh, wscript, cscript, mshta, rundll32]}, {User|endswith: \SYSTEM}]
  console_host: {ProgramPath|endswith: ':\windows\system32\conhost.exe'}
  clone:
  - Service: ['paexec*', remcomsvc, csexecsvc, winexesvc]
  - ParentProgram: ['paexec-*', remcomsvc, csexecsvc, winexesvc]
  - PipeName|contains: &pipes [paexec, remcom_, csexecsvc, ahexec]
  - {ShareName|endswith: \IPC$, RelativeTargetName|contains: *pipes}
  - {Activity: file_write, Path|endswith: [\remcomsvc.exe, \csexecsvc.exe, \winexesvc.exe, '\windows\paexec-*.exe']}
  - {EventID: 17, PipeName: \PSEXESVC, Image|contains: [\Users\, \Temp\]}
  # The service can be renamed, but its original name and the pipes of its console keep their form.
  psexec:
  - OriginalProgram: psexesvc
  - PipeName|re: &console '-\d+-(stdin|stdout|stderr)$'
  - {ShareName|endswith: \IPC$, RelativeTargetName|re: *console}
  own_name: [{Program: psexesvc}, {PipeName|startswith: \psexesvc-}, {RelativeTargetName|startswith: psexesvc-}]
  system_shell: {CommandSource: process, Tool: psexec, Arguments|all: [-s], Arguments|re: '^(cmd|powershell)(\.exe)?$'}
  condition: system_shell or (child and powerful and not console_host) or clone or (psexec and not own_name)
---
name: windows-service-random-program
title: A new service runs a program that was put straight into the Windows folder
title_zh: 新建的服务运行 Windows 目录下的随机名程序
description: Tools for remote execution copy a program with a random name to ADMIN$, or leave it on a share, and start it as a service.
description_zh: 远程执行工具会把随机命名的程序复制到 ADMIN$ 或放在共享上，再以服务方式启动。
level: high
proves: remote_execution victim:suspicious
tags: [attack.t1569.002, attack.t1021.002]
logsource: {product: windows, category: activity}
detection:
  installed:
  - {EventID: 7045, ImagePath|re: &random '^%(systemroot|SYSTEMROOT)%\\[A-Za-z]{8}\.exe$'}
  - {EventID: 4697, ServiceFileName|re: *random}
  - {Service|exists: true, Command|re: '^\\\\[\w.-]{2,}\\'}
  - {EventID: 13, Key|endswith: \imagepath, Value|re: '^%systemroot%\\[a-z]{8}\.exe$', Key|re: '\\services\\[a-z]{4}\\'}
  psexec: {Service: [psexesvc, psexec]}
  condition: installed and not psexec
---
name: windows-framework-pipe
title: A named pipe of an attack framework was used
title_zh: 出现攻击框架的命名管道
description: Cobalt Strike and similar frameworks pass commands between machines and processes through pipes with these names.
description_zh: Cobalt Strike 等攻击框架通过这些命名管道在主机和进程之间传递命令。
advice: Isolate the machine, keep its memory, and find the process that made the pipe and the machines that connected to it.
advice_zh: 隔离主机，保留内存，查明创建该管道的进程和连接过它的主机。
level: high
proves: trojan victim:suspicious
tags: [attack.t1021.002, attack.t1090.001]
logsource: {product: windows, category: activity}
detection:
  pipe:
  - PipeName|re|i: &names '^\\?(msse-\d+-server|(msagent|status)_[0-9a-f]{2,4}|postex_(ssh_)?[0-9a-f]{2,4}|thisispipe|winsock2\\catalogchangelistener-\w+-0,|gruntsvc|(mypipe-[fh]|windows\.update\.manager|(ntsvcs|scerpc|wkssvc|spoolss)_?|dsernamepipe|searchtextharvester|win_svc|fullduplex_|msrpc_)[0-9a-f]{2,4}|mojo\.5688\.8052\.\d{17,18}[0-9a-f]{2}|demon_pipe|jaccdpqnvbrrxlaf|imposecost|imposingcost|(rogue|juicy|god|coerced)potato.*|coerced\\.*|meterpreter.*|isapi_(http|dg2?)|sdlrpc|lsassw|comnap|atctl|userpipe|iehelper|winsession|pcheap_reuse|svcctl_[a-z]+)$'
  - {ShareName|endswith: \IPC$, RelativeTargetName|re|i: *names}
  condition: pipe
---
name: windows-program-on-admin-share
title: A program or script was written to a system folder through an administrative share
title_zh: 程序或脚本经管理共享写入系统目录
description: Intruders copy their tools to C$ or ADMIN$ before they start them remotely. Administrators deploy software this way too.
description_zh: 入侵者先把工具复制到 C$ 或 ADMIN$，再远程启动。管理员分发软件时也会这样做。
advice: Check the source, the account and the file. Unless an administrator did it, isolate both machines and reset the account.
advice_zh: 核查来源主机、账号和文件。如非管理员操作，隔离两台主机，并重置该账号的口令。
level: medium
proves: remote_execution
tags: [attack.t1570, attack.t1021.002]
logsource: {product: windows, category: share_access}
detection:
  written:
    Share: [admin$, '?$']
    Access: write
    Path|endswith: [.exe, .dll, .sys, .bat, .cmd, .ps1, .vbs, .hta, .scr, .mof, .aspx, .jsp]
  system_folder:
  - Share: admin$
  - Path|startswith: [windows\, programdata\, users\public\, perflogs\, $recycle.bin\]
  - Path|contains: [\appdata\, wwwroot\, webapps\]
  - Path|endswith: [.aspx, .jsp]
  in_folder: {Path|contains: \}
  deployment: [{SubjectUserName|endswith: $}, {Path|re: '^(windows\\)?(ccmsetup\\|adminarsenal\\|veeam)|^programdata\\veeam\\|^program files'},
      {Share: admin$, Path: psexesvc.exe}]
  condition: written and (system_folder or not in_folder) and not deployment
---
name: windows-program-copied-remotely
title: A program or script was copied to a drive through its administrative share
title_zh: 程序或脚本经管理共享复制到磁盘
description: A helpdesk brings installers to a PC this way, and intruders their tools.
description_zh: 运维人员常以这种方式向终端拷贝安装包，入侵者也会借此投放工具。
level: low
proves: none
tags: [attack.t1570, attack.t1021.002]
logsource: {product: windows, category: share_access}
detection:
  written:
    Share: '?$'
    Access: write
    Path|endswith: [.exe, .dll, .sys, .bat, .cmd, .ps1, .vbs, .hta, .scr, .mof, .aspx, .jsp]
  machine: {SubjectUserName|endswith: $}
  condition: written and not machine
---
name: windows-copy-to-admin-share
title: A command copied a program to another machine's administrative share
title_zh: 命令向其他主机的管理共享复制程序
description: This is the first step of spreading to that machine. Administrators deploy software this way too.
description_zh: 这是向目标主机横向移动的第一步。管理员分发软件时也会这样做。
level: medium
proves: none
routine: script
tags: [attack.t1570, attack.t1021.002]
logsource: {product: windows, category: command}
detection:
  copied: {Tool: [copy, xcopy, robocopy, copy-item, move], Arguments|endswith: [.exe, .dll, .bat, .ps1, .vbs],
      Command|re: '^\S+ .+ \\\\[^\\ ]+\\(admin|[c-e])\$'}
  condition: copied
---
name: windows-admin-share-mounted
title: An administrative share was connected by a command
title_zh: 通过命令连接了其他主机的管理共享
description: Connecting to ADMIN$, or to C$ or IPC$ under another account, is how an intruder tries a stolen account on another machine.
description_zh: 连接 ADMIN$，或用其他账号连接 C$、IPC$，是入侵者在其他主机上试用所窃账号的常见方式。
advice: Ask the account's owner whether they did it. If not, isolate both machines and reset the account.
advice_zh: 向账号使用人核实是否本人操作。如不是，隔离两台主机，并重置该账号的口令。
level: medium
proves: none
routine: setting
tags: [attack.t1021.002]
logsource: {product: windows, category: command}
detection:
  mounted:
  - {Tool: net, Arguments: use, Arguments|re: '^\\\\[^\\]+\\admin\$$'}
  - {Tool: net, Arguments|all: [use], Arguments: [-u, -user], Arguments|re: '^\\\\[^\\]+\\(c|ipc)\$$'}
  - {Tool: [new-smbmapping, new-psdrive], Arguments|re: '^\\\\[^\\]+\\(admin|c)\$'}
  - {Tool: net, Arguments: use, Arguments|re: '^\\\\\d+\.\d+\.\d+\.\d+\\c\$$'}
  removed: {Arguments|startswith: -del}
  condition: mounted and not removed
---
name: windows-system-drive-shared
title: The system drive was shared
title_zh: 系统盘被设为共享
description: A new share of the whole system drive, or of the Windows folder, does the work of C$ under a name that nobody watches.
description_zh: 把整个系统盘或 Windows 目录设为新的共享，效果与 C$ 相同，却不易引起注意。
advice: Ask the account's owner whether they did it, and remove the share.
advice_zh: 向账号使用人核实是否本人操作，并删除该共享。
level: medium
proves: none
routine: script
tags: [attack.t1021.002]
logsource: {product: windows, category: activity}
detection:
  added:
  - {EventID: 5142, ShareLocalPath: ['C:', 'C:\', 'C:\Windows', 'C:\Windows\System32', 'C:\Windows\Temp']}
  - {EventID: 5142, ShareLocalPath: ['C:\Users\Public', 'C:\ProgramData', 'C:\PerfLogs', 'C:\Windows\Tasks', 'C:\Windows\NTDS']}
  built_in: {ShareName|endswith: [\C$, \ADMIN$]}
  command:
  - {Command|re: '\bnet1? share \S+=c:(\\(windows|users)?)?( |$)'}
  - {Tool: new-smbshare, Arguments: ['-path=c:', '-path=c:\', '-path=c:\windows']}
  - {Key|contains: \lanmanserver\shares\, Value|re: 'path=c:\\(windows)?(\s|\\0|$)'}
  - {EventID: 5142, ShareName|endswith: \print$, ShareLocalPath|contains: [\Users\, \Temp]}
  - {Tool: net, Arguments: share, Command|re: '=c:\\(users\\public|programdata|perflogs|windows\\(temp|tasks))\\?( |$)'}
  condition: (added and not built_in) or command
---
name: windows-remote-startup-file
title: A file was put into a startup folder from another machine
title_zh: 启动文件夹被远程写入文件
description: The file came through a share or a Remote Desktop drive, and will run at the next logon.
description_zh: 文件经共享或远程桌面的驱动器映射写入，将在下次登录时运行。
advice: Check the source, the account and the file. Unless an administrator did it, isolate both machines and reset the account.
advice_zh: 核查来源主机、账号和文件。如非管理员操作，隔离两台主机，并重置该账号的口令。
level: high
proves: remote_execution victim:suspicious
tags: [attack.t1021.002, attack.t1547.001]
logsource: {product: windows, category: file_write}
detection:
  written: {Path|contains: \start menu\programs\startup\}
  # The kernel writes the files that arrive through a share.
  remote: [{Program: [system, mstsc]}, {Program: share, ShareName|endswith: \C$}]
  folder_setting: {Path|endswith: \desktop.ini}
  condition: written and remote and not folder_setting
---
name: windows-remote-execution-started
title: A command started a service, task or process on another machine
title_zh: 主机向其他主机远程创建服务、任务或进程
description: sc, schtasks, WMI and similar tools run code on any machine on which the account is an administrator.
description_zh: 只要账号是目标主机的管理员，即可用 sc、schtasks、WMI 等在其上运行代码。
advice: Ask the account's owner whether they did it. If not, isolate both machines and reset the account.
advice_zh: 向账号使用人核实是否本人操作。如不是，隔离两台主机，并重置该账号的口令。
level: medium
proves: none
routine: script
tags: [attack.t1021, attack.t1569.002, attack.t1053.005, attack.t1047]
logsource: {product: windows, category: command}
detection:
  service:
  - {Tool: sc, Arguments|startswith: '\\\\', Command|re: ' (create|config .{0,80}binpath|failure .{0,120}command)'}
  - {Tool: sc, Arguments|startswith: '\\\\', Arguments|all: [start, remoteregistry], CommandSource: process}
  task:
  - {Tool: schtasks, Arguments|all: ['-s=?*', -tr]}
  - Command|re: '^at \\\\\S+ \d+:\d+ '
  - {Tool: register-scheduledtask, Arguments: -cimsession}
  - {Tool: schtasks, Arguments|all: ['-s=?*', -create, -xml]}
  - {Tool: schtasks, Arguments|all: ['-s=?*', -run], CommandSource: process}
  wmi:
  - {Tool: wmic, Arguments|all: [-node, call], Arguments: [create, install, startservice, change]}
  - {Tool: [invoke-wmimethod, invoke-cimmethod], Arguments|all: [-computername, win32_process]}
  - {Command|re: '\[wmiclass\] ?\\\\[\w.-]{2,}\\root\\cimv2:win32_process'}
  - {Tool: invoke-cimmethod, Arguments|all: [-cimsession, win32_process, create]}
  - {Tool: wmic, Arguments|all: [-node, call], Arguments: [stopservice, changestartmode, terminate], CommandSource: process}
  winrm:
  - {Tool: winrs, Arguments: [-r, -remote]}
  - Command|re: 'winrm\S* i(nvoke)? create wmicimv2'
  - {Tool: invoke-command, Arguments: [-computername, -cn, -session], Command|re: '\{ ?(whoami|net user|invoke-expression|cmd /c|powershell -)'}
  - {Tool: [invoke-command, enter-pssession], Arguments: [-computername, -cn], CommandSource: process, Arguments|all: [-credential]}
  registry: {Tool: reg, Arguments: add, Arguments|re: '^\\\\.*\\(run|runonce|services|image file execution options)\b'}
  remote_shell:
  - {CommandSource: process, Arguments|re: '^\\\\[\w.,-]+$', Command|re: ' [-/]([sc]|u \S+ .*[-/]p \S+|p \S+ .*[-/]u \S+) '}
  - {Tool: psexec, Arguments|startswith: ['\\\\', '@'], Arguments|re: '(^|\\)(cmd|powershell)(\.exe)?$'}
  - {Tool: psexec, Arguments|startswith: ['\\\\', '@'], Arguments|all: [-accepteula, -d]}
  query: {Tool: [psinfo, pslist, psloglist, psloggedon, psshutdown, net, dir, shutdown]}
  maintenance: {Command|re: '^invoke-wmimethod( -\w+ [\w$.-]+)* -argumentlist (gpupdate|w32tm|wuauclt|usoclient)( /\w+)*( -\w+ [\w$.-]+)*$'}
  condition: service or task or (wmi and not maintenance) or winrm or registry or (remote_shell and not query)
---
name: windows-movement-tool
title: A Windows machine ran a tool for lateral movement
title_zh: Windows 主机运行横向移动工具
description: The command names a tool or a DCOM object whose purpose is to run code on other machines.
description_zh: 命令中出现了用于在其他主机上运行代码的工具或 DCOM 对象。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1021, attack.t1021.003, attack.t1047]
logsource: {product: windows, category: command}
detection:
  tool:
  - Command|contains: [invoke-smbexec, invoke-wmiexec, invoke-psexec, invoke-thehash, invoke-smbclient, 'invoke-dcom ', invoke-psremoting, wmiexec.py,
      wmiexec.vbs,
      smbexec.py, psexec.py, atexec.py, dcomexec.py, wmihacker, evil-winrm, ' action=exec computername=', ' action=create computername=']
  - Command|startswith: ['wmiexec ', 'smbexec ', 'atexec ', 'dcomexec ', 'sharprdp ', 'sharpwmi ', 'sharpmove ', 'scshell ']
  dcom:
  - Command|contains: [.executeshellcommand(, 'gettypefromprogid(mmc20.application']
  # These are the classes ShellWindows and ShellBrowserWindow, with the name of a machine.
  - Command|re: 'gettypefromclsid\((9ba05972-f6a8-11cf-a442-00a0c90a8f39|c08afd90-f2a1-11d1-8455-00a0c91f3880) ?,'
  - {Command|re: 'gettypefromprogid\((excel|outlook|word|visio)\.(application|invisibleapp) ?, ?[\w.-]+\)'}
  condition: tool or dcom
---
name: windows-wmi-started-shell
title: WMI started a command interpreter
title_zh: 命令解释器由 WMI 启动
description: A process that another machine starts through WMI is a child of WmiPrvSE. Management software and malicious macros start processes this way too.
description_zh: 其他主机通过 WMI 启动的进程是 WmiPrvSE 的子进程。管理软件和恶意宏也会这样启动进程。
advice: Find the source and the account in the network logon just before. Unless an administrator did it, isolate both machines and reset the account.
advice_zh: 根据此前的网络登录记录确定来源主机和账号。如非管理员操作，隔离两台主机，并重置该账号的口令。
level: medium
proves: remote_execution
tags: [attack.t1047]
logsource: {product: windows, category: process_creation}
detection:
  started: {ParentProgram: wmiprvse}
  child:
  - Program: [cmd, powershell, pwsh, wscript, cscript, mshta, rundll32, regsvr32, msbuild, certutil, bitsadmin, net, reg, schtasks, whoami, sc, netsh,
      nltest, hostname, ipconfig, systeminfo, tasklist, netstat, quser, vssadmin, ntdsutil, wmic, curl, installutil, notepad, calc]
  - Image|contains: [\Users\, \Temp\, \PerfLogs\]
  management: {CommandLine|contains: [\ccm\, \ccmcache\, \ccmsetup\, ':\Program Files', \DismHost.exe]}
  chained: {Command|re: '[&|;] |https?:| -enc'}
  condition: started and child and (chained or not management)
---
name: windows-winrm-started-program
title: A program was started through WinRM
title_zh: 程序通过 WinRM 被远程启动
description: Another machine started a shell or a tool for looking round in a session of WinRM or PowerShell remoting.
description_zh: 其他主机在 WinRM 或 PowerShell 远程会话中启动了命令行或信息收集命令。
level: medium
proves: remote_execution
tags: [attack.t1021.006]
logsource: {product: windows, category: process_creation}
detection:
  session: {ParentProgram: [wsmprovhost, winrshost]}
  started:
  - Image|contains: [\Users\Public\, \Windows\Tasks\, \PerfLogs\, \Desktop\]
  - Program: [systeminfo, ipconfig, netstat, arp, qwinsta, tasklist, quser, wmic, vssadmin, ntdsutil, curl, msbuild, installutil, klist, cmdkey,
      notepad, calc]
  - Program: [cmd, powershell, pwsh, wscript, cscript, mshta, rundll32, regsvr32, certutil, bitsadmin, net, reg, schtasks, whoami, hostname, nltest]
  - {Program: [netsh, sc, wevtutil, dsquery, esentutl, route, nslookup]}
  condition: session and started
---
name: windows-dcom-execution
title: A program was controlled through DCOM
title_zh: 程序通过 DCOM 被远程调用
description: The management console, Explorer, Excel or the HTML application host ran code as a COM server, or accepted a call from another machine.
description_zh: 管理控制台、资源管理器、Excel 或 HTA 宿主作为 COM 服务器运行了代码，或接受了其他主机的调用。
level: high
proves: remote_execution victim:suspicious
tags: [attack.t1021.003]
logsource: {product: windows, category: activity}
detection:
  console: {ParentProgram: mmc, ParentCommandLine|contains: -Embedding}
  console_itself: {Program: [mmc, werfault], ProgramFolder: protected}
  office: {ParentProgram: [excel, outlook, visio], ParentCommandLine|contains: -Embedding, Program: [cmd, powershell, mshta, wscript, cscript, regsvr32]}
  html_application: {Program: mshta, Command|endswith: ' -embedding'}
  called:
  - {EventID: 3, Initiated: 'false', Protocol: tcp, Image|endswith: [\explorer.exe, \mmc.exe, \mshta.exe, \excel.exe]}
  - {EventID: 5156, Direction: '%%14592', Protocol: 6, Application|endswith: [\mmc.exe, \mshta.exe, \excel.exe]}
  local:
  - {SourceIp|fieldref: DestinationIp}
  - {EventID: 5156, SourceAddress|fieldref: DestAddress}
  condition: (console and not console_itself) or office or html_application or (called and not local)
---
name: windows-remote-task
title: The task scheduler was opened from another machine through its old pipe
title_zh: 计划任务服务被经命名管道远程访问
description: Today's Windows tools do not use this pipe. at.exe and tools for remote execution do.
description_zh: 现在的 Windows 管理工具已不使用该管道，使用它的是 at 命令和远程执行工具。
level: medium
proves: remote_execution
tags: [attack.t1053.005, attack.t1021.002]
logsource: {product: windows, category: share_access}
detection:
  pipe: {Share: ipc$, Path: atsvc}
  machine: {SubjectUserName|endswith: $}
  condition: pipe and not machine
---
name: windows-remote-management-tool
title: A tool that is not part of Windows opened a management pipe from another machine
title_zh: 非 Windows 自带的工具远程访问管理接口
description: The pipe was opened in the way of Impacket, Metasploit and the tools built on them. Vulnerability scanners that log in can look the same.
description_zh: 命名管道的打开方式与 Impacket、Metasploit 及基于它们的工具一致。带账号登录的漏洞扫描器也可能触发。
level: medium
proves: remote_execution
tags: [attack.t1021.002]
logsource: {product: windows, category: share_access}
detection:
  # Windows asks for other rights than these when it opens a pipe.
  opened: {Share: ipc$, AccessMask: ['0x3', '0x83', '0x2000080']}
  member_login: {Path: [lsarpc, netlogon]}
  condition: opened and not member_login
---
name: windows-smb-session-as-system
title: Another machine opened the service manager as SYSTEM
title_zh: 其他主机以 SYSTEM 身份访问服务管理器（MS17-010）
description: No logon from the network is SYSTEM. Exploits of SMB such as EternalRomance rewrite their session to become it, and then start a service.
description_zh: 来自网络的登录不可能是 SYSTEM。EternalRomance 等 SMB 漏洞利用会篡改会话以取得该身份，再启动服务。
advice: Isolate this machine and the source. Install the update MS17-010, and switch off SMB 1.
advice_zh: 隔离本机和来源主机。安装 MS17-010 补丁，并关闭 SMB 1。
level: high
proves: exploit victim:suspicious
tags: [attack.t1210]
logsource: {product: windows, category: share_access}
detection:
  opened: {Share: ipc$, Path: svcctl, SubjectUserSid: S-1-5-18, AccessMask: ['0x3', '0x83', '0x2000080']}
  condition: opened
---
name: windows-remote-registry-autostart
title: An autostart entry was written through WMI
title_zh: 启动项通过 WMI 被写入注册表
description: WMI lets another machine write to the registry, and so have a program started without making a process or a service.
description_zh: 其他主机可以通过 WMI 写注册表，无需创建进程或服务即可让程序启动。
advice: Find the source and the account in the network logon just before. Unless an administrator did it, remove the entry and isolate both machines.
advice_zh: 根据此前的网络登录记录确定来源主机和账号。如非管理员操作，删除该启动项，并隔离两台主机。
level: medium
proves: remote_execution
tags: [attack.t1047, attack.t1112, attack.t1547.001]
logsource: {product: windows, category: registry_write}
detection:
  written:
  - {Program: wmiprvse, Key|contains: [\currentversion\run\, \currentversion\runonce\, \image file execution options\\*\debugger, \winlogon\userinit]}
  - {Program: wmiprvse, Key|contains: [\control\crashcontrol\debugfilepath, \control\crashcontrol\sendalert, \control\lsa\, \securepipeservers\]}
  condition: written
---
name: windows-rdp-tunnel
title: Remote Desktop was used through a tunnel
title_zh: 远程桌面经隧道连接
description: The connection came from the machine itself, so a program on it forwards Remote Desktop from elsewhere, past the firewall.
description_zh: 连接来自本机地址，说明主机上有程序在绕过防火墙转发来自别处的远程桌面连接。
advice: Find the program that forwards the port, and where it connects to. Unless it is approved, isolate the machine and reset the account.
advice_zh: 查明转发端口的程序及其连接的地址。如未经批准，隔离主机，并重置该账号的口令。
level: high
proves: tunnel victim:suspicious
tags: [attack.t1021.001, attack.t1572]
logsource: {product: windows, category: activity}
detection:
  logon:
  - {EventID: 4624, LogonType: 10, IpAddress: &loopback ['127.*', '::1']}
  - {EventID: 1149, Param3: ['127.*', '::1', '::%16777216']}
  - {EventID: [21, 25], Channel|contains: TerminalServices, Address: ['127.*', '::1', '::%16777216']}
  - {EventID: 131, Channel|contains: RdpCoreTS, ClientIP|startswith: ['127.', '[::1]']}
  - {EventID: [4778, 4779], ClientAddress: *loopback}
  connection:
  - {EventID: 5156, DestPort: 3389, DestAddress: *loopback}
  - {EventID: 5156, SourcePort: 3389, SourceAddress: *loopback}
  - {EventID: 3, DestinationPort: 3389, DestinationIp: ['127.*', '::1', '0:0:0:0:0:0:0:1']}
  - {EventID: 3, SourcePort: 3389, SourceIp: ['127.*', '::1', '0:0:0:0:0:0:0:1']}
  - {Tool: mstsc, Arguments|re: '^-v=(127\.[\d.]+|localhost):\d*3389$'}
  condition: logon or connection
---
name: windows-rdp-hijack
title: Another user's desktop session was taken over or watched
title_zh: 其他用户的桌面会话被劫持或监视
description: As SYSTEM, tscon connects to any session without its password. Shadowing without consent shows a session without its user's knowledge.
description_zh: 以 SYSTEM 运行 tscon 无需口令即可接入任意会话；不经同意的影子会话可在用户不知情时查看其桌面。
advice: Ask whether an administrator did it on purpose. If not, isolate the machine, and reset the accounts of both sessions.
advice_zh: 核实是否为管理员的计划内操作。如不是，隔离主机，并重置两个会话所用账号的口令。
level: high
proves: intrusion victim:suspicious
routine: loaded
tags: [attack.t1563.002]
logsource: {product: windows, category: activity}
detection:
  as_system: [{ProgramPath|endswith: \tscon.exe, User|endswith: \SYSTEM}, {ProgramPath|endswith: \tscon.exe, SubjectUserSid: S-1-5-18}]
  command:
  - Command|re: 'tscon \d+ /dest:rdp-tcp'
  - {Command|contains: 'tscon ', CommandSource: [service, task]}
  - Command|contains|all: ['/shadow:', /noconsentprompt]
  - {Tool: tscon, Arguments|startswith: -dest=rdp}
  setting: {Key|endswith: \terminal services\shadow, Value: ['2', '4']}
  policy: {Program: svchost, ProgramFolder: protected}
  condition: as_system or command or (setting and not policy)
---
name: windows-rdp-opened
title: Remote Desktop was switched on or loosened by a command
title_zh: 远程桌面被命令开启或放宽限制
description: Intruders switch Remote Desktop on, move its port, or allow logons with a hash or beside the user, to work on a machine in comfort.
description_zh: 入侵者会开启远程桌面、更改其端口，或允许凭散列登录、与用户同时在线，以便长期操作主机。
advice: Ask whether an administrator did it on purpose. If not, restore the setting, and review the Remote Desktop logons since.
advice_zh: 核实是否为管理员的计划内操作。如不是，恢复该设置，并核查此后的远程桌面登录。
level: medium
proves: none
routine: setting
tags: [attack.t1021.001, attack.t1112]
logsource: {product: windows, category: activity}
detection:
  setting:
  - Key|endswith: [\fdenytsconnections, \fsinglesessionperuser, \rdp-tcp\userauthentication, \rdp-tcp\securitylayer, \lsa\disablerestrictedadmin]
    Value: '0'
  - Key|endswith: [\rdp-tcp\portnumber, \termservice\parameters\servicedll]
  - {Key|endswith: [\winlogon\allowmultipletssessions, \fallowunsolicited, \fallowunsolicitedfullcontrol], Value: '1'}
  windows_itself: {Program: [svchost, services, 'systemproperties*', 'systemsettings*', mmc, tiworker, poqexec, setuphost], ProgramFolder: protected}
  command:
  - Command|re: 'setallowtsconnections[ (]1'
  - Command|re: '\b(takeown|icacls|copy|move|ren) .{0,120}termsrv\.dll'
  - Command|contains: [rdpwinst -i]
  - {Tool: [invoke-cimmethod, invoke-wmimethod], Arguments: setallowtsconnections}
  - {Activity: file_write, Path|endswith: [\rdpwrap.dll, \rdpwrap.ini]}
  # Scripts that set up a PC run as SYSTEM. The rule windows-rdp-enabled reports them.
  deployment: {Key|endswith: \fdenytsconnections, User|endswith: \SYSTEM}
  shipped: {fengsui.inventory.kind: autorun, Value: '%systemroot%\system32\termsrv.dll'}
  condition: (setting and not windows_itself and not deployment and not shipped) or command
---
name: windows-rdp-enabled
title: A script that runs as SYSTEM switched Remote Desktop on
title_zh: 以 SYSTEM 身份运行的脚本开启了远程桌面
description: Scripts that set up new PCs do this, and so does an intruder who already controls the machine.
description_zh: 装机脚本通常会这样做，已控制主机的入侵者也会如此。
level: low
proves: none
tags: [attack.t1021.001, attack.t1112]
logsource: {product: windows, category: registry_write}
detection:
  enabled: {Key|endswith: \fdenytsconnections, Value: '0', User|endswith: \SYSTEM}
  policy: {ProgramPath|endswith: ':\windows\system32\svchost.exe'}
  condition: enabled and not policy
---
name: windows-remote-shell-opened
title: SSH or WinRM was switched on or opened wider
title_zh: SSH 或 WinRM 远程管理被开启或放宽
description: The machine now accepts command sessions from the network, which gives an intruder a way back without any malware.
description_zh: 主机从此接受来自网络的命令行会话，入侵者无需木马即可再次进入。
advice: Ask whether an administrator did it on purpose. If not, switch the service off, and review the network logons since.
advice_zh: 核实是否为管理员的计划内操作。如不是，关闭该服务，并核查此后的网络登录。
level: medium
proves: none
routine: setting
tags: [attack.t1021.004, attack.t1021.006]
logsource: {product: windows, category: activity}
detection:
  enabled:
  - Command|re: 'add-(windows)?capability .{0,60}openssh\.server'
  - Command|re: '\b(start-service|set-service|net1? start|sc start) (-name )?sshd\b'
  - Command|re: 'enable-psremoting .{0,40}-skipnetworkprofilecheck'
  - Command|re: 'winrm\S* set winrm/config/service .{0,20}allowunencrypted=true'
  - Command|re: 'trustedhosts( -value | ?= ?| )\*( |\}|$)'
  - {Tool: set-item, Command|contains: \trustedhosts, Arguments: '\*'}
  - Command|re: 'wsman:\\localhost\\service\\(allowunencrypted|auth\\basic) (-value )?(\$?true|1)'
  - {Service: sshd, EventID: [7045, 4697]}
  - {Key|endswith: \openssh\defaultshell, Value|contains: [\users\, \programdata\, \temp\]}
  - {Tool: [install-pswawebapplication, add-pswaauthorizationrule]}
  - {Tool: [dism, enable-windowsoptionalfeature, install-windowsfeature], Arguments: [windowspowershellwebaccess, telnetserver],
      Command|contains: [enable-, install-]}
  - {Key|endswith: [\wsman\service\allow_unencrypted, \winrm\service\allowunencryptedtraffic], Value: '1', Program: [reg, powershell, pwsh]}
  shipped: {fengsui.inventory.kind: service, FinalFile|endswith: ':\windows\system32\openssh\sshd.exe'}
  condition: enabled and not shipped
---
name: windows-rdp-drive-program
title: A program was run from the drive of a Remote Desktop client
title_zh: 程序从远程桌面客户端的驱动器启动
description: The program lies on the machine from which the user connected, so no copy stays here. Tools that run commands over Remote Desktop work this way.
description_zh: 程序位于发起连接的主机上，本机不留文件。通过远程桌面执行命令的工具常这样做。
advice: Check the session's source and account. Unless an administrator did it, isolate both machines and reset the account.
advice_zh: 核查该会话的来源和账号。如非管理员操作，隔离两台主机，并重置该账号的口令。
level: medium
proves: remote_execution
tags: [attack.t1021.001, attack.t1570]
logsource: {product: windows, category: process_creation}
detection:
  started: {Image|contains: \tsclient\}
  condition: started
---
name: windows-base-network-logon
title: A user's logon from the network that may have administrative rights
level: informational
logsource: {product: windows, service: security}
detection:
  logon: {EventID: 4624, LogonType: 3, TargetUserSid|startswith: S-1-5-21-}
  limited: [{TargetUserName|endswith: $}, {ElevatedToken: '%%1843'}]
  condition: logon and not limited
---
name: windows-base-service-or-task-by-user
title: A user made a service or a task, or changed a task
level: informational
logsource: {product: windows, category: activity}
detection:
  made: {EventID: [4697, 4698, 4702], SubjectUserSid|startswith: S-1-5-21-}
  deployment: {EventID: 4697, Command|re: '^[a-z]:\\windows\\(psexesvc$|ccmsetup\\ccmsetup |veeam\w+\\|adminarsenal\\)'}
  condition: made and not deployment
---
name: windows-remote-service-or-task
title: A service or task was set up from another machine
title_zh: 服务或计划任务被远程创建或修改
description: An account logged in over the network, and in that session made a service or a task, or changed a task. That runs its code on this machine.
description_zh: 账号经网络登录后，在同一会话中创建了服务或计划任务，或修改了计划任务，从而在本机运行代码。
advice: Check the source, the account and the command. Unless an administrator did it, isolate both machines and reset the account.
advice_zh: 核查来源主机、账号和所运行的命令。如非管理员操作，隔离两台主机，并重置该账号的口令。
level: medium
proves: remote_execution
tags: [attack.t1021, attack.t1569.002, attack.t1053.005]
correlation:
  type: temporal_ordered
  rules: [windows-base-network-logon, windows-base-service-or-task-by-user]
  aliases: {session: {windows-base-network-logon: TargetLogonId, windows-base-service-or-task-by-user: SubjectLogonId}}
  group-by: [Computer, session]
  timespan: 2m
---
name: windows-base-service-preparation
title: A user wrote a program to an administrative share, or opened the service manager
level: informational
logsource: {product: windows, category: share_access}
detection:
  prepared:
  - {Share: [admin$, c$], Access: write, Path|endswith: [.exe, .dll, .bat]}
  - {Share: ipc$, Path: svcctl}
  machine: {SubjectUserName|endswith: $}
  condition: prepared and not machine
---
name: windows-base-new-service
title: A new service, other than those of PsExec, SCCM, Veeam and PDQ
level: informational
logsource: {product: windows, category: service_creation}
detection:
  made: {Service|exists: true}
  deployment: {Command|re: '^[a-z]:\\windows\\(psexesvc$|ccmsetup\\ccmsetup |veeam\w+\\|adminarsenal\\)'}
  condition: made and not deployment
---
name: windows-service-after-share
title: A service was made just after access to an administrative share
title_zh: 访问管理共享后随即创建了服务
description: Another machine copied a program or opened the service manager, and a new service followed. PsExec works this way under any name.
description_zh: 其他主机复制了程序或打开了服务管理器，随后本机出现了新服务。无论改成什么名字，PsExec 类工具都是这个过程。
level: medium
proves: remote_execution
tags: [attack.t1021.002, attack.t1569.002]
correlation:
  type: temporal_ordered
  rules: [windows-base-service-preparation, windows-base-new-service]
  group-by: [Computer]
  timespan: 1m
---
name: windows-base-admin-share
title: A user opened an administrative share
level: informational
logsource: {product: windows, category: share_access}
detection:
  opened: {Share: [admin$, c$]}
  machine: {SubjectUserName|endswith: $}
  condition: opened and not machine
---
name: windows-admin-share-sweep
title: One account opened the administrative shares of many machines
title_zh: 账号在短时间内访问了多台主机的管理共享
description: Within five minutes, one source reached C$ or ADMIN$ on ten or more machines, as when a stolen account is tried or ransomware is spread.
description_zh: 同一来源在五分钟内访问了至少十台主机的 C$ 或 ADMIN$，试用窃取的账号或投放勒索软件时会这样。
advice: Unless the source is a management server or an approved scanner, isolate it at once and disable the account.
advice_zh: 如来源不是管理服务器或经批准的扫描器，立即将其隔离，并停用该账号。
level: medium
proves: none
tags: [attack.t1021.002]
correlation:
  type: value_count
  rules: [windows-base-admin-share]
  group-by: [IpAddress, SubjectUserName]
  timespan: 5m
  condition: {field: Computer, gte: 10}
---
name: windows-base-service-manager-opened
title: The service manager was opened from another machine
level: informational
logsource: {product: windows, category: share_access}
detection:
  opened: {Share: ipc$, Path: svcctl}
  machine: {SubjectUserName|endswith: $}
  condition: opened and not machine
---
name: windows-service-manager-flood
title: One client opened the service manager in many sessions
title_zh: 同一客户端以大量会话访问服务管理器
description: >-
  Tools that smuggle a program in the names of services, or that run one command for each service, log on again for every step.
description_zh: 借服务名称传送程序或逐条以服务执行命令的工具，每一步都会重新登录。
level: medium
proves: remote_execution
tags: [attack.t1569.002, attack.t1021.002]
correlation:
  type: value_count
  rules: [windows-base-service-manager-opened]
  group-by: [Computer, IpAddress]
  timespan: 1m
  condition: {field: SubjectLogonId, gte: 20}
---
name: windows-service-random-name
title: A service with a random name was installed or failed to start
title_zh: 随机名称的服务被安装或启动失败
description: Attack tools run commands as services with generated names. A command is no real service, so Windows reports a timeout after it has run.
description_zh: 攻击工具以随机命名的服务执行命令。命令不是真正的服务，因此执行之后 Windows 会报告启动超时。
advice: Check the program and who started it. If nobody can explain it, isolate the machine, and reset the passwords that were used on it.
advice_zh: 核实该程序及其启动者。如无法解释，隔离主机，并重置该主机上用过的口令。
level: medium
proves: none
tags: [attack.t1569.002]
logsource: {product: windows, category: activity}
detection:
  timeout: {Provider_Name: Service Control Manager, EventID: 7009, param2|re: '^[A-Za-z]{16}$'}
  # Capital letters follow each other more closely than in words that are run together.
  random: {param2|re: '[a-z][A-Z][a-z]?[A-Z].*[a-z][A-Z]|[a-z][A-Z].*[a-z][A-Z][a-z]?[A-Z]'}
  installed: {EventID: [7045, 4697], ServiceName|re: '^[A-Za-z]{16}$'}
  mixed_case: {ServiceName|re: '([a-z][A-Z]{2}.*){2}[a-z][A-Z]|([A-Z][a-z][A-Z].*){2}'}
  condition: (timeout and random) or (installed and mixed_case)
---
name: windows-program-written-remotely
title: Another machine wrote a program into a system folder
title_zh: 其他主机向系统目录写入了程序
description: The process System writes files for the clients of shares. This one is a program or script, in a folder from which tools for lateral movement run it.
description_zh: System 进程会代共享的访问者写入文件。这次写入的是程序或脚本，且位于横向移动工具常用的目录。
advice: Check the program and who started it. If nobody can explain it, isolate the machine, and reset the passwords that were used on it.
advice_zh: 核实该程序及其启动者。如无法解释，隔离主机，并重置该主机上用过的口令。
level: medium
proves: none
tags: [attack.t1570, attack.t1021.002]
logsource: {product: windows, category: file_write}
detection:
  written: {Program: system, Path|endswith: [.exe, .dll, .bat, .cmd, .ps1, .vbs, .hta], Path|contains: [':\windows\', ':\users\public\', ':\programdata\']}
  deployment: {Path|contains: [\ccmsetup\, \adminarsenal\, \veeam, \psexesvc.exe, \sysvol\, \windows\csc\, \spool\drivers\]}
  condition: written and not deployment
---
name: windows-remote-access-granted
title: A script opened WMI or the registry to other accounts
title_zh: 脚本向其他账号开放了 WMI 或远程注册表
description: With these permissions an ordinary account can run commands on the machine, or fetch its password hashes, over the network.
description_zh: 有了这些权限，普通账号也能通过网络在该主机上执行命令或取得口令散列。
advice: Ask the administrator for the approved change. If there is none, undo it, and find out from where the acting account logged in.
advice_zh: 向管理员核实是否有对应的变更审批。如没有，撤销该变更，并排查操作者账号的登录来源。
level: medium
proves: none
tags: [attack.t1098, attack.t1047]
logsource: {product: windows, category: command}
detection:
  permissions: {Command|contains: [setsecuritydescriptor, set-acl, setaccesscontrol]}
  remote: {Command|contains: [stdregprov, __systemsecurity, \securepipeservers\winreg]}
  tool: {Tool: [add-remoteregbackdoor, set-remotewmi, set-remotepsremoting]}
  condition: tool or (permissions and remote)
---
name: windows-stray-program-moves
title: A stray program connected to another host's management port
title_zh: 可疑位置的程序连接了其他主机的管理端口
description: Windows speaks SMB from its kernel, and remote desktop and WinRM from known clients. Attack tools bring their own implementations.
description_zh: Windows 由内核发起 SMB 连接，远程桌面和 WinRM 则使用已知的客户端；攻击工具自带这些协议的实现。
advice: Check the program, its signature and the process that started it. If nobody can explain it, isolate the host and keep the file for analysis.
advice_zh: 核查该程序、其数字签名及启动它的进程。如无法说明来源，隔离主机并留存文件以供分析。
level: medium
proves: none
tags: [attack.t1021.002, attack.t1021.001, attack.t1021.006]
logsource: {product: windows, category: activity}
detection:
  outgoing: {EventID: 3, Initiated: 'true', Protocol: tcp}
  smb: {DestinationPort: 445, Image|contains: [\Users\, \ProgramData\, \Temp\, \python]}
  management: {DestinationPort: [445, 3389, 5985, 5986]}
  stray:
    Image|contains: [\Users\Public\, \Windows\Temp\, \Windows\Tasks\, \PerfLogs\, \rundll32.exe, \regsvr32.exe, \mshta.exe, \msbuild.exe, \w3wp.exe, \php-cgi.exe,
      \httpd.exe, \sqlservr.exe]
  # Exchange's own web applications use remote PowerShell.
  exchange: {Image|endswith: \w3wp.exe, DestinationPort: [5985, 5986]}
  defender: {Image|contains: ':\ProgramData\Microsoft\Windows Defender'}
  filtered: {EventID: 5156, DestPort: [445, 5985, 5986], Application|contains: [\users\public\, \temp\, \downloads\, \desktop\, \perflogs\,
      \windows\tasks\]}
  condition: (outgoing and (smb or (management and stray)) and not exchange and not defender) or filtered
---
name: windows-remote-session-with-password
title: A remote session was opened with a password in the command
title_zh: 远程会话使用了写在命令中的口令
description: People type their passwords at a prompt. An intruder without a desktop has to write a stolen password into the command.
description_zh: 人工操作会在提示框中输入口令；没有桌面的入侵者只能把窃取的口令写进命令。
advice: Ask the account's owner whether they did this. If not, isolate the host, change the password, and read what the account did before and after.
advice_zh: 向账号使用人核实是否为本人操作。如不是，隔离主机，修改口令，并排查该账号前后的操作。
level: medium
proves: none
routine: script
tags: [attack.t1021.006, attack.t1021.001, attack.t1047, attack.t1078]
logsource: {product: windows, category: activity}
detection:
  powershell:
    Command|contains|all: [-asplaintext, ' -computername ', ' -credential ']
    Command|re: 'convertto-securestring (-string )?[^$ (-].{0,400}\b(enter-pssession|new-pssession|invoke-command) '
  desktop: {Tool: cmdkey, Arguments|all: ['termsrv/*', '-pass=?*']}
  wmi:
  - {Tool: wmic, Arguments|all: [-node, '-password=?*']}
  - {EventID: 4648, ProcessName|endswith: [\wmic.exe, \winrs.exe]}
  installed: {ParentImage|contains: ':\Program Files'}
  condition: (powershell or desktop or wmi) and not installed
---
name: windows-management-port-opened
title: The firewall was opened for remote management by a command
title_zh: 防火墙被通过命令放行了远程管理端口
description: A rule now admits remote desktop, file sharing, WinRM or SSH. Sites normally set such rules by group policy.
description_zh: 新规则放行了远程桌面、文件共享、WinRM 或 SSH；此类规则通常应由组策略下发。
advice: Ask the administrators for the approved change. If there is none, undo it, disable the acting account, and find out from where it logged in.
advice_zh: 向管理员核实是否有对应的变更审批。如没有，撤销该变更，停用操作者账号，并排查其登录来源。
level: medium
proves: none
routine: setting
tags: [attack.t1562.004, attack.t1021]
logsource: {product: windows, category: activity}
detection:
  command:
    Tool: [netsh, new-netfirewallrule]
    Command|contains: ['firewall add rule ', 'firewall add portopening ', 'new-netfirewallrule -']
    Command|re: '(localport[ =]|portopening (tcp |protocol=tcp port=))(22|135|445|3389|5985|5986)\b'
  restricted: {Command|contains: [action=block, -action block, remoteip=, '-remoteaddress ', dir=out]}
  logged:
    Provider_Name|contains: Firewall
    EventID: [2004, 2071, 2097]
    Direction: 1
    Action: 3
    LocalPorts: [22, 135, 445, 3389, 5985, 5986]
    RemoteAddresses: '\*'
    ModifyingApplication|endswith: [\netsh.exe, \WmiPrvSE.exe, \powershell.exe]
  group: {Command|re: 'firewall set (service (type=)?(remotedesktop|remoteadmin) (mode=)?enable|rule group=(remote desktop|远程桌面) new enable=yes)'}
  # Scripts that set up a PC run as SYSTEM.
  deployment: {User|endswith: \SYSTEM}
  stored: {Key|contains: \firewallpolicy\firewallrules\,
      Value|re: 'action=allow\|active=true\|dir=in\|.*lport=(22|135|445|3389|5985|5986)\|name=[^@]'}
  condition: ((command or (group and not deployment)) and not restricted) or logged or stored
---
name: windows-task-file-planted
title: A task's file was written through a share
title_zh: 计划任务文件经共享被写入
description: Only the task scheduler writes into these folders. A file that arrives from another machine bypasses it and its audit.
description_zh: 只有任务计划程序会写入这些目录；从其他主机直接写入的文件绕过了它及其审计。
advice: Find the machine from which the requests came. Unless it is an approved scanner or management server, isolate it and change the account's
  password.
advice_zh: 找到发起请求的主机。如其不是经批准的扫描器或管理服务器，隔离该主机并修改相关账号的口令。
level: high
proves: remote_execution
tags: [attack.t1053.005, attack.t1021.002]
logsource: {product: windows, category: file_write}
detection:
  written: {Program: [share, system], Path|contains: [':\windows\system32\tasks\', ':\windows\tasks\']}
  condition: written
---
name: windows-rdp-from-internet
title: A remote desktop login came from a public address
title_zh: 远程桌面登录来自公网地址
description: Remote desktop that is open to the internet is a common way in for ransomware. Some sites use public addresses inside their own network.
description_zh: 向互联网开放的远程桌面是勒索软件常用的入口。部分单位在内网中也使用公网地址。
advice: Ask the account's owner whether they did this. If not, isolate the host, change the password, and read what the account did before and after.
advice_zh: 向账号使用人核实是否为本人操作。如不是，隔离主机，修改口令，并排查该账号前后的操作。
level: low
proves: none
tags: [attack.t1133, attack.t1021.001]
logsource: {product: windows, service: security}
detection:
  logon: {EventID: 4624, LogonType: 10, IpAddress|contains: .}
  # Government networks also use the blocks 2/8 and 59.192/10 inside.
  inside: {IpAddress|cidr: [0.0.0.0/8, 10.0.0.0/8, 172.16.0.0/12, 192.168.0.0/16, 127.0.0.0/8, 169.254.0.0/16, 100.64.0.0/10, 2.0.0.0/8, 59.192.0.0/10]}
  condition: logon and not inside
---
name: windows-anonymous-logon-by-tool
title: An anonymous logon named a domain
title_zh: 匿名登录却带有域名
description: Windows sends no domain with an anonymous logon. Libraries that attack tools are built on do.
description_zh: Windows 自身的匿名登录不带域名，攻击工具所用的协议库则会带上。
level: medium
proves: none
tags: [attack.t1078, attack.t1087]
logsource: {product: windows, service: security}
detection:
  logon: {EventID: 4624, LogonType: 3, TargetUserSid: S-1-5-7, TargetDomainName|re: '^[\w.-]+$'}
  authority: {TargetDomainName|startswith: NT-}
  condition: logon and not authority
---
name: windows-scripted-remote-desktop
title: A Remote Desktop client asked for a tiny screen
title_zh: 远程桌面客户端请求了极小的屏幕
description: Nobody can work in such a window. Tools that type commands through Remote Desktop use it.
description_zh: 这样的窗口无法供人操作，通过远程桌面自动输入命令的工具常这样连接。
level: medium
proves: remote_execution victim:suspicious
tags: [attack.t1021.001]
logsource: {product: windows}
detection:
  tiny: {Provider_Name: Microsoft-Windows-RemoteDesktopServices-RdpCoreTS, EventID: 168, MonitorWidth|gt: 0, MonitorWidth|lte: 300}
  condition: tiny
---
name: windows-stray-program-uses-password
title: A program from a user's folder logged on with another account's password
title_zh: 用户目录中的程序使用了其他账号的口令
description: The program is not installed, and has offered the password of another account to this machine.
description_zh: 该程序并非正式安装，却向本机提交了另一个账号的口令。
level: medium
proves: none
tags: [attack.t1078, attack.t1134.002]
logsource: {product: windows, service: security}
detection:
  offered:
  - {EventID: 4648, TargetServerName: localhost, ProcessName|contains: [\Users\Public\, \Desktop\, \Downloads\, \Temp\, \PerfLogs\]}
  - {EventID: 4648, ProcessName|contains: [\Users\Public\, \PerfLogs\, \regsvr32.exe, \mshta.exe, \msbuild.exe]}
  same: {SubjectUserName|fieldref: TargetUserName}
  condition: offered and not same
---
name: windows-removable-drive-infected
title: A script or a stray program prepared a drive to start a program
title_zh: 脚本或可疑程序在磁盘根目录写入了自动运行文件
description: Worms put an autorun file or a script into the root of a USB disk, to reach the next machine that opens it.
description_zh: 蠕虫会在 U 盘根目录放置自动运行文件或脚本，以感染下一台打开它的主机。
advice: Check the program, its signature and the process that started it. If nobody can explain it, isolate the host and keep the file for analysis.
advice_zh: 核查该程序、其数字签名及启动它的进程。如无法说明来源，隔离主机并留存文件以供分析。
level: medium
proves: none
routine: script
tags: [attack.t1091]
logsource: {product: windows, category: file_write}
detection:
  autorun: {Path|endswith: ':\autorun.inf'}
  writer: [{Program: [cmd, powershell, wscript, cscript, mshta, rundll32]}, {ProgramPath|contains: [\appdata\roaming\, \users\public\, \programdata\]}]
  script: {Program: [wscript, mshta], Path|endswith: [.lnk, .vbs, .vbe, .js], Path|re: '^[d-z]:\\[^\\]+$'}
  condition: (autorun and writer) or script
---
name: windows-base-rdp-connection
title: Remote Desktop accepted a connection
level: informational
logsource: {product: windows}
detection:
  accepted: {Channel|contains: RdpCoreTS, EventID: 131}
  # A client adds two of these to each session.
  datagrams: {ConnType: UDP}
  condition: accepted and not datagrams
---
name: windows-base-rdp-listener
title: The listener of Remote Desktop received a connection
level: informational
logsource: {product: windows}
detection:
  received: {Channel|contains: RemoteConnectionManager, EventID: 261}
  condition: received
---
name: windows-rdp-flood
title: Remote Desktop received a flood of connections
title_zh: 远程桌面在短时间内收到大量连接
description: Tools that guess passwords or try exploits open a connection for each attempt. A busy terminal server may reach this rate after an outage.
description_zh: 口令猜测和漏洞利用工具每尝试一次就建立一个连接。繁忙的终端服务器在断网恢复后也可能出现这种情况。
advice: Find the addresses in the events 131, block those that are unknown, and check whether a login from them succeeded.
advice_zh: 从事件 131 中查明来源地址，封禁不明来源，并核查其是否登录成功。
level: medium
proves: none
tags: [attack.t1110, attack.t1021.001]
correlation:
  type: event_count
  rules: [windows-base-rdp-connection, windows-base-rdp-listener]
  group-by: [Computer, EventID]
  timespan: 1m
  condition: {gte: 12}
