name: windows-tunnel
title: A Windows machine started a tunnel or a port forward
title_zh: Windows 主机运行内网穿透或端口转发
description: frp, nps, lcx and the port proxy of netsh open inside services to other networks.
description_zh: frp、nps、lcx 或 netsh 端口转发会把内网服务暴露给其他网络。
advice: >-
  Ask whether an administrator did it on purpose. If not, isolate the machine, keep its processes, files and logs, find the way in, and reset the
  passwords that were used on it.
advice_zh: 核实是否为管理员的计划内操作。如不是，隔离主机，保留进程、文件和日志，查明入侵途径，并重置该主机上用过的口令。
level: high
proves: tunnel victim:suspicious
tags: [attack.t1572, attack.t1090]
logsource: {product: windows, category: activity}
detection:
  proxy: {Key|contains: \services\portproxy\\*\tcp\}
  netsh: {Tool: netsh, Command|re: '\b(p|po|por|port|portp[a-z]*) (a|ad|add|set) v'}
  tool:
  - {Tool: frpc, Arguments: [-c, tcp]}
  - {Tool: [ngrok, cpolar], Arguments: [tcp, http, start, authtoken]}
  - {Tool: natapp, Arguments: -authtoken}
  - {Tool: gost, Arguments: -l}
  - {Tool: iox, Arguments: [fwd, proxy]}
  - {Tool: cloudflared, Arguments: [tunnel, install]}
  - {Tool: [code, code-tunnel], Arguments: tunnel}
  - {Tool: devtunnel, Arguments: host}
  - Command|re: [' -slave \S+ \d+ \S+ \d+', ' -tran \d+ \S+ \d+$', ' -listen \d+ \d+$']
  - {Arguments: client, Arguments|re: '^r:((\d+:)?socks|\S*\d+:\S+:\d+)$'}
  - Arguments: [-s=rssocks, -s=rcsocks, -s=ssocksd, '-s=lcx_*']
  - Arguments|all: [-server, -vkey]
  - Arguments|all: [-connect, -ignore-cert]
  - {EventID: [1, 4688], Program: [frpc, ngrok, chisel, htran, lcx]}
  - {Tool|startswith: qemu-system, Arguments|contains: 'connect=', Arguments: -nographic}
  - {Arguments|all: [tunnel, --accept-server-license-terms]}
  - {Arguments|all: [tunnel, run, --token]}
  - {Tool: [3proxy, frps, wstunnel, rathole, iodine, pingtunnel, neoreg, suo5]}
  - {Tool: nc, Arguments|re: '^(-[knvu]*l[knvup]*|--listen)$'}
  - {Tool: chisel, Arguments: [client, server]}
  ssh:
  - {Tool: [ssh, plink], Arguments|re: '^-r=(\S+:)?\d+(:\S+:\d+)?$|^-l=\S*:(3389|445|5985)$'}
  - {Tool: [ssh, plink], CommandSource: [process, service, task, autorun], Arguments|all: [-n], Arguments|re: '^-d=(\S+:)?\d+$'}
  - {Tool: plink, Arguments: -pw, Arguments|re: '^-d=(\S+:)?\d+$'}
  condition: proxy or netsh or tool or ssh
---
name: windows-tunnel-service
title: A program looked up a public tunnel or Tor service
title_zh: 程序解析了公共内网穿透服务或 Tor 的域名
description: These services connect a machine to the outside past the firewall, and hide who is at the other end.
description_zh: 这类服务可以绕过边界防护把主机连到外部，并隐藏对端的身份。
level: medium
proves: none
tags: [attack.t1572, attack.t1090.003]
logsource: {product: windows, category: activity}
detection:
  service:
  - QueryName|endswith: &services [.ngrok.io, .ngrok.com, .ngrok-agent.com, .ngrok-free.app, .trycloudflare.com, .argotunnel.com, .devtunnels.ms,
      .cpolar.cn,
      .cpolar.top, .natapp.cn, .natappfree.cc, .natfrp.com, serveo.net, .localtunnel.me, .portmap.io, .ngrok.app, .loca.lt, .localto.net,
      .localtonet.com, .pinggy.io, .pagekite.me, .btunnel.co.in, .tunnels.api.visualstudio.com, .onion, .tor2web.org]
  - {DestinationHostname|endswith: *services}
  browser: {Image|endswith: [\chrome.exe, \msedge.exe, \firefox.exe, \iexplore.exe, \360se.exe, \360chrome.exe, \QQBrowser.exe]}
  dropped: {Image|contains: [\Users\Public\, \Temp\, \Downloads\, ':\ProgramData\']}
  sysmon: {EventID: [3, 22]}
  condition: sysmon and service and (dropped or not browser)
---
name: windows-anonymizer
title: Tor was started
title_zh: 运行了 Tor 匿名网络
description: Tor hides where traffic goes. Malware uses it to reach its controller, and government networks do not allow it.
description_zh: Tor 会隐藏流量去向，恶意程序用它连接控制端，政务网络也不允许使用。
level: medium
proves: none
tags: [attack.t1090.003]
logsource: {product: windows, category: activity}
detection:
  started:
  - {Activity: process_creation, Program: &tools [tor, obfs4proxy, lyrebird]}
  - {Tool: *tools}
  - {Activity: process_creation, ProgramPath|contains: \tor browser\}
  - {Tool: [curl, wget], Arguments|re: '\.onion([:/]|$)'}
  - {Tool: [curl, wget], Arguments|re: '(127\.0\.0\.1|localhost):9[01]50$', Command|contains: socks}
  condition: started
---
name: windows-reverse-shell
title: A Windows machine tied a shell to a network connection
title_zh: Windows 主机执行反弹 Shell 命令
description: The other end of the connection can now run any command.
description_zh: 连接的对端此后可以远程执行任意命令。
level: critical
proves: reverse_shell victim:suspicious
tags: [attack.t1059, attack.t1095]
logsource: {product: windows, category: command}
detection:
  shell:
  - {Arguments|re: '^--?(e|exec)=(\S*\\)?(cmd|powershell)(\.exe)?$', Command|re: ' \d{2,5}( |$)'}
  - Command|contains: ['exec:cmd', 'exec:powershell']
  - {Command|contains: [sockets.tcpclient, sockets.tcplistener], Command|re: 'getstream\(.{0,1000}(\biex\b|invoke-expression)'}
  condition: shell
---
name: windows-system-process-calls-out
title: A script host or a core process connected to the internet
title_zh: 脚本宿主或系统核心进程连接了互联网
description: These programs have little reason to reach outside addresses. A script or injected code may be talking to its controller.
description_zh: 这些程序很少需要访问外部地址，可能是脚本或被注入的代码在连接控制端。
level: medium
proves: none
tags: [attack.t1071, attack.t1055]
logsource: {product: windows, category: network_connection}
detection:
  outgoing: {Initiated: 'true', DestinationIp|contains: .}
  quiet:
  - {Image|endswith: [\winlogon.exe, \csrss.exe, \wininit.exe, \smss.exe, \dwm.exe, \userinit.exe, \wscript.exe, \cscript.exe, \wmic.exe, \gpupdate.exe]}
  - {Image|contains: [':\Users\Public\', ':\PerfLogs\', ':\Windows\Tasks\', \$Recycle.Bin\, ':\Windows\Fonts\']}
  web_user: {Image|endswith: [\powershell.exe, \pwsh.exe, \rundll32.exe, \dllhost.exe, \msbuild.exe, \explorer.exe, \lsass.exe, \werfault.exe]}
  usual_port: {DestinationPort: [21, 25, 53, 80, 88, 135, 389, 443, 445, 465, 587, 636, 3268, 5985, 5986, 9389]}
  dynamic_rpc: {DestinationPort|gte: 49152}
  # Government networks also use the blocks 2/8 and 59.192/10 inside.
  inside: {DestinationIp|cidr: [10.0.0.0/8, 172.16.0.0/12, 192.168.0.0/16, 127.0.0.0/8, 169.254.0.0/16, 100.64.0.0/10, 224.0.0.0/3, 2.0.0.0/8, 59.192.0.0/10]}
  condition: outgoing and (quiet or (web_user and not usual_port)) and not dynamic_rpc and not inside
---
name: windows-callback-domain
title: A command contacted a service that confirms blind attacks
title_zh: 命令访问了 DNSLog 等带外回连平台
description: Attackers make a server look up such a name to learn that their command ran, and to carry its output away.
description_zh: 攻击者让服务器解析这类域名，以确认命令已经执行，并带出执行结果。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1071.004, attack.t1048.003]
logsource: {product: windows, category: activity}
detection:
  callback:
  - CommandSource: [process, sql]
    Command|contains: [.dnslog., .ceye.io, .oast.pro, .oast.fun, .oast.live, .oast.site, .oast.online, .oast.me, .oastify.com, .burpcollaborator.net,
      .interact.sh, .eyes.sh, .requestrepo.com]
  - {EventID: 22, QueryName|endswith: [.dnslog.cn, .ceye.io, '.oast.*', .oastify.com, .burpcollaborator.net], Image|endswith: [\java.exe, \w3wp.exe,
      \php-cgi.exe, \sqlservr.exe, \ping.exe]}
  browser: {Program: [chrome, msedge, firefox, iexplore, 360se, 360chrome]}
  condition: callback and not browser
---
name: windows-remote-control
title: A remote-control program was started or installed
title_zh: 主机运行或安装了远程控制软件
description: Sunlogin, ToDesk, AnyDesk and their like let someone outside operate the machine, past the firewall.
description_zh: 向日葵、ToDesk、AnyDesk 等软件可以让外部人员绕过边界防护操作本机。
advice: >-
  Ask the user who is at the other end, and whether the tool is approved. If it is not, end the session, remove the tool, and check what was done
  through it.
advice_zh: 向使用人核实对端身份以及该软件是否经过批准。如未经批准，断开会话，卸载软件，并排查通过它进行的操作。
level: low
proves: none
tags: [attack.t1219]
logsource: {product: windows, category: activity}
detection:
  started:
    Activity: process_creation
    Program: [sunloginclient, awesun, todesk, todesk_lite, anydesk, rustdesk, teamviewer, gotohttp, raylink, asklink, ultraviewer_desktop, aa_v3, rutserv,
      rserver3, winvnc, tvnserver, meshagent, ateraagent, screenconnect.clientservice]
  # These programs start many copies of themselves.
  restarted: [{ParentProgram: services}, {ParentProgram|fieldref: Program}]
  installed:
    Activity: service_creation
    Command|contains: [sunlogin, awesun, todesk, anydesk, rustdesk, teamviewer, gotohttp, raylink, rutserv, rserver3, winvnc, tvnserver, meshagent, ateraagent,
      screenconnect, splashtop]
  condition: (started and not restarted) or installed
---
name: windows-remote-control-covert
title: A remote-control program was set up without the user
title_zh: 远程控制软件被静默部署
description: >-
  The program was installed silently, given a password by a command, or started by a server or from a hiding place. Intruders use it as a back door
  that antivirus accepts.
description_zh: 该软件被静默安装、通过命令设置口令，或由服务进程及隐蔽目录启动。入侵者把它当作不会被杀毒软件查杀的后门。
level: high
proves: backdoor victim:suspicious
tags: [attack.t1219]
logsource: {product: windows, category: activity}
detection:
  started: [{Activity: process_creation}, {CommandSource: process}]
  tool:
  - Command|re: '^\S*(sunlogin|awesun|todesk|anydesk|rustdesk|teamviewer|gotohttp|raylink|meshagent|rutserv)'
  - Product|contains: [Sunlogin, 向日葵, ToDesk, AnyDesk, RustDesk, GotoHTTP]
  covert:
  - Arguments: [--silent, --silent-install, --set-password, --password, --get-id, -silentinstall, -fullinstall]
  - {Command|endswith: ' /s', ParentProgram: [cmd, powershell, pwsh]}
  - Origin: [web_server, database, application, remote_execution]
  - ParentProgram: [wscript, mshta, rundll32]
  - Image|contains: [\Users\Public\, \PerfLogs\, \inetpub\, \wwwroot\, \webapps\]
  - {ParentKind: office}
  support_client: {Program: client32, Image|contains: [\AppData\, \ProgramData\, \Users\Public\]}
  condition: started and ((tool and covert) or support_client)
---
name: windows-remote-access-trojan
title: A known remote access trojan was started
title_zh: 运行了已知的远控木马
description: The program's version information names a product that is sold or shared for controlling other people's computers.
description_zh: 程序的版本信息表明它是用于控制他人电脑的远控软件。
level: high
proves: trojan victim:suspicious
tags: [attack.t1219]
logsource: {product: windows, category: activity}
detection:
  known:
  - {Activity: process_creation, Company|contains: BreakingSecurity}
  - Product|startswith: [Remcos, AsyncRAT, Quasar Client, njRAT, NanoCore, DarkComet, XWorm, DcRat, VenomRAT]
  - {Key|startswith: [hkcu\software\remcos, 'hkcu\software\rmc-??????\', hkcu\software\dc3_fexec, hkcu\software\netwire\, hkcu\software\xtremerat]}
  - {Activity: file_write, Path|endswith: [\remcos\logs.dat, \remcos.exe, '\dclogs\\*.dc']}
  condition: known
---
name: windows-silver-fox
title: A program behaves like the Silver Fox trojan
title_zh: 程序行为符合银狐木马的特征
description: >-
  Silver Fox arrives as a program named like a notice on tax, subsidies or staff. It keeps its modules in the registry, and cuts security software off
  from the network.
description_zh: 银狐木马常伪装成税务、补贴、人员名单等通知传播，把功能模块存放在注册表中，并切断安全软件的网络连接。
advice: >-
  Isolate the machine, and sign its user out of WeChat, DingTalk and online banking. Warn the user's contacts and the finance staff of false messages,
  and reinstall the machine.
advice_zh: 隔离主机，退出其上的微信、钉钉和网银登录；提醒联系人和财务人员防范冒名消息，并重装系统。
level: high
proves: trojan victim:suspicious
tags: [attack.t1204.002, attack.t1574.001, attack.t1112]
logsource: {product: windows, category: activity}
detection:
  lure:
    Activity: process_creation
    Program|contains: [名单, 稽查, 违纪, 违规, 补贴, 裁员, 处罚, 通报, 通知书, 工资表, 薪资调整, 对账单, 发票明细, 传票, 律师函]
    Image|contains: [\WeChat Files\, \xwechat_files\, \WXWork\, \Tencent Files\, \DingTalk\, \Downloads\, \Desktop\, \Temp\]
  # The console's own settings have names. The trojan's modules lie under numbers.
  modules:
  - Key|startswith: [hkcu\console\0\, hkcu\console\1\]
  - Key: [hkcu\console\ipdate*, hklm\software\ipdates_info]
  blocked:
    Arguments|contains: [360tray, 360safe, 360sd, zhudongfangyu, hipsdaemon, hipstray, qqpcrtp]
    Arguments: [action=block, -action=block]
  condition: lure or modules or blocked
---
name: windows-hosts-file
title: A script or a stray program changed the hosts file
title_zh: 脚本或异常程序修改了 hosts 文件
description: Entries in the hosts file can lead users to false sites, or keep security software from its updates.
description_zh: hosts 文件中的记录可以把用户引向假冒网站，或阻止安全软件更新。
advice: Ask the administrator for the approved change. If there is none, undo it, and find out from where the acting account logged in.
advice_zh: 向管理员核实是否有对应的变更审批。如没有，撤销该变更，并排查操作者账号的登录来源。
level: medium
proves: none
routine: setting
tags: [attack.t1565.001]
logsource: {product: windows, category: activity}
detection:
  file: {Activity: file_write, Path|endswith: \drivers\etc\hosts}
  writer: [{Program: [cmd, powershell, pwsh, wscript, cscript, mshta, rundll32, share]}, {ProgramPath|contains: [\users\, \programdata\, \temp\]}]
  command:
  - {Activity: command, Path|endswith: \drivers\etc\hosts}
  - {Key|endswith: \tcpip\parameters\databasepath, Value|contains: [\users\, \temp, \programdata]}
  condition: (file and writer) or command
---
name: windows-exfiltration-tool
title: A tool copied files to cloud storage
title_zh: 工具向云存储批量复制文件
description: Extortion gangs carry data away with tools such as rclone before they encrypt it.
description_zh: 勒索团伙常在加密之前用 rclone 等工具把数据传走。
advice: Find out which files went where, and whether that was approved. If not, block the destination, isolate the machine, and report the loss of data.
advice_zh: 查明传输的文件和去向，核实是否经过审批。如没有，封禁目的地址，隔离主机，并按数据泄露事件上报。
level: medium
proves: none
routine: setting
tags: [attack.t1567.002, attack.t1048]
logsource: {product: windows, category: command}
detection:
  tool:
  - Command|re: ['\brclone .{0,80}\b(copy|copyto|sync|move) .{1,200} [\w-]{2,}:', '\b(megacmd|megaclient put|mega-put|megatools put)\b', 'baidupcs\S* upload ']
  - Command|contains: [ossutil, coscli, obsutil, 'aws s3', azcopy]
    Command|re: ['(ossutil\d*|coscli|obsutil) (cp|sync) .{0,40}[a-z]:\\.{0,120} (oss|cos|obs)://', '\baws s3 (cp|sync) [a-z]:\\', 'azcopy (copy|sync) [a-z]:\\']
  - Command|contains|all: [' --transfers', ' --multi-thread-streams']
  - {Tool: rclone, Arguments: [mega, --no-check-certificate, --auto-confirm]}
  - {Tool: restic, Arguments: [backup, init], Arguments|re: '^(s3|rest):http://\d+\.\d+\.'}
  - {Tool: [scp, pscp], ArgumentFolder: [shared, windows_temp], Command|re: '\.(zip|7z|rar|cab|dmp|tar|t?gz|xz|bz2) \S+@\S+:'}
  scheduled: {Origin: [scheduler, management], Command|contains: [backup, 备份]}
  condition: tool and not scheduled
---
name: windows-file-uploaded
title: A command uploaded a file
title_zh: 命令向外上传了文件
description: The command sends a local file to a server outside the private address ranges.
description_zh: 命令把本地文件发送到了内网地址段以外的服务器。
level: medium
proves: none
routine: script
tags: [attack.t1048, attack.t1567]
logsource: {product: windows, category: command}
detection:
  upload:
  - {Tool: curl, Arguments: [-t, --upload-file]}
  - {Tool: curl, Arguments|re: '^(-f|--form|-d|--data-binary)=([\w\[\]]+=)?@'}
  - {Tool: [bitsadmin, certreq], Arguments: [-upload, -post]}
  - {Tool: start-bitstransfer, Arguments: -transfertype=upload}
  - {Tool: [invoke-webrequest, invoke-restmethod], Arguments: -infile}
  - Command|re: '\.uploadfile\((https?|ftp)://'
  - {Tool: wget, Arguments: [--post-file, --body-file]}
  - {Tool: [invoke-webrequest, invoke-restmethod], Arguments|all: [-method=post, -body], Tools: get-content, CommandSource: process}
  - {Tool: datasvcutil, Arguments: -uri}
  - {Tool: [curl, invoke-webrequest, invoke-restmethod], Arguments: [-d, -body], Tools: [whoami, systeminfo, tasklist, netstat, nltest],
      CommandSource: process}
  - {Tools: [invoke-webrequest, invoke-restmethod], Command|re: ' -body \((get-content|\[\S*file\]::readall)'}
  - {CommandSource: process, Command|re: '\.upload(string|data)\((https?|ftp)://\d+\.\d+\.'}
  address: {Command|contains: ['http://', 'https://', 'ftp://']}
  inside: {Command|re: '://((10|127|192\.168|172\.(1[6-9]|2\d|3[01]))\.|[\w-]+[:/]|[\w.-]+\.(gov\.cn|local)[:/])'}
  in_pings: {Command|contains|all: [networkinformation.ping, get-content, ' -readcount ', .send(]}
  condition: (upload and address and not inside) or in_pings
---
name: windows-script-calls-web-service
title: A script host or a stray program used a paste, chat, file drop or IP lookup service
title_zh: 脚本宿主或可疑程序访问了文本分享、聊天、文件中转或 IP 查询服务
description: Malware takes its orders from such public services and sends stolen data to them, because their names look harmless.
description_zh: 恶意程序利用此类公共服务接收指令、回传窃取的数据，因为其域名看起来无害。
advice: Check the program, its signature and the process that started it. If nobody can explain it, isolate the host and keep the file for analysis.
advice_zh: 核查该程序、其数字签名及启动它的进程。如无法说明来源，隔离主机并留存文件以供分析。
level: medium
proves: none
tags: [attack.t1102, attack.t1567]
logsource: {product: windows, category: activity}
detection:
  asked:
  - Image|contains: &scripts [\Users\Public\, \Windows\Tasks\, \PerfLogs\, \regasm.exe, \regsvcs.exe, \installutil.exe, \vbc.exe, \powershell.exe,
      \pwsh.exe,
      \wscript.exe, \cscript.exe, \mshta.exe, \rundll32.exe, \regsvr32.exe, \certutil.exe, \msbuild.exe]
    QueryName|endswith: &services [pastebin.com, paste.ee, hastebin.com, rentry.co, api.telegram.org, discord.com, discordapp.com, transfer.sh,
      gofile.io, catbox.moe,
      webhook.site, mega.nz, mega.co.nz, anonfiles.com, ufile.io, temp.sh, ghostbin.co, pipedream.net, .workers.dev, note.youdao.com]
  - {EventID: 3, Image|contains: *scripts, DestinationHostname|endswith: *services}
  - {EventID: 22, Image|contains: [':\Temp\', \Windows\Temp\, \Local\Temp\, \AppData\Roaming\, ':\ProgramData\'], QueryName: [api.telegram.org,
      pastebin.com, paste.ee, rentry.co]}
  # Trojans ask for the host's public address from inside the program in which they hide.
  address:
    EventID: 22
    QueryName|re|i: '(^|\.)(ipify\.org|(ip-api|icanhazip|wtfismyip|checkip\.amazonaws)\.com|ipinfo\.io|checkip\.dyndns\.org|ident\.me|ifconfig\.(me|co)|freegeoip\.app|(ipecho|myip\.ipip)\.net|cip\.cc)$'
    Image|contains: [\Users\Public\, ':\Temp\', \wermgr.exe, \rundll32.exe, \regsvr32.exe, \mshta.exe, \Microsoft.NET\]
  condition: asked or address
