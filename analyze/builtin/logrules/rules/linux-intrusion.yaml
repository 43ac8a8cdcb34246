name: linux-reverse-shell
title: A Linux machine ran a reverse shell
title_zh: Linux 主机执行反弹 Shell 命令
description: The command ties a shell to a network connection, so the other end can run anything.
description_zh: 命令把 Shell 的输入输出接到了网络连接上，对端可以远程执行任意命令。
advice: Ask whether an administrator did it on purpose. If not, isolate the machine, keep its processes, files and logs, find the way in, and reset the passwords that were used on it.
advice_zh: 核实是否为管理员的计划内操作。如不是，隔离主机，保留进程、文件和日志，查明入侵途径，并重置该主机上用过的口令。
level: critical
proves: reverse_shell victim:conclusive
tags: [attack.t1059.004]
logsource: {product: linux}
detection:
  shell:
  - CommandLine|re: '\b(ba|z|k)?sh\s+-i\b.*/dev/(tcp|udp)/|/dev/(tcp|udp)/\S+\s+(0[<>]&\s*1|<&\s*[12])|exec\s+\d+<>\s*/dev/tcp/.*\b(ba)?sh\b'
  - CommandLine|re: '\b(nc|ncat|netcat)(\.\w+)?\s.*(-e|-c|--exec|--sh-exec)\s+["'']?(/usr)?(/bin/)?(ba)?sh\b'
  - CommandLine|re: 'mkfifo\s.*\b(ba)?sh\s+-i\b.*\b(nc|ncat|openssl|telnet)\s'
  - CommandLine|re|i: 'socat\s.*(exec|system):\W*(/bin/)?(ba)?sh\b'
  - CommandLine|re|i: '(socket|fsockopen).*(dup2|pty\.spawn|/bin/(ba)?sh -i|>&S)'
  condition: shell
---
name: linux-download-and-run
title: A Linux machine ran a script straight from an address
title_zh: Linux 主机下载并直接执行脚本
description: The command fetches a script from a bare address and pipes it into a shell, as miners and worms are installed.
description_zh: 命令从 IP 地址下载脚本并交给 Shell 执行，挖矿程序和蠕虫常用这种方式安装。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1105, attack.t1059.004]
logsource: {product: linux}
detection:
  piped: {CommandLine|re: '\b(curl|wget)\s[^|]*\b\d{1,3}(\.\d{1,3}){3}(:\d+)?/[^|]*(\|\|[^|]*)?\|\s*(sudo\s+)?(/bin/)?(ba|da)?sh\b'}
  inside: {CommandLine|re: '[/ ](10|127|192\.168|172\.(1[6-9]|2\d|3[01]))\.\d+\.\d+'}
  condition: piped and not inside
---
name: linux-encoded-command
title: A Linux machine ran an encoded command
title_zh: Linux 主机执行经过编码的命令
description: The command decodes text and hands it to an interpreter, which hides what it does.
description_zh: 命令先解码一段文本再交给解释器执行，用来躲避检查。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1027, attack.t1059.004]
logsource: {product: linux}
detection:
  decoded: {CommandLine|re: '(base64\s+(-d|--decode)|\{base64,-d\}|xxd\s+-r\s+-p)\s*\|\s*\{?(/bin/)?((ba)?sh|python[0-9.]*|perl)\b'}
  condition: decoded
---
name: linux-miner
title: A Linux machine started a miner
title_zh: Linux 主机运行挖矿程序
description: The command line names a mining pool or has the options of a miner.
description_zh: 命令行带有矿池地址或挖矿程序的参数。
level: high
proves: mining victim:conclusive
tags: [attack.t1496]
logsource: {product: linux}
detection:
  miner:
  - CommandLine|contains: ['stratum+tcp://', 'stratum+ssl://', --donate-level, --randomx-, '--coin=monero', '--coin monero']
  - CommandLine|re: '^(\S*/)?(xmrig|kdevtmpfsi|kinsing|minerd)(\s|$)'
  condition: miner
---
name: linux-tunnel-tool
title: A Linux machine started a tunnelling tool
title_zh: Linux 主机运行内网穿透工具
description: Tools such as frp, nps and chisel open inside services to the outside, past the firewall.
description_zh: frp、nps、chisel 等工具会把内网服务暴露给外部，绕过边界防护。
level: high
proves: tunnel victim:suspicious
tags: [attack.t1572, attack.t1090]
logsource: {product: linux}
detection:
  tunnel:
  - CommandLine|re: '^(\S*/)?(frpc\s+(-c|tcp)|ngrok\s+(tcp|http)|gost\s+-L|iox\s+(fwd|proxy))\b'
  - CommandLine|contains|all: ['-server=', '-vkey=']
  - CommandLine|re: '\sclient\s.*\sR:(\d+:)?socks\b|\s-s\s+(rssocks|rcsocks|ssocksd|lcx_slave)\b'
  condition: tunnel
---
name: linux-scanner-tool
title: A Linux machine started a scanner or password cracker
title_zh: Linux 主机运行扫描或爆破工具
description: The machine ran a tool with which intruders map a network or guess passwords.
description_zh: 主机上运行了入侵者常用于内网探测和口令爆破的工具。
level: medium
proves: attacking victim:suspicious
tags: [attack.t1046]
logsource: {product: linux}
detection:
  tool: {CommandLine|re: '^(\S*/)?((fscan|kscan)\S*\s.*-(h|hf|t)\s|masscan\s.*-p|(hydra|medusa)\s.*-[lLpPU]\s|((ba)?sh\s+)?\S*linpeas)'}
  condition: tool
---
name: linux-web-server-shell
title: A web or database server ran a reconnaissance command
title_zh: Web 或数据库进程执行了探测命令
description: A process that serves clients started a command such as whoami or id. That is usually an exploit or a web shell.
description_zh: 对外服务的进程启动了 whoami、id 等命令，通常是漏洞利用或网页后门。
advice: "Treat the server as compromised: keep its logs and memory, isolate it, look for web shells in its folders, and find the exploited page in the access log of that time."
advice_zh: 按服务器已失陷处置：保留日志和内存，隔离主机，在网站目录中排查后门，并根据同一时间的访问日志找出被利用的漏洞。
level: critical
proves: web_shell victim:conclusive
tags: [attack.t1505.003]
logsource: {product: linux}
detection:
  parent:
  - ParentImage|re: '/(java|httpd|apache2|nginx|php-fpm[0-9.]*|php-cgi|mysqld|mariadbd|postgres|redis-server)$'
  - process.parent.name: [java, httpd, apache2, nginx, php-fpm*, php-cgi, mysqld, mariadbd, postgres, redis-server]
  command: {CommandLine|re: '(^|-c\s+|[;&|]\s*)["'']?(/usr)?(/bin/)?(whoami|id|cat\s+/etc/(passwd|shadow))["'']?\s*($|[;&|]|2>)'}
  condition: parent and command
---
name: linux-pkexec-exploit
title: pkexec was exploited (CVE-2021-4034)
title_zh: pkexec 提权漏洞利用（CVE-2021-4034）
description: pkexec logged the complaint about its environment that the exploit causes. A local user may now be root.
description_zh: pkexec 记录了该漏洞被利用时特有的环境变量错误，本地用户可能已取得 root 权限。
advice: Ask whether an administrator did it on purpose. If not, isolate the machine, keep its processes, files and logs, find the way in, and reset the passwords that were used on it.
advice_zh: 核实是否为管理员的计划内操作。如不是，隔离主机，保留进程、文件和日志，查明入侵途径，并重置该主机上用过的口令。
level: critical
proves: exploit victim:conclusive
tags: [attack.t1068]
logsource: {product: linux}
detection:
  complaint: ['The value for the SHELL variable was not found', 'The value for environment variable XAUTHORITY contains']
  program: [pkexec]
  condition: complaint and program
---
name: linux-sudo-exploit
title: A flaw of sudo was tried
title_zh: sudo 提权漏洞利用
description: The command has the user number -1 of CVE-2019-14287, or the sudoedit arguments of CVE-2021-3156.
description_zh: 命令使用了 CVE-2019-14287 的用户号 -1，或 CVE-2021-3156 的 sudoedit 参数。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1548.003]
logsource: {product: linux}
detection:
  flaw:
  - user.target.name: ['#-1', '#4294967295']
  - CommandLine|re: 'sudo\s+-u\s*#(-1|4294967295)\b|sudoedit\s+(-A\s+)?-s\s.*\\'
  condition: flaw
---
name: linux-read-shadow
title: The Linux password hashes were read or copied
title_zh: Linux 口令文件被读取或复制
description: /etc/shadow holds the hash of every password, and hashes can be cracked elsewhere.
description_zh: /etc/shadow 含有所有账号的口令散列，可被离线破解。
advice: Isolate the machine, and reset every account that has logged in to it. If a domain controller is involved, reset krbtgt twice.
advice_zh: 隔离主机，重置曾在该主机登录过的所有账号的口令；涉及域控制器时，连续两次重置 krbtgt 口令。
level: high
proves: credential_theft victim:suspicious
tags: [attack.t1003.008]
logsource: {product: linux}
detection:
  read: {CommandLine|re: '(^|[\s/;|])(cat|base64|xxd|scp|unshadow|curl|nc)\s[^|;]*/etc/shadow-?(\s|$)'}
  condition: read
