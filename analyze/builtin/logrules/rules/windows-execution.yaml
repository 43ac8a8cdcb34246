name: windows-office-shell
title: An office program started a command interpreter
title_zh: 办公软件启动了命令解释器
description: Word, Excel, WPS or a PDF reader started a script, a shell or a dropped program, as when a document with a macro or an exploit is opened.
description_zh: Word、Excel、WPS 或 PDF 阅读器启动了脚本、命令行或临时释放的程序，通常是打开了带宏或带漏洞利用的文档。
advice: >-
  Ask whether an administrator did it on purpose. If not, isolate the machine, keep its processes, files and logs, find the way in,
  and reset the passwords that were used on it.
advice_zh: 核实是否为管理员的计划内操作。如不是，隔离主机，保留进程、文件和日志，查明入侵途径，并重置该主机上用过的口令。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1204.002, attack.t1566.001]
logsource: {product: windows, category: process_creation}
detection:
  office: {ParentKind: office}
  shell:
  - Program: [cmd, powershell, pwsh, wscript, cscript, mshta, certutil, bitsadmin, regsvr32, whoami, wmic, schtasks, msbuild, installutil, regasm,
      regsvcs, msdt, cmstp, forfiles, scriptrunner, curl, odbcconf, verclsid, bash, svchost, hh, net, nltest, systeminfo, pcalua, mavinject, msxsl, ftp,
      wsl, calc, reg, sc, netsh, tasklist, esentutl, extrac32, finger]
  - {Program: rundll32, Command|contains: [\users\, \programdata\, \temp\, 'javascript:']}
  - {Program: msiexec, Command|contains: ['http:', 'https:']}
  - {Program: rundll32, Command|re: '^rundll32 (\.\.\\|\\\\)|dllregisterserver|,#\d'}
  - {Program: control, Command|contains: ['../', '..\', .inf]}
  - {Program: [conhost, forfiles, psexec, runas, wmic], Tools: [cmd, powershell, pwsh, wscript, cscript, mshta, rundll32, regsvr32, msiexec, net]}
  dropped: {ProgramFolder: [user_temp, windows_temp, shared, program_data]}
  equation_editor: {ParentProgram: eqnedt32}
  own:
  - Command|contains: [\kingsoft\, \wps office\, \spool\drivers\, photoviewer.dll, shimgvw.dll, 'verclsid /s /c']
  - Image|contains: [\Kingsoft\, \WPS Office\, \Tencent\, \Sogou, \Baidu\, \360se, \secoresdk\, \DingDing\, \Adobe\, \Foxit, \Zoom\]
  - Program: [werfault, dw20]
  roaming: {ProgramPath|contains: \appdata\roaming\}
  chained: {Command|re: '[&|;]|https?:| -enc'}
  everybodys: {ProgramFolder: [shared, windows_temp]}
  condition: ((office and (shell or dropped or roaming)) or equation_editor) and (chained or everybodys or not own)
---
name: windows-office-drops-code
title: An office program wrote a program or a script
title_zh: 办公软件释放了程序或脚本文件
description: Documents have no reason to write executable files. Macros and exploits do so to install malware.
description_zh: 正常文档不会写出可执行文件，宏和漏洞利用借此植入木马。
level: medium
proves: none
tags: [attack.t1204.002]
logsource: {product: windows, category: file_write}
detection:
  written:
    Program: [winword, excel, powerpnt, msaccess, mspub, eqnedt32, wordpad, acrord32, onenote, visio]
    Path|endswith: [.exe, .dll, .scr, .com, .cpl, .bat, .cmd, .ps1, .vbs, .vbe, .jse, .wsf, .hta, .sct]
  add_in: {Path|contains: [\assembly\tmp\, \assembly\dl3\, \apps\2.0\, \deployment\]}
  condition: written and not add_in
---
name: windows-office-macro-wmi
title: A macro used WMI or the task scheduler
title_zh: Office 宏调用了 WMI 或计划任务
description: An office program loaded the scripting library of WMI or of scheduled tasks. Macros do so to start a program without being its parent.
description_zh: 办公软件加载了 WMI 或计划任务的脚本组件，宏病毒借此启动程序并隐藏父子进程关系。
level: medium
proves: none
tags: [attack.t1204.002, attack.t1047]
logsource: {product: windows, category: image_load}
detection:
  loaded: {Image|endswith: [\winword.exe, \excel.exe, \powerpnt.exe, \mspub.exe], ImageLoaded|endswith: [\wbemdisp.dll, \taskschd.dll]}
  condition: loaded
---
name: windows-browser-shell
title: A browser, mail or chat program started a script
title_zh: 浏览器、邮件或聊天软件启动了脚本
description: A script or a shell was started straight from a web page, an attachment or a file received in a chat.
description_zh: 脚本或命令行直接由网页、邮件附件或聊天中收到的文件启动，常见于钓鱼攻击。
level: medium
proves: none
tags: [attack.t1204.002, attack.t1566, attack.t1189]
logsource: {product: windows, category: process_creation}
detection:
  mail: {ParentKind: mail}
  other: {ParentKind: [browser, chat]}
  script:
  - {Program: [powershell, pwsh, wscript, cscript, mshta, certutil, bitsadmin, hh, msdt, whoami, msbuild, installutil, cmstp, forfiles,
        scriptrunner]}
  - {Program: [regsvr32, wmic, schtasks], ParentKind: mail}
  shell: {Program: cmd}
  internet_explorer: {ParentProgram: iexplore}
  own: {Command|contains: [\program files, get-appxpackage, get-ciminstance, get-wmiobject, ' -skip true -path ']}
  fetches: {Command|contains: ['http:', 'https:', ' -enc', invoke-expression]}
  condition: (((mail or other) and script) or ((mail or internet_explorer) and shell)) and (fetches or not own)
---
name: windows-pasted-command
title: A command that fetches code was entered in the Run dialog
title_zh: “运行”对话框中执行了下载命令
description: Fake verification pages talk users into pasting such a command.
description_zh: 伪造的人机验证页面会诱导用户粘贴并执行这类命令。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1204.004]
logsource: {product: windows, category: registry_write}
detection:
  dialog: {Key|contains: [\explorer\runmru\, \explorer\typedpaths\]}
  program: {Value|contains: [powershell, pwsh, mshta, 'curl ', msiexec, certutil, rundll32, regsvr32, bitsadmin, wmic, conhost, finger, wscript,
      'cmd /c', 'cmd.exe /c']}
  remote: {Value|contains: ['http:', 'https:', ' -enc', ' -w h', ' -w 1', 'iex ', 'iex(', '|iex', '| iex', '|cmd', '| cmd', ' -e ', captcha,
      not a robot, '@ssl\']}
  condition: dialog and program and remote
---
name: windows-script-suspicious
title: The script host ran a downloaded or disguised script
title_zh: 脚本宿主运行了下载的或伪装的脚本
description: The script lies where attachments and downloads are kept, is encoded, or poses as a document. Phishing often delivers such scripts.
description_zh: 脚本位于附件、下载或临时目录，或经过编码、伪装成文档，钓鱼攻击常投递这类脚本。
level: medium
proves: none
routine: script
tags: [attack.t1059.005, attack.t1059.007, attack.t1204.002]
logsource: {product: windows, category: command}
detection:
  host:
  - {Tool: [wscript, cscript]}
  - {Tool: [autoit3, 'autohotkey*'], Arguments|endswith: [.a3x, .au3, .ahk]}
  folder:
  - {ArgumentFolder: [downloads, user_temp, shared, received]}
  - {ArgumentFolder: [windows_temp, app_data], Arguments|endswith: [.js, .wsf]}
  loose: {Command|re: '\\(programdata|appdata\\(roaming|local))\\[^\\]+\.(vb[se]|jse?|wsf)\b'}
  disguised:
  - Command|endswith: [.jse, .vbe]
  - Command|contains: ['.jse ', '.vbe ', '@ssl\', \davwwwroot\]
  - Command|re: 'script.*\.(docx?|xlsx?|pdf|jpg|png|txt|rtf) *\.(js|vbs|wsf)\b'
  engine: {Command|contains: ['/e:jscript', '/e:vbs', '/e:{']}
  script: {Command|re: '\.(vbs|js|bat|cmd)\b|\\(netlogon|sysvol)\\'}
  installer: {ParentKind: installer}
  condition: host and (folder or loose or disguised or (engine and not script)) and not installer
---
name: windows-script-starts-payload
title: A script started a hidden command or a dropped program
title_zh: 脚本启动了隐藏命令或释放的程序
description: A VBScript or JScript file passed on to an encoded command, or to code in a temporary folder, as the first stage of malware does.
description_zh: VBScript 或 JScript 脚本转而执行编码命令或临时目录中的代码，是木马第一阶段的常见行为。
level: medium
proves: none
tags: [attack.t1059.005, attack.t1059.007]
logsource: {product: windows, category: process_creation}
detection:
  host: {ParentKind: script_host}
  payload:
  - {Tools: powershell, Command|contains: [' -enc', ' -e ', ' -ec ', frombase64string, net.webclient, invoke-expression]}
  - {Tools: [rundll32, regsvr32], Command|contains: [\appdata\, \users\public\, \programdata\, \temp\]}
  - {Tools: powershell, Command|contains: ['$env:temp', '$env:appdata', '$env:public', \users\public\]}
  - Program: [mshta, certutil, bitsadmin, msbuild, installutil]
  - Image|contains: [\AppData\Local\Temp\, \Users\Public\]
  - {ParentProgram: mshta, ProgramFolder: system, ParentCommandLine|contains: ['javascript:', 'vbscript:execute']}
  - {Tools: [whoami, nltest, schtasks, curl, taskkill], ParentCommandLine|contains: [\Downloads\, \AppData\, \Users\Public\, \Desktop\]}
  condition: host and payload
---
name: windows-program-in-odd-folder
title: A program ran from a folder that holds no programs
title_zh: 程序从异常目录运行
description: Malware hides in folders that every user can write to and nobody looks at, such as the recycle bin or the public pictures.
description_zh: 木马常藏在人人可写却无人查看的目录中，如回收站、字体目录或公用图片目录。
level: medium
proves: none
tags: [attack.t1036.005, attack.t1204.002]
logsource: {product: windows, category: process_creation}
detection:
  folder:
  - ProgramFolder: shared
  - Image|contains: [\System Volume Information\, \Windows\Fonts\, \Windows\Help\, \Windows\Addins\, \Windows\Cursors\, \Windows\Media\,
      \HarddiskVolumeShadowCopy]
  - ProgramPath|re: ':\\programdata\\[^\\]+$'
  - {ProgramPath|re: '\\appdata\\((roaming|local|locallow)\\)?[^\\]+$|:\\users\\[^\\]+\\(music|pictures|videos|favorites|contacts|links|searches)\\[^\\]+$'}
  - {ProgramPath|re: ':\\windows\\(ime|inf|web|logs|security|repair|system|apppatch|system32\\config\\systemprofile)\\[^\\]+$'}
  - {ProgramPath|endswith: .scr, ProgramFolder: [downloads, user_temp, received, app_data]}
  # Much software lives below ProgramData, but it names its maker, and no script starts it.
  below: {ProgramFolder: program_data, ParentKind: [shell, script_host, office]}
  named: {Company|re: '\w\w'}
  managed: {Origin: [installer, management]}
  condition: folder or (below and not named and not managed)
---
name: windows-fetched-program-started
title: A program was started that a script or a server had just written
title_zh: 运行了脚本或服务器进程刚写入的程序
description: >-
  The file was written by a script host, a download tool, an office program or a server, and then run. That is how a second stage
  arrives.
description_zh: 该文件由脚本宿主、下载工具、办公软件或服务器进程写入，随后即被运行，这是后续载荷落地的典型方式。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1105, attack.t1204.002]
logsource: {product: windows, category: process_creation}
detection:
  written: {Writer: [script_host, web_server, database, certutil, bitsadmin, regsvr32, winword, excel, powerpnt, eqnedt32]}
  managed: {Origin: [installer, management]}
  condition: written and not managed
---
name: windows-downloaded-applet
title: A control panel item was run from a download or a temporary folder
title_zh: 从下载或临时目录运行了控制面板项
description: Such a file is a program that looks like a document, and is sent by mail.
description_zh: 这类文件实为程序，常伪装成文档随邮件发送。
level: medium
proves: malware victim:suspicious
tags: [attack.t1218.002]
logsource: {product: windows}
detection:
  run:
    Provider_Name: Microsoft-Windows-Program-Compatibility-Assistant
    ExePath|endswith: .cpl
    ExePath|contains: [\Downloads\, \Desktop\, \Temp\, \INetCache\]
  condition: run
---
name: windows-wmi-starts-process
title: A program was started through WMI
title_zh: 通过 WMI 创建进程
description: A process that WMI starts does not show who asked for it. Malware uses this to break the chain of parents.
description_zh: 由 WMI 创建的进程看不出真正的发起者，恶意程序借此切断父子进程关系。
level: medium
proves: none
routine: script
tags: [attack.t1047]
logsource: {product: windows, category: command}
detection:
  created:
  - {Tool: wmic, Arguments|all: [process, call, create]}
  - {Tool: [invoke-wmimethod, invoke-cimmethod], Arguments|all: [win32_process, create]}
  - Command|re: 'win32_process\)?\.create\('
  - {Tool: wmic, Arguments|all: [service, call, create]}
  - {Tool: [invoke-wmimethod, invoke-cimmethod], Arguments|all: [win32_service, create], Command|re: 'pathname ?= ?(cmd|powershell|\S*\\users\\)'}
  installed: {Command|re: 'wmic product call install .{0,80}(https?:|\\users\\public\\|\\temp\\)'}
  remote: {Arguments: [-node, -computername]}
  condition: (created or installed) and not remote
---
name: windows-command-disguised
title: A command line was disguised
title_zh: 命令行经过混淆
description: The command is broken up with carets, or put together from pieces of variables, so that protection does not recognise it.
description_zh: 命令被插入大量转义符，或由环境变量的片段拼接而成，目的是躲避安全软件的识别。
level: medium
proves: none
tags: [attack.t1027.010, attack.t1059.003]
logsource: {product: windows, category: process_creation}
detection:
  shell: {Tools: [cmd, powershell]}
  disguise:
  - {Disguises: caret, CommandLine|re|i: '([a-z]\^+[a-z].{0,8}){3}'}
  - {Disguises: variables, CommandLine|re|i: '(%[a-z]+:~ *-?\d+, *1%.{0,4}){2}'}
  - {CommandLine|contains: ':~', CommandLine|re|i: '\bfor\b.{0,400}\bset\b.{0,40}![a-z_0-9]+:~ *%+[a-z], *1!'}
  - Command|contains: '/../../../*/system32/'
  - {Program: cmd, Command|re: '^cmd (/[ckr] )*(cmd )?< ?\S'}
  - {CommandLine|contains: [ˣ, ˪, ˢ, ⠀]}
  condition: shell and disguise
---
name: windows-attack-framework
title: A command has the marks of an attack framework
title_zh: 命令带有攻击框架的特征
description: The command is built as Empire, Covenant, Sliver, Koadic, CrackMapExec or Metasploit build theirs.
description_zh: 命令的写法与 Empire、Covenant、Sliver、Koadic、CrackMapExec 或 Metasploit 生成的一致。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1059]
logsource: {product: windows, category: activity}
detection:
  marks:
  - Command|contains: ['-nop -sta -w 1 ', '-sta -nop -window hidden', '-exec bypass -noni -nop -w 1 ', '-nop -w hidden -noni -c',
      '-noexit -command [console]::outputencoding=[text.utf8encoding]::utf8', 'if([intptr]::size -eq 4){$b=']
  - Command|contains|all: ['/q /c chcp ', ' 1> ', '.txt 2>&1']
  # Cobalt Strike's DNS stager asks for these names first.
  - {EventID: 22, QueryName|startswith: [aaa.stage., baa.stage.]}
  condition: marks
---
name: windows-attachment-is-code
title: A mail attachment that is a program or a script was opened
title_zh: 打开了属于程序或脚本的邮件附件
description: A mail program stores an attachment in this folder when the user opens it. Documents do not have these endings.
description_zh: 用户打开附件时，邮件程序会将其存入该目录；正常文档不会使用这些扩展名。
advice: Ask the user where the file came from, and keep it for analysis. If it has run, isolate the host and look for other recipients.
advice_zh: 向用户了解文件来源并留存文件以供分析。如文件已运行，隔离主机，并排查其他接收者。
level: medium
proves: none
tags: [attack.t1566.001, attack.t1204.002]
logsource: {product: windows, category: activity}
detection:
  stored:
    Path|contains: [\content.outlook\, \foxmail*\attach\]
    Path|endswith: [.exe, .scr, .com, .pif, .cpl, .hta, .js, .jse, .vbs, .vbe, .wsf, .bat, .cmd, .lnk, .chm, .iso, .img, .vhd, .vhdx, .xll, .msc, .iqy, .rdp]
  started: {Activity: process_creation, Image|contains: [\Content.Outlook\, \Foxmail*\Attach\]}
  condition: stored or started
---
name: windows-script-downloaded
title: A downloaded file is a script or poses as a document
title_zh: 下载的文件是脚本或伪装成文档
description: Office work needs no downloaded screen savers, HTML applications or encoded scripts, and no programs with two endings.
description_zh: 日常办公不需要下载屏幕保护程序、HTML 应用或加密脚本，也不需要带双扩展名的程序。
level: medium
proves: none
tags: [attack.t1566.002, attack.t1189, attack.t1204.002]
logsource: {product: windows, category: activity}
detection:
  marked: {EventID: 15, TargetFilename|endswith: ':Zone.Identifier'}
  code:
  - TargetFilename|contains: ['.hta:', '.scr:', '.pif:', '.vbe:', '.jse:', '.wsf:', '.xll:', '.iqy:', '.settingcontent-ms:']
  - {TargetFilename|contains: ['.exe:', '.lnk:', '.vbs:', '.js:', '.bat:'], TargetFilename|re|i: '\.(docx?|xlsx?|pdf|wps|jpg|txt) *\.[a-z]+:'}
  double:
  - {Activity: file_write, Path|endswith: [.exe, .scr, .vbs, .hta, .bat, .ps1],
        Path|re: '\.(docx?|xlsx?|pptx?|pdf|wps|rtf|jpg|png) *\.[a-z1]+$'}
  - {Activity: file_write, Path|endswith: [.js, .jse, .wsf, .com, .pif, .cmd, .iso],
      Path|re: '\\(downloads|desktop|temp)\\[^\\]+\.(docx?|xlsx?|pdf|rtf|jpg) *\.[a-z]+$'}
  - {Activity: file_write, Path|endswith: .lnk, Path|re: '\.(docx?|xlsx?|pdf|jpg|txt)\.lnk$', Program: [powershell, cmd, wscript, winrar, 7zg, 7zfm]}
  - {EventID: 15, TargetFilename|contains: ['.exe:', '.dll:', '.ps1:', '.bat:', '.vbs:', '.js:'], Contents|contains: [//pastebin.com/, //transfer.sh/,
      .discordapp.com/attachments/, .trycloudflare.com/, .ngrok, .catbox.moe/]}
  condition: (marked and code) or double
---
name: windows-archive-starts-script
title: A script was started from inside an archive
title_zh: 脚本从压缩包内被直接运行
description: Phishing mails wrap scripts and shortcuts in archives to pass the mail filter. The user has opened one of them.
description_zh: 钓鱼邮件把脚本和快捷方式放入压缩包以绕过邮件过滤；用户已打开了其中的文件。
level: medium
proves: none
tags: [attack.t1204.002, attack.t1566.001]
logsource: {product: windows, category: process_creation}
detection:
  started:
  - ParentProgram: [winrar, 7zfm, 7zg, 360zip, haozip, bandizip, kuaizip]
    Program: [wscript, cscript, mshta, powershell, pwsh, regsvr32, certutil, bitsadmin, msbuild]
  - {ParentProgram: [winrar, 7zfm], Tools: cmd, CommandLine|re|i: '\.\w{3,4} +\.(cmd|bat)\b'}
  condition: started
---
name: windows-shortcut-runs-command
title: A shortcut ran a hidden command or unpacked itself
title_zh: 快捷方式运行了隐藏命令或从自身释放内容
description: A malicious shortcut pads its command with spaces, reads a payload out of its own file, or runs a library that lies beside it on a
  mounted image.
description_zh: 恶意快捷方式会用空格掩盖命令、从自身文件中读出载荷，或运行挂载镜像中与其同在一处的程序库。
level: medium
proves: none
tags: [attack.t1204.002, attack.t1027.012]
logsource: {product: windows, category: process_creation}
detection:
  opened: {ParentProgram: explorer, Program: [cmd, powershell, rundll32, regsvr32, conhost, pwsh, wmic, forfiles, psexec, runas]}
  hidden:
  - CommandLine|contains: '                                        '
  - {Command|contains: .lnk, Command|re: '\b(findstr|type|certutil)\b[^|&]{0,80}\.lnk ?[>|]|\*\.lnk.{0,120}\.length'}
  - Command|re: '\b(rundll32|regsvr32 /s)( -argumentlist)? [d-z]:\\[^\\]+( ?,|$)'
  - {Arguments|re: '^-windowstyle=(1|h)', Command|re: 'https?://|\b(iex|invoke-expression)\b'}
  condition: opened and hidden
---
name: windows-program-from-webdav
title: A program was run from a WebDAV folder or a share on the internet
title_zh: 程序从 WebDAV 目录或互联网共享被运行
description: The program lies on another server and never touches the disk. Links and shortcuts in phishing mails start programs this way.
description_zh: 该程序位于其他服务器上，不落本地磁盘；钓鱼邮件中的链接和快捷方式常以此启动程序。
level: medium
proves: none
tags: [attack.t1204.002, attack.t1105]
logsource: {product: windows, category: process_creation}
detection:
  program: {Image|contains: &marks [\DavWWWRoot\, '@SSL\', '@80\', '@443\', '@8080\']}
  script: {Tools: [cmd, powershell, msiexec, regsvr32, mshta], Command|contains: *marks}
  mapped: {Command|contains: 'net use '}
  share: {Tools: [msiexec, wscript, cscript, regsvr32, mshta], Command|re: ' \\\\\d+\.\d+\.\d+\.\d+\\'}
  inside: {Command|re: ' \\\\(2|10|59|127|192\.168|172\.(1[6-9]|2\d|3[01]))\.'}
  condition: program or (script and not mapped) or (share and not inside)
---
name: windows-office-loads-stray-library
title: An office program loaded an unsigned library from a temporary or download folder
title_zh: 办公软件加载了临时或下载目录中未签名的程序库
description: An add-in that came as an attachment, or a library that a macro dropped, now runs inside the office program.
description_zh: 作为附件传来的加载项或由宏释放的程序库，已在办公软件进程内运行。
level: medium
proves: none
tags: [attack.t1204.002, attack.t1137.006]
logsource: {product: windows, category: image_load}
detection:
  loaded:
    Image|endswith: [\winword.exe, \excel.exe, \powerpnt.exe, \outlook.exe, \mspub.exe, \eqnedt32.exe]
    ImageLoaded|contains: [\AppData\Local\Temp\, \Downloads\, \Users\Public\, \INetCache\, \Desktop\]
    Signed: 'false'
  condition: loaded
---
name: windows-script-host-drops-program
title: A script host or a system tool wrote a program
title_zh: 脚本宿主或系统工具写入了可执行文件
description: Downloaders that are written as scripts store their payload in a user's or a temporary folder before they start it.
description_zh: 脚本形式的下载器会先把载荷保存到用户目录或临时目录，再将其启动。
advice: Check the program, its signature and the process that started it. If nobody can explain it, isolate the host and keep the file for analysis.
advice_zh: 核查该程序、其数字签名及启动它的进程。如无法说明来源，隔离主机并留存文件以供分析。
level: medium
proves: none
routine: script
tags: [attack.t1105, attack.t1059.005]
logsource: {product: windows, category: file_write}
detection:
  program: {Path|endswith: [.exe, .dll, .scr, .sys]}
  script:
  - Program: [wscript, cscript, mshta, certutil, hh, wmic, cmstp, msxsl, ftp, finger, esentutl, extrac32, print, replace, certoc, certreq,
      desktopimgdownldr, imewdbld, regasm, regsvcs, installutil, scrcons, onenote]
    PathFolder: [app_data, user_temp, windows_temp, shared]
  - {Program: [powershell, pwsh, cmd, rundll32, regsvr32, notepad], EventID: [11, 4663], Path|re: '\\(appdata\\(roaming|local)|programdata)\\[^\\]+$'}
  - {ProgramFolder: [shared, received, desktop, downloads, windows_temp], Path|re: '\\(appdata\\(roaming|local)|programdata)\\[^\\]+$'}
  shell:
  - {Program: [cmd, powershell, pwsh, rundll32, regsvr32, curl, xcopy, expand, bitsadmin, wscript, cscript, mshta], PathFolder: shared}
  - {ProgramFolder: writable, Path|contains: [':\perflogs\', ':\windows\tasks\', ':\windows\tracing\', \spool\drivers\color\]}
  - {Path|re: '\\\$recycle\.bin\\[^\\$]+$'}
  - {ProgramFolder: writable, Path|re: ':\\users\\public\\[^\\]+$'}
  - {Program: [wsmprovhost, wmiprvse, winrshost], PathFolder: shared}
  - {Program: mstsc, PathFolder: shared}
  desktop: {Path|contains: \users\public\desktop\}
  code: {Path|endswith: [.bat, .cmd, .ps1, .vbs, .js, .hta]}
  condition: ((program and (script or shell)) or (code and shell)) and not desktop
---
name: windows-interpreter-one-liner
title: An interpreter ran encoded or downloaded code from its command line
title_zh: 解释器从命令行运行了经编码或下载的代码
description: Python, Node.js, Perl or PHP was given code that decodes or fetches more code, or that ties a shell to a connection.
description_zh: Python、Node.js、Perl 或 PHP 执行的代码会解码或下载更多代码，或把命令解释器接到网络连接上。
level: medium
proves: none
tags: [attack.t1059.006, attack.t1059.007, attack.t1027]
logsource: {product: windows, category: command}
detection:
  inline: {ToolKind: interpreter, Arguments: [-c, -e, -r]}
  code:
  - Command|re: '\b(exec|eval) ?\(.{0,120}(b64decode|base64|urlopen|requests\.get|decompress|file_get_contents)'
  - Command|contains|all: [socket, connect(, subprocess]
  - Command|contains|all: [child_process, .connect(]
  - {Command|contains: [child_process, os.system(, os.popen(, subprocess.], Command|re: '\((whoami|powershell|cmd|certutil|mshta)\b'}
  condition: inline and code
---
name: windows-attack-tool-named
title: A program or a script has the name of a well-known attack tool
title_zh: 程序或脚本使用了知名攻击工具的名称
description: The name of the file, its version information or the name of a function belongs to a tool for intrusions.
description_zh: 文件名、版本信息或函数名与某款入侵工具一致。
advice: Ask whether an authorised test is under way. If not, isolate the host, keep the file, and change the passwords that were used there.
advice_zh: 核实是否正在进行经授权的测试。如不是，隔离该主机，保留文件，并修改在该主机上使用过的口令。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1059, attack.t1204.002]
logsource: {product: windows, category: activity}
detection:
  named:
  - Program: &tools ['rubeus*', 'rottenpotato*', kekeo, certipy, forgecert, whisker, seatbelt, sharpup, sharpersist, sharpwmi, sharpmove, sharprdp,
      sharpweb, sharpsccm,
      sharpwsus, sharplaps, sharpshares, sharpchisel, sharpevtmute, sharpimpersonation, sharpldapwhoami, sharpldapmonitor, sharpsuccessor, sharptoken,
      sharpzerologon, sharpsecdump, sharproast, sharpedrchecker, 'kerbrute*', 'winpeas*', crackmapexec, netexec, nxc, smbmap, inveigh, coercer,
      'krbrelay*', '*dumpert*', handlekatz, lsassy, pplblade, pplfault, pplkiller, wce, wsass, xordump, mirrordump, createminidump, physmem2profit,
      hashcat, 'edrsilencer*', 'edr-freeze*', 'edrfreeze*', edrsandblast, backstab, sysmonquiet, sysmoneop, defendercontrol, defendnot, 'akagi*',
      'printspoofer*', coercedpotato, printnotifypotato, runascs, selectmyparent, hivenightmare, nopac, azurehound, bloodhound, bloodyad, 'pchunter*',
      'ligolo*', revsocks, 'dnscat*', 'meterpreter*', metsvc, msfvenom, cobaltstrike, grunthttp, gruntstager, goldenpac, ticketer, lookupsid,
      samrdump, chromepass, iepv, passwordfox, bulletspassview, credentialsfileview, nlbrute, crassus, ditsnap, memprocfs, nimgrab, dns2tcpc,
      psattack, nofilter, sharpsploit, sharpcloud, sharpgpo, sharpspray, sharpgpoabuse, sharpdomainspray, sharpexec, sharpmapexec, sharpnopsexec,
      sharpchromium, sharpwifigrabber, sharpminidump, sharplocker, sharplogger, sharpstay, sharptask, sharpblock, sharpbypassuac, sharpkiller,
      sharpview, sharpsqltools, sqlrecon, standin, group3r, grouper2, adfsdump, adcspwn, passthecert, bettersafetykatz, keethief, keefarce, dploot,
      donpapi, pplmedic, edrkillshifter, edrprison, realblindingedr, kdmapper, dsefix, dcontrol, purplesharp,
      stracciatella, powershdll, roguepotato, 'juicypotato*', sweetpotato, 'godpotato*', efspotato, sharpefspotato, sigmapotato, remotepotato0,
      localpotato, badpotato, tokenvator, beroot, mitm6, 'impacket-*', 'secretsdump_*', 'wmiexec_*', 'smbexec_*', 'atexec_*', 'dcomexec_*',
      ntdsdumpex, ntdsaudit, routerpassview, vncpassview, dialupass, mspass, rdpv, pstpassword, sniffpass, operapassview, vaultpasswordview, dubrute,
      snetcracker, 'sliver-*', scarecrow, 'evilginx*']
  - OriginalProgram: *tools
  - Tool: *tools
  - {Activity: process_creation, OriginalProgram: certify, ProgramFolder: writable}
  - {Activity: process_creation, Company|contains: [gentilkiwi, cube0x0, Amplia Security, SpecterOps, SecurityXploded]}
  - {Activity: process_creation, Product: [mimikatz, kekeo, Rubeus, Seatbelt, SharpHound, SafetyKatz, UACMe, winPEAS, Inveigh]}
  - {Tool: [hydra, john], Arguments|startswith: [--wordlist, --format=nt, 'smb://', 'rdp://', 'ssh://']}
  - {Tool: certify, Arguments: [find, cas, pkiobjects]}
  - {Arguments: [smb, winrm, ldap], Arguments|all: [-u], Arguments|re: '^--(sam|lsa|ntds|local-auth|pass-pol|rid-brute)$'}
  # The options of SharPersist, EDRSilencer, Impacket and Seatbelt reveal a renamed copy.
  - {Arguments|all: [-m=add], Arguments: [-t=schtask, -t=schtaskbackdoor, -t=startupfolder, -t=reg, -t=service, -t=keepass]}
  - {Arguments: [blockedr, -dc-ip]}
  - {Arguments|all: [-group=all, -full]}
  - {Tool: kdu, Arguments: [-dse, -map, -prv, -pse, -dmp]}
  - {Activity: process_creation, Program|re: '^(cve[-_]20\d\d[-_]\d{4,5}|ms1\d[-_]\d{3})([-_.]?(x64|x86|exp|exploit|poc))*$'}
  function:
  - Tool: [invoke-sharp?ound*, invoke-sharpup, invoke-sharpweb, invoke-sharpview, invoke-seatbelt, invoke-certify, 'invoke-*katz', 'invoke-*potato',
      'invoke-*passwordspray*', 'invoke-*uacbypass*', 'invoke-poshrat*', invoke-wscriptbypassuac, invoke-zerologon, invoke-lazagne,
      invoke-adsbackdoor, invoke-backdoorlnk, invoke-smbscanner, invoke-smbautobrute, invoke-filefinder, invoke-stealthuserhunter,
      invoke-processhunter, invoke-checklocaladminaccess, invoke-userimpersonation, invoke-dnsexfiltrator, invoke-powerthief, invoke-runascs,
      invoke-sqloscmd, invoke-wmimplant, invoke-netripper, start-dnscat2, winpwn, add-scrnsavebackdoor, add-exfiltration,
      do-exfiltration, install-ssp, install-servicebinary, write-servicebinary, write-useraddmsi, find-pathdllhijack, find-processdllhijack,
      find-gpolocation, find-gpocomputeradmin, find-avsignature, find-interestingfile, get-serviceunquoted,
      get-netforesttrust, get-domainforeignuser, set-macattribute, set-masterbootrecord, enable-duplicatetoken,
      new-elevatedpersistenceoption, new-userpersistenceoption, 'invoke-sharp?ersist', 'invoke-sharp*dump', invoke-sharpwsus,
      invoke-sharpsploit, invoke-whisker, invoke-snaffler, invoke-grouper2, invoke-ppldump, invoke-powerdpapi, invoke-powerextract,
      invoke-tokenduplication, invoke-envbypass, invoke-sdcltbypass, invoke-psuacme, invoke-amsibypass, invoke-winenum, invoke-hostrecon,
      invoke-egresscheck, invoke-postexfil, invoke-paranoia, invoke-eventhunter, invoke-reverttoself, invoke-downgradeaccount,
      invoke-sqlescalatepriv, invoke-sqluncpathinjection, invoke-kerbrute, invoke-aclpwn, invoke-bruteforce, invoke-networkrelay, invoke-socksproxy,
      invoke-powershellwmi, 'invoke-jsrat*', invoke-cradlecrafter, invoke-dosfuscation, invoke-psimage, get-sqlinstancedomain, get-sqlserverlinkcrawl,
      get-registryalwaysinstallelevated, get-regalwaysinstallelevated, 'get-modifiable*', get-wlan-keys, get-passhints,
      'get-remote*accounthash', get-remotecachedcredential, get-remotelsakey, get-domainforeigngroupmember, get-domaintrustmapping, get-usbkeystrokes,
      find-domainprocess, find-domainuserevent, find-domainlocalgroupmember, 'find-*localadminaccess', find-keepassconfig, find-allvulns,
      add-persistence, add-regbackdoor, add-constraineddelegationbackdoor, set-dcshadowpermissions, set-criticalprocess,
      out-encodedcommand, out-compresseddll, 'out-obfuscated*', out-dnstxt, start-webcamrecorder,
      start-captureserver, 'export-aadint*', 'invoke-aadint*', 'new-aadint*']
  - Command|contains: ['[rubeus.program]::', '[seatbelt.program]::', '[sharphound.program]::', '[sharpup.program]::', '[certify.program]::']
  - {Tool: [add-domainobjectacl, set-domainobjectowner, add-domaingroupmember, get-timedscreenshot, find-domainobjectpropertyoutlier,
      get-domainmanagedsecuritygroup, 'get-domaingpo*mapping', get-wmiregcachedrdpconnection, get-netcomputersitename, invoke-userfieldsearch,
      'invoke-sqlauditpriv*', invoke-sqldumpinfo, 'invoke-*shellcode*']}
  script:
  - {Tool: [import-module, powershell, invoke-webrequest, curl],
      Arguments|re: &scripts '(^|[\\/])(powerview|powerup(sql)?|powersploit|powermad|powercat|nishang|sharphound|privesccheck|mailsniper|winpwn|inveigh)\.ps[dm]?1$'}
  - Tool|re: *scripts
  - {Activity: file_write, Path|re: *scripts}
  - {ToolKind: interpreter, Arguments|re: '(^|\\)(secretsdump|lazagne|ticketer|getst|gettgt|lookupsid|raisechild|goldenpac|nopac|sqlmap)\.py$'}
  - {Tool: [invoke-webrequest, curl, wget, start-bitstransfer],
      Arguments|re: '://.*/(mimikatz|rubeus|lazagne|sharphound|winpeas|seatbelt|nanodump|fscan)[\w.-]*\.(exe|zip|7z|bat)$'}
  file:
  - {Activity: file_write, Path|endswith: [\mimikatz.exe, \mimikatz.log, \rubeus.exe, \lazagne.exe, \sharphound.exe, \fgdump.exe, \fgexec.exe,
        \pwdump.exe, \cachedump.exe, \wce_ccache, \wce_krbtkts, .pwdump]}
  - {Activity: file_write, Path|endswith: [.exe, .dll, .ps1, .py, .zip, .7z],
      Path|re: '\\(invoke-)?(mimikatz|kekeo|rubeus|lazagne|safetykatz|sharp(hound|katz|dump|dpapi|view|ersist)|pwdump|gsecdump|nanodump|ppldump|secretsdump|crackmapexec|netexec|kerbrute|kerberoast|winpeas|printspoofer|(juicy|god|sweet|rogue|bad|efs)potato|krbrelay|petitpotam|inveigh|edrsilencer|powersploit)[\w.-]*$'}
  # A Python tool that is packed as a program unpacks itself into _MEI.
  - {Activity: file_write, Path|contains: ['\_mei*\nxc\', '\_mei*\cme\', '\_mei*\impacket', '\_mei*\pypykatz', '\_mei*\lazagne', \.nxc\, \.cme\,
      \adrecon-report-, \fgdump-log, _certipy., \dumpsvc.exe, \dumpext.dll, \servpw.exe, \servpw64.exe, \pstgdump.exe]}
  workstation:
  - {EventID: [4624, 4625], WorkstationName: &clients [mimikatz, RULER, kali]}
  - {EventID: 4776, Workstation: *clients}
  - {Provider_Name: NETLOGON, EventID: [5723, 5805], Data: *clients}
  - {EventID: 4703, ProcessName|endswith: [\rubeus.exe, \kekeo.exe, \tokenvator.exe, \incognito.exe, potato.exe]}
  - {EventID: 4741, TargetUserName|startswith: SAMTHEADMIN-}
  service:
  - {Service: [krbscm, sliver, btobto, metsvc, uacbypassedservice]}
  - {Provider_Name: Service Control Manager, EventID: [7000, 7036], param1: [btobto, krbscm, metsvc, 'mimikatz*', mimidrv, wceservice, 'pwdump*',
      gsecdump, cachedump]}
  # These events name a program, but yield no activity.
  seen:
  - {EventID: [3, 7, 8, 17, 18, 22], Image|endswith: &files [\mimikatz.exe, \rubeus.exe, \kekeo.exe, \lazagne.exe, \sharphound.exe,
        \seatbelt.exe, \safetykatz.exe, \sharpview.exe, \krbrelayup.exe, \juicypotato.exe, \fscan.exe]}
  - {EventID: 4648, ProcessName|endswith: *files}
  - {EventID: [4798, 4799], CallerProcessName|endswith: *files}
  - {EventID: 5156, Application|endswith: *files}
  - {EventID: [23, 26], TargetFilename|endswith: *files}
  - {EventID: 7, OriginalFileName: [mimilib.dll, mimispool.dll, powerkatz.dll]}
  - {EventID: [8, 10], SourceImage|endswith: *files}
  - {EventID: [1, 4688], ParentImage|endswith: *files}
  - {EventID: [4656, 4663], ObjectName|endswith: *files}
  - {EventID: 5145, RelativeTargetName|endswith: *files}
  - {Channel|contains: TaskScheduler, ActionName|endswith: *files}
  - {Provider_Name: Application Error, Data|endswith: *files}
  - {Provider_Name: Microsoft-Windows-Program-Compatibility-Assistant, ExePath|endswith: *files}
  - {Key|contains: [\bam\, \compatibility assistant\store\], Key|endswith: *files}
  - {EventID: 4104, winlog.event_data.Path|re|i: *scripts}
  # Administrators give their own functions these names too, in script files.
  typed: {Tool: [get-foresttrust, get-unquotedservice, set-domainuserpassword, set-domainobject, mount-volumeshadowcopy, copy-vss],
      winlog.event_data.Path: null}
  condition: named or function or script or file or workstation or service or seen or typed
