scenario: exploit-answered
title: A request with an exploit got status 200
title_zh: 漏洞利用请求得到 200 应答
level: medium
stage: access
techniques: [T1190]
by: [source.ip, target]
steps:
- match:
    exploit:
    - url.original|contains: [../etc/passwd, '%2e/etc/passwd', '%2fetc%2fpasswd', '%2e/bin/sh', ../windows/win.ini, ../WEB-INF/, invokefunction, getRuntime]
    - url.original|re|i: 'union(\+|%20|/\*\*/)+(all(\+|%20)+)?select'
    answered: {http.response.status_code: 200}
    condition: exploit and answered
---
scenario: exploit-called-back
title: A server fetched what an exploit told it to
title_zh: 服务器被利用后回连
level: critical
stage: control
techniques: [T1190, T1105]
by: [destination.ip]
within: 5m
steps:
- match:
  - url.original|contains: &lookup ['${jndi:', '%7Bjndi', '${${']
  - user_agent.original|contains: *lookup
  - http.request.referrer|contains: *lookup
- by: [source.ip]
  match:
  - destination.port: [1099, 1389]
  - url.path|endswith: .class
---
scenario: web-shell
title: A script was written to a server and then called
title_zh: 网页后门写入后被访问
level: critical
stage: foothold
techniques: [T1505.003]
by: [target, file]
within: 72h
steps:
- match:
    uploaded:
      fengsui.file.direction: to_server
      network.protocol: http
      file.name|endswith: &script [.php, .php3, .php5, .php7, .phtml, .pht, .jsp, .jspx, .asp, .aspx, .ashx, .asmx]
    form: {file.name|startswith: /} # the body of any POST is a file, named after its URL
    put: {http.request.method: PUT, url.path|endswith: *script, http.response.status_code: [200, 201, 204]}
    written: {file.path|endswith: *script, process.executable|endswith: [w3wp.exe, java.exe, /java, httpd, apache2, php-fpm, php-cgi.exe]}
    condition: (uploaded and not form) or put or written
- match: {http.request.method: [GET, POST], url.path|endswith: *script, http.response.status_code: 200}
