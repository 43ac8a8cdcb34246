name: windows-system-tool-download
title: A Windows tool fetched or ran remote code
title_zh: 系统自带程序被用来下载或执行远程代码
description: certutil, bitsadmin, mshta, regsvr32 and their like are signed by Microsoft, so intruders use them to get past protection.
description_zh: certutil、bitsadmin、mshta、regsvr32 等有微软签名，常被用来绕过防护。
advice: >-
  Ask whether an administrator did it on purpose. If not, isolate the machine, keep its processes, files and logs, find the way in,
  and reset the passwords that were used on it.
advice_zh: 核实是否为管理员的计划内操作。如不是，隔离主机，保留进程、文件和日志，查明入侵途径，并重置该主机上用过的口令。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1105, attack.t1218]
logsource: {product: windows, category: command}
detection:
  address: {Arguments|re: '^(/z)?(https?|ftp):'}
  fetcher:
  - {Tool: certutil, Arguments: [-urlcache, -verifyctl]}
  - {Tool: bitsadmin, Arguments: [-transfer, -addfile]}
  - {Tool: regsvr32, Arguments: -i}
  - {Tool: certreq, Arguments: -post}
  - {Tool: certoc, Arguments: -getcacaps}
  - Tool: [mshta, hh, installutil, ieexec, presentationhost, imewdbld, configsecuritypolicy, msxsl, cmstp, xwizard, mspub, msohtmed, protocolhandler,
      gfxdownloadwrapper, ldifde, ngen, pcwrun, odbcconf]
  fetched:
  - {Tool: mshta, Command|re: ' (javascript:|vbscript:.{0,200}\b(execute|getobject))'}
  - {Tool: rundll32, Command|re: '^\S+ .{0,10}(javascript|vbscript):'}
  - {Tool: wmic, Command|re: '[-/]format ?: ?(https?|ftp):'}
  - {Tool: xwizard, Command|contains: ' /zhttp'}
  - {Tool: mpcmdrun, Arguments: -downloadfile}
  - {Tool: desktopimgdownldr, Arguments: -lockscreenurl}
  - {Tool: finger, Arguments|contains: '@', PipedTo|exists: true}
  - {Tool: finger, Arguments|contains: '@', Output|exists: true}
  - {Tool: cmdl32, Arguments|all: [-vpn, -lan]}
  - {Tool: rundll32, Command|re: '(imageview_fullscreen|generatetypelib) https?:'}
  - {Tool: [winword, excel, powerpnt, msaccess, visio, winproj], Arguments|re: '^https?://\S+\.(exe|dll|ps1|hta)$'}
  - {Tool: certutil, Arguments: [-urlcache, -url, -verifyctl], Arguments|re: '\.(exe|dll|ps1|vbs|hta|bat)$', Arguments|all: [-f]}
  condition: (fetcher and address) or fetched
---
name: windows-command-downloads-program
title: A command downloaded a program
title_zh: 命令行下载了可执行文件
description: curl, FTP or a browser was told on its command line to fetch a program or a script.
description_zh: 通过命令行调用 curl、FTP 或浏览器下载程序或脚本，入侵者常以此传入工具。
level: medium
proves: none
routine: setting
tags: [attack.t1105]
logsource: {product: windows, category: command}
detection:
  client: {Tool: [curl, wget]}
  code:
  - Arguments|re: '://\S+/\S*\.(exe|dll|ps1|vbs|hta|bat|scr)$'
  - ArgumentFolder: [shared, windows_temp]
  - {Arguments|re: '^https?://([\w.-]+\.)?(pastebin\.com|paste\.ee|transfer\.sh|anonfiles\.com|mega\.nz|discordapp\.com|catbox\.moe|temp\.sh|trycloudflare\.com)/'}
  - {Output|endswith: [.exe, .dll, .ps1, .vbs, .hta, .bat, .scr], OutputFolder: writable}
  - {OutputFolder: [program_data, app_data], Arguments: [-k, --insecure]}
  - {Arguments|re: '^https?://(gist|raw)\.githubusercontent\.com/', OutputFolder: [user_temp, app_data], CommandSource: process}
  browser:
  - {Tools: [msedge, chrome], Command|contains|all: [--headless, --dump-dom, '://'], ParentKind: [shell, script_host]}
  - {Tools: [msedge, chrome], Command|contains|all: [--headless, --dump-dom, ' >']}
  - ParentProgram: [cmd, powershell, wscript, mshta]
    Program: [msedge, chrome, iexplore, firefox]
    CommandLine|re|i: 'https?://[^ ]+\.(exe|dll|ps1|zip|rar|7z|hta|bat)("| |$)'
  - {Tool: [msedge, chrome, brave, opera], Arguments: --headless, Arguments|contains: [mockbin., mocky.io, webhook.site, pipedream.net]}
  other:
  - {Tools|all: [echo, ftp], Command|contains: ' -s:'}
  - {Tool: tftp, Arguments|all: [-i, get]}
  - {Tools: curl, Command|re: 'curl .{0,200}\| (cmd|powershell)\b'}
  - Program: finger
  - {Command|startswith: ['esentutl ', 'expand ', 'extrac32 ', 'replace ', 'findstr ', 'print '], Command|contains: ['@ssl\', \davwwwroot\, \webdav\]}
  - {Tool: ftp, Arguments|re: '^-s=.*\\(users\\public|windows\\temp|perflogs)\\'}
  saved: {Arguments: [-o, --output], Arguments|re: '^https?://\d+\.\d+\.\d+\.\d+[:/]'}
  inside: {Arguments|re: '://(2|10|59|127|192\.168|172\.(1[6-9]|2\d|3[01]))\.'}
  condition: (client and (code or (saved and not inside))) or browser or other
---
name: windows-bits-job
title: A BITS job was set to run or copy a program
title_zh: BITS 任务被用来执行或传输程序
description: The background transfer service works on the job's behalf, so the download and the command seem to come from Windows.
description_zh: 后台智能传输服务（BITS）代为下载和执行，使这些行为看起来出自系统本身。
level: medium
proves: none
routine: setting
tags: [attack.t1197]
logsource: {product: windows, category: activity}
detection:
  command: {Tool: bitsadmin, Arguments: [-setnotifycmdline, -transfer, -addfile]}
  job:
  - {Provider_Name: Microsoft-Windows-Bits-Client, EventID: 3, processPath|endswith: [\bitsadmin.exe, \wscript.exe, \mshta.exe, \rundll32.exe]}
  - {Provider_Name: Microsoft-Windows-Bits-Client, EventID: 59, url|endswith: [.ps1, .vbs, .hta, .bat, .scr, .sct]}
  - {Provider_Name: Microsoft-Windows-Bits-Client, EventID: 3, processPath|contains: [\Users\Public\, \Windows\Tasks\, \PerfLogs\, \regsvr32.exe, \cscript.exe]}
  - {Provider_Name: Microsoft-Windows-Bits-Client, EventID: 16403, LocalName|contains: [\Users\Public\, \Windows\Tasks\, \PerfLogs\, \Programs\Startup\]}
  - Command|re: 'start-bitstransfer .{0,200}(-notifycmdline |\\users\\public\\)'
  - {Tool: start-bitstransfer, CommandSource: process, ArgumentFolder: [user_temp, windows_temp, app_data, program_data]}
  - {Provider_Name: Microsoft-Windows-Bits-Client, EventID: 16403, RemoteName|endswith: [.ps1, .vbs, .hta, .bat, .scr, .sct]}
  - {Provider_Name: Microsoft-Windows-Bits-Client, EventID: [60, 61], url|endswith: [.ps1, .vbs, .hta, .bat, .scr, .sct]}
  - {Provider_Name: Microsoft-Windows-Bits-Client, EventID: [59, 60, 61], url|contains: &drops [//pastebin.com/, //transfer.sh/,
      .discordapp.com/attachments/, .trycloudflare.com/, .ngrok, //raw.githubusercontent.com/]}
  - {Provider_Name: Microsoft-Windows-Bits-Client, EventID: 16403, RemoteName|contains: *drops}
  configuration_manager:
  - {url|contains: [SMS_DP_, /SMS_MP/]}
  - {RemoteName|contains: [SMS_DP_, /SMS_MP/]}
  condition: command or (job and not configuration_manager)
---
name: windows-certutil-decode
title: certutil decoded or encoded a file
title_zh: certutil 被用来解码或编码文件
description: Intruders bring programs in as text, and turn them back with certutil.
description_zh: 入侵者把程序编码成文本传入，再用 certutil 还原。
level: medium
proves: none
tags: [attack.t1140]
logsource: {product: windows, category: command}
detection:
  coded: {Tool: certutil, Arguments: [-decode, -encode, -decodehex, -encodehex]}
  certificate: {Command|re: '\.(cer|crt|pem|der|pfx|p7b|crl|b64|txt|req|csr) .*\.(cer|crt|pem|der|pfx|p7b|crl)( [-/]\w+)*$'}
  condition: coded and not certificate
---
name: windows-rundll32-proxy
title: rundll32 was used to start other code
title_zh: rundll32 被用来代理执行其他代码
description: A function of a Windows library was called only to start a program or a script, which then seems to come from Windows.
description_zh: 借系统 DLL 的导出函数启动程序或脚本，使其看起来出自系统本身。
level: medium
proves: none
routine: script
tags: [attack.t1218.011]
logsource: {product: windows, category: command}
detection:
  launcher:
  - Command|contains: [routethecall, launchapplication, 'advpack*registerocx', 'advpack*#12', runhtmlapplication, ' -sta {', ' /sta {']
  - {Command|contains: [installscreensaver, ' -localserver {', 'mshtml*#135', 'mshtml*printhtml*.hta', shopenverbapplication http],
      ParentKind: [shell, script_host, office]}
  opener: {Command|contains: [fileprotocolhandler, openurl, shellexec_rundll]}
  code:
  - {CommandLine|re|i: '(handler|openurla?|_rundll)\b.*(\.(exe|hta|url|bat|cmd|vbs|js|ps1|scr)("| |$)|\b(cmd|powershell)\b)'}
  - {Arguments|endswith: [.exe, .hta, .vbs, .scr]}
  link: {Command|contains: [' http://', ' https://', \favorites\]}
  inf:
  - Command|contains: launchinfsection
  # The installers of drivers do this under any name.
  - Command|contains: installhinfsection
    ParentProgram: [cmd, powershell, pwsh, wscript, cscript, mshta, 'python*', explorer, svchost, wmiprvse, winword, excel]
  installed: {Command|re: 'infsection\w* [^\\]*(\\program files|\\windows\\(inf|system32)\\|%\\(inf|system32)\\)'}
  setup: [{ParentKind: installer}, {ParentProgram: ie4uinit, ParentFolder: system}]
  rundll32: {Tool: rundll32}
  condition: rundll32 and (launcher or (opener and code and not link) or (inf and not installed and not setup))
---
name: windows-rundll32-odd-library
title: rundll32 ran a disguised or dropped library
title_zh: rundll32 加载了伪装或临时释放的 DLL
description: The library has a false extension, lies in a public folder or on a web server, or is called by a number instead of a name.
description_zh: 该 DLL 使用了虚假的扩展名、位于公共目录或远程服务器，或按序号而非函数名调用。
level: medium
proves: none
routine: script
tags: [attack.t1218.011]
logsource: {product: windows, category: command}
detection:
  rundll32: {Tool: rundll32}
  library:
  - Command|re:
    - '^rundll32 [^,]*\.(txt|dat|jpg|png|gif|bmp|log|bin|db|pdf|tmp|ini)( ?,| [a-z#])'
    - '^rundll32 [^, ]*(\\users\\public|\\windows\\(temp|tasks)|\\programdata|\\appdata\\(roaming|local(\\temp)?)|\\downloads|\\desktop)\\([^\\]+\\)?[^\\]+( ?,| [a-z#])'
    - '^rundll32 \\\\[^, ]*(@|\\davwwwroot\\|\\(admin|c)\$\\)'
    - '^rundll32 [^,]*\\(users|programdata|temp)\\[^,]*[, ]+(#\d+|dllregisterserver)'
    - '^rundll32 \\\\+\d+\.\d+\.\d+\.\d+\\'
  - {Command|re: '^rundll32 [^,]+\.dll ?, ?(#\d+|startw)$', ParentKind: [shell, script_host, office]}
  - {Arguments|re: '(^|,)(dllregisterserver|dllinstall|plugininit)$', ParentKind: [shell, script_host, office], ArgumentFolder: [null, writable]}
  - {Command|re: '^rundll32 \\\\[^\\ ]+\\', ParentKind: [shell, script_host, office]}
  - {Command|re: '^rundll32 ([a-z]:\\(te?mp|perflogs)|%(te?mp|appdata|public)%|\$env:(te?mp|appdata|public))\\[^,]+( ?,| [a-z#])'}
  known: [{Command|contains: zzzzinvokemanagedcustomactionoutofproc, ParentProgram: [msiexec, null]},
      {Command|re: '^rundll32 ([a-z]:\\windows\\system32\\)?(shell32|url\.dll|printui)'}]
  named: {Arguments|re: '^([a-z]:\\[^,]+|[\w.\\-]+)\.\w+,'}
  usual_type: {Command|contains: [.dll, .cpl, .ocx, .drv, .ax, .ime, .inf]}
  condition: rundll32 and (library or (named and not usual_type)) and not known
---
name: windows-regsvr32-proxy
title: regsvr32 ran a script or a disguised library
title_zh: regsvr32 加载了脚本或伪装的 DLL
description: regsvr32 runs the code that it is asked to register. Here that is a scriptlet, a file with a false extension, or one in a public folder.
description_zh: regsvr32 会执行所注册文件中的代码，而此次注册的是脚本、扩展名虚假的文件或公共目录中的文件。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1218.010]
logsource: {product: windows, category: command}
detection:
  file:
  - Command|contains: [.sct, '@ssl\', \davwwwroot\]
  - Arguments|all: [-i, '*scrobj*']
  - Arguments|endswith: [.txt, .dat, .jpg, .png, .gif, .bmp, .log, .bin, .pdf, .tmp]
  - ArgumentFolder: shared
  - Arguments|re: '(\\programdata|\\appdata\\(roaming|local(\\temp)?))\\[^\\]+$'
  - {Arguments|re: '^[a-z]:\\\S+\.(db|ini|html?|xml|mp3|csv|docx?|xlsx?|temp)$'}
  - {Arguments|re: '^\\\\\d+\.\d+\.\d+\.\d+(@\d+|\\(c|admin)\$)\\'}
  - {Arguments|all: [-n, -i], ArgumentFolder: [app_data, user_temp, downloads], ParentKind: [shell, script_host]}
  - {Arguments|re: '^\.\.\\[^\\]+\.\w{4,}$'}
  - {ArgumentFolder: [windows_temp, app_data, user_temp], ParentKind: [script_host, mail]}
  regsvr32: {Tool: regsvr32}
  condition: regsvr32 and file
---
name: windows-mshta-proxy
title: mshta ran a script from its command line or from a user's folder
title_zh: mshta 执行了内联脚本或用户目录中的文件
description: An HTML application runs with all the rights of the user and outside the browser's protection.
description_zh: HTA 程序拥有用户的全部权限，且不受浏览器安全机制的限制。
level: medium
proves: none
routine: script
tags: [attack.t1218.005]
logsource: {product: windows, category: command}
detection:
  mshta: {Tool: mshta}
  source:
  - Command|contains: ['vbscript:', 'javascript:', 'about:', \appdata\, \downloads\, \users\public\, \programdata\, \temp\, \desktop\, 'mshta \\\\']
  - Command|endswith: [.txt, .jpg, .png, .lnk, .pdf, .dat, -embedding]
  - {Command|contains: .hta, ParentProgram: [powershell, pwsh, wscript, cscript, wmiprvse]}
  batch_file: {Command|contains: ['vbscript:msgbox', ',runas,']}
  runs_code: {Command|re: '\.run\b|\bexecute\(|getobject|https?:'}
  condition: mshta and source and (runs_code or not batch_file)
---
name: windows-system-tool-starts-shell
title: A Windows tool that runs foreign code started a shell
title_zh: 被代理执行的代码启动了命令解释器
description: mshta, regsvr32, the help viewer or a similar tool started a command, so the file that it opened holds code.
description_zh: mshta、regsvr32、帮助查看器等系统程序启动了命令，说明其打开的文件中带有代码。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1218]
logsource: {product: windows, category: process_creation}
detection:
  tool:
    ParentProgram: [mshta, regsvr32, hh, cmstp, wmic, msxsl, installutil, regasm, regsvcs, odbcconf, msdt, presentationhost, infdefaultinstall,
      wuauclt, ftp, pcwrun, vshadow, diskshadow, desktopimgdownldr, register-cimprovider, mavinject, xwizard, verclsid, certoc, rasautou, ieexec, extexport,
      microsoft.workflow.compiler, aspnet_compiler, addinutil, finger, certutil, msra, dialer, wabmig, imewdbld]
  shell: {Program: [cmd, powershell, pwsh, wscript, cscript, mshta, certutil, bitsadmin, schtasks, whoami, calc]}
  rundll32:
  - {ParentProgram: rundll32, Program: [powershell, pwsh, mshta, certutil, bitsadmin, whoami, calc]}
  - {ParentProgram: [rundll32, regsvr32], Program: [wermgr, msra, mobsync, nltest, systeminfo, quser]}
  - {ParentProgram: rundll32, Program: cmd, ParentCommandLine|endswith: [rundll32.exe, 'rundll32.exe"']}
  - {ParentProgram: [msbuild, dllhost, gpupdate], Program: [whoami, nltest, quser]}
  - {ParentProgram: [mshta, hh], Program: [regsvr32, msbuild, installutil, regasm, curl]}
  - {ParentProgram: mmc, Program: [mshta, regsvr32, bitsadmin, whoami]}
  installed: {Command|contains: \program files}
  # Batch files commonly restart themselves as administrator through mshta, with this argument.
  elevation: {Command|endswith: ' ::'}
  chained: {Command|re: '[&|;] |https?:| -enc'}
  condition: ((tool and shell) or rundll32) and (chained or not installed) and not elevation
---
name: windows-system-tool-connects
title: A Windows tool that runs foreign code went on the network
title_zh: 可代理执行代码的系统程序发起了网络连接
description: These tools work on local files. A connection means that they fetch code, or that code inside them is calling out.
description_zh: 这些程序通常只处理本地文件，联网说明它们在下载代码，或其中的代码正在外联。
level: medium
proves: none
tags: [attack.t1218, attack.t1105]
logsource: {product: windows, category: activity}
detection:
  connected:
  - EventID: 3
    Initiated: 'true'
    Image|endswith: &tools [\regsvr32.exe, \mshta.exe, \cmstp.exe, \msxsl.exe, \installutil.exe, \regasm.exe, \regsvcs.exe, \odbcconf.exe,
      \eqnedt32.exe,
      \microsoft.workflow.compiler.exe, \addinprocess32.exe, \aspnet_compiler.exe, \ieexec.exe, \finger.exe, \xwizard.exe, \addinutil.exe,
      \scrcons.exe, \infdefaultinstall.exe, \imewdbld.exe, \dialer.exe, \wab.exe, \certoc.exe, \presentationhost.exe]
  - {EventID: 5156, Application|endswith: *tools, DestPort: [80, 443, 8000, 8080, 8443]}
  - {EventID: 22, Image|endswith: [\regsvr32.exe, \cmstp.exe, \msxsl.exe, \eqnedt32.exe, \finger.exe, \regasm.exe, \regsvcs.exe],
      QueryName|re: '\.(com|net|org|top|xyz|io|ru|cc)$'}
  - {EventID: 3, Initiated: 'true', Image|endswith: [\certutil.exe, \rundll32.exe, \msbuild.exe, \hh.exe], DestinationPort: [1337, 4443, 4444, 5555,
      6666, 8000]}
  - {EventID: 22, Image|endswith: [\mshta.exe, \installutil.exe, \odbcconf.exe, \addinprocess32.exe, \aspnet_compiler.exe, \vbc.exe, \scrcons.exe,
      \wab.exe], QueryName|re: '\.(com|net|org|top|xyz|io|ru|cc)$'}
  directory: {DestinationPort: [53, 88, 135, 389]}
  condition: connected and not directory
---
name: windows-dotnet-tool-proxy
title: A .NET build or install tool was used to run code
title_zh: .NET 编译或安装工具被用来执行代码
description: MSBuild, InstallUtil, RegAsm and their like run the code in the file that they are given, past application control.
description_zh: MSBuild、InstallUtil、RegAsm 等会执行所给文件中的代码，可绕过应用程序白名单。
level: medium
proves: none
routine: script
tags: [attack.t1127.001, attack.t1218.004, attack.t1218.009]
logsource: {product: windows, category: command}
detection:
  tool: {Tool: [msbuild, installutil, regasm, regsvcs, jsc, ilasm, addinutil]}
  file:
  - Command|contains: [\appdata\local\temp\, \users\public\, \windows\temp\, \windows\tasks\, ' \\\\']
  - Command|re: '\\(programdata|downloads|desktop|appdata\\roaming)\\[^\\]+$'
  - Command|contains|all: ['/logfile= ', /logtoconsole=false]
  - Command|endswith: [.xml, .txt, .jpg, .png, .dat]
  - {Tool: [regasm, regsvcs, installutil, msbuild, jsc], ArgumentFolder: [user_temp, windows_temp, shared]}
  - {Tool: addinutil, Arguments: [-addinroot, -pipelineroot], ArgumentFolder: writable}
  - {Tool: msbuild, Command|re: '^msbuild [^/ -]\S*\.(xml|txt|csv|log) '}
  - {Tool: installutil, Arguments|all: [-u, -logtoconsole=false]}
  rare: {Program: [microsoft.workflow.compiler, rcsi, dnx, texttransform]}
  installer: [{ParentKind: installer}, {ParentProgram: devenv, ParentFolder: installed}]
  condition: ((tool and file) or rare) and not installer
---
name: windows-code-compiled
title: A script or a document compiled a program
title_zh: 脚本或文档在本机编译了程序
description: Code that arrives as source and is compiled on the machine gets past scanners that look for programs.
description_zh: 恶意代码以源码形式投递并在本机编译，可躲过针对可执行文件的扫描。
level: medium
proves: none
routine: script
tags: [attack.t1027.004]
logsource: {product: windows, category: activity}
detection:
  compiler: [{Activity: process_creation, Program: &compilers [csc, vbc, msbuild]}, {CommandSource: process, Tool: *compilers}]
  cause:
  - ParentProgram: [wscript, cscript, mshta, winword, excel, powerpnt, wmiprvse, regsvr32]
  - Command|re: '[-/]out:[^ ]*\\(users\\public|windows\\temp|windows\\tasks|programdata)\\'
  - {Arguments|endswith: [.cs, .vb, .txt], ArgumentFolder: [shared, windows_temp, user_temp], ParentKind: shell}
  serializer: {Command|endswith: .cmdline, ParentProgram: [winword, excel, powerpnt, wmiprvse]}
  condition: compiler and cause and not serializer
---
name: windows-cmstp-proxy
title: A connection profile was installed silently to run code
title_zh: cmstp 被用来静默执行代码
description: cmstp runs the commands in an INF file, and can do so as administrator without asking.
description_zh: cmstp 会执行 INF 文件中的命令，并且可以不经提示获得管理员权限。
level: medium
proves: none
routine: script
tags: [attack.t1218.003]
logsource: {product: windows, category: activity}
detection:
  silent: {Tool: cmstp, Arguments: [-s, -su, -au, -ni]}
  installed: {Command|contains: [\program files, \network\connections\cm\]}
  registered: {Key|contains: \app paths\cmmgr32.exe\, Value|contains: [\users\public\, \temp\]}
  called: {EventID: 10, CallTrace|contains: \cmlua.dll, TargetProgram: [cmd, powershell, pwsh, mshta, wscript]}
  condition: (silent and not installed) or registered or called
---
name: windows-xsl-script
title: A style sheet was used to run a script
title_zh: XSL 样式表被用来执行脚本
description: wmic and msxsl run the scripts in a style sheet, past application control.
description_zh: wmic 和 msxsl 会执行样式表中的脚本，可绕过应用程序白名单。
level: medium
proves: none
routine: script
tags: [attack.t1220]
logsource: {product: windows, category: command}
detection:
  sheet:
  - Command|re: '^wmic .*[-/]format ?: ?([a-z]:\\|\\\\|[^ ]+\.xsl)'
  - Command|startswith: 'msxsl '
  standard: {Command|contains: [\wbem\, htable.xsl, hform.xsl, csv.xsl, textvaluelist.xsl]}
  condition: sheet and not standard
---
name: windows-msiexec-proxy
title: The Windows Installer ran a remote package or a library
title_zh: msiexec 安装了远程安装包或加载了 DLL
description: msiexec installed straight from a web address, or was used to load a library or a file with a false extension.
description_zh: msiexec 直接从网址安装软件，或被用来加载 DLL、扩展名虚假的文件。
level: medium
proves: none
routine: setting
tags: [attack.t1218.007]
logsource: {product: windows, category: activity}
detection:
  msiexec: {Tool: msiexec}
  source:
  - Arguments|re: '^-(i|package)=(https?://|.*\.(png|jpg|gif|txt|dat|pdf)$)'
  - Command|re: ' [-/]ihttps?://'
  - {Arguments: [-y, -z], ArgumentFolder: writable}
  - {Arguments: [-y, -z], ParentKind: [shell, script_host]}
  - {Arguments|startswith: -q, Arguments|endswith: .msi, ArgumentFolder: shared}
  logged: {Provider_Name: MsiInstaller, EventID: 1040, Data|startswith: ['http://', 'https://']}
  by_object: {Command|contains|all: [windowsinstaller.installer, .installproduct(]}
  condition: (msiexec and source) or logged or by_object
---
name: windows-help-file-opened
title: A compiled help file from a download was opened
title_zh: 打开了来自下载或聊天的 CHM 帮助文件
description: A CHM file can run scripts. Phishing sends such files as notices or lists.
description_zh: CHM 文件可以执行脚本，钓鱼攻击常把它伪装成通知或名单。
level: medium
proves: none
routine: script
tags: [attack.t1218.001]
logsource: {product: windows, category: command}
detection:
  opened:
  - Tool: hh
    Command|contains: [\appdata\local\temp\, \inetcache\, \users\public\, \programdata\, \wechat files\, \xwechat_files\, \wxwork\, ' -decompile ']
  - {Tool: hh, Arguments|contains: .chm, ArgumentFolder: [null, writable], ParentKind: [shell, script_host]}
  condition: opened
---
name: windows-control-panel-proxy
title: A control panel item or a console file ran from a user's folder
title_zh: 运行了用户目录中的控制面板项或管理单元
description: CPL and MSC files hold code. Those of Windows and of installed software are not in users' folders.
description_zh: CPL 和 MSC 文件可以携带代码，系统和正常软件的这类文件不会位于用户目录。
level: medium
proves: none
routine: script
tags: [attack.t1218.002, attack.t1218.014]
logsource: {product: windows, category: command}
detection:
  item:
  - {Tool: control, Command|contains: [.cpl, .dll]}
  - {Tool: rundll32, Command|contains: [control_rundll, 'shell32.dll,#44']}
  folder:
  - {Command|contains: [\users\, \programdata\, \temp\, \windows\tasks\, ' \\\\']}
  - {Tool: control, Arguments|re: '^[a-z]:\\.*\.(cpl|dll)$', ArgumentFolder: null}
  - {Tool: rundll32, Command|re: 'control_rundll [a-z]:\\[^wp]', ParentKind: [shell, script_host]}
  console: {Tool: mmc, Command|contains: [\downloads\, \appdata\local\temp\, \users\public\, \wechat files\, \xwechat_files\]}
  condition: (item and folder) or console
---
name: windows-diagnostic-tool-exploit
title: The troubleshooter was used to run code
title_zh: 系统诊断工具 msdt 被用来执行代码
description: msdt was called with a command in its parameters, as in the Follina exploit, or with a foreign troubleshooting pack.
description_zh: msdt 的参数中带有命令（Follina 漏洞的利用方式），或加载了外来的诊断包。
level: high
proves: exploit victim:suspicious
tags: [attack.t1203, attack.t1218]
logsource: {product: windows, category: command}
detection:
  called: {Command|startswith: 'msdt ', Command|contains: ['it_browseforfile=*$(', 'it_browseforfile=*/../', 'ms-msdt:*pcwdiagnostic', 'pcwdiagnostic.xml']}
  pack: {Command|startswith: 'msdt ', Command|contains: ' /cab \\\\'}
  condition: called or pack
---
name: windows-indirect-command
title: A program was started by way of an unrelated Windows tool
title_zh: 借助系统自带程序间接执行命令
description: The tool was called with the option that makes it start another program or load a library, which hides who really ran it.
description_zh: 调用系统程序时使用了可启动其他程序或加载 DLL 的参数，以掩盖真正的执行者并绕过限制。
level: medium
proves: none
routine: script
tags: [attack.t1202, attack.t1218]
logsource: {product: windows, category: command}
detection:
  option:
  - Command: [odbcconf *regsvr*, odbcconf *.rsp*, scriptrunner *-appvscript *, wuauclt */updatedeploymentprovider *\users\\*,
      wuauclt */updatedeploymentprovider *\programdata\\*, wuauclt */updatedeploymentprovider *\temp\\*, register-cimprovider *-path *, certoc *-loaddll *,
      rasautou *-d *-p *, infdefaultinstall *\users\\*, tracker */d *.dll */c *, pcwrun *../*, diskshadow */s *\users\\*, wlrmdr * -u *,
      'ssh *proxycommand=*powershell*', 'ssh *localcommand=*', ttdinject */launch *, extexport *\\*, xwizard runwizard *\users\\*,
      verclsid */c *\users\\*, 'conhost *--headless *powershell*', 'conhost *--headless *cmd*/c *', runscripthelper surfacecheck *,
      cdb *-cf *, msdeploy *runcommand*]
  - {Tool: [infdefaultinstall, runexehelper, mftrace, dxcap, wuauclt, pcwrun, msdeploy, vsdiagnostics, devtoolslauncher, stordiag],
      Arguments|re: '\.(inf|exe|dll)$', ParentKind: [shell, script_host]}
  - {Tool: gpscript, Arguments: [-logon, -startup], ParentKind: [shell, script_host]}
  - {Tool: runonce, Arguments: -alternateshellstartup, ParentKind: [shell, script_host]}
  - {Tool: conhost, Command|re: '^conhost [a-z]', Arguments|re: '\\|^(calc|notepad|mshta|rundll32|regsvr32|[wc]script)', ParentKind: [shell,
      script_host]}
  - {Tool: [sftp, scp, ssh], Command|re: 'proxycommand=(cmd|mshta|msiexec|rundll32|[a-z]:\\users)'}
  - Arguments: [--gpu-launcher, --utility-cmd-prefix, --renderer-cmd-prefix]
  - {Tool: [appvlp, vsjitdebugger, openwith, pnputil, launch-vsdevshell.ps1, wt, wsl, tttracer, dotnet, agentexecutor, vslsagent, winget],
      ArgumentFolder: shared, Arguments|re: '\.(exe|dll|inf|ps1|yaml|yml)$'}
  - {Tool: dctask64, Arguments: [injectdll, invokeexe, executecmd64]}
  - {Tool: xwizard, Arguments: runwizard, ParentKind: [shell, script_host, office]}
  - {Tool: verclsid, Arguments: -c, ParentKind: [shell, script_host]}
  - {Tool: msiexec, Arguments|startswith: 'transforms=http'}
  - {Tool: explorer, Command|re: '[-/]root,\S*\\(users\\public|temp|system32)\\', Arguments|endswith: .exe}
  shadow: {Command|startswith: 'vshadow ', Command|contains: ' -exec='}
  assistant: {Command|startswith: 'pcalua *-a '}
  from_desktop: {ParentProgram: [explorer, svchost]}
  forfiles:
  - {Command|re: '^forfiles .*[-/]p c:\\windows[^ ]* .*[-/]c '}
  - {Tool: forfiles, Arguments|re: '^-c=(mshta|rundll32|regsvr32|[a-z]:\\(users|programdata|windows\\temp)\\)'}
  cleanup: {Command|re: ' [-/]c cmd /c (if \S+ )?(del|rd|rmdir) [^&|]*$'}
  condition: option or shadow or (assistant and not from_desktop) or (forfiles and not cleanup)
---
name: windows-signed-script-proxy
title: A script of Windows was used to run other code
title_zh: 系统自带脚本被用来代理执行代码
description: Scripts that Microsoft has signed, such as PubPrn and SyncAppvPublishingServer, can be made to run any code.
description_zh: PubPrn、SyncAppvPublishingServer 等带微软签名的脚本可被利用来执行任意代码。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1216]
logsource: {product: windows, category: command}
detection:
  script:
    Command|contains: [pubprn, syncappvpublishingserver, wmicimv2, cl_invocation, cl_mutexverifiers, cl_loadassembly, manage-bde, pester]
    Command|re:
    - 'pubprn(\.vbs)? .{0,80}script:'
    - 'syncappvpublishingserver(\.vbs)? [^ ;]{0,20} ?;'
    - 'winrm(\.vbs|\.cmd)? (i|invoke) create wmicimv2/win32_'
    - 'cl_(invocation|mutexverifiers|loadassembly)\.ps1.{0,40}(syncinvoke|runaftercancelprocess|loadassemblyfrompath) '
    - 'set comspec=.{0,200}manage-bde\.wsf'
    - 'pester(\.bat)? (help|\?|[-/]\?) [^ ]*;'
  condition: script
---
name: windows-developer-tool-proxy
title: A signed developer or support tool was used to run other code
title_zh: 带签名的开发或支持工具被用来运行其他代码
description: These tools start any program or script that they are given, and lists of allowed programs trust them.
description_zh: 这些工具会运行交给它们的任何程序或脚本，而程序白名单通常信任它们。
advice: Check the program, its signature and the process that started it. If nobody can explain it, isolate the host and keep the file for analysis.
advice_zh: 核查该程序、其数字签名及启动它的进程。如无法说明来源，隔离主机并留存文件以供分析。
level: medium
proves: none
tags: [attack.t1127, attack.t1218]
logsource: {product: windows, category: activity}
detection:
  started: [{Activity: process_creation}, {CommandSource: process}]
  launcher:
  - ParentProgram: [mftrace, dxcap, tttracer, ttdinject, runexehelper, scriptrunner, wlrmdr, provlaunch, workfolders, vsiisexelauncher, openconsole, tracker,
      agentexecutor, pcalua, sdiagnhost, forfiles, conhost]
    Program: [mshta, wscript, regsvr32, certutil, whoami, calc]
  - {ParentProgram: [mftrace, dxcap, ttdinject, runexehelper, wlrmdr, provlaunch, workfolders, speechruntime, wab, setres, atbroker], Program: [cmd,
      powershell, pwsh, rundll32, notepad]}
  script:
  - {Tool: [csi, fsi, fsianycpu, sqltoolsps, bginfo], Command|contains: [\users\public\, \appdata\local\temp\, \windows\tasks\]}
  - {Tool: [sqlps, sqltoolsps], Command|contains: [' -enc', ' -noprofile -command ', 'http://', 'https://'], ParentProgram: [cmd, sqlservr, w3wp]}
  - {Tool: [update, squirrel], Command|re: ' --(download|update)[ =]https?://\d+\.\d+\.\d+\.\d+'}
  - {Program: ie4uinit, Command|contains: -basesettings, Image|contains: [\Users\, \ProgramData\, \Temp\]}
  - {ParentProgram: [workfolders, stordiag, setres, iediagcmd], ProgramFolder: writable}
  condition: started and (launcher or script)
---
name: windows-program-copied-by-odd-tool
title: A program was copied with a tool that is meant for something else
title_zh: 程序被用本非复制用途的工具复制
description: Tools for databases, printing and cabinets can copy files too. Intruders use them because copy commands are watched.
description_zh: 数据库、打印和压缩包工具也能复制文件；入侵者使用它们，是因为常规复制命令受到监视。
level: medium
proves: none
tags: [attack.t1105, attack.t1570, attack.t1140]
logsource: {product: windows, category: command}
detection:
  tool:
  - {Tool: esentutl, Arguments: -y}
  - {Tool: extrac32, Arguments: -c}
  - {Tool: print, Arguments: -d}
  - {Tool: [expand, replace], Command|contains|all: [' \\\\', \users\public\]}
  - {Tool: findstr, Command|contains|all: [' /v ', ' /l ', ' \\\\']}
  - {Tool: replace, Arguments: -a}
  program:
  - CommandLine|re|i: '\s.*\s.*\.(exe|dll|ps1|vbs|hta|bat)\b'
  - {CommandSource: process, Arguments|endswith: [.exe, .dll, .ps1, .vbs, .hta, .bat]}
  joined: {Tool: copy, Arguments: -b, Command|re: '\.(jpg|png|gif) ?\+ ?\S+ \S+\.(jpg|png|gif)$'}
  condition: (tool and program) or joined
