name: windows-powershell-download
title: PowerShell downloaded code and ran it
title_zh: PowerShell 下载并执行代码
description: The script is fetched and run without being saved, as loaders of malware do.
description_zh: 脚本不落盘，直接从网络取回执行，是木马加载器的常见做法。
advice: >-
  Ask whether an administrator did it on purpose. If not, isolate the machine, keep its processes, files and logs, find the way in,
  and reset the passwords that were used on it.
advice_zh: 核实是否为管理员的计划内操作。如不是，隔离主机，保留进程、文件和日志，查明入侵途径，并重置该主机上用过的口令。
level: high
proves: intrusion victim:suspicious
routine: vendor
tags: [attack.t1059.001, attack.t1105]
logsource: {product: windows, category: command}
detection:
  fetch:
    Command|contains: [downloadstring, downloaddata, invoke-webrequest, invoke-restmethod, 'curl ', xmlhttp, winhttprequest, resolve-dnsname,
      nslookup, .load(http]
  run:
  - {Tool: [invoke-webrequest, invoke-restmethod, resolve-dnsname], PipedTo: code}
  - Command|re:
    - '\b(iex|invoke-expression)\b.{0,120}(download(string|data)|\bcurl\b|invoke-(webrequest|restmethod)|resolve-dnsname|\.responsetext)'
    - '(download(string|data)|\bcurl |invoke-(webrequest|restmethod)).{0,300}[|;] ?(iex|invoke-expression)\b'
    - '(::load|scriptblock\]::create)\(.{0,80}(download(string|data)|invoke-(webrequest|restmethod))'
  - Command|re: '(downloadstring\(|\.load\(http).{0,200}\b(iex|invoke-expression)( ?\(?\$| ?[;}]|$)'
  - {Command|re: '\b(iex|invoke-expression) ?\(.{0,20}nslookup '}
  - {Command|re: '\.(invokescript|newscriptblock|addscript)\(.{0,80}(downloadstring|invoke-(webrequest|restmethod))'}
  condition: fetch and run
---
name: windows-powershell-fetches-program
title: PowerShell downloaded a program or a script
title_zh: PowerShell 下载了程序或脚本
description: The command saves code from the web in a temporary folder, or fetches a script. Malware brings in its next stage this way.
description_zh: 命令把网上的代码保存到临时目录，或直接取回脚本，木马常以此下载后续载荷。
level: medium
proves: none
routine: [setting, vendor]
tags: [attack.t1105, attack.t1059.001]
logsource: {product: windows, category: command}
detection:
  fetch: {Command|contains: [downloadfile, downloadstring, downloaddata, .openread(http, invoke-webrequest, invoke-restmethod, start-bitstransfer]}
  code:
  - CommandLine|re|i: 'https?://[^ ,)]+\.exe\b'
  - Command|re:
    - 'https?://[^ ,)]+\.(ps1|psm1|vbs|hta|bat|dll|scr|bin)\b'
    - '^.{0,120}webclient\)\.download(file|string|data)\(https?://'
  - {Tool: powershell, Arguments|startswith: [-windowstyle=h, -windowstyle=1], Command|re: 'https?://.* -o(utf\w*)? '}
  - {Arguments|re: '^http://\S+\.exe$'}
  temporary: {Command|re: 'https?://.{0,200}(\\temp\\|env:te?mp|%te?mp%|appdata|\\public\\|programdata)'}
  data: {Command|re: 'https?://[^ ,)]+\.(zip|cab|msu|csv|xml|json|pdf)\b'}
  # The rule windows-installer-fetched reports these.
  installer: {EventID: 4104, Command|re: 'https://[^ ,)]+'}
  no_installer: {Command|re: 'http://|https://[^ ,)]+\.(ps1|psm1|vbs|hta|bat|dll|scr|bin)\b|download(string|data)\('}
  condition: fetch and (code or (temporary and not data)) and (no_installer or not installer)
---
name: windows-powershell-hidden
title: PowerShell ran an encoded command in a hidden window
title_zh: PowerShell 隐藏窗口执行编码命令
description: An encoded command with no window is what attack frameworks generate to start.
description_zh: 编码加隐藏窗口是攻击框架生成的启动命令的典型形式。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1059.001, attack.t1027]
logsource: {product: windows, category: command}
detection:
  hidden: {Tool: powershell, Arguments|re: '^-encodedcommand=[a-z0-9+/]{16}', Arguments|startswith: [-windowstyle=1, -windowstyle=h]}
  condition: hidden
---
name: windows-powershell-decodes-code
title: PowerShell unpacked hidden code and ran it
title_zh: PowerShell 解码并执行隐藏的代码
description: The real script is encoded, compressed, or kept in the registry or a variable, and appears only in memory.
description_zh: 真正的脚本经过编码、压缩，或存放在注册表、环境变量中，只在内存中还原执行。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1059.001, attack.t1140, attack.t1027]
logsource: {product: windows, category: command}
detection:
  packed: {Command|contains: [frombase64string, deflatestream, gzipstream, securestringto, -bxor, 'hkcu:', 'hklm:', '$env:']}
  run:
    Command|re:
    - '(\biex|invoke-expression|scriptblock\]::create) ?\(.{0,200}(frombase64string|deflatestream|gzipstream|securestringto|-bxor)'
    - '(frombase64string|readtoend\(\)|-bxor).{0,200}[|;] ?(iex|invoke-expression)\b'
    - '\b(iex|invoke-expression)[ (]+(get-itemproperty(value)? (-path )?hk(cu|lm):|\$env:[a-z0-9_]+\)*$)'
  condition: packed and run
---
name: windows-powershell-disguised
title: A PowerShell command was disguised
title_zh: PowerShell 命令经过混淆
description: The command is put together from shuffled pieces or character codes, so that protection does not recognise it.
description_zh: 命令由打乱的片段或字符编码拼接而成，目的是躲避安全软件的识别。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1027.010, attack.t1059.001]
logsource: {product: windows, category: command}
detection:
  spelled_iex:
    Command|contains: ['&(iex)', '& (iex)', '.(iex)', '. (iex)', '(invoke-expression)', '$shellid[1]', '$pshome[', '$env:comspec[', '$env:public[',
      'mdr\*).name[', '$verbosepreference.tostring()[']
  # These are DownloadString and New-Object written backwards, and variables that are named by punctuation.
  unreadable:
  - {Command|contains: [gnirtsdaolnwod, tcejbo-wen, '=+$();', '= +$()', '}=++${', '} = ++ ${']}
  - {Tool: get-clipboard, PipedTo: invoke-expression}
  - {Command|contains: [noisserpxe-ekovni, tneilcbew.ten, gnirts46esabmorf, llehsrewop]}
  # Ordinary scripts also format texts and name characters, so one such disguise counts only where the result is run.
  mixed:
  - Disguises|all: [backtick, format]
  - Disguises|all: [backtick, concatenation]
  computed: {Disguises: [format, char_codes, backtick]}
  run: {Command|contains: [invoke-expression, 'iex(', '|iex', '&(', '.(new-object']}
  codes:
    Command|contains: ['[char]', '[char[]]']
    Command|re: '([0-9a-f]{2,8}[^0-9a-f ]{1,2} ?){24}'
  condition: spelled_iex or unreadable or mixed or ((computed or codes) and run)
---
name: windows-powershell-loads-assembly
title: PowerShell loaded a program into memory
title_zh: PowerShell 在内存中加载程序
description: A .NET program was loaded from bytes instead of a file, so that the virus scanner has no file to check.
description_zh: .NET 程序不经文件、直接从字节数据加载，杀毒软件因此无文件可查。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1620, attack.t1059.001]
logsource: {product: windows, category: command}
detection:
  load: {Command|contains: ['assembly]::load(', 'currentdomain.load(']}
  bytes: {Command|contains: [frombase64string, downloaddata, deflatestream, gzipstream, .entrypoint, readallbytes, -bxor]}
  condition: load and bytes
---
name: windows-powershell-attack
title: PowerShell ran an attack script
title_zh: PowerShell 执行攻击脚本
description: The script has functions of PowerSploit, Nishang, Empire or a similar toolkit, or code that attacks AMSI, injects or opens a reverse shell.
description_zh: 脚本包含 PowerSploit、Nishang、Empire 等攻击工具集的函数，或绕过 AMSI、注入内存、反弹 Shell 的代码。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1059.001]
logsource: {product: windows, category: command}
detection:
  script:
  - Command|contains: [amsiinitfailed, invoke-reflectivepeinjection, invoke-shellcode, invoke-dllinjection, invoke-psinject, invoke-bloodhound,
      invoke-smbexec, invoke-wmiexec, invoke-powershelltcp, invoke-powershelludp, invoke-powershellicmp, get-gpppassword, invoke-tokenmanipulation,
      invoke-credentialinjection, invoke-allchecks, invoke-privesc, invoke-serviceabuse, get-modifiableservice, write-hijackdll, invoke-bypassuac,
      invoke-eventvwrbypass, invoke-fodhelperbypass, invoke-ms16, invoke-tater, invoke-nightmare, invoke-obfuscation, invoke-empire, invoke-phant0m,
      invoke-winpeas, invoke-conptyshell, 'powercat -']
  - Command|contains|all: [virtualalloc, getdelegateforfunctionpointer, frombase64string]
  - Command|contains|all: [net.sockets.tcpclient, getstream(), invoke-expression]
  condition: script
---
name: windows-powershell-shellcode
title: PowerShell called the functions that run or inject machine code
title_zh: PowerShell 调用了执行或注入 Shellcode 的系统函数
description: The script reserves memory, writes code into it and starts it, in its own process or in another.
description_zh: 脚本在自身或其他进程中申请内存、写入代码并启动执行。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1055, attack.t1106, attack.t1059.001]
logsource: {product: windows, category: command}
detection:
  memory: {Command|contains: [virtualalloc, writeprocessmemory, ntallocatevirtualmemory, ntmapviewofsection, unsafenativemethods]}
  start:
    Command|contains: [createthread, createremotethread, rtlcreateuserthread, queueuserapc, setthreadcontext, getdelegateforfunctionpointer]
  condition: memory and start
---
name: windows-powershell-takes-token
title: PowerShell called the functions that take another account's token
title_zh: PowerShell 调用了窃取令牌的系统函数
description: The script copies the token of another process or of a pipe's client, or names a false parent, to act with that account's rights.
description_zh: 脚本复制了其他进程或管道客户端的令牌，或伪造父进程，从而以该账号的权限行事。
level: medium
proves: none
tags: [attack.t1134.001, attack.t1134.004]
logsource: {product: windows, category: command}
detection:
  token:
  - Command|contains: [impersonatenamedpipeclient, createprocesswithtoken, proc_thread_attribute_parent_process]
  - Command|contains|all: [openprocesstoken, duplicatetoken, impersonateloggedonuser]
  - Command|contains|all: [openprocesstoken, duplicatetoken, setthreadtoken]
  condition: token
---
name: windows-amsi-bypass
title: A script blinded the virus scanner or PowerShell's logging
title_zh: 脚本绕过了 AMSI 扫描或 PowerShell 日志
description: The script changes AMSI or event tracing in its own memory. What it runs afterwards is not scanned or not logged.
description_zh: 脚本在内存中篡改 AMSI 或事件跟踪（ETW），其后执行的内容不再被扫描或记录。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1562.001, attack.t1562.006]
logsource: {product: windows, category: command}
detection:
  internal: {Command|contains: [amsiutils, amsicontext, amsisession, psetwlogprovider, cachedgrouppolicysettings]}
  reflection: {Command|contains: [getfield, gettype]}
  function: {Command|contains: [amsiscanbuffer, amsiopensession, amsi.dll, etweventwrite, nttraceevent]}
  patch: {Command|contains: [virtualprotect, writeprocessmemory]}
  condition: (internal and reflection) or (function and patch)
---
name: windows-powershell-downgrade
title: The old PowerShell 2 was started
title_zh: PowerShell 被降级到 2.0 运行
description: Version 2 has neither script logging nor AMSI, which is why intruders ask for it.
description_zh: 2.0 版没有脚本日志，也不支持 AMSI，入侵者借此躲避检测。
level: medium
proves: none
tags: [attack.t1562.010, attack.t1059.001]
logsource: {product: windows, category: activity}
detection:
  old: {Tool: powershell, Arguments: [-version=2, -version=2.0]}
  engine: {Channel: Windows PowerShell, EventID: 400, Data|contains: EngineVersion=2.0, Data|re: 'HostName=ConsoleHost\s+HostVersion=[345]\.'}
  condition: old or engine
---
name: windows-powershell-in-other-process
title: PowerShell ran inside another program
title_zh: PowerShell 在其他进程中运行
description: A program that has no use for PowerShell loaded its engine. Implants do so to run scripts without starting powershell.exe.
description_zh: 本不需要 PowerShell 的程序加载了其引擎，木马借此在不启动 powershell.exe 的情况下执行脚本。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1059.001, attack.t1055]
logsource: {product: windows, category: activity}
detection:
  engine:
  - {EventID: 7, ImageLoaded|endswith: [\System.Management.Automation.dll, \System.Management.Automation.ni.dll]}
  - {EventID: 17, PipeName|startswith: \PSHost.}
  host:
  - Image|endswith: [\rundll32.exe, \regsvr32.exe, \mshta.exe, \wscript.exe, \cscript.exe, \wmic.exe, \notepad.exe, \explorer.exe, \spoolsv.exe, \lsass.exe,
      \winlogon.exe, \werfault.exe, \winword.exe, \excel.exe, \msbuild.exe, \installutil.exe, \regasm.exe, \regsvcs.exe, \calc.exe, \dllhost.exe,
      \searchprotocolhost.exe, \gpupdate.exe, \cmd.exe]
  - Image|contains: [\Users\Public\, \Downloads\, \Desktop\]
  logged:
    Channel: Windows PowerShell
    EventID: 400
    Command: [rundll32*, regsvr32*, mshta*, wscript*, notepad*, explorer, spoolsv, lsass, winlogon, werfault*, installutil*, regasm*, regsvcs*]
  condition: (engine and host) or logged
---
name: windows-powershell-pipe-server
title: PowerShell listened on a named pipe
title_zh: PowerShell 监听了命名管道
description: A pipe can be reached through file sharing, so intruders use one as a shell that needs no open port.
description_zh: 命名管道可以通过文件共享访问，入侵者借此获得无需开放端口的 Shell。
advice: Check the program and who started it. If nobody can explain it, isolate the machine, and reset the passwords that were used on it.
advice_zh: 核实该程序及其启动者。如无法解释，隔离主机，并重置该主机上用过的口令。
level: medium
proves: none
tags: [attack.t1059.001, attack.t1559]
logsource: {product: windows, category: command}
detection:
  listens: {Command|re: 'new-object .{0,40}namedpipeserverstream|namedpipeserverstream\]::new'}
  condition: listens
---
name: windows-powershell-encoded-action
title: An encoded PowerShell command explores the host or reaches a web address
title_zh: 经编码的 PowerShell 命令在探测主机或访问网址
description: Management agents also encode their commands. This one came from elsewhere, and its decoded text does what intruders do first.
description_zh: 管理代理也会对命令编码；但该命令另有来源，且解码后的内容是入侵者惯常的初始动作。
advice: Ask the account's owner whether they did this. If not, isolate the host, change the password, and read what the account did before and after.
advice_zh: 向账号使用人核实是否为本人操作。如不是，隔离主机，修改口令，并排查该账号前后的操作。
level: medium
proves: none
tags: [attack.t1059.001, attack.t1027.010]
logsource: {product: windows, category: process_creation}
detection:
  encoded: {Tools: powershell, Disguises: encoded}
  action: {Command|contains: ['http://', 'https://', whoami, 'net user', invoke-expression, tcpclient, \users\public\, frombase64string,
      start-process, net.webclient, add-type, rundll32, schtasks, \currentversion\run]}
  agent:
  - ParentImage|contains: [':\Program Files', \Windows\CCM\, \WindowsAzure\, \AppData\Local\Programs\]
  - {Command|contains: [ansible, schemas.microsoft.com], Origin: [remote_execution, management]}
  # Programs that encode their commands spell the option out.
  typed: {CommandLine|re|i: '^\S+ +[-/](e|ec|en|enco|encod) ', ParentKind: [shell, script_host]}
  condition: encoded and (action or typed) and not agent
---
name: windows-powershell-stray-script
title: PowerShell ran a script from a shared folder, or from a file that poses as data
title_zh: PowerShell 运行了公共目录中的脚本或伪装成数据的文件
description: The script lies where every user may write, or is read from a text or picture file to avoid the execution policy.
description_zh: 脚本位于所有用户都可写入的位置，或从文本、图片文件读入以绕过执行策略。
advice: Check the program, its signature and the process that started it. If nobody can explain it, isolate the host and keep the file for analysis.
advice_zh: 核查该程序、其数字签名及启动它的进程。如无法说明来源，隔离主机并留存文件以供分析。
level: medium
proves: none
routine: script
tags: [attack.t1059.001]
logsource: {product: windows, category: command}
detection:
  folder:
  - {Tool: powershell, ArgumentFolder: shared, Arguments|endswith: .ps1}
  - {Tools: powershell, Tool|endswith: .ps1, ToolFolder: shared}
  - {Tool: powershell, Arguments|endswith: .ps1, ArgumentFolder: [user_temp, received], Arguments|startswith: -windowstyle=h, ParentKind: [shell,
      script_host]}
  - {Tool: powershell, Arguments|startswith: [-windowstyle=h, -windowstyle=1],
      Command|re: 'start-process \S*(env:(te?mp|appdata|public)|\\temp\\|\\users\\public\\)'}
  - {Tool: powershell, Arguments|startswith: [-windowstyle=h, -windowstyle=1], Arguments|re: '\\(appdata\\(roaming|local)|programdata)\\[^\\]+\.ps1$'}
  - {Command|contains: 'assembly]::', Command|re: '::(unsafe)?load(file|from)\(\S*\\(users\\public|windows\\tasks|perflogs)\\'}
  data:
  - {Tool: [type, get-content], Arguments|endswith: [.txt, .log, .dat, .jpg, .png, .tmp], PipedTo: [invoke-expression, powershell]}
  - {Tool: [type, get-content], Arguments|endswith: .ps1, PipedTo: powershell}
  - {Tool: get-content, PipedTo: invoke-expression, CommandSource: process, ArgumentFolder: writable}
  - {CommandSource: process, Command|re: 'writeallbytes\([^,]{1,120}, ?\[(system\.)?convert\]::frombase64string'}
  - {Tool: powershell, Input|endswith: [.txt, .log, .dat, .jpg, .png, .tmp]}
  condition: folder or data
---
name: windows-installer-fetched
title: PowerShell saved a program from a website
title_zh: PowerShell 从网站下载了程序
description: Administrators fetch installers in this way. It matters if the address or the folder is odd, or if other steps of an intrusion follow.
description_zh: 管理员常用这种方式下载安装包。如果下载地址或保存位置异常，或随后出现其他入侵步骤，则需要关注。
level: medium
proves: none
routine: always
tags: [attack.t1105, attack.t1059.001]
logsource: {product: windows, category: command}
detection:
  fetch: {EventID: 4104, Command|contains: [downloadfile, invoke-webrequest, invoke-restmethod, start-bitstransfer]}
  saved:
  - Command|re: 'https://.{0,200}(\\temp\\|env:te?mp|%te?mp%|appdata|\\public\\|programdata)|webclient\)\.downloadfile\(https://'
  - Arguments|re: '^https://\S+\.exe$'
  other: {Command|re: 'https://[^ ,)]+\.(zip|cab|msu|csv|xml|json|pdf|ps1|psm1|vbs|hta|bat|dll|scr|bin)\b'}
  condition: fetch and saved and not other
---
name: windows-powershell-harmful-setting
title: PowerShell code made a setting that serves only an intruder
title_zh: PowerShell 代码做出了仅对入侵者有利的设置
description: Unlike ordinary settings, this one exposes passwords or keys, grants everybody SYSTEM's rights, hides a service or starts stray code.
description_zh: 与普通设置不同，该设置会暴露口令或密钥、使任何人获得 SYSTEM 权限、隐藏服务或启动来历不明的代码。
advice: Read the script, and ask the administrator whether it was planned. If not, undo the setting and examine the host.
advice_zh: 查看脚本内容，向管理员核实是否为计划内操作。如不是，恢复该设置并排查主机。
level: medium
proves: none
routine: script
tags: [attack.t1112]
logsource: {product: windows, category: activity}
detection:
  # In other events, the rules about these settings keep their level.
  code: {EventID: 4104}
  harmful:
  - {Key|endswith: [\lsa\runasppl, \lsa\nolmhash, \lsa\disablerestrictedadmin, \vulnerabledriverblocklistenable, \strongcertificatebindingenforcement,
      profile\enablefirewall], Value: '0'}
  - {Key|endswith: [\installer\alwaysinstallelevated, \lsa\everyoneincludesanonymous, \allowtgtsessionkey], Value: '1'}
  - {Key|endswith: \termservice\parameters\servicedll}
  - {Key|contains: [\cryptsipdllverifyindirectdata\, \providers\trust\finalpolicy\]}
  - {Tool: [export-pfxcertificate, import-certificate], ArgumentFolder: shared}
  - {Tool: new-scheduledtaskaction, Arguments|re: '\\(windows|local)\\temp\\|^-execute=(\S*\\)?(mshta|rundll32|regsvr32|certutil|bitsadmin)\b'}
  - {Tool: [set-service, sc], Arguments|contains: '(d;;'}
  - {Tool: [add-content, set-content], Arguments: $profile, Arguments|contains: [start-process, downloadstring]}
  - {Tool: certutil, Arguments: +editf_attributesubjectaltname2}
  condition: code and harmful
