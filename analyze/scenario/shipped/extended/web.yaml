scenario: web-shell-renamed
title: A client uploaded a script and then ran one in an upload folder
title_zh: 上传脚本后访问了上传目录中的脚本
level: critical
stage: foothold
techniques: [T1505.003]
by: [source.ip, target]
within: 1h
steps:
- match:
    uploaded: {fengsui.file.direction: to_server, network.protocol: http}
    # A second extension or a trailing sign gets the name past a filter.
    script:
    - file.name|re|i: '\.(php\d?|phtml|pht|phar|jspx?|aspx?|ashx|asmx)($|[.;:%\s])'
    - fengsui.file.magic|startswith: [PHP script, ASP or JSP page]
    form: {file.name|startswith: /} # the body of any POST is a file, named after its URL
    condition: uploaded and script and not form
# Most servers store an upload under a name of their own, so only the folder connects the two.
- match:
    stored: &stored
      http.response.status_code: 200
      url.path|re|i: '/(uploads?|uploadfiles?|upfiles?|attachments?|userfiles)/(\S*/)?[^/]+\.(php\d?|phtml|pht|phar|jspx?|aspx?|ashx|asmx)$'
    handler: &handler {url.path|re|i: '(upload|download|index|save|list|delete|controller|thumb)[^/]*$'}
    # An application's own scripts may lie in such a folder too. A stored file is named by the time or at random.
    generated: {url.path|re|i: '/[^/]*(\d{6}|[0-9a-f]{12})[^/]*$'}
    condition: stored and generated and not handler
---
scenario: web-shell-commands
title: A script in an upload folder was given commands
title_zh: 上传目录中的脚本收到系统命令
level: high
stage: foothold
techniques: [T1505.003]
by: [source.ip, target, url.path]
quiet: 12h
steps:
- match: &commands
    stored: *stored
    handler: *handler
    command:
    - url.query|re|i: '=(whoami|uname|ifconfig|ipconfig|netstat|systeminfo|tasklist)\b|=(cat|ls|ps|wget|curl|net)(\+|%20| )'
    - url.query|re|i: '(^|&)(c|cmd|command|exec)=(id|ls|pwd|dir|hostname)($|&)'
    - url.query|base64offset|contains: [whoami, uname, ifconfig, ipconfig, netstat, systeminfo, tasklist, hostname, net user, /etc/passwd,
        'ls -l', 'cat /', 'ps -e', 'ps aux', 'wget ', 'curl ', /bin/sh, /bin/bash, 'cmd /c', powershell, 'system(', shell_exec]
    # These are id, ls, pwd and dir in Base64, and the start of a list of arguments in JSON.
    - url.query|re: '=(aWQ|bHM|cHdk|ZGly|WyJ[\w%+/]+)(=|%3[dD])*($|&)'
    condition: stored and command and not handler
  bucket: {holds: 2, leak: 1h, distinct: url.query}
---
scenario: web-shell-answers
title: A script in an upload folder answered commands
title_zh: 上传目录中的脚本应答了系统命令
level: critical
stage: foothold
techniques: [T1505.003]
by: [source.ip, target, url.path]
quiet: 12h
steps:
# A site that answers every request with the same page has run nothing.
- match: *commands
  bucket: {holds: 3, leak: 1h, distinct: http.response.body.bytes}
---
scenario: web-lone-script
title: One client posts to scripts on a site of static files
title_zh: 静态网站上的脚本只被一个来源提交数据
stage: foothold
techniques: [T1505.003]
by: [target]
quiet: 24h
steps:
- match: {fengsui.logsource.category: webserver, http.response.status_code: [200, 206, 304]}
  web: lone-script
