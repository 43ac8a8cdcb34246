name: windows-autostart-stray
title: A program in a public or temporary folder is set to start by itself
title_zh: 公共目录或临时目录中的程序被设为自启动
description: The check of a machine has found a service, a task or a Run key that starts it. No software is installed there.
description_zh: 本机排查发现有服务、计划任务或 Run 键会启动该程序。正常软件不会安装在这些位置。
advice: >-
  Check the file or command that the entry starts, and the program that made the entry. If nobody knows them, isolate the machine, keep a copy of the
  file, remove the entry, and look for the same entry on other machines.
advice_zh: 检查该项指向的文件或命令，以及创建它的程序。如来源不明，隔离主机，留存样本后删除该项，并排查其他主机上是否有相同的项。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1543.003, attack.t1547.001, attack.t1053.005]
logsource: {product: windows}
detection:
  entry: {EventID: [13, 20, 4698, 7045], CanRun: 'true'}
  stray:
  - FinalFolder: [shared, windows_temp, user_temp]
  - FinalFile|re: '^[a-z]:\\windows\\(fonts|help|inf|cursors|media|addins|logs|prefetch|registration)\\'
  # Hardware tools leave their drivers there, an installer may go on after a restart, and Windows 7 keeps a task for each
  # installer that it has run again for compatibility.
  passing:
  - ImagePath|endswith: .sys
  - {fengsui.inventory.place|endswith: \RunOnce, FinalFolder: [windows_temp, user_temp]}
  - {TaskName|re: '^\\\{[0-9A-F-]{36}\}$', TaskContent|contains: pcalua}
  # A few vendors do install there.
  vendor:
  - fengsui.inventory.provenance: verified
  - FinalFile|contains: [\users\public\thunder network\, \users\public\sogouinput\, \users\public\qiyi\, \users\public\documents\tencent\qq]
    fengsui.inventory.provenance: null
  - FinalFile|contains: [\start menu\programs\startup\, \windows\help\oem\]
  condition: entry and stray and not passing and not vendor
---
name: windows-autostart-disguised
title: A program that poses as a part of Windows is set to start by itself
title_zh: 冒充系统文件的程序被设为自启动
description: It has the name of a system program but lies elsewhere, is a service named like a picture, or is a system file that was changed.
description_zh: 该程序使用系统程序的名称却不在系统目录中、是伪装成图片的服务，或位于系统目录中但内容与数字签名不符。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1036.005, attack.t1547.001]
logsource: {product: windows}
detection:
  entry: {EventID: [11, 13, 20, 4698, 7045], CanRun: 'true'}
  system_name:
  - FinalFile|re: '\\(svchost|lsass|csrss|smss|winlogon|wininit|spoolsv|dllhost|conhost|taskhost(w|ex)?|rundll32|wmiprvse|runtimebroker|sihost|wuauclt)\.exe$'
  # Business software has programs of these names too.
  - FinalFile|re: '\\(services|explorer|dwm|lsm|ctfmon|taskmgr|userinit|audiodg|searchindexer)\.exe$'
    FinalFolder: [system, app_data, program_data, home]
  proper: {FinalFile|re: '^(([a-z]:\\win(dows|nt)|%\w+%)\\((system32|syswow64|sysnative)(\\wbem)?\\[^\\]+|explorer\.exe|winsxs\\.+)|system32\\[^\\]+)$'}
  lookalike:
    FinalFile|re: '(^|\\)(svch0st|scvhost|svhost|svchos|svchost(s|32|64)|svchsot|svcchost|lsas|lsasss|[1i]sass|csrs|cssrs|csrsss|expl0rer|exp1orer|rundl132|winlog0n)\.exe$'
  changed: {fengsui.inventory.provenance: changed, FinalFolder: system}
  false_picture: {TargetObject|endswith: \ServiceDll, FinalFile|endswith: [.jpg, .png, .gif, .bmp, .pic, .psd, .txt]}
  condition: entry and ((system_name and not proper) or lookalike or changed or false_picture)
---
name: windows-autostart-unusual
title: An autostart entry is unusual and needs a review
title_zh: 自启动项不常见，需人工核实
description: Its file has an odd name or place, or lacks a valid signature, or the entry is of a kind that few vendors use.
description_zh: 该项指向的文件名称或位置异常、缺少有效的数字签名，或使用了少有厂商采用的启动方式。
advice: Find out which software the file belongs to. If nobody knows it, keep a copy and have it analyzed.
advice_zh: 核实该文件属于哪个软件。如来源不明，留存样本并送检。
level: medium
proves: none
tags: [attack.t1547]
logsource: {product: windows}
detection:
  entry: {EventID: [11, 13, 20, 4698, 7045], CanRun: ['true', 'false']}
  active: {CanRun: 'true'}
  signed: {fengsui.inventory.provenance: verified}
  odd_file:
  - {FinalFolder: [program_data, app_data], FinalFile|re: '\\[a-z\d]*[a-z]\d[a-z]+\d[a-z]+\d?\.(exe|dll)$'}
  - {FinalFolder: [received, web_root], FinalFile|endswith: [.exe, .dll, .scr, .vbs, .hta]}
  - FinalFile|re: '^[a-z]:\\.*(:[^\\]+|\.(jpe?g|png|gif|bmp|txt|log|tmp|dat|pic)|\.(docx?|xlsx?|pdf)\.exe)$'
    EventID: [13, 4698, 7045]
  - fengsui.inventory.kind: [startup_file, extension]
    FinalFile|re: '(\\programdata|\\appdata\\(roaming|local)|:\\users\\[^\\]+)(\\microsoft(\\windows)?)?\\[^\\]+$'
  - {fengsui.inventory.kind: [startup_file, extension], EventID: 13, FinalFolder: [app_data, program_data], FinalFile|endswith: [.vbs, .js, .ps1, .hta, .sct]}
  - {fengsui.inventory.place|contains: [\Control\, \NetSh, \Winlogon, \TimeProviders\, \NetworkProvider], FinalFolder: [app_data, program_data, home]}
  - {fengsui.inventory.place|contains: \exefile\, FinalFile|contains: .}
  - {TargetObject|endswith: \ServiceDll, FinalFolder: null, FinalFile|contains: ':\'}
  - {TargetObject|endswith: \ServiceDll, FinalFolder: system, fengsui.inventory.provenance: unverified}
  - {TargetObject|endswith: [\AppInit_DLLs, \Winlogon\Userinit, \Winlogon\Shell], FinalFolder: installed}
  - {EventID: 7045, FinalFile|endswith: [.bat, .cmd, .ps1]}
  - {fengsui.inventory.kind: [autorun, extension, task, service], FinalFile|re: '\\appdata\\roaming\\microsoft\\.+\.(exe|dll)$'}
  - {fengsui.inventory.provenance: changed, FinalFolder: [installed, app_data, program_data, home, null]}
  - {Hiding: no_file, FinalFolder: [app_data, program_data, home, null], FinalFile|contains: ':\'}
  known_file: {FinalFile|contains: [\kingsoft\, \nvinit, \citrix\], TargetObject|endswith: [\ServiceDll, \AppInit_DLLs]}
  shared: {FinalFolder: shared}
  login_package: {fengsui.inventory.place|endswith: \Control\Lsa}
  stock_package: {Details: [msv1_0, scecli, rassfm, kerberos, schannel, wdigest, tspkg, pku2u, livessp, cloudap, negoexts, kdcsvc, kdcpw, fpnwclnt]}
  rare_kind:
  - fengsui.inventory.kind: wmi_consumer
  - {TargetObject|endswith: \Debugger, FinalFile|endswith: [taskkill.exe, systray.exe]}
  stock_consumer: {winlog.event_data.Destination: cscript kerncap.vbs}
  condition: >-
    entry and ((active and not signed and ((odd_file and not known_file) or (login_package and not stock_package))) or
    (active and signed and shared) or (rare_kind and not stock_consumer))
---
name: windows-autostart-script
title: A scheduled task or autostart entry runs a suspicious script
title_zh: 计划任务或启动项运行可疑脚本
description: A new task or autostart entry runs an encoded command, or fetches code from the network.
description_zh: 新建的任务或启动项会运行编码的命令，或从网络取回代码。
advice: >-
  Check the file or command that the entry starts, and the program that made the entry. If nobody knows them, isolate the machine, keep a copy of the
  file, remove the entry, and look for the same entry on other machines.
advice_zh: 检查该项指向的文件或命令，以及创建它的程序。如来源不明，隔离主机，留存样本后删除该项，并排查其他主机上是否有相同的项。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1547.001, attack.t1053.005]
logsource: {product: windows, category: command}
detection:
  entry: {CommandSource: [task, autorun]}
  script:
  - Disguises: [encoded, base64, char_codes]
  - Command|contains: [frombase64string, downloadstring, downloadfile, downloaddata, invoke-expression, mshta, '/i:http', scrobj, 'javascript:', 'vbscript:',
      -urlcache, 'reflection.assembly']
  - {Tools: invoke-expression}
  - {Tool: powershell, Arguments: -encodedcommand}
  - {Command|contains: ['cmd /', powershell, msiexec, 'curl ', bitsadmin], Command|re: 'https?://\S+\.(ps1|bat|vbs|hta|dll|msi)\b'}
  condition: entry and script
---
name: windows-run-key
title: A Run key was set by a script, or starts a script or a stray program
title_zh: 注册表启动项由脚本写入，或指向脚本及异常位置的程序
description: Windows runs the entry at every logon. Installed software rarely starts this way, and trojans often do.
description_zh: 该启动项会在每次登录时运行。正常安装的软件很少这样设置，木马则经常如此。
level: medium
proves: none
routine: script
tags: [attack.t1547.001]
logsource: {product: windows, category: registry_write}
detection:
  run: {Key|contains: [\currentversion\run\, \currentversion\runonce\, \currentversion\runservices]}
  unusual:
  - Program: [reg, powershell, pwsh, wscript, cscript, mshta, regsvr32, wmic, winword, excel]
  - Program: null
  - Value|contains: [\users\public\, \temp\, '%temp%', '%public%', \downloads\, \desktop\, \documents\, \$recycle.bin\, \perflogs\, \windows\tasks\,
      \windows\fonts\, powershell, wscript, cscript, .vbs, .vbe, .jse, .wsf, .hta, .bat, .pif]
  - Value|re: '(:|\\programdata|\\appdata\\(roaming|local)|%appdata%)\\[^\\]+\.(exe|dll|js|cmd)\b'
  - Value|re: 'rundll32(.*\\(appdata|programdata)\\|(\.exe)?\W* [\w-]+\.dll,(start|run|main|#\d+)$)'
  - ProgramFolder: [shared, received]
  - Value|re: '\\(appdata\\(roaming|local)|programdata)\\microsoft\\(windows\\)?[^\\]+\.(exe|dll)'
  - {Value|re: '\\(svchost|lsass|csrss|winlogon|services|smss|dllhost|taskhostw?|conhost)\.exe|\.scr\b'}
  - {Key|contains: \run\, Value|re: '^\S*\b(regsvr32|msbuild|forfiles|pcalua|cmd)(\.exe)?"? [^:]*(:\\[^p]|$)'}
  installed: {Value|re: '^"?([a-z]:\\program files|%programfiles|([a-z]:\\windows\\system32\\)?ctfmon)'}
  # Installers clean up after the next restart.
  cleanup: {Key|contains: \runonce\,
      Value|re: '^(\S*cmd(\.exe)?"? (/\w )+"?(del|rmdir|rd) |\S*rundll32\S* \S*advpack\.dll,delnoderundll32|"?[a-z]:\\[^&|]*\\package cache\\)[^&|]*$'}
  key_only: {EventID: 12}
  rare_key: {Key|contains: [\policies\explorer\run\, \currentversion\runonceex\], Value|contains: [\, .dll, .exe]}
  policy: {Program: [svchost, msiexec, tiworker], ProgramFolder: protected}
  # windows-autostart-added reports a program in a folder of its own.
  application: {EventID: 4104, Value|re: '^"?[a-z]:\\[\w .\\-]+\\[\w.-]+\.exe"?( [-/][\w:=-]+)*$'}
  odd_place: {Value|contains: [\users\, \programdata\, \temp\, \tmp\, \perflogs\, \windows\, \svchost., \lsass., \csrss., '~', ..]}
  other_place: {fengsui.inventory.kind|exists: true, Key|endswith: \(elsewhere)}
  condition: >-
    (run and unusual and not other_place and not installed and not cleanup and not key_only and (odd_place or not application)) or (rare_key and not policy)
---
name: windows-startup-folder
title: A program or script was put into a startup folder
title_zh: 启动文件夹中被放入程序或脚本
description: Windows runs everything in the folder at logon. Installers put only shortcuts there, and do not move the folder.
description_zh: 启动文件夹中的内容会在登录时运行。安装程序只会在其中放置快捷方式，也不会更改该文件夹的位置。
level: medium
proves: none
routine: script
tags: [attack.t1547.001]
logsource: {product: windows, category: activity}
detection:
  folder: {Activity: file_write, Path|contains: \start menu\programs\startup\}
  code:
  - Path|endswith: [.exe, .dll, .com, .scr, .pif, .bat, .cmd, .ps1, .vbs, .vbe, .js, .jse, .wsf, .hta, .jar, .py]
  - Program: [powershell, pwsh, cmd, wscript, cscript, mshta, rundll32, regsvr32, winword, excel, winrar, 7z, 7zg, 7zfm]
  - ProgramFolder: [shared, received]
  - {Path|endswith: .url, ProgramFolder: writable}
  # The rule windows-remote-startup-file reports these writers.
  remote: {Program: [system, share, mstsc]}
  setting: {Path|endswith: \desktop.ini}
  copied: [{Activity: command, Path|contains: \programs\startup}, {Command|re: 'createshortcut\(.{0,200}\\programs\\startup'}]
  moved: {Key|endswith: [shell folders\startup, shell folders\common startup], Value|contains: \}
  standard: {Value|endswith: [\start menu\programs\startup, \程序\启动]}
  condition: (folder and code and not remote and not setting) or copied or (moved and not standard)
---
name: windows-winlogon-changed
title: Winlogon was set to start another program
title_zh: Winlogon 被设置为启动其他程序
description: The program now runs at every logon, beside the desktop or in its place.
description_zh: 该程序此后会在每次登录时随桌面一起运行，或取代桌面。
level: high
proves: intrusion victim:suspicious
routine: loaded
tags: [attack.t1547.004]
logsource: {product: windows, category: registry_write}
detection:
  changed:
    Key|endswith: [\winlogon\shell, \winlogon\userinit, \winlogon\taskman, \winlogon\appsetup, \winlogon\ginadll, \winlogon\notify\\*\dllname,
      \policies\system\shell, \winlogon\mpnotify]
    Value|re: '[a-z]'
  standard: {Value|re: '^(([a-z]:\\windows\\)?explorer(\.exe)?|(([a-z]:\\windows|%systemroot%|%windir%)\\system32\\)?userinit(\.exe)?|sihost\.exe|usrlogon\.cmd),?$'}
  # Kiosks and agents for virtual desktops add themselves. The rule windows-autostart-unusual reports them.
  product:
    fengsui.inventory.kind: autorun
    Value|re: '^(([a-z]:\\windows\\system32\\userinit|explorer)\.exe, ?)?("?[a-z]:\\program files( \(x86\))?(\\[^\\,:.][^\\,:]*){3,}\.exe"?,?)+$'
  condition: changed and not standard and not product
---
name: windows-logon-hook
title: A little-known setting was made to start a program at logon or when idle
title_zh: 登录脚本、Active Setup 或屏保被设置为启动程序
description: A user's own logon script, Active Setup, the screensaver and similar settings start programs without appearing among the startup items.
description_zh: 用户级登录脚本、Active Setup、屏幕保护程序等设置可以启动程序，却不会出现在启动项列表中。
level: medium
proves: none
routine: script
tags: [attack.t1037.001, attack.t1547.014, attack.t1546.002]
logsource: {product: windows, category: registry_write}
detection:
  hook:
    Key|endswith: [\environment\userinitmprlogonscript, \windows nt\currentversion\windows\load, \windows nt\currentversion\windows\run,
      \command processor\autorun, \rdp-tcp\initialprogram, \rdpwd\startupprograms]
    Value|re: '[a-z]'
  shared_with_software:
  - Key|endswith: [\installed components\\*\stubpath, \desktop\scrnsave.exe, \desktop\scrnsave, \scripts\logon\\*\script, \scripts\startup\\*\script]
    Value|contains: [\users\, \programdata\, \temp\, cmd.exe, 'cmd /', powershell, wscript, mshta]
  - {Key|endswith: [\installed components\\*\stubpath, \desktop\scrnsave.exe], Value|contains: \, Execution: started}
  - {Key|endswith: ['\scripts\logoff\\*\script', '\scripts\shutdown\\*\script', \terminal services\initialprogram, \environment\comspec],
      Value|contains: [\users\, \temp\, powershell, mshta]}
  false_screensaver: {Key|contains: \desktop\scrnsave, Value|endswith: [.exe, .bat, .cmd]}
  standard: [{Value|re: '^(rdpclip|chcp \d+( ?> ?nul)?|[^&|]*\\conda_hook\.bat"?)$'}, {Program: [svchost, tiworker], ProgramFolder: protected},
      {Value|contains: \kingsoft\}]
  condition: (hook or shared_with_software or false_screensaver) and not standard
---
name: windows-debugger-hijack
title: A program was set to run whenever another one starts or ends
title_zh: 程序被映像劫持
description: >-
  Windows starts a program's debugger in its place, and its monitor when it ends. Intruders use this to stay, or to keep security software from
  starting.
description_zh: Windows 会用登记的调试器代替原程序启动，或在程序退出时启动监视程序。入侵者借此驻留，或阻止安全软件运行。
level: high
proves: intrusion victim:suspicious
routine: loaded
tags: [attack.t1546.012]
logsource: {product: windows, category: registry_write}
detection:
  hijack:
    Key|endswith: [\image file execution options\\*\debugger, \image file execution options\\*\verifierdlls, \silentprocessexit\\*\monitorprocess,
      \windows error reporting\hangs\debugger, \reflectdebugger]
    Value|re: '[a-z]'
  tool:
  - {Value|re: '^"?(([a-z]:\\(program files|windows\\system32|tools)[^"&|]*|[d-z]:[^"&|]*)\\)?(vsjitdebugger|windbg|procexp|systeminformer|notepad(\+\+|2|3)|vrfcore\.dll)'}
  - {Key|contains: [\compattelrunner.exe\, \devicecensus.exe\], Value|re: '^(%windir%|%systemroot%|c:\\windows)\\system32\\taskkill(\.exe)?$'}
  # Tuning tools switch telemetry and updates off this way. The rule windows-autostart-unusual reports it.
  - fengsui.inventory.kind: autorun
    Key|contains: [telemetry, update, upgrade, \compattelrunner., \devicecensus., \aggregatorhost., \software_reporter_tool., \musnotification]
    Value|re: '^"?((%windir%|%systemroot%|c:\\windows)\\system32\\)?(taskkill|systray)(\.exe)?"?$'
  condition: hijack and not tool
---
name: windows-sticky-keys
title: An accessibility program of the login screen was replaced
title_zh: 登录界面的辅助功能程序被替换
description: Anyone at the login screen can now get a SYSTEM shell, for example by pressing Shift five times.
description_zh: 替换后，任何人在登录界面按五次 Shift 即可得到 SYSTEM 权限的命令行。
advice: >-
  Ask whether an administrator did it on purpose. If not, isolate the machine, keep its processes, files and logs, find the way in, and reset the
  passwords that were used on it.
advice_zh: 核实是否为管理员的计划内操作。如不是，隔离主机，保留进程、文件和日志，查明入侵途径，并重置该主机上用过的口令。
level: critical
proves: backdoor victim:conclusive
tags: [attack.t1546.008]
logsource: {product: windows, category: activity}
detection:
  debugger: {Key|re: 'image file execution options\\(sethc|utilman|osk|magnify|narrator|displayswitch|atbroker)(\.exe)?\\debugger$'}
  command:
  - Tool: [copy, xcopy, robocopy, copy-item, move, move-item, mklink]
    Arguments|re: '\b(sethc|utilman|osk|magnify|narrator|displayswitch|atbroker)\.exe$'
    Command|re: '\b(cmd|powershell|taskmgr|explorer)( |$)'
  overwritten:
    Activity: file_write
    Path|endswith: [':\windows\system32\sethc.exe', ':\windows\system32\utilman.exe', ':\windows\system32\osk.exe', ':\windows\system32\magnify.exe',
      ':\windows\system32\narrator.exe', ':\windows\system32\displayswitch.exe', ':\windows\system32\atbroker.exe']
    Program: [cmd, powershell, pwsh, xcopy, robocopy, explorer, dllhost, sqlservr, w3wp, share]
  replaced: {Activity: process_creation, Program: [sethc, utilman, osk, magnify, narrator, displayswitch, atbroker], OriginalProgram: [cmd, powershell,
    taskmgr, explorer]}
  # Windows gives a debugger the original command line as its arguments.
  used: {CommandSource: process, ParentProgram: [winlogon, utilman, atbroker],
    Command|re: '^(cmd|powershell|taskmgr) (\S*\\)?(sethc|utilman|osk|magnify|narrator|displayswitch|atbroker)\b'}
  copy_of_shell: {fengsui.inventory.kind: autorun, fengsui.inventory.place|endswith: ':\Windows\System32', Key|endswith: .exe}
  condition: debugger or command or copy_of_shell or overwritten or replaced or used
---
name: windows-accessibility-tampered
title: Someone tried to change an accessibility program of the login screen
title_zh: 有人试图改动登录界面的辅助功能程序
description: A shell or Explorer asked to overwrite the program, or a shim redirects it. Only Windows Update has a reason to change it.
description_zh: 命令行或资源管理器请求覆盖该程序，或该程序被 Shim 重定向。正常情况下只有系统更新才会改动它。
level: high
proves: backdoor victim:suspicious
tags: [attack.t1546.008]
logsource: {product: windows}
detection:
  opened:
    EventID: 4656
    ObjectName|endswith: &programs [\System32\sethc.exe, \System32\utilman.exe, \System32\osk.exe, \System32\magnify.exe, \System32\narrator.exe]
    AccessList|contains: '%%4417'
    ProcessName|endswith: [\cmd.exe, \powershell.exe, \pwsh.exe, \xcopy.exe, \robocopy.exe, \explorer.exe, \dllhost.exe]
  shimmed: {EventID: [500, 505], ExePath|endswith: *programs, FixName: [CorrectFilePaths, RedirectEXE, InjectDll]}
  condition: opened or shimmed
---
name: windows-global-library
title: A library was set to load into every program
title_zh: 动态库被设置为注入所有程序
description: Windows loads the libraries under AppInit_DLLs and AppCertDlls into nearly every process. Today's software has no need for that.
description_zh: AppInit_DLLs 和 AppCertDlls 中的动态库会被加载到几乎所有进程中，如今的正常软件已不需要这样做。
advice: >-
  Check the file or command that the entry starts, and the program that made the entry. If nobody knows them, isolate the machine, keep a copy of the
  file, remove the entry, and look for the same entry on other machines.
advice_zh: 检查该项指向的文件或命令，以及创建它的程序。如来源不明，隔离主机，留存样本后删除该项，并排查其他主机上是否有相同的项。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1546.010, attack.t1546.009]
logsource: {product: windows, category: registry_write}
detection:
  library: {Key|contains: [\windows\appinit_dlls, \session manager\appcertdlls\], Value|re: '[a-z]'}
  known: {Value|re: '^([a-z]:\\(windows\\sys|progra(m files|~[12]))[^,:]*\\(nvinit|citrix\\)[^,:]*,? ?)+$'}
  # Software for encrypting documents and managing desktops still does it.
  vendor: [{fengsui.inventory.provenance: verified}, {FinalFolder: installed, Key|endswith: \appinit_dlls}]
  condition: library and not known and not vendor
---
name: windows-shim-installed
title: A compatibility shim was installed
title_zh: 安装了自定义的应用兼容性补丁（Shim）
description: A shim database can make a program load foreign code each time it starts.
description_zh: Shim 数据库可以让指定程序每次启动时加载外来代码。
level: medium
proves: none
routine: script
tags: [attack.t1546.011]
logsource: {product: windows, category: activity}
detection:
  command: {Tool: sdbinst, Command|contains: .sdb}
  registered: {Key|contains: [\appcompatflags\custom\, \appcompatflags\installedsdb\\*\databasepath]}
  file: {Activity: file_write, Path|contains: \windows\apppatch\custom, Path|endswith: .sdb}
  installer: [{ParentProgram: msiexec, ParentFolder: system}, {Program: [msiexec, tiworker, setuphost], ProgramFolder: protected},
      {Command|contains: [' -u ', ' /u ', \program files]}]
  # The command line of sdbinst tells more than its writes do.
  own_write: {Program: sdbinst, Activity: [registry_write, file_write]}
  windows_program:
  - {Key|re: '\\custom\\(svchost|services|explorer|winlogon|lsass|spoolsv|utilman|sethc|osk|cmd)\.exe\\'}
  - {Key|endswith: '\installedsdb\\*\databasepath', Value|contains: [\users\, \temp\]}
  condition: windows_program or ((command or registered or file) and not installer and not own_write)
---
name: windows-com-hijack
title: A COM class was pointed at a script or a stray library
title_zh: COM 组件被指向脚本或异常位置的动态库
description: Programs that use the class now load the other code. A user's own registration overrides that of Windows.
description_zh: 使用该组件的程序此后会加载被指定的代码。用户级的注册信息优先于系统的注册信息。
level: medium
proves: none
routine: script
tags: [attack.t1546.015]
logsource: {product: windows, category: registry_write}
detection:
  server: {Key|contains: \clsid\, Key|endswith: [\inprocserver32\(default), \localserver32\(default)]}
  stray:
  - Value|contains: [\users\public\, \temp\, \downloads\, \desktop\, \windows\tasks\, powershell, cmd.exe, mshta, wscript.exe]
  - Value|re: '(:|\\programdata|\\appdata\\(roaming|local))\\[^\\]+$'
  - {Key|startswith: hkcu\, Value|contains: scrobj.dll}
  - {Key|startswith: hkcu\, Program: [reg, powershell, pwsh, wscript, cscript, mshta, winword, excel]}
  - {Key|startswith: hkcu\, Program: null}
  - {Value|re: ':\\users\\[^\\]+\\[^\\]+$'}
  redirected:
  - Key|endswith: \clsid\\*\scriptleturl\(default)
  - {Key|endswith: \clsid\\*\treatas\(default), Program: [reg, regedit, powershell, pwsh, wscript, cscript]}
  - {Key|startswith: hkcu\, Key|endswith: \treatas\(default), ProgramPath|contains: [\temp\, \users\public\, \downloads\, \desktop\]}
  - {Key|contains: \typelib\, Value|startswith: 'script:'}
  # An empty server runs nothing. It is the usual way to switch off the new context menu of Windows 11.
  empty: {Value: [null, '', (empty)]}
  condition: (server and stray and not empty) or redirected
---
name: windows-netsh-helper
title: A helper library was added to netsh
title_zh: netsh 被添加了辅助动态库
description: The library runs each time netsh does, which VPN clients and management scripts often start.
description_zh: 该动态库会随 netsh 一起运行，而 VPN 客户端和管理脚本经常调用 netsh。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1546.007]
logsource: {product: windows, category: activity}
detection:
  added:
  - Command|re: '\bnetsh add helper '
  - {Key|startswith: hklm\software\microsoft\netsh\, Value|contains: .dll}
  windows: {Program: [tiworker, poqexec, trustedinstaller, setuphost, msiexec], ProgramFolder: protected}
  condition: added and not windows
---
name: windows-system-extension
title: A time provider, print monitor or other extension of Windows was registered
title_zh: 注册了时间提供程序、打印监视器等系统扩展
description: Windows loads such an extension with high privileges at every start.
description_zh: 这类扩展会在每次开机时被 Windows 以高权限加载。
level: medium
proves: none
routine: script
tags: [attack.t1547.003, attack.t1547.010, attack.t1547.012]
logsource: {product: windows, category: registry_write}
detection:
  extension:
  - Key|endswith: [\w32time\timeproviders\\*\dllname, \print\monitors\\*\driver, \print processors\\*\driver, \winsock2\parameters\autodialdll,
      \session manager\bootexecute, \session manager\setupexecute, \telemetrycontroller\\*\command, \accessibility\ats\\*\startexe,
      \contentindex\language\\*\dlloverridepath, \lsaextensionconfig\lsasrv\extensions, \services\ntds\lsadbextpt, \services\ntds\directoryserviceextpt,
      \dhcpserver\parameters\calloutdlls, \msdtc\mtxoci\oracleocilibpath, \terminal server\addins\\*\path, \htmlhelp author\location,
      \control\bootverificationprogram\imagepath, \session manager\execute, \session manager\s0initialcommand, \safeboot\alternateshell,
      \gpextensions\\*\dllname, \routermanagers\ip\dllpath, \microsoft\wab\dllpath, \provisioning\commands\\*\commandline,
      \aedebugprotected\protecteddebugger, \terminal server client\clxdllpath]
    Value|re: '[a-z]'
  - {Key|contains: [\control panel\cpls\, \shellserviceobjectdelayload\, \explorer\sharedtaskscheduler\, \packagedappxdebug\], Value|exists: true,
      Program: [reg, powershell, pwsh, wscript, cscript]}
  - {Key|endswith: [\aedebug\debugger, \dbgmanageddebugger, \system\setup\cmdline, \msdtc\mtxoci\oracleocilib, '\odbcinst.ini\\*\driver',
      '\odbcinst.ini\\*\setup', '\protocols\filter\\*', '\volumecaches\\*\cleanupstring', '\appkey\\*\shellexecute',
      '\winsock2\parameters\\*\librarypath', '\currentversion\drivers32\\*', '\session manager\knowndlls\\*'], Value|contains: [\users\, \temp\,
      \perflogs\, \windows\tasks\, cmd.exe, powershell]}
  - {Key|endswith: '\image file execution options\\*\globalflag', Value: '512'}
  standard: {Value|endswith: [\w32time.dll, \vmictimeprovider.dll, \vmwtimeprovider.dll, \rasadhlp.dll, 'autochk \*', binary data]}
  installer: {Program: [tiworker, poqexec, trustedinstaller, setuphost, msiexec, drvinst, compattelrunner], ProgramFolder: protected}
  # The spooler registers the monitors of printer drivers, which lie in System32 and so have no path.
  printer: {Program: spoolsv, ProgramFolder: system, Value|re: '^[^\\]+$'}
  condition: extension and not standard and not installer and not printer
---
name: windows-office-autostart
title: Code was set to load whenever Office starts
title_zh: Office 被设置为启动时加载代码
description: An add-in, a template or an Outlook setting now runs code each time the user opens the program.
description_zh: 加载项、模板或 Outlook 设置会在用户每次打开 Office 时运行代码。
level: medium
proves: none
routine: script
tags: [attack.t1137]
logsource: {product: windows, category: activity}
detection:
  add_in:
    Activity: file_write
    Path|contains: [\word\startup\, \xlstart\, \microsoft\addins\, \microsoft\templates\normal.dotm, \outlook\vbaproject.otm]
    Path|endswith: [.wll, .xll, .dll, .dotm, .dot, .xla, .xlam, .xlsm, .xlsb, .xls, .ppam, .otm]
  usual_writer: [{Program: [wps, et, system, share]}, {Program: [msiexec, svchost], ProgramFolder: system},
    {ProgramFolder: installed, Execution: null}]
  setting:
  - Key|contains: \office test\special\perf
  - {Key|endswith: [\outlook\webview\\*\url, \outlook\today\userdefinedurl], Value|contains: ':'}
  - {Key|endswith: \outlook\loadmacroprovideronboot, Value: '1'}
  - {Key|contains: \excel\options\open, Value|contains: .xll, Program: [reg, powershell, wscript, cscript]}
  - Key|contains: \microsoft\office\\*\addins\
    Key|endswith: [\loadbehavior, \manifest]
    Program: [powershell, pwsh, wscript, cscript, mshta]
    Value: ['3', '*:*']
  - Command|contains: .registerxll(
  dropped: {ProgramFolder: [shared, windows_temp, downloads, received]}
  condition: (add_in and (dropped or not usual_writer)) or setting
---
name: windows-powershell-profile
title: A PowerShell profile was written
title_zh: PowerShell 配置文件被写入
description: The profile runs whenever PowerShell starts, also for an administrator.
description_zh: 配置文件会在每次启动 PowerShell 时运行，管理员启动时也不例外。
level: medium
proves: none
routine: setting
tags: [attack.t1546.013]
logsource: {product: windows, category: activity}
detection:
  file: {Activity: file_write, Path|contains: powershell\, Path|endswith: [\profile.ps1, _profile.ps1]}
  editor: {Program: [notepad, notepad++, code, powershell_ise, onedrive, svchost, tiworker, system, share]}
  command: {Command|contains: $profile, Command|re: '(add-content|set-content|out-file|>>) ?(-(file)?path )?\$profile\b'}
  dropped: {ProgramFolder: [shared, user_temp, windows_temp, downloads, received]}
  condition: (file and (dropped or not editor)) or command
---
name: windows-file-association
title: Opening a common type of file now runs another command
title_zh: 常见文件类型的打开方式被篡改
description: The command runs whenever the user opens such a file, so the code returns without a startup item.
description_zh: 用户每次打开这类文件都会运行该命令，恶意代码不需要启动项即可再次运行。
level: medium
proves: none
routine: script
tags: [attack.t1546.001]
logsource: {product: windows, category: activity}
detection:
  program_type:
  - {Key|re: '^hk(cr|lm.*)\\(exe|com|bat|cmd|pif)file\\shell\\open\\command\\\(default\)$', Value|contains: \}
  - {Key|re: '(^hkcr|\\classes)\\\.[a-df-z]\w*\\\(default\)$', Value: exefile}
  document_type:
    Key|endswith: [\txtfile\shell\open\command\(default), \inifile\shell\open\command\(default), \htmlfile\shell\open\command\(default),
      \regfile\shell\open\command\(default), \chm.file\shell\open\command\(default), \word.document\\*\shell\open\command\(default)]
    Value|contains: [\users\public\, \programdata\, \temp\, cmd.exe, powershell, wscript, mshta, rundll32]
  command:
  - {Command|re: '\bftype (exe|com|txt|bat|cmd|html)file=.{0,80}(\\(users|programdata|temp)\\|powershell|cmd /)'}
  - {Command|re: '\bassoc \.\w+=(exe|bat|cmd|hta|vbs|com)file'}
  condition: program_type or document_type or command
---
name: windows-wmi-subscription
title: A WMI subscription that runs code was made
title_zh: 新增了执行命令的 WMI 订阅
description: A WMI subscription runs a command or script after every restart, without a file.
description_zh: WMI 订阅不需要文件即可在重启后继续运行命令或脚本。
level: high
proves: intrusion victim:suspicious
routine: loaded
tags: [attack.t1546.003]
logsource: {product: windows, category: activity}
detection:
  consumer:
  - CommandSource: wmi
  - {Provider_Name: Microsoft-Windows-Sysmon, EventID: 21, Operation: Created, Consumer|contains: [CommandLineEventConsumer, ActiveScriptEventConsumer]}
  - {Activity: process_creation, ParentProgram: scrcons, Program: [cmd, powershell, pwsh, mshta, rundll32, regsvr32, wscript, cscript, net, schtasks,
      whoami, msiexec]}
  - {Provider_Name: Microsoft-Windows-Sysmon, EventID: 20, Operation: Created, Type: Script}
  - {EventID: 4662, ObjectServer: WMI, AdditionalInfo|contains: PutInstance, AdditionalInfo2|contains: [CommandLineEventConsumer,
      ActiveScriptEventConsumer]}
  - {EventID: 7, Image|endswith: \scrcons.exe, ImageLoaded|endswith: [\wshom.ocx, \jscript.dll, \vbscript.dll]}
  - {Activity: file_write, Path|re: '\\system32\\wbem\\mof\\[^\\]+\.mof$', Program: [cmd, powershell, mysqld, sqlservr, w3wp, spoolsv, share, system]}
  - {Provider_Name: Microsoft-Windows-Sysmon, EventID: 19, Operation: Created, Query|contains: [SystemUpTime, Win32_LogonSession, Win32_LoggedOnUser]}
  command:
    Command|contains: [commandlineeventconsumer, activescripteventconsumer, __filtertoconsumerbinding]
    Command|re: '(set-wmiinstance|new-ciminstance|\[wmiclass\]).{0,120}(eventconsumer|consumerbinding)|\bwmic .{0,120}(eventconsumer|consumerbinding) create'
  compiled: {Activity: process_creation, Program: mofcomp, Command|contains: [\users\, \temp\, \programdata\], ParentProgram: [cmd, powershell, pwsh,
    wscript, sqlservr, w3wp]}
  # Windows 7 and Server 2008 ship with this consumer.
  shipped: {Command: cscript kerncap.vbs}
  # Makers of hardware ship consumers too. The rule windows-autostart-unusual reports those that a check finds.
  existing:
  - {fengsui.inventory.kind: wmi_consumer, FinalFolder: installed}
  - {fengsui.inventory.kind: wmi_consumer, winlog.event_data.Destination|re|i: '\b(dim|sub|set|var|targetevent)\b'}
  harmful:
    winlog.event_data.Destination|re|i: 'powershell|\bcmd\b|mshta|rundll32|regsvr32|http|ftp|script:|\beval\b|\bexecute|base64|adodb|fromcharcode|chrw?\(\D|winnt:|\bnet1? |win32_process\b|\\(users|programdata|temp)\\|:\\+windows|%(temp|appdata|public)%'
  condition: (consumer or command or compiled) and not shipped and (harmful or not existing)
---
name: windows-handler-runs-script
title: A file type, a protocol or a crash was set to start a script or a stray program
title_zh: 文件类型、协议或程序崩溃被设置为启动脚本或可疑程序
description: The command runs whenever such a file or link is opened, a program is started by its name, or any program crashes.
description_zh: 每当打开此类文件或链接、按名称启动某程序，或任何程序崩溃时，该命令都会运行。
advice: Check the program, its signature and the process that started it. If nobody can explain it, isolate the host and keep the file for analysis.
advice_zh: 核查该程序、其数字签名及启动它的进程。如无法说明来源，隔离主机并留存文件以供分析。
level: medium
proves: none
routine: script
tags: [attack.t1546.001, attack.t1546]
logsource: {product: windows, category: registry_write}
detection:
  handler: {Key|endswith: ['\shell\\*\command\(default)', \mycomputer\backuppath\(default), \mycomputer\defragpath\(default), \aedebug\debugger,
      \dbgmanageddebugger, \app paths\\*\(default), \mycomputer\cleanuppath\(default)]}
  code:
  - Value|contains: [\users\public\, \windows\tasks\, \perflogs\, \windows\temp\, ' -enc ', 'javascript:', 'vbscript:', ' -w hidden']
  - {Value|contains: [powershell, cmd.exe, mshta], Program: [reg, powershell, pwsh, wscript, cscript, mshta]}
  condition: handler and code
---
name: windows-system-script-planted
title: A script was put where Windows runs it at start, login or setup
title_zh: 脚本被放入 Windows 在启动、登录或安装时运行的位置
description: The local group policy and Windows setup run these files with high rights, and few tools list them.
description_zh: 本地组策略和 Windows 安装程序会以高权限运行这些文件，而很少有工具会列出它们。
level: medium
proves: none
routine: script
tags: [attack.t1037.001, attack.t1037]
logsource: {product: windows, category: file_write}
detection:
  script:
  - {Path|contains: \system32\grouppolicy\, Path|endswith: [scripts.ini, .bat, .cmd, .ps1, .vbs, .exe]}
  - Path|endswith: [':\windows\setup\scripts\errorhandler.cmd', ':\windows\setup\scripts\setupcomplete.cmd']
  - Path|endswith: ':\windows\system32\wpbbin.exe'
  - {Path|endswith: [\site-packages\sitecustomize.py, \site-packages\usercustomize.py, '\site-packages\\*.pth'], Program: [cmd, powershell, pwsh,
      wscript, cscript, mshta]}
  - {Path|contains: ':\windows\system32\tasks\'}
  writer: [{Program: [cmd, powershell, pwsh, wscript, cscript, mshta, rundll32, share, w3wp, sqlservr]}, {ProgramPath|contains: [\users\, \windows\temp\]}]
  condition: script and writer
---
name: windows-browser-extension-forced
title: A script made the browser load an extension
title_zh: 脚本使浏览器加载了扩展
description: An extension reads every page and every password that is typed. This one did not come from the store or from group policy.
description_zh: 扩展可以读取所有网页和输入的口令；该扩展并非来自应用商店或组策略。
level: medium
proves: none
routine: script
tags: [attack.t1176]
logsource: {product: windows, category: activity}
detection:
  started:
  - Command|contains: --load-extension=
    Command|re: '--load-extension=\S*\\(appdata|public|programdata|temp)\\'
    ParentProgram: [cmd, powershell, pwsh, wscript, cscript, mshta]
  - {Tool: [chrome, msedge, brave, opera], Arguments|re: '^--load-extension=(\$env:|%)', ParentKind: [shell, script_host]}
  forced: {Key|contains: \extensioninstallforcelist\, Program: [powershell, pwsh, wscript, cscript, mshta], Value|contains: 'http:'}
  condition: started or forced
---
name: windows-autostart-added
title: PowerShell code set an application to start at logon
title_zh: PowerShell 代码将应用程序设为登录时启动
description: Setup scripts do this. Beside a download and a weakened defence, it may be a step of a back door.
description_zh: 安装脚本常有此操作。若同时出现下载程序、削弱防护等行为，则可能是植入后门的一步。
advice: Check that the program is known at the site.
advice_zh: 核实该程序是否为本单位在用的软件。
level: low
proves: none
tags: [attack.t1547.001]
logsource: {product: windows, category: registry_write}
detection:
  run: {Key|contains: [\currentversion\run\, \currentversion\runonce\, \currentversion\runservices]}
  application: {EventID: 4104, Value|re: '^"?[a-z]:\\[\w .\\-]+\\[\w.-]+\.exe"?( [-/][\w:=-]+)*$'}
  other_place: {Value|contains: [\users\, \programdata\, \temp\, \windows\, ':\program files']}
  condition: run and application and not other_place
