name: linux-reverse-shell
title: A Linux machine ran a reverse shell
title_zh: Linux 主机执行反弹 Shell 命令
description: The command ties a shell to a network connection, so the other end can run anything.
description_zh: 命令把 Shell 的输入输出接到了网络连接上，对端可以远程执行任意命令。
advice: >-
  Ask whether an administrator did it on purpose. If not, isolate the machine, keep its processes, files and logs, find the way in, and reset the
  passwords that were used on it.
advice_zh: 核实是否为管理员的计划内操作。如不是，隔离主机，保留进程、文件和日志，查明入侵途径，并重置该主机上用过的口令。
level: critical
proves: reverse_shell victim:conclusive
tags: [attack.t1059.004]
logsource: {product: linux, category: command}
detection:
  redirected:
  - {ToolKind: shell, Output|startswith: &socket [/dev/tcp/, /dev/udp/]}
  - {ToolKind: shell, Input|startswith: *socket}
  # A script that only waits for a port opens it too, but gives it to no shell.
  - {Tools: exec, Command|re: 'exec \d+<> ?/dev/(tcp|udp)/.*(sh( -i)? \d?[<>]&[3-9]|cat <&\d+ \|.*\$\w+ .*>&\d)'}
  netcat: {Tool: nc, Arguments|re: '^-[ec]=\S*\b(ba|da|z|a|k|t?c)?sh\b'}
  piped:
  - {Tool: [nc, telnet], PipedTo: code, Tools: [mkfifo, mknod]}
  - {ToolKind: shell, Arguments: -i, PipedTo: [nc, telnet, openssl]}
  socat: {Tool: socat, Arguments|re|i: '^(exec|system):\W*\S*\b(ba|da)?sh\b'}
  scripted:
  - ToolKind: interpreter
    Command|re|i: '(socket|fsockopen).*(dup2|pty\.spawn|sh -i|sh <&|>&S|child_process|popen\(|proc_open\()'
  - {ToolKind: interpreter, Command|re|i: '(socket|fsockopen|net\W*\.connect).*\b(exec\w*|spawn|call|run|system)[ (\[]+(/usr)?(/bin/)?(ba|da)?sh\b'}
  - {ToolKind: interpreter, Command|re: 'child_process.*spawn\((/bin/)?(ba)?sh\b.*\.pipe\(\w+\.stdin|IO::Socket.*fdopen.*system'}
  - {Tool: awk, Command|re: '/inet/tcp/0/.*\|& ?getline'}
  condition: redirected or netcat or piped or socat or scripted
---
name: linux-download-and-run
title: A Linux machine ran a script straight from an address
title_zh: Linux 主机下载并直接执行脚本
description: The command fetches a script and runs it, from a bare address or with nobody at the keyboard, as miners and worms are installed.
description_zh: 命令从 IP 地址下载脚本并执行，或在无人值守时下载即执行，挖矿程序和蠕虫常用这种方式安装。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1105, attack.t1059.004]
logsource: {product: linux, category: command}
detection:
  fetch: {Tool: [curl, wget], Destination: address}
  run:
  - PipedTo: code
  - Tools: chmod
  # The check of a machine joins a script's download with the later call of that file.
  - {fengsui.inventory.via|exists: true, process.command_line|re: '^(curl|wget) .* > /\S+; /'}
  unattended:
  - {Tool: [curl, wget], PipedTo: code, Origin: [scheduler, web_server, database, application]}
  - {Tool: [curl, wget], PipedTo: code, Origin: service, fengsui.session.kind: batch}
  inside: {Destination: inside}
  outside: {Destination: outside}
  raw: {Tool: [nc, telnet], PipedTo: code, Destination: outside}
  inline: {ToolKind: interpreter, Command|re: '\b(exec|eval) ?\(.{0,60}(urlopen|requests\.get|file_get_contents|get)\(http://'}
  condition: (fetch and run) or (unattended and (outside or not inside)) or raw or inline
---
name: linux-script-from-web
title: A Linux machine ran a script from a website
title_zh: Linux 主机执行从网站下载的脚本
description: The command pipes a download into a shell. Some products are installed like this, and so is malware.
description_zh: 命令把下载的内容直接交给 Shell 执行。部分软件和恶意程序都用这种方式安装。
level: medium
proves: none
routine: [setting, vendor]
tags: [attack.t1105, attack.t1059.004]
logsource: {product: linux, category: command}
detection:
  run: {Tool: [curl, wget], PipedTo: code}
  by_address: {Destination: address}
  inside: {Destination: inside}
  outside: {Destination: outside}
  # Without the shell's start, the log does not show whether a script has run an installer.
  rebuilt: {fengsui.process.pipeline|exists: true, Arguments|startswith: 'https://'}
  parent: {ParentKind: shell}
  known:
  - Origin: [scheduler, web_server, database, application, installer, management]
  - {fengsui.inventory.kind: [service, task, autorun], Destination: outside}
  condition: run and not by_address and not known and (outside or not inside) and (parent or not rebuilt)
---
name: linux-encoded-command
title: A Linux machine ran an encoded command
title_zh: Linux 主机执行经过编码的命令
description: The command decodes text and hands it to an interpreter, which hides what it does.
description_zh: 命令先解码一段文本再交给解释器执行，用来躲避检查。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1027, attack.t1059.004]
logsource: {product: linux, category: command}
detection:
  decoded:
  - {Tool: [base64, base32, openssl], Arguments: -d, PipedTo: code}
  - {Tool: xxd, Arguments: -r, PipedTo: code}
  - {Tool: python, Arguments: -c, Command|re: 'exec\(.{0,80}(b(32|64|85)decode|decode\((base64|hex)|fromhex|unhexlify|marshal\.loads)'}
  - {Tool: php, Arguments: -r, Command|re: 'eval\(.{0,20}base64_decode'}
  - {Tool: [perl, ruby, node], Arguments: -e, Command|re|i: '\b(eval|system|exec)\b.{0,40}(decode_base64|decode64|Buffer\.from\(.*base64)'}
  - {Tool: [rev, uudecode], PipedTo: code}
  # These are the first bytes of an ELF program.
  - {Tools: [base64, xxd], Command|re: '\b(f0VMRg[EI]B|7f454c460[12]01)'}
  condition: decoded
---
name: linux-fileless-execution
title: A Linux program ran from memory
title_zh: Linux 程序从内存中运行（无文件执行）
description: The program has no file on disk, so a virus scanner finds nothing, and it vanishes at the next restart.
description_zh: 该程序在磁盘上没有文件，杀毒软件无法查到，重启后也不留痕迹。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1620]
logsource: {product: linux, category: activity}
detection:
  memory:
  - {Activity: command, ProgramPath|startswith: ['/memfd:', 'memfd:', /dev/shm/, /run/shm/]}
  - {Tool|exists: true, Command|startswith: [/dev/shm/, /run/shm/]}
  - {ToolKind: interpreter, Command|re: 'memfd_create|syscall\((319|279)\b'}
  - {Tool: dd, Output: '/proc/*/mem'}
  # An export may hold only the SYSCALL records.
  - {event.code: SYSCALL, auditd.data.syscall: execve, process.executable|startswith: /dev/shm/}
  runtime: {ProgramPath|startswith: ['/memfd:runc', '/memfd:crun', '/memfd:lxc']}
  # Any program can choose those names, but a container's runtime is started by its own kind.
  imitated: [{Origin: [web_server, database, application, service]}, {ParentKind: [shell, interpreter]}, {ParentFolder: writable}]
  condition: memory and (imitated or not runtime)
---
name: linux-disguised-program
title: A Linux program hid in a temporary folder or posed as part of the system
title_zh: Linux 程序藏身于临时目录或冒充系统进程
description: The program has the name of a kernel thread or a system service, or lies in a hidden temporary folder. Miners and back doors hide this way.
description_zh: 该程序冒用内核线程或系统服务的名称，或位于隐藏的临时目录中，这是挖矿程序和后门常见的隐藏方式。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1036.004, attack.t1564.001]
logsource: {product: linux, category: command}
detection:
  disguised:
  - {Command|startswith: ['[kworker', '[kthread', '[ksoftirqd', '[kswapd', '[migration', '[rcu_'], ProgramPath|startswith: /}
  - {Tool: exec, Arguments|startswith: '-a=['}
  - {ProgramFolder: writable, Program: ['kworker*', 'kswapd*', 'kthread*', sshd, crond, cron, 'systemd*', rsyslogd, dbus-daemon]}
  - {Tool: mount, Arguments: [--bind, -o=bind], Arguments|re: '^/proc/\d+'}
  - ProgramPath|re: '^(/usr)?/(s?bin|lib(64)?|etc)/\.[^/]+$'
  - {Tool: [cp, ln, install, cat], Command|re: '^\S+ (-\w+ )?(/usr)?/bin/(ba|da)?sh( |$)', OutputFolder: shared}
  - {Tool: cp, Command|re: '^\S+ (-\w+ )?(/usr)?/bin/(ba|da)?sh ', Output|re: '/(\.[^/.]+|crond?|sshd|kworker[^/]*|systemd[^/]*)$'}
  - {ToolKind: [shell, interpreter], Command|re: '^\S+ (/var)?/tmp/\.(\w{1,2}|\.+|\w+-unix)/'}
  # A program that still runs has removed its own file.
  deleted: {fengsui.inventory.kind: process, process.executable|re: '^(/var)?/tmp/([^/]+/)?[^/]+ \(deleted\)$'}
  installer: {process.executable|re|i: '/tmp/(_MEI|selfgz|onefile|tmp\.|\.mount_|[^/]*(install|setup|build|upgrade))[^/]*/'}
  hidden: {ProgramFolder: shared, ProgramPath|contains: /.}
  app_image: {ProgramPath|startswith: /tmp/.mount_}
  unattended: [{Origin: [web_server, database, application, service, scheduler]}, {fengsui.session.kind: ssh}, {Writer|exists: true}]
  condition: disguised or (deleted and not installer) or (hidden and (unattended or not app_image))
---
name: linux-program-in-shared-folder
title: A Linux machine ran a program from a temporary folder
title_zh: Linux 主机运行了临时目录中的程序
description: Everybody can write to /tmp and /var/tmp, so intruders put their tools there. Installers and compilers do so too.
description_zh: /tmp 和 /var/tmp 人人可写，入侵者常把工具放在这里；安装程序和编译过程也会如此。
level: medium
proves: none
tags: [attack.t1059, attack.t1036]
logsource: {product: linux, category: command}
detection:
  started: {ProgramFolder: shared}
  managed: {Origin: [installer, management]}
  built:
  - {ParentProgram: [make, cmake, go, cargo, ninja], ParentFolder: protected}
  - {Writer: [ld, 'ld.*', '*-ld.bfd', link], fengsui.process.ancestors: [make, cmake, go, cargo, ninja]}
  # Other rules report these.
  hidden: {ProgramPath|contains: [/., /dev/shm/, /run/shm/]}
  installer:
    Origin: person
    ProgramPath|re|i: '(install|setup|configure)[^/]*$|\.(run|sh|bundle)$'
  root: [{user.id: '0'}, {User: root}]
  condition: started and not managed and not built and not hidden and not (installer and root)
---
name: linux-installer-in-shared-folder
title: An administrator ran an installer from a temporary folder
title_zh: 管理员运行了临时目录中的安装程序
description: Somebody who had logged in ran it as root. Only its name says that it is an installer, so it counts beside other findings.
description_zh: 已登录的用户以 root 身份运行了该程序。仅凭文件名无法确认它是安装程序，因此会与其他发现合并研判。
level: low
proves: none
tags: [attack.t1059, attack.t1036]
logsource: {product: linux, category: command}
detection:
  installer:
    ProgramFolder: shared
    Origin: person
    ProgramPath|re|i: '(install|setup|configure)[^/]*$|\.(run|sh|bundle)$'
  root: [{user.id: '0'}, {User: root}]
  condition: installer and root
---
name: linux-miner
title: A Linux machine started a miner
title_zh: Linux 主机运行挖矿程序
description: The command line names a mining pool or has the options of a miner.
description_zh: 命令行带有矿池地址或挖矿程序的参数。
level: high
proves: mining victim:conclusive
tags: [attack.t1496]
logsource: {product: linux, category: command}
detection:
  miner:
  - Arguments|startswith: ['-o=stratum', '--url=stratum', '--pool=stratum', '-P=stratum', --donate-level, --randomx-, --coin=monero,
      -a=rx/, --algo=rx/, -a=cryptonight, --algo=cryptonight]
  - Tool: [xmrig, xmr-stak, kdevtmpfsi, kinsing, minerd, nbminer]
  - Arguments|re|i: '^(-o|--url)=[\w.-]*(xmr|monero|c3pool|nanopool|hashvault|f2pool|2miners|herominers|unmineable)[\w.-]*:\d+$'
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
logsource: {product: linux, category: command}
detection:
  tunnel:
  - {Tool: frpc, Arguments: [-c, --config, tcp]}
  - {Tool: [ngrok, cpolar], Arguments: [tcp, http, tls, start]}
  - {Tool: gost, Arguments: -L}
  - {Tool: iox, Arguments: [fwd, proxy]}
  - {Tool: natapp, Arguments: -authtoken}
  - {Tool: cloudflared, Arguments: tunnel}
  - Tool: [iodine, dnscat, dnscat2, pingtunnel, ptunnel, gs-netcat, icmptunnel, dns2tcpc, neoreg.py, suo5, revsocks]
  - {Tool: [chisel, wstunnel], Arguments: [client, server]}
  - {Tool: ssh, Arguments: -R, Arguments|endswith: [serveo.net, localhost.run, .pinggy.io, .ngrok.com, .ngrok-agent.com]}
  - Arguments|all: [-server, -vkey]
  - Arguments|all: [-connect, -ignore-cert]
  - Arguments|all: [client, 'R:*socks']
  - Arguments: [-s=rssocks, -s=rcsocks, -s=ssocksd, -s=lcx_slave]
  condition: tunnel
---
name: linux-port-forward
title: A Linux machine forwarded a port for others
title_zh: Linux 主机建立了反向隧道或端口转发
description: A reverse SSH tunnel, a SOCKS proxy or a relay lets other machines reach services that the firewall keeps from them.
description_zh: SSH 反向隧道、SOCKS 代理或端口转发，可以让其他主机访问到本被防火墙隔离的服务。
level: medium
proves: none
tags: [attack.t1572, attack.t1090.001]
logsource: {product: linux, category: command}
detection:
  forward:
  - {Tool: ssh, Arguments|re: '^-[RD]=(\S+:)?\d+(:\S+:\d+)?$'}
  - {Tool: socat, Arguments|startswith|all: ['tcp*-l', 'tcp*:'], Arguments|re|i: '^tcp[46]?:'}
  - {Tools: [proxychains, proxychains4], Tool: [nmap, smbclient, xfreerdp]}
  - {Tool: iptables, Arguments|all: [PREROUTING, REDIRECT, -s], Command|re: '--dport (80|443|8080) .*--to-ports? 22\b'}
  local: {Tool: socat, Arguments|re|i: '^tcp[46]?:(localhost|127\.)'}
  condition: forward and not local
---
name: linux-callback-domain
title: A Linux command contacted a service that confirms blind attacks
title_zh: Linux 命令访问了 DNSLog 等带外回连平台
description: Attackers make a server look up such a name to learn that their command ran, and to carry its output away.
description_zh: 攻击者让服务器解析这类域名，以确认命令已经执行，并带出执行结果。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1071.004, attack.t1048.003]
logsource: {product: linux, category: command}
detection:
  callback:
    Command|contains: [.dnslog., .ceye.io, .oast.pro, .oast.fun, .oast.live, .oast.site, .oast.online, .oast.me, .oastify.com, .burpcollaborator.net,
      .interact.sh, .eyes.sh, .requestrepo.com]
    Tool: [ping, curl, wget, nslookup, dig, host]
  condition: callback
---
name: linux-scanner-tool
title: A Linux machine started a scanner or password cracker
title_zh: Linux 主机运行扫描或爆破工具
description: The machine ran a tool with which intruders map a network or guess passwords.
description_zh: 主机上运行了入侵者常用于内网探测和口令爆破的工具。
level: medium
proves: attacking victim:suspicious
tags: [attack.t1046]
logsource: {product: linux, category: command}
detection:
  tool:
  - {Tool|startswith: [fscan, kscan], Arguments: [-h, -hf, -t]}
  - {Tool: [masscan, zmap], Arguments: [-p, --ports]}
  - {Tool: [hydra, medusa, ncrack], Arguments: [-l, -p, -u]}
  - Tool|startswith: [pnscan, linpeas, linenum, linux-exploit-suggester, pspy, linuxprivchecker, unix-privesc-check, autosuid, deepce, impacket-]
  - Tool: [msfconsole, gobuster, ffuf, feroxbuster, dirb, nikto, wpscan, enum4linux, smbmap, evil-winrm, nxc, certipy, bloodhound-python, traitor,
      sqlmap, sqlmap.py, msfvenom, crackmapexec, netexec, kerbrute, responder.py, secretsdump.py]
  - {Tool: [john, hashcat], Arguments: [--wordlist, --format, -m, '*shadow*']}
  - {Tool: [curl, wget], Arguments|re|i: '^https?://.*/(linpeas|linenum|linux-exploit-suggester|pspy|fscan|mimipenguin)[^/]*$'}
  # Scanners are renamed, but their options stay.
  - Arguments|re: '^-h=\d+\.\d+\.\d+\.\d+/(8|16|24)$'
  condition: tool
---
name: linux-web-server-shell
title: A web or database server ran a reconnaissance command
title_zh: Web 或数据库进程执行了探测命令
description: A process that serves clients started a command such as whoami or id. That is usually an exploit or a web shell.
description_zh: 对外服务的进程启动了 whoami、id 等命令，通常是漏洞利用或网页后门。
advice: >-
  Treat the server as compromised: keep its logs and memory, isolate it, look for web shells in its folders, and find the exploited page in the access
  log of that time.
advice_zh: 按服务器已失陷处置：保留日志和内存，隔离主机，在网站目录中排查后门，并根据同一时间的访问日志找出被利用的漏洞。
level: critical
proves: web_shell victim:conclusive
tags: [attack.t1505.003]
logsource: {product: linux, category: command}
detection:
  server: {Origin: [web_server, database]}
  asked:
  - Tool: whoami
  - Command|re: '^(\S*/)?id( -a)?$'
  - {Tool: [cat, head, tail, more, less, tac, nl, od, xxd, strings, base64], Arguments: [/etc/passwd, /etc/shadow]}
  # A server's own start script checks its account, and so does a script in a protected folder.
  script: {fengsui.process.run_by: site_script, ParentKind: shell}
  protected: {ParentCommandLine|re: '^\S*sh (-[eux]+ )?/(usr|opt|etc)(/\w[\w.-]*)+( |$)'}
  condition: server and asked and not (script and protected)
---
name: linux-server-starts-tool
title: A web or database server ran a command that is typical of an intruder
title_zh: Web 或数据库服务执行了入侵者常用的命令
description: After an exploit, the intruder's next step is to get a shell or to bring tools onto the machine.
description_zh: 漏洞利用成功后，入侵者的下一步通常是获取 Shell 或把工具下载到主机上。
level: high
proves: web_shell victim:suspicious
tags: [attack.t1505.003, attack.t1190]
logsource: {product: linux, category: command}
detection:
  server: {Origin: [web_server, database, application]}
  tool:
  - {ToolKind: shell, Arguments: -i}
  - Tool: [nc, socat, useradd, adduser, usermod, passwd, chpasswd, chattr, crontab, insmod, setcap, pkexec, nsenter]
  - PipedTo: code
  - {Tool: [curl, wget], OutputFolder: shared}
  - {Tool: [curl, wget], Tools: chmod}
  - {Tool: chmod, Arguments|endswith: x, ArgumentFolder: [shared, web_root]}
  - {Tool: base64, Arguments: -d}
  - Command|re: '-c (-- )?cd \S+; .*; echo; pwd; echo$'
  # Whatever it is called, this code was not installed with the application.
  foreign:
  - ProgramFolder: shared
  - ProgramPath|re: '/(uploads?|uploadfiles?|attachments?|userfiles|images?|static)/|^/var/(lib|cache|log)/(mysql|redis|php|nginx|apache2|httpd)/'
  - {Tool|exists: true, Command|re: '^/\S*/(uploads?|uploadfiles?|attachments?|userfiles)/'}
  - {Writer: [curl, wget, base64, apache2, httpd, nginx, 'php-fpm*', 'php-cgi*'], ProgramFolder: writable}
  - {Tool|startswith: [ld-linux, ld-musl, ld.so], ArgumentFolder: [shared, web_root], Command|re: '^\S+ [^-]'}
  - ToolKind: [shell, interpreter]
    Command|re: '^\S+ (\./)?\w[\w.-]*$'
    process.working_directory|re: '/(uploads?|uploadfiles?|attachments?|userfiles)(/|$)|^/dev/shm'
  # Programs in the folders of libraries count as bundled, so putting one there is reported.
  - {Tool: [cp, mv, cat, install, ln, tee, dd, curl, wget], Output|re: &libraries '/cgi-bin/|/(vendor|node_modules|WEB-INF|\.?venv)/(.*/)?bin/'}
  - {Tool: chmod, Arguments|re: *libraries, Command|re: '^\S+ 0?[57][0-7]{2} '}
  - {Tools: cd, Command|re: '\bcd (\S*/(uploads?|attachments?)|(/var)?/tmp|/dev/shm)(/\S*)? ?(&&|;) ?(nohup )?\./'}
  among_pages: {ProgramFolder: web_root}
  bundled: {ProgramPath|re: '^/(var|srv)/www/cgi-bin/|/(vendor|node_modules)/[^/]+/.*bin/|/WEB-INF/|/\.?venv/bin/python[\d.]*$'}
  web_server: {Origin: [web_server, database]}
  given_code:
  - {Tool: [python, perl, ruby, lua, luajit], Arguments: [-c, -e]}
  - {Tool: php, Arguments: -r}
  - {Tool: [node, nodejs], Arguments: [-e, --eval, -p, --print]}
  - {Tool: python, Command|re: ' -m ?(http\.server|SimpleHTTPServer|pty|code)( |$)'}
  - {Tool: awk, Command|re: 'BEGIN ?\{ ?system ?\('}
  - {ToolKind: [shell, interpreter], Command|re: '^\S+( -[a-bd-uxBEIOS])*( (-|-s --|/dev/stdin|/dev/fd/\d+)( .*)?)?$'}
  - {ToolFolder: shared}
  - {Output|re: '\.(php\d?|phtml|jspx?)$', Tool: [echo, printf, tee, curl, wget]}
  explores:
  - Tool: [w, who, last, lastlog, netstat, ss, ifconfig, arp, groups, getcap, nmap, telnet, tftp]
  - {Tool: uname, Arguments: -a, Tools: [sh, bash, dash]}
  - {Tool: sudo, Arguments: -l}
  - {Tool: [find, ls], Arguments: [/, /home, /home/, /root, /root/]}
  - {Tool: grep, Arguments: /etc/passwd, SearchPattern|re: '^(\.|root|/?home|nologin|(/bin/)?(ba)?sh\$?)$'}
  - {Tool: [gcc, cc], ArgumentFolder: shared}
  - Command|re: '^(\S*/)?(getent (passwd|shadow)|ip (a|n|neigh)|ssh (-\S+ )*\w+@\S+)$'
  - {Tool: [cat, head, tail, more, base64], Arguments|re: '(config\w*(\.inc)?\.php|(^|/)\.env|/proc/self/environ|_history|/\.ssh/\w+)$'}
  application: {Origin: application}
  asks: [{Tool: whoami}, {Command|re: '^(\S*/)?id( -a)?$'}, {Tool: cat, Arguments: [/etc/passwd, /etc/shadow]}]
  script: {fengsui.process.run_by: site_script}
  condition: >-
    (server and (tool or foreign or (among_pages and not bundled))) or (web_server and (given_code or explores)) or
    (application and asks and not script)
---
name: linux-base-service-step
title: A background service ran a command with which intruders begin
level: informational
logsource: {product: linux, category: command}
detection:
  service: {Origin: service}
  asks:
  - Tool: whoami
  - Command|re: '^(\S*/)?id( -a)?$'
  - {Tool: [cat, head, tail, more], Arguments: [/etc/passwd, /etc/shadow]}
  - {Tool: sudo, Arguments: -l}
  - {Tool: uname, Arguments: -a}
  installs:
  - {Tool: [curl, wget], Destination: address}
  - {Tool: [curl, wget], Destination: outside, OutputFolder: shared}
  - {Tool: [curl, wget], Destination: outside, PipedTo: code}
  - ProgramFolder: [shared, web_root]
  script: {fengsui.process.run_by: site_script}
  condition: service and (asks or installs) and not script
---
name: linux-service-driven
title: A background service ran several commands that are typical of an intruder
title_zh: 后台服务连续执行了入侵者常用的命令
description: >-
  A service handed commands to a shell that ask who it is, list accounts, or fetch and run programs. It may be a web server under an
  unusual account, or in a container.
description_zh: 某个服务通过 Shell 查询自身身份、列出账号，或下载并运行程序。它可能是使用特殊账号或运行在容器中的 Web 服务。
level: high
proves: web_shell victim:suspicious
tags: [attack.t1505.003, attack.t1190]
correlation:
  type: value_count
  rules: [linux-base-service-step]
  group-by: [fengsui.chain]
  timespan: 30m
  condition: {field: Tool, gte: 3}
---
name: linux-terminal-spawned
title: A script gave a shell a terminal
title_zh: 脚本为 Shell 创建了伪终端
description: Intruders do this right after they get a reverse shell, so that su and sudo work in it.
description_zh: 入侵者得到反弹 Shell 后常会这样做，以便在其中使用 su 和 sudo。
advice: >-
  Ask whether an administrator did it on purpose. If not, isolate the machine, keep its processes, files and logs, find the way in, and reset the
  passwords that were used on it.
advice_zh: 核实是否为管理员的计划内操作。如不是，隔离主机，保留进程、文件和日志，查明入侵途径，并重置该主机上用过的口令。
level: medium
proves: none
tags: [attack.t1059.004]
logsource: {product: linux, category: command}
detection:
  spawned:
  - {Tool: python, Command|re: 'pty\W{0,2}\.spawn\(\W?\S*(ba|da)?sh\b'}
  - {Tool: script, Arguments: -c, Tools: [sh, bash], Command|contains: /dev/null}
  - {Tool: expect, Command|re: 'spawn (/usr)?(/bin/)?(ba)?sh ?; ?interact'}
  condition: spawned
---
name: linux-file-uploaded
title: A Linux command sent files out
title_zh: Linux 命令向外发送了文件
description: The command uploads a file, or pipes an archive or a database dump into a raw connection.
description_zh: 命令上传了文件，或把压缩包、数据库导出内容直接写入网络连接。
advice: Find out which files went where, and whether that was approved. If not, block the destination, isolate the machine, and report the loss of data.
advice_zh: 查明传输的文件和去向，核实是否经过审批。如没有，封禁目的地址，隔离主机，并按数据泄露事件上报。
level: medium
proves: none
routine: setting
tags: [attack.t1048, attack.t1567]
logsource: {product: linux, category: command}
detection:
  sent:
  - {Tool: curl, Arguments|cased: -T}
  - {Tool: curl, Arguments|re: '^-[Fd]=(\w+=)?@(/(etc|root|home|tmp|var|dev/shm)|~)/'}
  - {Tool: wget, Arguments: [--post-file, --body-file]}
  - {Tool: nc, Input|startswith: [/etc/, /root/, /home/, /tmp/, /var/], Destination: outside}
  - {Tool: rclone, Arguments: [copy, sync, move], Arguments|startswith: 'mega:'}
  - {Tool: &packers [tar, mysqldump, pg_dump, pg_dumpall], Output|startswith: /dev/tcp/}
  - {Tool: [xxd, base32, base64, od], PipedTo: [dig, nslookup, host]}
  - {Tool: [dig, nslookup, host], Tools: [xxd, base32], Command|re: '(\{\}|\$\w+)\.[\w-]+\.'}
  inside: {Destination: inside}
  outside: {Destination: outside}
  piped: {Tools: *packers, Command|re: '\b(tar|mysqldump|pg_dump\w*) .*\| (\S*/)?(nc|ncat|socat) '}
  piped_inside:
    Command|re: '\| (\S*/)?(nc|ncat|socat) (-\w* (\d+ )?)*(\w+:)?((10\.\d+|127\.\d+|192\.168|172\.(1[6-9]|2\d|3[01]))\.\d+\.\d+|localhost|[\w.-]+\.gov\.cn)[ :]'
  condition: (sent and (outside or not inside)) or (piped and not piped_inside)
---
name: linux-data-destroyed
title: A Linux command destroyed a disk or encrypted files in bulk
title_zh: Linux 命令破坏磁盘或批量加密文件
description: The command overwrites a whole disk, deletes the root folder, or encrypts every file that it finds.
description_zh: 命令覆写整块磁盘、删除根目录，或逐个加密找到的文件。
advice: >-
  Ask whether an administrator did it on purpose. If not, isolate the machine, keep its processes, files and logs, find the way in, and reset the
  passwords that were used on it.
advice_zh: 核实是否为管理员的计划内操作。如不是，隔离主机，保留进程、文件和日志，查明入侵途径，并重置该主机上用过的口令。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1485, attack.t1561, attack.t1486]
logsource: {product: linux, category: activity}
detection:
  destroyed:
  - {Tool: dd, Arguments: [if=/dev/zero, if=/dev/random, if=/dev/urandom], Output|re: &disk '^/dev/([shv]d[a-z]|xvd[a-z]|nvme\dn\d)$'}
  - {Tool: shred, Arguments|re: *disk}
  - {Tool: rm, Arguments: [/, '/\*']}
  - {Tools: find, Tool: openssl, Arguments: enc}
  - {Tools: find, Tool: gpg, Arguments: [-c, --symmetric]}
  - Command|re: 'vm process list.*vm process kill|vm process kill.*vm process list'
  - {Tool: [rm, shred], Arguments|re: '^/(boot|etc|home|usr|s?bin|lib(64)?|var|usr/s?bin|var/lib/mysql|etc/(ssl|systemd|init\.d|pam\.d))(/\*?)?$'}
  - {Tool: rm, Arguments: --no-preserve-root}
  - {Output: /proc/sysrq-trigger, Command|re: '^(echo|printf) [bcoei]$'}
  - {Tool: shred, Arguments|re: &system '^(/boot|/usr/s?bin|/s?bin|/etc/(systemd|init\.d)|(/usr)?/lib/systemd)/'}
  - {Tool: dd, Arguments: [if=/dev/zero, if=/dev/random, if=/dev/urandom], Output|re: '^(/boot/(vmlinuz|initr|grub)|(/usr)?/s?bin/|/etc/(passwd|shadow|fstab)$)'}
  - Command|re: '\b(echo|printf) [bcoei] \| (sudo )?tee /proc/sysrq-trigger'
  - {Tool: cat, Arguments: [/dev/zero, /dev/urandom], Output|re: *disk}
  - {Tools: find, Tool: [ccencrypt, mcrypt]}
  # A wiper deletes the files itself.
  - {EventID: [23, 26], TargetFilename|re: *system, Image|startswith: &stray [/tmp/, /var/tmp/, /dev/shm/, /home/]}
  - {event.action: file-deleted, file.path|re: *system, process.executable|startswith: *stray}
  - {Tool: [rm, shred], Arguments|re: '^/(etc/(systemd/system|ssl/certs|cron\.d)|(usr/)?lib/systemd(/system)?|var/spool/cron)/?$'}
  condition: destroyed
---
name: linux-base-extension-added
title: A file got a second extension
level: informational
logsource: {product: linux, category: file_write}
detection:
  renamed: {AddedExtension|re: '^\.[A-Za-z][\w.@\[\]-]*$'}
  kept: {AddedExtension: [.bak, .old, .orig, .gz, .tmp, .done, .dpkg-*, .rpmsave, .ucf-*, .distrib]}
  stray: {fengsui.process.run_by: stray_code}
  condition: renamed and (stray or not kept)
---
name: linux-files-renamed
title: One program gave many files a new extension
title_zh: 同一程序批量给文件追加扩展名
description: Ransomware marks each file that it has encrypted like this.
description_zh: 勒索软件加密文件后会这样批量改名。
level: critical
proves: ransomware victim:suspicious
tags: [attack.t1486]
correlation:
  type: value_count
  rules: [linux-base-extension-added]
  group-by: [fengsui.chain, AddedExtension]
  timespan: 2m
  condition: {field: Path, gte: 30}
---
name: linux-backups-removed
title: Backups were deleted on a Linux machine
title_zh: Linux 主机上的备份被删除
description: The command removes a whole folder of backups, or all snapshots. Ransomware does so before it encrypts.
description_zh: 命令删除了整个备份目录或全部快照，勒索软件在加密前常这样做。
level: medium
proves: ransomware victim:suspicious
tags: [attack.t1490]
logsource: {product: linux, category: command}
detection:
  removed:
  - {Tool: [rm, shred], Arguments: -r, Arguments|re: '^(/[\w.-]+){0,2}/(backups?|bak)(/\*?)?$'}
  - {Tool: restic, Arguments|all: [forget, --unsafe-allow-remove-all]}
  - {Tool: zfs, Arguments|all: [destroy, '*@%']}
  temporary: {Command|re: '^\S+( -\S+| (/var)?/tmp/\S+)+$'}
  condition: removed and not temporary
