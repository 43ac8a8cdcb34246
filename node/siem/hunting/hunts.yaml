# The ready hunts. A hunt's query is appended to the query of its data, and looks back one day unless it says otherwise.
# A name in braces stands for a filter below, or for the query of a kind of data.
#
# Queries use only statistics that merge over a subtree. "_time:offset 1d" means "before the last day of the time range".
# derived_from names the field that contains a value which a pipe has extracted.
# fold names the fields whose paths are counted without letter case, profile and version; see fold.go.

filters:
  # network.direction is known only for zones and for public addresses of the home network, so private addresses count as inside too.
  outbound: >-
    (network.direction:=outbound or source.ip:~`^(10|192\.168|172\.(1[6-9]|2\d|3[01]))\.|^f[cd]`) !network.direction:=internal
    !destination.ip:~`^(10|127|169\.254|192\.168|172\.(1[6-9]|2\d|3[01])|22[4-9]|2[3-5]\d)\.|^f[c-f]`
  inbound: >-
    (network.direction:=inbound or destination.ip:~`^(10|192\.168|172\.(1[6-9]|2\d|3[01]))\.|^f[cd]`) !network.direction:=internal
    !source.ip:~`^(10|127|169\.254|192\.168|172\.(1[6-9]|2\d|3[01]))\.|^f[c-f]`
  internal: >-
    (network.direction:=internal or
    source.ip:~`^(10|192\.168|172\.(1[6-9]|2\d|3[01]))\.|^f[cd]` destination.ip:~`^(10|192\.168|172\.(1[6-9]|2\d|3[01]))\.|^f[cd]`)
  # A session, as opposed to a probe that got a reset or a banner.
  admin_session: destination.port:in(22, 23, 3389, 5900, 5985, 5986) destination.packets:>5
  # Windows also logs in its computers, services and window managers, and records every ticket and logoff.
  person_login: >-
    event.outcome:=success user.name:* !user.name:~`\$$|^(SYSTEM|LOCAL SERVICE|NETWORK SERVICE|ANONYMOUS LOGON|(DWM|UMFD)-\d+)$`
    !event.code:=4769
  shell: process.executable:~`(?i)[\\/]((cmd|powershell|pwsh|wscript|cscript|mshta)\.exe|(ba|da)?sh)$`
  windows_processes: event.category:=process winlog.event_id:in(1, 4688)

labels:
  count: {zh: 次数, en: Count}
  count_uniq: {zh: 去重计数, en: Distinct count}
  sum: {zh: 总和, en: Sum}
  avg: {zh: 平均值, en: Average}
  max: {zh: 最大值, en: Maximum}
  accounts: {zh: 账号数, en: Accounts}
  admin_sessions: {zh: 远程管理会话数, en: Remote sessions}
  admin_sources: {zh: 远程管理来源, en: Administered from}
  connections: {zh: 连接数, en: Connections}
  destinations: {zh: 目的地址数, en: Destinations}
  earlier: {zh: 此前次数, en: Earlier}
  failures: {zh: 失败次数, en: Failures}
  first_seen: {zh: 首次出现, en: First seen}
  hosts: {zh: 主机数, en: Hosts}
  last_seen: {zh: 最近出现, en: Last seen}
  logins: {zh: 登录次数, en: Logins}
  longest: {zh: 最长持续时间, en: Longest}
  names: {zh: 域名数, en: Names}
  parent_domain: {zh: 上级域名, en: Parent domain}
  paths: {zh: 路径数, en: Paths}
  programs: {zh: 程序数, en: Programs}
  queries: {zh: 查询次数, en: Queries}
  received: {zh: 接收量, en: Received}
  requests: {zh: 请求数, en: Requests}
  runs: {zh: 运行次数, en: Runs}
  sent: {zh: 发送量, en: Sent}
  sources: {zh: 来源地址数, en: Sources}
  successes: {zh: 成功次数, en: Successes}
  times: {zh: 次数, en: Times}
  winlog.event_data.ServiceName: {zh: 服务名称, en: Service}
  winlog.event_data.ImagePath: {zh: 服务程序（系统日志）, en: Program (System log)}
  winlog.event_data.ServiceFileName: {zh: 服务程序（安全日志）, en: Program (Security log)}
  winlog.event_data.TaskName: {zh: 任务名称, en: Task}

data:
- id: processes
  title: {zh: 进程启动日志, en: Process starts}
  source:
    zh: 需要接入 Windows 进程创建审核（事件 4688，含命令行）、Sysmon 或 Linux 审计日志。
    en: Collect Windows process auditing (event 4688, with command lines), Sysmon or the Linux audit log.
  store: logs
  expr: event.category:=process process.executable:* !winlog.event_id:in(5, 8, 10, 25, 4689)
- id: windows
  title: {zh: Windows 事件日志, en: Windows event logs}
  source:
    zh: 需要接入 Windows 安全日志和系统日志，并开启账号管理和计划任务的审核。
    en: Collect the Windows Security and System logs, with auditing of account management and scheduled tasks.
  store: logs
  expr: winlog.channel:in(Security, System)
- id: logins
  title: {zh: 登录日志, en: Login logs}
  source:
    zh: 需要接入服务器、域控制器、VPN 或堡垒机的登录日志。
    en: Collect the login logs of servers, domain controllers, VPNs or bastion hosts.
  store: logs
  expr: event.category:=authentication
- id: flows
  title: {zh: 网络会话, en: Network flows}
  source:
    zh: 需要采集镜像流量。主机之间的访问只有经过镜像口才能看到。
    en: Capture mirrored traffic. Traffic between hosts is seen only if it passes the mirror port.
  store: events
  expr: event.dataset:=flow
- id: dns
  title: {zh: DNS 流量, en: DNS traffic}
  source:
    zh: 需要采集主机与 DNS 服务器之间的镜像流量。
    en: Capture the traffic between hosts and their DNS servers.
  store: events
  expr: event.dataset:=dns
- id: http
  title: {zh: HTTP 流量, en: HTTP traffic}
  source:
    zh: 需要采集未加密的 HTTP 镜像流量。
    en: Capture unencrypted HTTP traffic.
  store: events
  expr: event.dataset:=http
- id: tls
  title: {zh: TLS 握手, en: TLS handshakes}
  source:
    zh: 需要采集网络出口的镜像流量，无需解密。
    en: Capture the traffic at the network's exit. It need not be decrypted.
  store: events
  expr: event.dataset:=tls

hunts:
- id: rare-programs
  title: {zh: 罕见程序, en: Rare programs}
  data: processes
  technique: T1204.002
  days: 7
  fold: [process.executable]
  query: >-
    | stats by (process.executable) count_uniq(host.name) hosts, count() runs, min(_time) first_seen
    | filter hosts:<=2 | sort by (hosts, runs)
  purpose:
    zh: 查找只在一两台主机上运行过的程序。单位统一安装的软件到处都有，攻击者带入的工具通常只出现在少数主机上。
    en: Finds programs that ran on only one or two hosts. Standard software runs everywhere, and an intruder's tools do not.
  reading:
    zh: 最罕见的排在最前。重点看用户目录下的程序、随机文件名，以及名称像系统程序但目录不对的程序。
    en: The rarest come first. Look for user folders, random names, and system names in the wrong folder.
  harmless:
    zh: 安装和升级程序、个别岗位的专用软件。接入的主机很少时，多数程序都会显得罕见。
    en: Installers, updaters and software for one job. If few hosts send logs, most programs look rare.

- id: rare-parent-child
  title: {zh: 罕见的父子进程, en: Rare parent and child processes}
  data: processes
  technique: T1059
  days: 7
  fold: [process.parent.executable, process.executable]
  query: >-
    process.parent.executable:*
    | stats by (process.parent.executable, process.executable) count_uniq(host.name) hosts, count() runs
    | filter hosts:<=2 runs:<=5 | sort by (runs, hosts)
  purpose:
    zh: 查找最多在两台主机上出现、总共不超过 5 次的父子进程组合。攻击者常借用系统自带的程序，但启动方式与平时不同。
    en: Finds pairs of parent and child seen at most 5 times, on at most two hosts. Intruders use ordinary programs, but start them in unusual ways.
  reading:
    zh: 判断父进程是否有理由启动该程序，再打开这一行核对命令行和账号。
    en: Ask whether the parent has a reason to start the child. Then open the row and check the command line and the account.
  harmless:
    zh: 软件安装、系统更新和管理员的临时操作。
    en: Installations, system updates and one-off work by administrators.

- id: temporary-folders
  title: {zh: 从临时目录运行的程序, en: Programs run from temporary folders}
  data: processes
  technique: T1204.002
  days: 7
  fold: [process.executable]
  query: >-
    process.executable:~`(?i)\\(temp|tmp|users\\public|\$recycle\.bin)\\|^/(tmp|var/tmp|dev/shm)/`
    | stats by (process.executable, host.name) count() runs, min(_time) first_seen | sort by (first_seen desc)
  purpose:
    zh: 查找从临时目录、公用目录或回收站启动的程序。这些目录无需特权即可写入，恶意程序常在此落地。
    en: Finds programs started from temporary folders, the public folder or the recycle bin. Malware lands there because writing needs no privilege.
  reading:
    zh: 最新出现的排在最前。反复运行，或由办公软件、浏览器启动的程序应优先核查。
    en: The newest come first. Check first those that run repeatedly, or were started by an office program or a browser.
  harmless:
    zh: 安装包解压后运行的程序，以及直接在压缩包中打开的程序。
    en: Unpacked installers, and programs opened straight from an archive.

- id: encoded-powershell
  title: {zh: 经编码的 PowerShell 命令, en: Encoded PowerShell}
  data: processes
  technique: T1059.001
  days: 7
  query: >-
    process.command_line:~`(?i)(powershell|pwsh).*(\s[-/](ec|e|en[a-z]*)\s+["']?[a-z0-9+/]{16}|frombase64string)`
    | stats by (host.name, process.parent.executable, user.name) count() runs, max(_time) last_seen | sort by (runs)
  purpose:
    zh: 查找以 Base64 传入命令的 PowerShell。攻击者用编码隐藏下载和执行的内容。日志须包含命令行。
    en: Finds PowerShell that gets its command in Base64, which intruders use to hide what they download and run. The logs must include command lines.
  reading:
    zh: 打开这一行，解码命令行，查看其中是否有网址、下载或内存加载的操作。
    en: Open the row and decode the command line. Look for addresses, downloads and code that is loaded into memory.
  harmless:
    zh: 终端管理、监控和自动化运维工具，其父进程固定，且出现在大量主机上。
    en: Management, monitoring and automation tools. They have the same parent on many hosts.

- id: shells-from-applications
  title: {zh: 办公软件或服务程序启动命令行, en: Shells started by office or server programs}
  data: processes
  technique: T1059
  days: 7
  query: >-
    {shell}
    process.parent.executable:~`(?i)[\\/](winword|excel|powerpnt|outlook|wps|et|wpp|w3wp|sqlservr|httpd|nginx|php-cgi|php-fpm|tomcat\d*|java)(\.exe)?$`
    | stats by (host.name, process.parent.executable, process.executable) count() runs, max(_time) last_seen | sort by (runs)
  purpose:
    zh: 查找由办公软件、网站或数据库服务启动的命令行和脚本程序。恶意文档和网页后门都会留下这种痕迹。
    en: Finds shells and script hosts started by office programs, web servers or databases. Malicious documents and web shells leave this trace.
  reading:
    zh: 打开这一行查看命令行。查询账号、探测网络或下载文件的命令应立即核查。
    en: Open the row and read the command lines. Commands that list accounts, probe the network or download files need attention at once.
  harmless:
    zh: 业务系统定时调用的脚本和办公插件，每次执行的命令基本相同。
    en: Scripts that an application calls on a schedule, and office add-ins. Their commands hardly vary.

- id: discovery-commands
  title: {zh: 集中执行信息收集命令, en: Many discovery commands on one host}
  data: processes
  technique: T1082
  fold: [process.executable]
  query: >-
    process.executable:~`(?i)\\(whoami|systeminfo|ipconfig|net|nltest|netstat|tasklist|quser|arp|route|dsquery)\.exe$`
    | stats by (host.name, user.name) count_uniq(process.executable) programs, count() runs, min(_time) first_seen, max(_time) last_seen
    | filter programs:>=4 | sort by (programs desc)
  purpose:
    zh: 查找在一台 Windows 主机上运行了至少 4 种信息收集命令的账号。攻击者进入主机后，通常先查看账号、网络和域。
    en: Finds accounts that ran at least 4 different discovery commands on one Windows host. Intruders first look at accounts, the network and the domain.
  reading:
    zh: 首次和最近出现的时间只差几分钟，且账号不属于管理员时，最为可疑。
    en: It is most suspicious if the first and the last are minutes apart, and the account is not an administrator's.
  harmless:
    zh: 管理员排查故障、登录脚本和资产清点工具。
    en: Troubleshooting, login scripts and inventory tools.

- id: new-services
  title: {zh: 新安装的服务, en: New services}
  data: windows
  technique: T1543.003
  days: 7
  fold: [winlog.event_data.ImagePath, winlog.event_data.ServiceFileName]
  query: >-
    winlog.event_id:in(7045, 4697)
    | stats by (winlog.event_data.ServiceName, winlog.event_data.ImagePath, winlog.event_data.ServiceFileName)
    count_uniq(host.name) hosts, min(_time) first_seen | sort by (hosts, first_seen desc)
  purpose:
    zh: 列出新安装的 Windows 服务。攻击者通过服务长期驻留，或在其他主机上远程执行命令。
    en: Lists the Windows services that were installed. Intruders use services to stay on a host, and to run commands on others.
  reading:
    zh: 涉及主机最少的排在最前。重点看随机的服务名称，以及指向命令行或临时目录的服务程序。
    en: Those on the fewest hosts come first. Look for random names, and for programs that are a shell or lie in a temporary folder.
  harmless:
    zh: 驱动程序、杀毒软件和浏览器的更新。
    en: Updates of drivers, antivirus software and browsers.

- id: new-tasks
  title: {zh: 新建的计划任务, en: New scheduled tasks}
  data: windows
  technique: T1053.005
  days: 7
  fold: [winlog.event_data.TaskName]
  query: >-
    winlog.event_id:=4698
    | stats by (winlog.event_data.TaskName, user.name) count_uniq(host.name) hosts, min(_time) first_seen | sort by (hosts, first_seen desc)
  purpose:
    zh: 列出新建的计划任务。计划任务能让恶意程序在重启后继续运行。主机须开启“审核其他对象访问事件”。
    en: Lists the scheduled tasks that were created. A task restarts malware after a reboot. Hosts must audit "Other Object Access Events".
  reading:
    zh: 打开这一行查看任务执行的命令。由普通账号创建、名称模仿系统任务的应优先核查。
    en: Open the row to see what the task runs. Check first those that an ordinary account created under a name like the system's.
  harmless:
    zh: 软件的自动更新任务和组策略下发的任务。
    en: Software updaters, and tasks from group policy.

- id: account-changes
  title: {zh: 新建账号和加入用户组, en: New accounts and group members}
  data: windows
  technique: T1136
  days: 7
  query: >-
    winlog.event_id:in(4720, 4728, 4732, 4756)
    | stats by (host.name, user.name, user.target.name, group.name) count() times, max(_time) last_seen | sort by (last_seen desc)
  purpose:
    zh: 列出新建的账号和新增的用户组成员。攻击者常给自己留一个管理员账号。
    en: Lists new accounts and new members of groups. Intruders often leave themselves an administrator's account.
  reading:
    zh: 与变更记录逐条核对。重点看加入管理员组的账号，以及名称以 $ 结尾的隐藏账号。
    en: Compare each with your change records. Look for additions to administrators' groups, and for hidden accounts that end in $.
  harmless:
    zh: 人员入职、岗位调整和软件安装时创建的服务账号。
    en: New staff, changes of role, and service accounts that installers create.

- id: cleared-logs
  title: {zh: 事件日志被清除, en: Cleared event logs}
  data: windows
  technique: T1070.001
  days: 30
  query: >-
    event.action:=log-cleared | stats by (host.name, user.name) count() times, max(_time) last_seen | sort by (last_seen desc)
  purpose:
    zh: 查找清除过 Windows 事件日志的主机。日常工作很少需要清除日志，攻击者则借此掩盖痕迹。
    en: Finds hosts whose Windows event logs were cleared. Daily work seldom needs that, but intruders do it to hide their traces.
  reading:
    zh: 向账号的使用人核实，并检索该主机此前一小时的日志，平台已接收的日志不受清除影响。
    en: Ask the account's owner, and search the host's logs of the hour before. Those that were already collected are still here.
  harmless:
    zh: 制作系统镜像和运行清理工具。
    en: Preparing a system image, and clean-up tools.

- id: night-logins
  title: {zh: 夜间登录, en: Logins at night}
  data: logins
  technique: T1078
  days: 7
  query: >-
    {person_login} _time:day_range[00:00, 06:00) offset 8h
    | stats by (user.name, source.ip, host.name) count() logins, max(_time) last_seen | sort by (logins)
  purpose:
    zh: 查找北京时间 0 时至 6 时的成功登录。被盗用的账号常在无人值守时使用。
    en: Finds successful logins between midnight and 06:00 Beijing time. Stolen accounts are often used when nobody is watching.
  reading:
    zh: 次数最少的排在最前。对照值班表，并向账号的使用人核实。
    en: The least frequent come first. Compare them with the duty roster, and ask the account's owner.
  harmless:
    zh: 值班人员、夜间维护，以及每晚定时运行的备份和监控账号。
    en: Staff on duty, night maintenance, and backup or monitoring accounts that log in every night.

- id: account-many-addresses
  title: {zh: 同一账号从多个地址登录, en: One account from many addresses}
  data: logins
  technique: T1078
  query: >-
    {person_login} source.ip:*
    | stats by (user.name) count_uniq(source.ip) sources, count_uniq(host.name) hosts, count() logins
    | filter sources:>=5 | sort by (sources desc)
  purpose:
    zh: 查找从至少 5 个地址成功登录的账号。一个人通常只用一两台设备，地址过多说明账号可能被共用或盗用。
    en: Finds accounts that logged in from at least 5 addresses. A person uses one or two devices, so more suggest a shared or stolen account.
  reading:
    zh: 打开这一行，查看这些地址是否属于不同的单位或地区，登录时间是否重叠。
    en: Open the row. See whether the addresses belong to different units or regions, and whether the logins overlap.
  harmless:
    zh: 服务账号、使用移动网络的人员，以及不同主机上同名的本地账号。
    en: Service accounts, people on mobile networks, and local accounts with the same name on different hosts.

- id: failed-logins
  title: {zh: 登录失败较多的来源, en: Failed logins by source}
  data: logins
  technique: T1110
  query: >-
    source.ip:*
    | stats by (source.ip) count() if (event.outcome:=failure) failures, count() if (event.outcome:=success) successes, count_uniq(user.name) accounts
    | filter failures:>=10 | sort by (failures desc)
  purpose:
    zh: 查找登录失败至少 10 次的来源地址，包括因速度很慢而未触发告警的口令猜测。
    en: Finds addresses with at least 10 failed logins, including password guessing that is too slow to raise an alert.
  reading:
    zh: 既有失败又有成功的来源最紧急，口令可能已被猜中。来源是内部地址时，该主机本身可能已失陷。
    en: A source that also has successes is the most urgent, since it may have guessed a password. An inside source may itself be compromised.
  harmless:
    zh: 修改口令后仍使用旧口令的程序，以及经授权的漏洞扫描。
    en: Programs that still use an old password, and authorised scans.

- id: password-spraying
  title: {zh: 同一来源尝试多个账号, en: One source tries many accounts}
  data: logins
  technique: T1110.003
  days: 7
  query: >-
    event.outcome:=failure source.ip:*
    | stats by (source.ip) count_uniq(user.name) accounts, count() failures, max(_time) last_seen
    | filter accounts:>=8 | sort by (accounts desc)
  purpose:
    zh: 查找在至少 8 个账号上登录失败的来源。攻击者对每个账号只试少数常见口令，以避开账号锁定。
    en: Finds sources that failed with at least 8 accounts. Trying a few common passwords on each account avoids lockouts.
  reading:
    zh: 失败次数与账号数接近是典型特征。再检索该来源是否有成功的登录。
    en: About as many failures as accounts is the typical sign. Then search for successful logins from that source.
  harmless:
    zh: 多人共用的出口地址、代理、堡垒机和邮件网关。
    en: Addresses that many people share, such as proxies, bastion hosts and mail gateways.

- id: new-login-sources
  title: {zh: 账号从新地址登录, en: Logins from a new address}
  data: logins
  technique: T1078
  days: 7
  query: >-
    {person_login} source.ip:*
    | stats by (user.name, source.ip) count() logins, min(_time) first_seen, count() if (_time:offset 1d) earlier
    | filter earlier:=0 | sort by (first_seen desc) | fields user.name, source.ip, logins, first_seen
  purpose:
    zh: 查找在时间范围的最后一天才首次出现的账号与来源地址组合。被盗用的账号通常从使用人没用过的设备登录。
    en: Finds pairs of account and address first seen on the last day of the time range. A stolen account is used from a device that its owner never used.
  reading:
    zh: 先看管理员账号和外部地址。同一个新地址登录了多个账号时尤其可疑。
    en: Begin with administrators and outside addresses. One new address with several accounts is especially suspicious.
  harmless:
    zh: 更换电脑、动态分配的地址、出差或休假归来。
    en: A new computer, a dynamic address, travel, or a return from leave.

- id: new-destinations
  title: {zh: 新出现的外部目的地址, en: New outside destinations}
  data: flows
  technique: T1071
  days: 7
  query: >-
    {outbound}
    | stats by (destination.ip) count() connections, count_uniq(source.ip) sources, sum(source.bytes) sent, min(_time) first_seen,
    count() if (_time:offset 1d) earlier
    | filter earlier:=0 | sort by (connections desc) | fields destination.ip, connections, sources, sent, first_seen
  purpose:
    zh: 查找在时间范围的最后一天才首次被访问的外部地址。新植入的木马会连接此前无人访问过的服务器。
    en: Finds outside addresses first contacted on the last day of the time range. New malware calls a server that nobody has contacted before.
  reading:
    zh: 只有一台主机访问、连接数却很多的地址最值得核查。
    en: An address with many connections from a single host deserves the first look.
  harmless:
    zh: 内容分发网络和云服务经常更换地址，通常有多台主机同时访问。
    en: Content delivery networks and cloud services change addresses often. Several hosts usually contact them.

- id: long-connections
  title: {zh: 长时间的外连, en: Long connections}
  data: flows
  technique: T1572
  days: 7
  query: >-
    {outbound} event.duration:>=1h
    | stats by (source.ip, destination.ip, destination.port) max(event.duration) longest, count() connections, sum(source.bytes) sent
    | sort by (longest desc)
  purpose:
    zh: 查找持续至少 1 小时的对外连接。远程控制和隧道需要一直保持连接。连接结束后才会出现在结果中。
    en: Finds outbound connections that lasted at least an hour, as those of remote control and tunnels do. A connection appears once it has ended.
  reading:
    zh: 重点看服务器主动发起的连接，以及没有其他主机访问的目的地址。
    en: Look for connections that servers opened, and for destinations that no other host uses.
  harmless:
    zh: 即时通信、视频会议、消息推送和 VPN。
    en: Messaging, video conferences, push services and VPNs.

- id: large-uploads
  title: {zh: 大量向外发送数据, en: Large uploads}
  data: flows
  technique: T1048
  query: >-
    {outbound}
    | stats by (source.ip, destination.ip) sum(source.bytes) sent, sum(destination.bytes) received, count() connections
    | filter sent:>=100MiB | sort by (sent desc)
  purpose:
    zh: 查找向同一外部地址累计发送至少 100 MB 的主机。分成多次的小量传输也会合并计算。
    en: Finds hosts that sent at least 100 MB to one outside address. Many small transfers are added up.
  reading:
    zh: 发送量远大于接收量才是上传。确认目的地址的归属，以及该主机是否存有敏感数据。
    en: It is an upload if far more was sent than received. Find out whose the destination is, and whether the host holds sensitive data.
  harmless:
    zh: 异地备份、向上级报送数据和视频会议。
    en: Off-site backups, data reported to a higher authority, and video conferences.

- id: rare-ports
  title: {zh: 罕见的外连端口, en: Rare outbound ports}
  data: flows
  technique: T1571
  days: 7
  query: >-
    {outbound} network.transport:=tcp destination.packets:>2 !destination.port:in(80, 443)
    | stats by (destination.port) count_uniq(source.ip) sources, count_uniq(destination.ip) destinations, count() connections
    | filter sources:<=2 | sort by (connections desc)
  purpose:
    zh: 查找只有一两台主机成功连接过的外部 TCP 端口。远程控制工具和矿池常使用非常规端口。
    en: Finds outside TCP ports that only one or two hosts have used. Remote control tools and mining pools often use unusual ports.
  reading:
    zh: 目的地址只有一个而连接数很多，说明有程序在定时外连。
    en: Many connections to a single destination mean that a program calls it regularly.
  harmless:
    zh: 使用自定义端口的业务系统、邮件客户端和被动模式的 FTP。
    en: Applications on their own ports, mail clients and passive FTP.

- id: workstation-administration
  title: {zh: 终端之间的远程管理, en: Remote administration between workstations}
  data: flows
  technique: T1021
  days: 7
  query: >-
    {internal} destination.packets:>5
    | stats by (destination.ip) count() if ({admin_session}) admin_sessions,
    uniq_values(source.ip) if ({admin_session}) admin_sources, count_uniq(source.ip) sources
    | filter admin_sessions:>0 sources:<=3 | sort by (admin_sessions)
  purpose:
    zh: 查找被其他内部主机通过 RDP、SSH、Telnet、VNC 或 WinRM 连接的终端，这是横向移动的常见方式。访问者不超过 3 个的主机视为终端。
    en: Finds workstations that another inside host reached by RDP, SSH, Telnet, VNC or WinRM, as in lateral movement. A host with at most 3 clients counts as a workstation.
  reading:
    zh: 核对远程管理来源。来源既不是堡垒机也不是管理员的电脑时，两端都应核查。
    en: Check where it was administered from. If that is neither a bastion host nor an administrator's computer, examine both ends.
  harmless:
    zh: 运维人员远程协助，以及访问者很少的服务器和网络设备。
    en: Remote support, and servers or network devices that have few clients.

- id: inbound-administration
  title: {zh: 来自外部的远程管理, en: Remote administration from outside}
  data: flows
  technique: T1133
  days: 7
  query: >-
    {inbound} {admin_session}
    | stats by (destination.ip, destination.port) count_uniq(source.ip) sources, count() connections, max(event.duration) longest
    | sort by (longest desc)
  purpose:
    zh: 查找接受过外部地址远程管理连接的内部主机。对外开放的管理端口是最常见的入侵途径之一。
    en: Finds inside hosts that accepted remote administration from outside addresses. An exposed management port is a common way in.
  reading:
    zh: 持续时间长说明很可能已登录成功；来源多而时间短说明正遭受口令猜测。
    en: A long connection probably logged in. Many sources with short connections are guessing passwords.
  harmless:
    zh: 经批准的厂商远程维护，以及使用公网地址但尚未划入安全区域的内部网络。
    en: Approved maintenance by vendors, and inside networks with public addresses that are in no zone yet.

- id: internal-sweeps
  title: {zh: 访问大量内部主机的同一端口, en: One port on many inside hosts}
  data: flows
  technique: T1046
  query: >-
    {internal}
    | stats by (source.ip, destination.port) count_uniq(destination.ip) destinations, count() connections
    | filter destinations:>=30 | sort by (destinations desc)
  purpose:
    zh: 查找访问了至少 30 台内部主机同一端口的来源，包括分散在全天的慢速扫描。
    en: Finds sources that contacted the same port on at least 30 inside hosts, including scans that are spread over the day.
  reading:
    zh: 普通终端访问大量主机的文件共享、远程桌面或数据库端口时，应立即核查。
    en: A workstation that tries file sharing, remote desktop or database ports on many hosts needs attention at once.
  harmless:
    zh: 监控系统、漏洞扫描器、补丁服务器和域控制器。
    en: Monitoring, vulnerability scanners, patch servers and domain controllers.

- id: long-dns-names
  title: {zh: 超长的子域名, en: Long DNS subdomains}
  data: dns
  technique: T1071.004
  query: >-
    dns.type:=query dns.question.name:~`[\w=+/-]{40}`
    | stats by (source.ip) count_uniq(dns.question.name) names, count() queries, max(_time) last_seen | sort by (names desc)
  purpose:
    zh: 查找所查域名中有一段长达 40 个字符以上的主机。DNS 隧道把数据编码在子域名中带出。
    en: Finds hosts that asked for names with a label of 40 characters or more. DNS tunnels carry data out in such labels.
  reading:
    zh: 域名数与查询次数接近，说明每次查询的内容都不同。打开这一行查看它们是否属于同一个上级域名。
    en: About as many names as queries means that each query differs. Open the row to see whether they share a parent domain.
  harmless:
    zh: 杀毒软件的云查询和云服务自动生成的名称。内部 DNS 服务器会代其他主机查询。
    en: Antivirus look-ups and generated names of cloud services. An inside DNS server asks on behalf of other hosts.

- id: many-subdomains
  title: {zh: 子域名数量异常多的域名, en: Domains with many subdomains}
  data: dns
  technique: T1071.004
  derived_from: {parent_domain: dns.question.name}
  query: >-
    dns.type:=query !dns.question.name:~`\.arpa$`
    | extract_regexp `(?P<parent_domain>[^.]+\.(?:(?:com|net|org|gov|edu|ac|co)\.[a-z]{2}|[^.]+))$` from dns.question.name
    | stats by (parent_domain) count_uniq(dns.question.name) names, count_uniq(source.ip) sources, count() queries
    | filter parent_domain:* names:>=100 | sort by (names desc)
  purpose:
    zh: 查找被查询过至少 100 个不同子域名的域名。DNS 隧道为避开缓存，每次都使用新的子域名。
    en: Finds domains under which at least 100 different names were asked for. A DNS tunnel uses a new name each time, to get past caches.
  reading:
    zh: 域名数很多而来源地址只有一两个时，最为可疑。
    en: Many names from only one or two sources are the most suspicious.
  harmless:
    zh: 内容分发网络、大型网站、杀毒软件和本单位自己的域名。
    en: Content delivery networks, large websites, antivirus services and your own domain.

- id: failed-lookups
  title: {zh: 查询大量不存在的域名, en: Many names that do not exist}
  data: dns
  technique: T1568.002
  query: >-
    dns.response_code:=NXDOMAIN !dns.question.name:~`\.arpa$`
    | stats by (source.ip) count_uniq(dns.question.name) names, count() queries | filter names:>=50 | sort by (names desc)
  purpose:
    zh: 查找查询过至少 50 个不存在域名的主机。有些木马会逐个尝试算法生成的域名，直到找到控制端。
    en: Finds hosts that asked for at least 50 names that do not exist. Some malware tries generated names until it finds its controller.
  reading:
    zh: 打开这一行查看域名是否为随机字符，再查找该主机解析成功的同类域名。
    en: Open the row to see whether the names are random. Then look for a similar name that the host did resolve.
  harmless:
    zh: 配置有误的域名后缀、浏览器的网络探测、邮件服务器和内部 DNS 服务器。
    en: A wrong search suffix, browsers that test the network, mail servers and inside DNS servers.

- id: rare-user-agents
  title: {zh: 罕见的 HTTP 客户端标识, en: Rare user agents}
  data: http
  technique: T1071.001
  days: 7
  query: >-
    {outbound} user_agent.original:*
    | stats by (user_agent.original) count_uniq(source.ip) sources, count() requests, count_uniq(destination.ip) destinations
    | filter sources:<=2 | sort by (sources, requests desc)
  purpose:
    zh: 查找对外访问中只有一两台主机使用的客户端标识。木马和脚本的标识通常与单位常用的浏览器不同。
    en: Finds user agents that only one or two hosts send to the outside. Malware and scripts seldom match the browsers in use.
  reading:
    zh: 重点看拼写错误、版本过旧的浏览器，以及只访问一个目的地址却请求很多的标识。
    en: Look for misspellings, very old browsers, and many requests to a single destination.
  harmless:
    zh: 软件更新程序、手机应用和刚升级的浏览器。
    en: Updaters, phone apps and a browser that was just upgraded.

- id: program-downloads
  title: {zh: 直接从 IP 地址下载程序, en: Programs downloaded from a bare address}
  data: http
  technique: T1105
  days: 7
  query: >-
    {outbound} url.domain:~`^[\d.]+(:\d+)?$|^\[` url.path:~`(?i)\.(exe|dll|scr|msi|ps1|bat|vbs|hta|sh|elf|jar)$` http.response.status_code:in(200, 206)
    | stats by (url.domain, url.path) count_uniq(source.ip) sources, count() requests, max(_time) last_seen | sort by (sources, last_seen desc)
  purpose:
    zh: 查找不经域名、直接从外部 IP 地址下载的程序和脚本。攻击者临时搭建的服务器往往没有域名。
    en: Finds programs and scripts fetched from an outside address without a domain name. An intruder's temporary server often has none.
  reading:
    zh: 打开这一行确认是哪台主机下载的，再检索它随后启动的程序和发起的连接。
    en: Open the row to see which host fetched it. Then search for the programs and connections that followed.
  harmless:
    zh: 部分软件的更新服务和运营商的下载缓存。
    en: Some update services, and download caches of network providers.

- id: rare-script-posts
  title: {zh: 只有个别来源提交数据的网页脚本, en: Web scripts that few clients post to}
  data: http
  technique: T1505.003
  days: 7
  query: >-
    http.request.method:=POST http.response.status_code:=200 url.path:~`(?i)\.(php|jspx?|aspx?|ashx|asmx)$`
    | stats by (destination.ip, url.path) count() requests, count_uniq(source.ip) sources, min(_time) first_seen
    | filter sources:<=2 requests:>=10 | sort by (requests desc)
  purpose:
    zh: 查找只有一两个来源、却成功提交了至少 10 次数据的网页脚本。正常页面有很多用户，网页后门只有攻击者使用。
    en: Finds scripts that got at least 10 successful posts from only one or two clients. Real pages have many users, and a web shell has one.
  reading:
    zh: 重点看上传目录或图片目录中的脚本，并请网站管理员确认该文件是否属于网站。
    en: Look for scripts in upload or image folders, and ask the site's administrator whether the file belongs there.
  harmless:
    zh: 管理后台和系统之间的接口。网站位于反向代理之后时，所有请求都来自同一地址。
    en: Administration pages and interfaces between systems. Behind a reverse proxy, all requests come from one address.

- id: path-guessing
  title: {zh: 请求大量不存在的网页, en: Many pages that do not exist}
  data: http
  technique: T1595.003
  query: >-
    http.response.status_code:=404
    | stats by (source.ip, destination.ip) count_uniq(url.path) paths, count() requests | filter paths:>=50 | sort by (paths desc)
  purpose:
    zh: 查找向同一服务器请求了至少 50 个不存在路径的来源。攻击者借此寻找管理后台、备份文件和已知漏洞。
    en: Finds clients that asked one server for at least 50 missing paths. Intruders search that way for administration pages, backups and known flaws.
  reading:
    zh: 再检索该来源得到成功响应的请求，那些就是它找到的内容。
    en: Then search for that client's successful requests. They show what it found.
  harmless:
    zh: 搜索引擎、网站监测和经授权的漏洞扫描。
    en: Search engines, website monitoring and authorised scans.

- id: rare-tls-fingerprints
  title: {zh: 罕见的 TLS 客户端指纹, en: Rare TLS fingerprints}
  data: tls
  technique: T1573
  days: 7
  query: >-
    {outbound} fengsui.tls.client.ja4:*
    | stats by (fengsui.tls.client.ja4) count_uniq(source.ip) sources, count() connections, count_uniq(destination.ip) destinations
    | filter sources:<=2 | sort by (sources, connections desc)
  purpose:
    zh: 查找对外连接中只有一两台主机使用的 JA4 指纹。指纹由发起连接的程序决定，不解密也能发现与众不同的程序。
    en: Finds JA4 fingerprints that only one or two hosts show to the outside. A fingerprint depends on the program, so it reveals an unusual one without decryption.
  reading:
    zh: 连接很多而目的地址只有一个的指纹应优先核查。打开这一行查看服务器名称和证书。
    en: Check first those with many connections to one destination. Open the row for the server's name and certificate.
  harmless:
    zh: 开发工具、打印机等设备和较旧的业务软件。
    en: Development tools, devices such as printers, and older applications.

- id: self-signed-certificates
  title: {zh: 使用自签名证书的外部服务器, en: Self-signed certificates}
  data: tls
  technique: T1587.003
  days: 7
  query: >-
    {outbound} tls.server.subject:* tls.server.subject:eq_field(tls.server.issuer)
    | stats by (destination.ip, tls.server.subject) count_uniq(source.ip) sources, count() connections | sort by (sources, connections desc)
  purpose:
    zh: 查找证书颁发者与使用者相同的外部服务器。远程控制工具常自行生成证书。TLS 1.3 的证书经过加密，无法看到。
    en: Finds outside servers whose certificate names itself as issuer, as those of remote control tools often do. TLS 1.3 hides certificates, so it is not covered.
  reading:
    zh: 重点看内容随机、使用默认值或冒用知名公司名称的证书。
    en: Look for subjects that are random, are left at their defaults, or imitate a well-known company.
  harmless:
    zh: VPN 网关、设备管理页面和测试系统。
    en: VPN gateways, management pages of devices, and test systems.

- id: tls-without-name
  title: {zh: 未带服务器名称的加密外连, en: TLS without a server name}
  data: tls
  technique: T1573
  query: >-
    {outbound} tls.client.ja3:* tls.client.server_name:""
    | stats by (source.ip, destination.ip, destination.port) count() connections, max(_time) last_seen | sort by (connections desc)
  purpose:
    zh: 查找握手时未给出服务器名称的对外连接。浏览器访问网站时都会给出名称，直接连接固定地址的木马则不会。
    en: Finds outbound handshakes that name no server. Browsers name the website, but malware that calls a fixed address does not.
  reading:
    zh: 同一主机反复连接同一地址时，应查明是哪个程序发起的。
    en: If a host calls one address again and again, find out which program does it.
  harmless:
    zh: VPN 客户端、即时通信软件和按地址配置的业务接口。
    en: VPN clients, messaging programs, and interfaces that are configured by address.
