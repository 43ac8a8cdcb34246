name: windows-server-shell
title: A web or database server ran a system command
title_zh: Web 或数据库进程执行了系统命令
description: IIS, Exchange, Tomcat, PHP or SQL Server started a command that explores the machine or downloads. That is usually an exploit or a web shell.
description_zh: IIS、Exchange、Tomcat、PHP 或 SQL Server 启动了探测或下载命令，通常是漏洞利用或网页后门。
advice: >-
  Treat the server as compromised: keep its logs and memory, isolate it, look for web shells in its folders,
  and find the exploited page in the access log of that time.
advice_zh: 按服务器已失陷处置：保留日志和内存，隔离主机，在网站目录中排查后门，并根据同一时间的访问日志找出被利用的漏洞。
level: critical
proves: web_shell victim:conclusive
tags: [attack.t1505.003]
logsource: {product: windows, category: command}
detection:
  server: {Origin: [web_server, database]}
  asked:
  - Tool: [whoami, quser, nltest, mshta, bitsadmin]
  - {Tool: net, Arguments: [user, group, localgroup, view]}
  - {Tool: certutil, Arguments: [-urlcache, -verifyctl, -decode]}
  - Command|contains: downloadstring
  - Command|re: '& echo & cd & echo$'
  # Programs read a network card or a process list, but they do not survey the machine in one line.
  application: {Origin: application}
  survey:
    Execution: started
    Command|re: '(\b(ipconfig|netstat|tasklist|systeminfo|whoami|hostname|arp|route|quser|net)\b[^&|]*[&|]+ ){2}(ipconfig|netstat|tasklist|systeminfo|whoami|hostname|arp|route|quser|net)\b'
  condition: (server and (asked or survey)) or (application and survey)
---
name: windows-server-explores
title: A server process asked about its machine
title_zh: 服务器进程执行了探查命令
description: >-
  A web server, a database or a Java program ran a command that describes the machine. A web shell does so first, and so do some
  licence checks.
description_zh: Web 服务器、数据库或 Java 程序执行了查看主机情况的命令。网页后门最先做的就是这件事，部分软件的授权校验也会如此。
level: high
proves: web_shell victim:suspicious
tags: [attack.t1505.003, attack.t1082]
logsource: {product: windows, category: command}
detection:
  server: {Origin: [web_server, database]}
  explores: {Tool: [ipconfig, netstat, tasklist, systeminfo, arp, route, qwinsta, dsquery, nslookup]}
  application: {Origin: application}
  asked:
  - {Tool: [whoami, quser, nltest]}
  - {Tool: net, Arguments: [user, group, localgroup, view]}
  - {Tool: [invoke-webrequest, invoke-expression, mshta, bitsadmin], Execution: started, Command|contains: 'http://'}
  condition: (server and explores) or (application and asked)
---
name: windows-server-interpreter
title: A web server started a command interpreter
title_zh: Web 服务进程启动了命令解释器
description: A web application started a shell or a script host. Few applications do so, but every web shell does.
description_zh: Web 应用启动了命令行或脚本宿主。正常应用很少这样做，而网页后门和漏洞利用都会如此。
advice: Ask the application's owner whether it runs this command. If not, isolate the server, look for web shells, and read the access log of that time.
advice_zh: 向应用负责人核实该命令是否为业务所需。如不是，隔离服务器，排查网页后门，并查阅同一时间的访问日志。
level: medium
proves: none
tags: [attack.t1505.003, attack.t1190]
logsource: {product: windows, category: process_creation}
detection:
  server:
  - {ParentKind: web_server}
  - {ParentProgram: [wsusservice, owstimer], Program: [cmd, powershell]}
  shell:
  - {Program: [cmd, powershell, pwsh, wscript, cscript, rundll32, regsvr32, bash, sh, wmic, schtasks, curl, net, reg, sc, msiexec, netstat, tasklist]}
  - {Program: [conhost, forfiles, psexec, runas, wmic], Tools: [cmd, powershell, pwsh, wscript, cscript, mshta, rundll32, regsvr32, msiexec, net]}
  routine: {Command|contains: [rotatelogs, ffmpeg, soffice, wkhtmlto, mysqldump, 'cmd /c ver', 'cmd /c set', ' get processorid', ' get serialnumber']}
  chained: {Command|re: '[&|;][ (]*[a-z]| -enc'}
  condition: server and shell and (chained or not routine)
---
name: windows-exchange-exploit
title: Exchange or an ASP.NET application was exploited
title_zh: Exchange 或 ASP.NET 应用遭到漏洞利用
description: Exchange was told to write a web page, as ProxyLogon and ProxyShell do, or a forged view state carried code.
description_zh: Exchange 被要求写出网页脚本（ProxyLogon、ProxyShell 的手法），或伪造的 ViewState 中带有代码。
advice: Isolate the server, look for web shells in its folders, install the security updates, and replace the machine keys.
advice_zh: 隔离服务器，在网站目录中排查后门，安装安全更新，并更换 machineKey。
level: high
proves: web_shell victim:suspicious
tags: [attack.t1190, attack.t1505.003]
logsource: {product: windows}
detection:
  management: {Channel: MSExchange Management}
  writer: [Set-OabVirtualDirectory, New-MailboxExportRequest, New-ExchangeCertificate]
  page: [.aspx, .ashx, <script, Page_Load]
  application: {Channel: Application, EventID: [4, 1316], Provider_Name|startswith: [ASP.NET, MSExchange Control Panel]}
  gadget: [ObjectDataProvider, TextFormattingRunProperties, ActivitySurrogateSelector, '__VIEWSTATE=/wEy', 'ViewState: /wEy']
  condition: (management and writer and page) or (application and gadget)
---
name: windows-web-logging-disabled
title: The access log of IIS was turned off
title_zh: IIS 访问日志被关闭
description: Requests to the site, including those to a web shell, no longer leave a record.
description_zh: 此后对该网站的请求（包括访问网页后门）不再留下记录。
advice: Ask the administrator whether it was planned. If not, turn the log on again and look for web shells.
advice_zh: 向管理员核实是否为计划内操作。如不是，恢复日志记录并排查网页后门。
level: medium
proves: none
routine: script
tags: [attack.t1562.002]
logsource: {product: windows, category: activity}
detection:
  disabled:
  - {Command|contains: httplogging, Command|re: 'dontlog(:| -value )\$?true'}
  - Command|re: 'set-(item|webconfiguration)property .{0,120}logfile\.enabled (-value )?\$?false'
  - {Tool: appcmd, Arguments: [uninstall, delete], Arguments|contains: httploggingmodule}
  logged:
  - {EventID: 29, Channel|contains: IIS-Configuration, Configuration|endswith: /httpLogging/@dontLog, NewValue: 'true'}
  - {EventID: 29, Channel|contains: IIS-Configuration, Configuration|endswith: /logFile/@enabled, NewValue: 'false'}
  condition: disabled or logged
---
name: windows-database-shell
title: A database server started a command interpreter
title_zh: 数据库进程启动了命令解释器
description: The database ran a command of the operating system, as through xp_cmdshell. Some maintenance jobs do so, and so does SQL injection.
description_zh: 数据库通过 xp_cmdshell 等功能执行了操作系统命令。部分维护作业会这样做，SQL 注入和弱口令入侵也会。
advice: Ask the database administrator. If it was someone else, disable the account, undo the change, and look for SQL injection in the application.
advice_zh: 向数据库管理员核实。如非本人操作，停用该账号，撤销变更，并排查应用是否存在 SQL 注入。
level: medium
proves: none
tags: [attack.t1505.001, attack.t1059.003]
logsource: {product: windows, category: process_creation}
detection:
  started:
  - ParentKind: database
    Program: [cmd, powershell, pwsh, wscript, cscript, rundll32, regsvr32, wmic, ftp, curl, net, reg, sc, schtasks, netsh, msiexec]
  - {ParentKind: database, Program: [conhost, forfiles, psexec, runas, wmic], Tools: [cmd, powershell, pwsh, wscript, cscript, rundll32, regsvr32,
      net]}
  backup: {Command|contains: [.bak, .trn, ' bcp ']}
  chained: {Command|re: '[&|;] |https?:| -enc'}
  condition: started and (chained or not backup)
---
name: windows-sql-code-execution
title: SQL Server was told to run code of the operating system
title_zh: SQL Server 被用来执行系统命令或外部代码
description: A statement turns on or uses xp_cmdshell, OLE automation, an unsafe .NET assembly or a startup procedure.
description_zh: 语句开启或调用了 xp_cmdshell、OLE 自动化、不安全的 .NET 程序集或启动存储过程。
level: medium
proves: none
tags: [attack.t1505.001, attack.t1059]
logsource: {product: windows, category: activity}
detection:
  statement:
  - Command|contains: [xp_cmdshell, sp_oacreate, sp_addextendedproc, sp_add_trusted_assembly, xp_regwrite, 'sp_procoption ']
  - Command|re: ['sp_configure n?(ole automation|clr enabled|external scripts|ad hoc distributed)[a-z ]*, ?1',
      'create assembly .*permission_set ?= ?unsafe']
  - {Command|contains: sp_execute_external_script, Command|re: 'os\.system|subprocess|\b(shell|system)\('}
  # SQL Server notes the first use of an extended procedure after each start.
  used:
  - {Channel: Application, EventID: 8128, Data|contains: [xp_cmdshell, sp_OACreate]}
  - {Channel: Application, EventID: 33090, Data|contains: odsole70.dll}
  - {EventID: 7, Image|endswith: \sqlservr.exe, ImageLoaded|endswith: [\odsole70.dll, \wshom.ocx]}
  changed: {Channel: Application, EventID: 15457}
  option: [clr enabled, external scripts enabled, scan for startup procs, Ad Hoc Distributed Queries]
  turned_off: ['from 1 to 0', '从 1 更改为 0']
  condition: statement or used or (changed and option and not turned_off)
---
name: windows-sql-audit-disabled
title: The audit of SQL Server was turned off or deleted
title_zh: SQL Server 审计被关闭或删除
description: What is done in the database from now on leaves no record.
description_zh: 此后的数据库操作不再留下记录。
level: high
proves: none
routine: loaded
tags: [attack.t1562.002]
logsource: {product: windows, category: activity}
detection:
  disabled:
  - {Command|re: ['drop (server|database) audit ', 'alter (server|database) audit .{0,200}state ?= ?off']}
  - {Command|contains: sp_configure, Command|re: 'sp_configure n?(default trace enabled|c2 audit mode) ?, ?0', CommandSource: sql}
  - {Command|re: 'alter (server|database) audit specification .{0,200}\bdrop ?\(', CommandSource: sql}
  option: {Channel: Application, EventID: 15457, Data|contains: [default trace enabled, c2 audit mode]}
  turned_off: ['from 1 to 0', '从 1 更改为 0']
  condition: disabled or (option and turned_off)
---
name: windows-sql-disabled-administrator
title: A client tried the disabled account sa
title_zh: 有客户端尝试登录已禁用的 sa 账号
description: No application of a site that has disabled sa uses it, so somebody is guessing.
description_zh: 既然 sa 已被禁用，正常应用就不会使用它，说明有人在猜测口令。
level: medium
proves: none
tags: [attack.t1110, attack.t1078.001]
logsource: {product: windows}
detection:
  refused: [{EventID: 18470, Data: sa}, {EventID: 33205, user.name: sa, Data|contains|all: ['action_id:LGIF', '<state>7</state>']}]
  condition: refused
---
name: windows-spooler-shell
title: The print spooler started a command interpreter
title_zh: 打印服务启动了命令解释器
description: The spooler runs as SYSTEM and has no need of a shell. This is how PrintNightmare and similar exploits end.
description_zh: 打印服务以 SYSTEM 权限运行，正常情况下不会启动命令行，这是 PrintNightmare 等漏洞利用成功的表现。
advice: Isolate the machine, remove unknown printer drivers and ports, install the security updates, and stop the spooler on servers that do not print.
advice_zh: 隔离主机，删除来历不明的打印驱动和端口，安装安全更新，并在不需要打印的服务器上停用打印服务。
level: high
proves: exploit victim:suspicious
tags: [attack.t1068]
logsource: {product: windows, category: process_creation}
detection:
  spooler: {ParentProgram: spoolsv}
  shell:
  - Program: [cmd, powershell, pwsh, wscript, cscript, mshta, whoami, certutil, bitsadmin, schtasks, wmic, curl]
  - Command: [rundll32, net user *, net localgroup *]
  - {Program: [regsvr32, rundll32], ArgumentFolder: writable}
  - {Program: [conhost, forfiles, psexec, runas, wmic], Tools: [cmd, powershell, pwsh, wscript, cscript, mshta, rundll32, regsvr32, msiexec, net]}
  driver: {Command|contains: [\spool\, \program files]}
  chained: {Command|re: '[&|;]|https?:| -enc'}
  condition: spooler and shell and (chained or not driver)
---
name: windows-spooler-exploit
title: The print spooler was made to write or load a foreign file
title_zh: 打印服务被利用来写入或加载文件
description: A printer, its port or its driver names a file that the spooler will write or load, as in PrintNightmare. That gives any user the rights of SYSTEM.
description_zh: 打印机、端口或驱动的配置指向了将由打印服务写入或加载的文件（如 PrintNightmare），普通用户可借此获得 SYSTEM 权限。
level: high
proves: exploit victim:suspicious
tags: [attack.t1068, attack.t1547.012]
logsource: {product: windows, category: activity}
detection:
  port:
  - {Key|contains: \currentversion\ports\, Key|endswith: [.dll, .exe, .sys, .bat, .ps1]}
  - Command|re: 'add-printerport .{0,200}(\\windows\\|\.(dll|sys|bat|ps1)\b)'
  driver:
  - {Provider_Name: Microsoft-Windows-PrintService, EventID: 808, ErrorCode: ['0x45a', '1114']}
  - {Provider_Name: Microsoft-Windows-PrintService, EventID: 316, Param4|contains: &decoys [kernelbase.dll, ntdll.dll, winhttp.dll, mimispool]}
  - {Path|contains: \spool\drivers\, Path|endswith: [\kernelbase.dll, \ntdll.dll, \winhttp.dll, \mimispool.dll]}
  - {Key|contains: \control\print\environments\, Key|endswith: [\configuration file, \data file], Value|contains: *decoys}
  - {EventID: 7, ImageLoaded|contains: '\spool\drivers\\*\old\'}
  - {Provider_Name: Microsoft-Windows-PrintService, EventID: 354, Param2|contains: *decoys}
  - {Provider_Name: Microsoft-Windows-PrintService, EventID: 808, PluginDllName|contains: *decoys}
  printer:
  - {Key|endswith: '\print\printers\\*\spooldirectory', Value|contains: [\spool\drivers\, '\\\\']}
  - {Key|endswith: '\print\printers\\*\copyfiles\\*module', Value|contains: [':\', appvterminator]}
  condition: port or driver or printer
---
name: windows-exposed-service-crashed
title: A process that exploits often aim at has crashed
title_zh: 常被漏洞利用的进程发生崩溃
description: A failed exploit or injection crashes its target. Faulty drivers and plug-ins do so too, so look at the module that the event names.
description_zh: 漏洞利用或注入失败时会使目标进程崩溃；有缺陷的驱动或插件也会如此，请查看事件中的出错模块。
advice: Compare the time with the server's access log and its approved changes. If nothing explains it, take the server off the network and keep its
  logs.
advice_zh: 对照服务器的访问日志和变更记录核查该时间点。如无法解释，将服务器断网并保全日志。
level: medium
proves: none
tags: [attack.t1210, attack.t1003.001, attack.t1203]
logsource: {product: windows, service: application}
detection:
  crashed: {Provider_Name: Application Error, EventID: 1000}
  target:
  - Data: &programs [lsass.exe, dns.exe, svchost.exe_TermService, svchost.exe_EventLog, EQNEDT32.EXE, MsMpEng.exe, Sysmon.exe, Sysmon64.exe]
  - AppName: *programs
  condition: crashed and target
---
name: windows-server-drops-program
title: A server process wrote a program outside its own folders
title_zh: 服务进程在自身目录之外写入了程序
description: After an exploit or through a web shell, intruders upload their tools to a folder that the service may write to.
description_zh: 入侵者在漏洞利用成功后或通过网页后门，把工具上传到该服务可写的目录。
level: medium
proves: none
tags: [attack.t1190, attack.t1105, attack.t1505.003]
logsource: {product: windows, category: file_write}
detection:
  written:
  - Program: [w3wp, sqlservr, mysqld, httpd, nginx, php-cgi, 'tomcat*', redis-server]
    Path|endswith: [.exe, .bat, .cmd, .ps1, .vbs, .hta]
    Path|contains: [':\windows\', ':\programdata\', ':\users\', ':\perflogs\']
  - {Program: [dns, lsass, winlogon, umworkerprocess], Path|endswith: [.exe, .bat, .ps1, .vbs, .hta], PathFolder: [shared, windows_temp,
      program_data]}
  policy_test: {Path|contains: \__psscriptpolicytest_}
  condition: written and not policy_test
---
name: windows-sql-reaches-out
title: A SQL statement read password hashes, took another login's rights or forced a login elsewhere
title_zh: SQL 语句读取口令散列、冒用其他登录名或诱发对外认证
description: These statements are the usual steps from a foothold in SQL Server to its administrator or to the service's Windows account.
description_zh: 这些语句是从 SQL Server 中的立足点获取其管理员权限或服务所用 Windows 账号的常见步骤。
level: medium
proves: none
tags: [attack.t1187, attack.t1003, attack.t1078]
logsource: {product: windows, category: command}
detection:
  statement:
  - {Command|contains: [xp_dirtree, xp_fileexist, xp_subdirs], Command|re: 'xp_\w+ n?\\\\\d+\.\d+\.\d+\.\d+\\'}
  - Command|re: 'password_hash.{0,120} from \S*sql_logins'
  - {Command|contains: ' as login', Command|re: '\bexec(ute)? as login ?= ?n?sa\b'}
  - Command|re: 'alter database \S+ set trustworthy on'
  - {CommandSource: sql,
      Command|re: 'openrowset ?\( ?bulk n?[a-z]:\\(windows\\|\S*web\.config)|backup (database|log) .{0,120}\.(aspx?|php|jsp|bat|hta)\b|loginproperty ?\(.{0,60}passwordhash'}
  backup: {Command|re: '^(exec\w* )?[\w.]*xp_\w+ n?\\\\(10|172|192)\.[\d.]+\\[^ ;]*backup[^;]*$'}
  condition: statement and not backup
---
name: windows-exchange-control-weakened
title: Exchange's audit or scanning was switched off, or an account may now act as any mailbox
title_zh: Exchange 的审计或扫描被关闭，或有账号获准模拟任意邮箱
description: These changes let an intruder read everybody's mail without a trace.
description_zh: 这些变更使入侵者可以不留痕迹地读取所有人的邮件。
advice: Ask the administrators for the approved change. If there is none, undo it, disable the acting account, and find out from where it logged in.
advice_zh: 向管理员核实是否有对应的变更审批。如没有，撤销该变更，停用操作者账号，并排查其登录来源。
level: medium
proves: none
routine: setting
tags: [attack.t1098.002, attack.t1562.001]
logsource: {product: windows, category: activity}
detection:
  command:
  - Command|re: 'new-managementroleassignment .{0,160}applicationimpersonation'
  - Command|re: ' -adminauditlogenabled[ :](\$?false|0)'
  - Command|re: ' -auditbypassenabled[ :](\$?true|1)'
  - Command|re: 'get-mailbox( -resultsize unlimited)? ?\| ?add-mailboxpermission .{0,120}fullaccess'
  - Command|re: 'disable-transportagent (-identity )?malware agent'
  logged:
    Channel: MSExchange Management
    Data|contains: ['-Role "ApplicationImpersonation"', '-AdminAuditLogEnabled "False"', '-AuditBypassEnabled "True"']
  condition: command or logged
---
name: windows-sql-command-refused
title: SQL Server refused to run a command of the operating system
title_zh: SQL Server 拒绝了执行操作系统命令的请求
description: Somebody who can send statements tried a feature that is switched off. This often follows SQL injection or a guessed password.
description_zh: 有人能够向数据库发送语句，并尝试使用已关闭的功能，常见于 SQL 注入或口令被猜中之后。
advice: Find the login and the application that sent the statement. Change its password, and look for SQL injection in the web logs of that time.
advice_zh: 查明发送该语句的登录名和应用，修改其口令，并在同一时段的 Web 日志中排查 SQL 注入。
level: medium
proves: none
tags: [attack.t1505.001, attack.t1059]
logsource: {product: windows, service: application}
detection:
  refused: {EventID: [229, 15121, 15153, 15281]}
  feature: [xp_cmdshell, sp_OA, Ole Automation, OpenRowset, xp_regwrite, sp_execute_external_script]
  condition: refused and feature
