name: web-log-secret-served
title: A web server handed out configuration, source or a backup
title_zh: 网站的配置、源码或备份文件被下载
description: A request for a file that should not be public was answered with status 200. Some sites answer so to everything, so check.
description_zh: 对敏感文件的请求得到了 200 应答。有的网站对任何请求都返回 200，需要核实。
advice: Request the address yourself to see what it gives. If the file is there, remove it and change every password and key in it.
advice_zh: 自己请求一次该地址，确认内容是否泄露。如已泄露，移除文件，并更换其中的全部口令和密钥。
level: high
proves: none
tags: [attack.t1552.001]
logsource: {category: webserver}
detection:
  secret:
    sc-status: [200, 206]
    cs-uri-stem|re|i: '/\.(git/(config|HEAD|index)|svn/(entries|wc\.db)|env|htpasswd|ssh/id_\w+|aws/credentials)$|/WEB-INF/web\.xml$|/actuator/(env|heapdump)$|config\.php\.(bak|old|save)$|^/(www|wwwroot|web|site|backup|db|dump)\.(zip|rar|7z|tar\.gz|sql)$'
  logged: {fengsui.logsource.category: webserver}
  condition: secret and logged
---
name: web-log-script-in-uploads
title: A script in an upload folder was run
title_zh: 上传目录中的脚本被成功访问
description: Folders of uploads and pictures should hold no scripts. Posting to one is how a web shell is used.
description_zh: 存放上传文件或图片的目录里不应有脚本，向它提交数据通常是在使用网页后门。
advice: "Treat the server as compromised: keep its logs and memory, isolate it, look for web shells in its folders, and find the exploited page in the access log of that time."
advice_zh: 按服务器已失陷处置：保留日志和内存，隔离主机，在网站目录中排查后门，并根据同一时间的访问日志找出被利用的漏洞。
level: high
proves: web_shell victim:suspicious
tags: [attack.t1505.003]
logsource: {category: webserver}
detection:
  script: {cs-method: POST, sc-status: 200, cs-uri-stem|re|i: '/(uploads|uploadfiles?|upfiles?|attachments?|userfiles|images?|img)/(\S*/)?[^/]+\.(php\d?|phtml|jspx?|aspx?|ashx)$'}
  # An intruder chooses the name of his file, so a handler's name counts only outside the folders that receive files.
  handler: {cs-uri-stem|re|i: '(upload|index|save|list|delete|controller)[^/]*$'}
  storage: {cs-uri-stem|re|i: '/(uploads|userfiles)/|/\d{4,}[/_-]|\.(jpe?g|png|gif)\.'}
  logged: {fengsui.logsource.category: webserver}
  condition: script and logged and (storage or not handler)
---
name: web-log-scanner
title: A vulnerability scanner visited a web server
title_zh: 漏洞扫描器访问网站
description: The User-Agent is the default of a scanner or injection tool.
description_zh: 请求的 User-Agent 是扫描或注入工具的默认值。
advice: Check whether it is an approved assessment. If not, block the source and see which of its requests succeeded.
advice_zh: 核实是否为经批准的测评。如不是，封禁来源，并检查它得到了哪些成功应答。
level: medium
proves: attacking attacker:suspicious
tags: [attack.t1595.002]
logsource: {category: webserver}
detection:
  scanner: {cs-user-agent|contains: [sqlmap/, Nikto/, Nmap Scripting Engine, Acunetix, Nessus, OpenVAS, WPScan, DirBuster, gobuster/, Fuzz Faster U Fool, Wfuzz/, feroxbuster/, commix/, antSword/]}
  logged: {fengsui.logsource.category: webserver}
  condition: scanner and logged
---
name: web-log-known-exploit
title: A web server accepted a request for a known vulnerability
title_zh: 网站收到针对已知漏洞的请求，且未拒绝
description: The path belongs to a published vulnerability of WebLogic, ThinkPHP, Nacos or a common office system, and the server did not refuse it.
description_zh: 请求的路径属于 WebLogic、ThinkPHP、Nacos 或常见 OA 系统的已公开漏洞，服务器没有以 4xx 拒绝。
advice: Find out whether the server runs that product, and which version. If it is affected, look for an intrusion and patch it. Block the source.
advice_zh: 确认服务器是否运行该产品及其版本。如受影响，按已失陷排查并安装补丁；同时封禁来源。
level: high
proves: attacking attacker:suspicious
tags: [attack.t1190]
logsource: {category: webserver}
detection:
  accepted: {sc-status: [200, 202, 500]}
  # A search for one of these has it in the value of a parameter.
  path:
    cs-uri-stem|contains:
    - /wls-wsat/
    - /_async/AsyncResponseService
    - '%252e%252e%252fconsole.portal'
    - /phpunit/src/Util/PHP/eval-stdin.php
    - /nacos/v1/cs/ops/derby
    - bsh.servlet.BshServlet
    - /seeyon/htmlofficeservlet
    - /seeyon/autoinstall.do.css/
    - /ispirit/interface/gateway.php
    - /page/exportImport/uploadOperation.jsp
    - /servlet/FileReceiveServlet
    - /tmui/login.jsp/..;/
  parameter:
  - c-uri|contains: &parameters [/invokefunction&function=, '&class.module.classLoader.']
  - cs-uri-query|contains: *parameters
  - cs-uri-query|startswith: class.module.classLoader.
  logged: {fengsui.logsource.category: webserver}
  condition: accepted and (path or parameter) and logged
---
name: web-log-application-deployed
title: An application was deployed through the Tomcat manager
title_zh: 通过 Tomcat 管理界面部署了应用
description: Whoever has the manager's password can upload a WAR with a web shell that way.
description_zh: 取得管理口令的人可以借此上传带后门的 WAR 包。
advice: Ask the administrator for the approved change. If there is none, undo it, and find out from where the acting account logged in.
advice_zh: 向管理员核实是否有对应的变更审批。如没有，撤销该变更，并排查操作者账号的登录来源。
level: high
proves: web_shell victim:suspicious
tags: [attack.t1505.003]
logsource: {category: webserver}
detection:
  deployed: {cs-method: [POST, PUT], sc-status: 200, cs-uri-stem|startswith: [/manager/html/upload, /manager/text/deploy]}
  logged: {fengsui.logsource.category: webserver}
  condition: deployed and logged
