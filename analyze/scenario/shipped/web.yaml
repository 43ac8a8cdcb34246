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
