name: windows-web-shell-written
title: A web server wrote a script file
title_zh: Web 服务进程写入了脚本文件
description: The web server itself made a page that runs code. It is probably a web shell.
description_zh: Web 服务进程自己生成了可执行的网页脚本，很可能是网页后门。
advice: >-
  Treat the server as compromised: keep its logs and memory, isolate it, look for web shells in its folders, and find the exploited page in the access
  log of that time.
advice_zh: 按服务器已失陷处置：保留日志和内存，隔离主机，在网站目录中排查后门，并根据同一时间的访问日志找出被利用的漏洞。
level: critical
proves: web_shell victim:suspicious
tags: [attack.t1505.003]
logsource: {product: windows, category: file_write}
detection:
  page: {Path|endswith: [.asp, .aspx, .ashx, .asmx, .asa, .cdx, .cer, .soap, .cshtml, .php, .phtml, .jsp, .jspx]}
  server: {Program: [w3wp, sqlservr, mysqld, httpd, nginx, php-cgi, redis-server, umworkerprocess, msexchangemailboxreplication]}
  compiled: {Path|contains: \temporary asp.net files\}
  # PHP frameworks compile their templates into such folders.
  template: {Path|endswith: .php, Path|contains: [\runtime\, \cache\, \caches\, \templates_c\, \framework\views\]}
  condition: page and server and not compiled and not template
---
name: windows-web-page-dropped
title: A command or a Java server put a script page into a web site
title_zh: 命令或 Java 服务向网站目录写入了脚本页面
description: The page runs code for whoever requests it. Unless the site was being updated, it is a web shell.
description_zh: 任何人访问该页面都会触发其中的代码。如果当时没有发布网站，它就是网页后门。
level: medium
proves: none
routine: script
tags: [attack.t1505.003]
logsource: {product: windows, category: activity}
detection:
  page: {Activity: file_write, Path|endswith: [.asp, .aspx, .ashx, .asmx, .php, .jsp, .jspx]}
  command_in_site:
  - Program: [cmd, powershell, xcopy, pwsh, certutil, curl, bitsadmin, wscript, cscript]
    Path|contains: [\wwwroot\, \webapps\, \htdocs\, \www\, \httpproxy\, \clientaccess\, \template\layouts\]
  - {Path|contains: \aspnet_client\}
  - {ProgramFolder: [shared, received], Path|contains: [\wwwroot\, \webapps\, \htdocs\, \httpproxy\]}
  java_upload: {Program: [java, javaw, 'tomcat*'], Path|contains: [\upload, \attach, \images\, \static\, \css\, \js\]}
  echoed:
  - {CommandSource: [process, sql], Command|contains: 'echo ', Command|re: 'echo .*<[ %?].*> ?\S+\.(as[ph]x?|php|jspx?)\b'}
  - {Tool: [new-mailboxexportrequest, new-exchangecertificate], Arguments|endswith: [.aspx, .ashx]}
  condition: (page and (command_in_site or java_upload)) or echoed
---
name: windows-iis-module
title: A module was added to IIS
title_zh: IIS 被添加了模块
description: A module sees every request and can change every answer. Back doors and search-engine hijackers are installed this way.
description_zh: 模块可以读取所有请求并改写响应，后门和搜索引擎劫持程序常以这种方式安装。
advice: Ask the administrator for the approved change. If there is none, undo it, and find out from where the acting account logged in.
advice_zh: 向管理员核实是否有对应的变更审批。如没有，撤销该变更，并排查操作者账号的登录来源。
level: medium
proves: none
routine: script
tags: [attack.t1505.004]
logsource: {product: windows, category: activity}
detection:
  added:
  - Command|re: ['appcmd (install|add) module', 'appcmd set config .{0,80}(globalmodules|isapifilters).{0,10}/\+',
      '(new-webglobalmodule|new-webmanagedmodule) -']
  - {Command|contains: gacutil, ParentProgram: w3wp}
  - {EventID: 29, Channel|contains: IIS-Configuration, Configuration|contains: [/system.webServer/globalModules/add, /system.webServer/modules/add]}
  - {Tool: enable-webglobalmodule}
  - {Tool: gacutil, ArgumentFolder: [shared, windows_temp]}
  installer: {ParentKind: installer}
  condition: added and not installer
---
name: windows-transport-agent
title: A transport agent was added to Exchange
title_zh: Exchange 被添加了传输代理
description: A transport agent can read and change every mail, and take commands by mail.
description_zh: 传输代理可以读取和修改所有邮件，也可以通过邮件接收指令。
level: medium
proves: none
routine: script
tags: [attack.t1505.002]
logsource: {product: windows, category: activity}
detection:
  command: {Command|re: '(install|enable)-transportagent [-a-z]'}
  management: {Channel: MSExchange Management}
  cmdlet: [Install-TransportAgent, Enable-TransportAgent]
  file: {Activity: file_write, Path|endswith: \transportroles\shared\agents.config, Program: [cmd, notepad, powershell, share]}
  condition: command or (management and cmdlet) or file
---
name: windows-sql-administrator
title: Someone was given control of SQL Server
title_zh: SQL Server 的管理权限被授予或启用
description: >-
  A login got an administrative role, sa was switched on, or the server started in single-user mode. A system administrator of SQL Server can also run
  commands on the machine.
description_zh: 登录名被加入管理角色、sa 被启用，或服务以单用户模式启动。SQL Server 的系统管理员还能在主机上执行命令。
level: medium
proves: none
routine: setting
tags: [attack.t1098]
logsource: {product: windows, category: activity}
detection:
  granted:
  - Command|contains: [rolemember, ' add member ', 'grant control server', 'grant impersonate', 'alter login ']
    Command|re:
    - 'sp_add(srv)?rolemember .{0,120}(sysadmin|securityadmin|serveradmin|db_owner)'
    - 'alter (server role \S+|role \[?db_(owner|securityadmin)\]?) add member '
    - 'grant (control server|impersonate) '
    - 'alter login \[?sa\]? (enable|with name)'
  - {CommandSource: sql, Command|re: 'alter login \[?sa\]? with password|grant alter any (login|server role)|alter authorization on server role'}
  - {Key|endswith: '\mssqlserver\parameters\sqlarg*', Value: [-m, '-m*sqlcmd*']}
  # In single-user mode, every local administrator is a system administrator of SQL Server.
  single_user:
    Command|contains: [start mssql, 'sqlservr ']
    Command|re: '\b(net1? start mssql\S*|sqlservr) .{0,40}[/-]m(sqlcmd)?( |$)'
  started_single: {Channel: Application, EventID: 17115, Data|re: '\s-m(\s|"|SQLCMD|$)'}
  setup: {Data|contains: SqlSetup}
  condition: granted or single_user or (started_single and not setup)
---
name: windows-sql-login-created
title: A login or user was created in SQL Server
title_zh: SQL Server 新增了登录名或用户
description: Database administrators do this for new applications. An intruder does it to keep access.
description_zh: 数据库管理员会为新应用创建账号，入侵者也借此保持访问。
level: low
proves: none
tags: [attack.t1136]
logsource: {product: windows, category: command}
detection:
  made: {CommandSource: sql, Command|contains: ['create login ', 'create user ', sp_addlogin]}
  condition: made
---
name: windows-sql-autostart
title: SQL Server was set to run code at its start or in a job
title_zh: SQL Server 被设置为在启动时或作业中运行代码
description: A startup procedure, or a job that runs system commands, brings an intruder's code back after the machine is cleaned.
description_zh: 启动存储过程或执行系统命令的作业，会让入侵者的代码在主机清理后再次运行。
level: medium
proves: none
routine: script
tags: [attack.t1505.001]
logsource: {product: windows, category: activity}
detection:
  job: {Command|contains: sp_add_jobstep, Command|re: '@subsystem ?= ?n?(cmdexec|powershell|activescripting)'}
  procedure: {Channel: Application, EventID: 17135}
  shipped: [sp_ssis_startup, sp_MSrepl_startup, sp_MScleanupmergepublisher]
  condition: job or (procedure and not shipped)
