name: windows-domain-discovery
title: A machine listed domain administrators or trusts
title_zh: 主机查询了域管理员或域信任关系
description: These are among the first things that an intruder asks in a domain.
description_zh: 入侵者进入域内主机后，通常先做这类查询。
advice: Ask the account's owner whether they did it. If not, isolate the machine, and find out what started the commands and what ran next.
advice_zh: 向账号使用人核实是否本人操作。如不是，隔离主机，查明命令由哪个进程启动、随后又执行了什么。
level: medium
proves: intrusion victim:suspicious
routine: setting
tags: [attack.t1087.002, attack.t1069.002, attack.t1482]
logsource: {product: windows, category: command}
detection:
  asked:
  - {Tool: net, Arguments: [group, groups], Command|re: '(domain|enterprise|schema) admins|domain (controllers|computers)|exchange trusted subsystem'}
  - {Tool: net, Arguments|startswith: -do, Command|re: ' localgroup (/\S+ )?administrators| user (/\S+ )?(administrator|krbtgt)( /\S+)?$'}
  - {Tool: net, Arguments|startswith: -do, Command|re: 'group (/\S+ )?(dnsadmins|(account|backup|server) operators)'}
  - {Tool: get-adgroup, Command|re: '(domain|enterprise|schema) admins', Arguments: [member, members, '\*']}
  - {Tool: get-adgroupmember, Command|re: '(domain|enterprise|schema) admins|administrators'}
  - {Tool: [get-adobject, dsquery], Command|contains: [trusteddomain, domain admins]}
  - {Tool: netdom, Arguments|all: [query, trust]}
  - {Tool: nltest, Arguments: [-domain_trusts, -trusted_domains, -all_trusts, -dclist]}
  - Command|contains: [.getalltrustrelationships(), get-adtrust -filter]
  changed: {Tool: net, Arguments|startswith: [-ad, -del]}
  condition: asked and not changed
---
name: windows-directory-recon-tool
title: A tool mapped the domain
title_zh: 主机运行域信息收集工具
description: BloodHound, PowerView, AdFind and their like collect accounts, sessions and permissions to find a way to a domain administrator.
description_zh: BloodHound、PowerView、AdFind 等工具收集账号、会话和权限，用于寻找通往域管理员的路径。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1087.002, attack.t1069.002, attack.t1482]
logsource: {product: windows, category: activity}
detection:
  command:
  - Command|contains: [invoke-bloodhound, invoke-adrecon, invoke-userhunter, invoke-sharefinder, invoke-aclscanner, invoke-enumeratelocaladmin,
      invoke-mapdomaintrust, find-localadminaccess, find-domainuserlocation, find-domainshare, find-interestingdomain, ldapdomaindump, ' find /vulnerable']
  - Command|re: '\bget-net(user|computer|group|groupmember|gpo|session|loggedon|localgroup|forest|domain|domaincontroller|domaintrust)( -|$| ?\|)'
  - Command|re: '\bget-domain(user|computer|group|groupmember|gpo|trust|objectacl|policy)( -|$| ?\|)'
  - Command|re: ' --?collectionmethods? '
  - Command|contains: [' -sc trustdmp', ' -sc dclist', ' -sc admincountdmp', ' -sc computers_pwdnotreqd', ' -f objectcategory=', ' -f (objectcategory=']
  - {Tool|startswith: adfind}
  - {Command|re: '\bget-(net|domain)(ou|site|subnet|fileserver|dfsshare|gpolocalgroup)( -|$| ?\|)', CommandSource: process}
  - {Arguments|re: '^-sc=(u:|c:|g:|adinfo|dcmodes|domainlist|gpodmp|oudmp|exchaddresses|computers_active)'}
  - {Arguments|all: [-default, -s=base], Arguments|contains: [lockout, pwd]}
  - {Arguments: [--bhdump, --certdump, --zipfilename, --nosavecache]}
  - {Tool: [get-netgpogroup, get-domainpolicydata, get-domainfileserver, get-domaindfsshare, get-domaingpolocalgroup,
      get-netou, get-netrdpsession, get-netlocalgroupmember, get-netfileserver]}
  program:
  - Program: &tools [sharphound, adfind, sharpview, rusthound, soaphound, snaffler, adrecon]
  - OriginalProgram: *tools
  - Tool: *tools
  output:
  - Path|endswith: _bloodhound.zip
  - Path|re: '\\\d{14}_computers\.json$'
  - {Path|endswith: .json, Path|re: '\\\d{14}_(gpos|ous|containers)\.json$'}
  # Administrators give their own functions these names too, in script files.
  typed: {Tool: [get-domainou, get-forestdomain, get-forestglobalcatalog], winlog.event_data.Path: null}
  condition: command or program or output or typed
---
name: windows-weak-account-search
title: The directory was searched for accounts that are easy to attack
title_zh: 在域中搜索易受攻击的账号
description: The query lists service accounts, administrators, or accounts with delegation or without pre-authentication. It precedes attacks on Kerberos.
description_zh: 查询列出了服务账号、管理员，或配置了委派、不要求预身份验证的账号，通常是 Kerberos 攻击的前奏。
level: medium
proves: none
routine: script
tags: [attack.t1087.002, attack.t1558.003]
logsource: {product: windows, category: activity}
detection:
  filter:
  - Command|contains: &filters ['serviceprincipalname=\*', admincount=1, '1.2.840.113556.1.4.803:=4194304', '1.2.840.113556.1.4.803:=524288',
      '1.2.840.113556.1.4.803:=16777216', 'msds-allowedtodelegateto=\*']
  - {EventID: 30, SearchFilter|contains: *filters}
  - {EventID: 1644, Data|contains: *filters}
  command:
  - {Tool: setspn, Arguments: -q, Arguments|contains: '\*'}
  - Command|re: ' -filter .{0,60}\b(serviceprincipalnames? -(ne|like)|(doesnotrequirepreauth|trustedfordelegation|trustedtoauthfordelegation|admincount) -eq)'
  - Command|re: 'useraccountcontrol -band (4194304|524288|16777216)|\$_\.(doesnotrequirepreauth|trustedfordelegation)'
  - {Tool: get-aduser, Arguments|all: ['-filter=\*', -properties=serviceprincipalname]}
  - {Command|re: 'get-aduser -filter \*.{0,80}where-object \{ ?\$_\.serviceprincipalnames?\b'}
  condition: filter or command
---
name: windows-directory-exported
title: The directory was exported
title_zh: 域目录数据被整体导出
description: The file lists the domain's accounts, groups and computers, often with passwords that were left in descriptions.
description_zh: 导出的文件列出了域内的账号、组和计算机，其中常有写在描述里的口令。
level: medium
proves: none
routine: setting
tags: [attack.t1087.002, attack.t1018]
logsource: {product: windows, category: command}
detection:
  exported:
  - {Tool: [csvde, ldifde], Arguments: -f}
  - {Tool|startswith: [adexplorer, adexp], Arguments: -snapshot}
  - {Tool: dsquery, Arguments|all: ['\*', -limit=0]}
  imported: {Arguments: -i}
  condition: exported and not imported
---
name: windows-admin-group-read
title: An account read the domain's administrators over SAMR
title_zh: 域管理员组或账号被远程查询
description: The domain controller saw an account open the administrators' group or account, as net group and enumeration tools do.
description_zh: 域控制器记录到有账号打开了域管理员组或内置管理员账号，net group 和枚举工具都会这样做。
advice: Find the account's logon with the same logon ID, and ask its owner. If it was not their doing, examine the machine from which it came.
advice_zh: 根据登录 ID 找到该账号的登录来源，并向使用人核实。如非本人操作，排查来源主机。
level: medium
proves: none
tags: [attack.t1069.002, attack.t1087.002]
logsource: {product: windows, service: security}
detection:
  opened: {EventID: 4661, ObjectType: [SAM_GROUP, SAM_USER], ObjectName|endswith: ['-500', '-502', '-512', '-518', '-519']}
  routine: [{SubjectUserName|endswith: $}, {SubjectUserSid: S-1-5-18}, {SubjectUserSid|fieldref: ObjectName}]
  condition: opened and not routine
---
name: windows-local-admins-read
title: The local administrators were listed from another machine
title_zh: 本地管理员组成员被远程枚举
description: Mapping tools ask every machine who its administrators are, to find where a stolen account is of use.
description_zh: 域信息收集工具会逐台查询本地管理员，以确定窃取的账号可以用在哪些主机上。
level: medium
proves: none
tags: [attack.t1069.001]
logsource: {product: windows, service: security}
detection:
  listed: {EventID: 4799, TargetSid: [S-1-5-32-544, S-1-5-32-562, S-1-5-32-580], CallerProcessId: ['0x0', '0'], SubjectUserSid|startswith: S-1-5-21-}
  machine: {SubjectUserName|endswith: $}
  condition: listed and not machine
---
name: windows-account-discovery
title: Accounts or groups were listed
title_zh: 主机查询了账号或组
description: Administrators do this daily. Among other findings on the same machine, it shows an intruder looking round.
description_zh: 这是管理员的日常操作；若同一主机上还有其他告警，则可能是入侵者在收集信息。
advice: No action is needed unless the machine has other alerts.
advice_zh: 该主机没有其他告警时无需处置。
level: low
proves: none
tags: [attack.t1087, attack.t1069]
logsource: {product: windows, category: command}
detection:
  listed:
  - Command|contains: [net user, net1 user, net group, net1 group, localgroup]
    Command|re: '\bnet1? (users?|groups?|localgroup)( [^ /]+)?( /do\w*)?$'
  - Command|re: 'wmic (useraccount|group) '
  - Command|contains: [dsquery user, dsquery group, dsquery computer, 'get-aduser -filter \*', 'get-adgroup -filter \*', 'get-adcomputer -filter \*',
      get-localgroupmember -, get-localgroupmember administrators, cmdkey /list]
  - {Tool: [get-localuser, get-localgroup], CommandSource: process}
  - {Tool: [get-wmiobject, get-ciminstance], Arguments: [win32_useraccount, win32_group], CommandSource: process}
  # Agents check the baseline every day, and net1 repeats the command of net.
  routine: [{ParentImage|contains: ':\Program Files', User|endswith: \SYSTEM}, {ParentImage|endswith: ':\Windows\System32\net.exe'}]
  condition: listed and not routine
---
name: windows-share-discovery
title: Shares or sessions were listed
title_zh: 主机查询了共享或登录会话
description: Administrators do this daily. An intruder does it to find data, and machines on which administrators are logged in.
description_zh: 这是管理员的日常操作；入侵者则借此寻找数据，以及有管理员登录的主机。
level: low
proves: none
tags: [attack.t1135, attack.t1049, attack.t1033]
logsource: {product: windows, category: command}
detection:
  listed:
  - Command|contains: [net view, net1 view, net share, net1 share, net session, net1 session]
    Command|re: '\bnet1? (view\b|(share|sessions?)$)'
  - Command|startswith: [quser, qwinsta, query user, query session]
  - Command|contains: [wmic share get, wmic share list]
  - Command: [get-smbshare, get-smbsession]
  # Agents check the baseline every day, and net1 repeats the command of net.
  routine: [{ParentImage|contains: ':\Program Files', User|endswith: \SYSTEM}, {ParentImage|endswith: ':\Windows\System32\net.exe'}]
  condition: listed and not routine
---
name: windows-policy-discovery
title: Password, audit or group policies were listed
title_zh: 主机查询了口令、审核或组策略
description: Administrators do this daily. An intruder does it to learn how many guesses an account allows, and what is logged.
description_zh: 这是管理员的日常操作；入侵者则借此了解账号允许猜错几次、哪些操作会被记录。
level: low
proves: none
tags: [attack.t1201, attack.t1615]
logsource: {product: windows, category: command}
detection:
  listed:
  - Command|re: '\bnet1? accounts( /do\w*)?$'
  - Command|startswith: [auditpol /get, gpresult /, get-addefaultdomainpasswordpolicy, get-gpo -all, get-gporeport -all]
  # Agents check the baseline every day, and net1 repeats the command of net.
  routine: [{ParentImage|contains: ':\Program Files', User|endswith: \SYSTEM}, {ParentImage|endswith: ':\Windows\System32\net.exe'}]
  condition: listed and not routine
---
name: windows-security-software-discovery
title: A command looked for security software
title_zh: 主机查询了已安装的安全软件
description: Malware and intruders check which protection is running before they go on.
description_zh: 木马和入侵者在下一步行动前，会先确认主机上运行着哪些防护软件。
advice: Find out what started the command. If it was not an administrator or an inventory tool, isolate the machine.
advice_zh: 查明命令由哪个进程启动。如不是管理员或资产管理软件，隔离主机。
level: medium
proves: none
routine: setting
tags: [attack.t1518.001]
logsource: {product: windows, category: command}
detection:
  asked:
  - Tool: [findstr, find, select-string]
    SearchPattern|re: '^\W*(360tray|360sd|zhudongfangyu|hipstray|qqpcrtp|msmpeng|sysmon|385201|lsass|(anti)?virus|defender|edr\b)[\w. |]*$'
  - {Tool: reg, Arguments: query, Arguments|contains: [\windows defender\exclusions, \services\sysmon]}
  - {Tools: [get-process, get-service], SearchPattern|contains: sysmon}
  - {Tool: wmic, Arguments: antivirusproduct, ParentKind: [shell, script_host]}
  - {Tool: tasklist, Arguments: rdpcorets.dll}
  - {Tool: get-process, Arguments: lsass, CommandSource: process}
  - {Tool: wmic, Arguments|all: [process, get], Command|re: 'name ?= ?lsass\b'}
  file: {Tool: [findstr, find, select-string], Arguments|re: '\.[a-z*]{1,4}$'}
  agent: [{Origin: [installer, management, scheduler]}, {ParentFolder: installed}]
  condition: asked and not file and not agent
---
name: windows-dns-zone-listed
title: The records of a DNS zone were listed
title_zh: DNS 区域记录被整体查询
description: A zone names every server of the network, so an intruder needs no scan.
description_zh: DNS 区域中有全网服务器的名称，入侵者拿到后无需再扫描。
advice: Ask the DNS administrator. Allow zone transfers only to your own DNS servers.
advice_zh: 向 DNS 管理员核实。只允许向本单位的 DNS 服务器传送区域。
level: medium
proves: none
routine: setting
tags: [attack.t1018, attack.t1590.002]
logsource: {product: windows, category: activity}
detection:
  listed:
  - {Tool: dnscmd, Arguments: [-enumrecords, -enumzones, -zoneprint, -zoneexport]}
  - Command|re: 'nslookup .{0,60}(=axfr|\bls -[adt] )'
  - Command|contains: adidnsdump
  - Command|re: 'get-dnsserverzone ?\|.{0,80}get-dnsserverresourcerecord'
  - Command|re: 'export-dnsserverzone (-name )?\w'
  - {EventID: 6004, Channel: DNS Server}
  condition: listed
---
name: windows-network-scan
title: A Windows machine ran a network scanner
title_zh: Windows 主机运行内网扫描
description: A scanner such as fscan, or a loop of pings, looked for other machines and their services.
description_zh: fscan 等扫描器或循环 ping 命令在探测其他主机及其服务。
advice: Ask whether the scan was approved. If not, isolate the machine, and look at what it connected to next.
advice_zh: 核实扫描是否经过批准。如没有，隔离主机，并排查它随后连接了哪些主机。
level: medium
proves: intrusion victim:suspicious
routine: script
tags: [attack.t1018, attack.t1046]
logsource: {product: windows, category: activity}
detection:
  scan:
  - {Tool|startswith: [fscan, kscan, ladon, nbtscan, masscan, netspy, crackmapexec, netexec], CommandSource: process}
  - {Tool: [nxc, cme], Arguments: [smb, ldap, winrm, wmi, mssql, rdp, ssh]}
  - Tool: [advanced_ip_scanner, advanced_ip_scanner_console, advanced_port_scanner, advanced_port_scanner_console, netscan]
  - {Arguments|re: '^-h=\d+\.\d+\.\d+\.\d+/(8|16|24)$', CommandSource: process}
  - Command|re: 'for /l .{0,40}\bdo .{0,20}ping .{0,40}\d+\.\d+\.%'
  - Command|re: '\d\.\.25[45] ?\|.{0,60}(test-connection|test-netconnection|ping |tcpclient)'
  - Command|contains: [invoke-portscan, invoke-arpscan]
  - Command|re: 'for /l .{0,40}\bdo .{0,20}(nslookup|nbtstat|net view|net use) .{0,40}\d+\.\d+\.%'
  - {Command|contains: tcpclient, Command|re: '\b\d{1,4}\.\.\d{3,5}\)? ?(\||\{).{0,160}tcpclient'}
  - {CommandSource: process, Arguments: [-ss, -st, -sv, -sn, -pn, '-p=*,*'], Arguments|re: '^\d+\.\d+\.\d+\.\d+/(16|24)$'}
  - {Tool: [nmap, zenmap, naabu, rustscan, nimscan, gogo], CommandSource: process, Arguments|re: '^\d+\.\d+\.\d+\.[\d*]'}
  - {Activity: process_creation, OriginalProgram: [advanced_ip_scanner, advanced_port_scanner, netscan, nbtscan, ladon, 'kportscan*']}
  - {Activity: file_write, Path|contains: [\temp\advanced ip scanner, \temp\advanced port scanner]}
  - {Tool: pingcastle, Arguments: --scanner}
  - {Tool: [fscan, fscan64, kscan, ladon, masscan]}
  condition: scan
---
name: windows-base-discovery-command
title: A command that describes the machine or the domain
level: informational
logsource: {product: windows, category: process_creation}
detection:
  program: {Program: [whoami, systeminfo, tasklist, netstat, quser, qwinsta, nltest, arp, nbtstat, klist, dsquery, setspn, driverquery, qprocess, fltmc]}
  command:
    Program: [net, ipconfig, route, cmdkey, wmic, netsh, schtasks]
    Command|contains: [net user, net group, net localgroup, net view, net share, net session, net accounts, net config, ipconfig /all, route print,
      cmdkey /l, wmic qfe, wmic useraccount, wmic process, wmic service, wmic startup, antivirusproduct, firewall show, schtasks /query]
  condition: program or command
---
name: windows-discovery-burst
title: Many different discovery commands ran on one machine
title_zh: 主机在短时间内执行了多种信息收集命令
description: Six or more tools that list users, processes, connections and the domain ran within five minutes, as when an intruder has just arrived.
description_zh: 五分钟内运行了至少六种查询用户、进程、连接和域信息的命令，入侵者刚进入主机时通常如此。
advice: Ask whether someone was looking for a fault or taking an inventory. If not, isolate the machine, and find out what started the commands.
advice_zh: 核实是否有人在排查故障或清点资产。如没有，隔离主机，并查明命令由哪个进程启动。
level: medium
proves: intrusion victim:suspicious
tags: [attack.t1082, attack.t1087, attack.t1016, attack.t1033]
correlation:
  type: value_count
  rules: [windows-base-discovery-command]
  group-by: [Computer]
  timespan: 5m
  condition: {field: Program, gte: 6}
---
name: windows-base-enumeration-pipe
title: A user opened a pipe that lists sessions, shares or accounts
level: informational
logsource: {product: windows, category: share_access}
detection:
  opened: {Share: ipc$, Path: [srvsvc, wkssvc, samr, winreg]}
  machine: {SubjectUserName|endswith: $}
  condition: opened and not machine
---
name: windows-session-sweep
title: One account asked many machines for their sessions or shares
title_zh: 账号逐台查询多台主机的会话或共享
description: Within a minute, one source queried ten or more machines, as tools do that look for logged-in administrators and open shares.
description_zh: 同一来源在一分钟内查询了至少十台主机，寻找已登录的管理员和开放共享的工具会这样做。
advice: Unless the source is a management server or an approved scanner, isolate it and reset the account.
advice_zh: 如来源不是管理服务器或经批准的扫描器，将其隔离，并重置该账号的口令。
level: medium
proves: none
tags: [attack.t1049, attack.t1135]
correlation:
  type: value_count
  rules: [windows-base-enumeration-pipe]
  group-by: [IpAddress, SubjectUserName]
  timespan: 1m
  condition: {field: Computer, gte: 10}
---
name: windows-base-machine-ticket
title: A user's ticket for a computer
level: informational
logsource: {product: windows, service: security}
detection:
  issued: {EventID: 4769, ServiceName|endswith: $}
  machine: {TargetUserName|contains: $@}
  condition: issued and not machine
---
name: windows-ticket-sweep
title: One account asked for tickets to many machines
title_zh: 账号在短时间内申请了多台主机的票据
description: Within a minute, the account prepared to log in to fifteen or more machines. The domain controller sees this even if those machines send no logs.
description_zh: 该账号在一分钟内准备登录至少十五台主机。即使这些主机不上报日志，域控制器也能记录到。
level: medium
proves: none
tags: [attack.t1018, attack.t1135]
correlation:
  type: value_count
  rules: [windows-base-machine-ticket]
  group-by: [Computer, TargetUserName]
  timespan: 1m
  condition: {field: ServiceName, gte: 15}
---
name: windows-domain-listed
title: All accounts, groups or computers of the domain were listed
title_zh: 域内全部账号、组或计算机被列出
description: Support staff look up one account at a time. An intruder who is new to the domain asks for all of them with the tools that Windows
  brings.
description_zh: 运维人员通常只查询单个账号；刚进入域的入侵者则会用系统自带工具列出全部对象。
advice: Ask the account's owner whether they did this. If not, isolate the host, change the password, and read what the account did before and after.
advice_zh: 向账号使用人核实是否为本人操作。如不是，隔离主机，修改口令，并排查该账号前后的操作。
level: medium
proves: none
routine: script
tags: [attack.t1087.002, attack.t1069.002, attack.t1018]
logsource: {product: windows, category: command}
detection:
  listed:
  - {Tool: net, Arguments|startswith: -do, Command|re: '^net1?( /\S+)* (users?|groups?|view)( /\S+)*$'}
  - Command|re: 'dsquery (user|group|computer|server|subnet|ou)( domainroot| forestroot)?( -limit 0| -name \*)*( ?>|$)'
  - Command|re: '\\directory\\ldap .{0,40}\bds_(user|group|computer)\b'
  - Command|re: 'adsisearcher\] ?[(&]*object(category|class)=(user|person|group|computer|organizationalunit)\){1,3}\.findall\('
  - {Tool: [get-wmiobject, get-ciminstance], Arguments: [ds_user, ds_group, ds_computer]}
  repeated_by_net1: {ParentImage|endswith: ':\Windows\System32\net.exe'}
  agent: {ParentImage|contains: ':\Program Files', User|endswith: \SYSTEM}
  condition: listed and not repeated_by_net1 and not agent
---
name: windows-base-listing-command
title: A command lists accounts, groups, shares or sessions
level: informational
logsource: {product: windows, category: activity}
detection:
  listed:
  - Program: net
    Command|re: '^net ((users?|share|sessions?|accounts|config \w+)|(localgroup|groups?|view)( [^/]+)?)( /do\w*| /all)?$'
  - {Program: whoami, Command|contains: [/all, /priv]}
  - {Program: wmic, Command|contains: [' useraccount', ' group ', ' ntdomain', ' share ']}
  - {Program: [powershell, pwsh], Tools: [get-localuser, get-localgroup, get-localgroupmember, get-aduser, get-adgroup, get-adcomputer, get-smbshare,
      get-addefaultdomainpasswordpolicy]}
  - {Program: dsquery}
  - {Program: cmdkey, Arguments: -list}
  agent: {ParentImage|contains: ':\Program Files'}
  system: {User|endswith: \SYSTEM}
  scripted: {fengsui.process.run_by: site_script}
  started: {Activity: process_creation}
  # A block of code counts once, however many of these it calls.
  cmdlet: {EventID: 4104, Execution: scripted, MessageTotal: [1, null], Tool: [get-localuser, get-localgroup, get-localgroupmember, get-smbshare,
      get-smbsession, get-addefaultdomainpasswordpolicy, get-addomain, get-adforest, get-adtrust, get-addomaincontroller],
      winlog.event_data.Path: null}
  condition: ((started and listed) or cmdlet) and not (agent and system) and not scripted
---
name: windows-account-survey
title: Accounts, groups and shares were listed one after another
title_zh: 账号、组和共享被接连列出
description: Each of these commands is ordinary alone. Several different ones in two minutes are how an intruder learns who may do what.
description_zh: 这些命令单独出现时很常见；两分钟内接连执行多条不同的命令，是入侵者摸清权限分布的典型做法。
level: medium
proves: none
tags: [attack.t1087, attack.t1069, attack.t1135]
correlation:
  type: value_count
  rules: [windows-base-listing-command]
  group-by: [Computer]
  timespan: 2m
  condition: {field: Command, gte: 4}
---
name: windows-members-read-by-stray-program
title: A script host or a stray program read who belongs to local groups
title_zh: 脚本宿主或可疑程序读取了本地组成员
description: Windows and management tools read group memberships often. Programs in shared or temporary folders, and hosts of injected code, have no
  reason to.
description_zh: Windows 和管理工具经常读取组成员；位于公共或临时目录的程序以及常被注入的进程则没有理由这样做。
advice: Check the program, its signature and the process that started it. If nobody can explain it, isolate the host and keep the file for analysis.
advice_zh: 核查该程序、其数字签名及启动它的进程。如无法说明来源，隔离主机并留存文件以供分析。
level: medium
proves: none
tags: [attack.t1069.001, attack.t1087.001]
logsource: {product: windows, service: security}
detection:
  read:
    EventID: [4798, 4799]
    CallerProcessName|contains: [\rundll32.exe, \regsvr32.exe, \mshta.exe, \msbuild.exe, \installutil.exe, \notepad.exe, \Users\Public\, \PerfLogs\,
      \Windows\Tasks\, \Desktop\]
  service: {SubjectUserSid: [S-1-5-18, S-1-5-19, S-1-5-20]}
  condition: read and not service
---
name: windows-base-membership-read
title: A command or a remote client reads the groups of an account or the members of a group
level: informational
logsource: {product: windows, service: security}
detection:
  read: {EventID: [4798, 4799]}
  caller: [{CallerProcessName|endswith: [\net1.exe, \powershell.exe, \pwsh.exe, \wscript.exe, \cscript.exe]}, {CallerProcessId: ['0x0', '0']}]
  machine: {SubjectUserName|endswith: $}
  service: {SubjectUserSid: [S-1-5-18, S-1-5-19, S-1-5-20]}
  condition: read and caller and not machine and not service
---
name: windows-membership-sweep
title: One account read the memberships of many local accounts or groups
title_zh: 同一账号读取了多个本地账号或组的成员关系
description: A script or another machine went through the local accounts and groups, as is done to find a way to an administrator's rights.
description_zh: 脚本或其他主机逐一读取本地账号和组，常用于寻找获取管理员权限的途径。
advice: Find the machine from which the requests came. Unless it is an approved scanner or management server, isolate it and change the account's
  password.
advice_zh: 找到发起请求的主机。如其不是经批准的扫描器或管理服务器，隔离该主机并修改相关账号的口令。
level: medium
proves: none
tags: [attack.t1069.001, attack.t1087.001]
correlation:
  type: value_count
  rules: [windows-base-membership-read]
  group-by: [Computer, SubjectUserSid]
  timespan: 1m
  condition: {field: TargetSid, gte: 4}
---
name: windows-base-account-handle
title: A user opens an account or a group through the SAM protocol
level: informational
logsource: {product: windows, service: security}
detection:
  opened: {EventID: 4661, ObjectType: [SAM_USER, SAM_GROUP, SAM_ALIAS], SubjectUserSid|startswith: [S-1-5-21-, S-1-5-7]}
  machine: {SubjectUserName|endswith: $}
  condition: opened and not machine
---
name: windows-account-sweep
title: One user opened many accounts and groups within a minute
title_zh: 同一用户在一分钟内打开了大量账号和组
description: Consoles of administrators use LDAP. Opening one account after another through the SAM protocol is how enumeration tools work.
description_zh: 管理控制台使用 LDAP；通过 SAM 协议逐个打开账号是枚举工具的做法。
level: medium
proves: none
tags: [attack.t1087.002, attack.t1069.002]
correlation:
  type: value_count
  rules: [windows-base-account-handle]
  group-by: [Computer, SubjectUserSid]
  timespan: 1m
  condition: {field: ObjectName, gte: 12}
---
name: windows-base-directory-read-refused
title: The directory refuses a user access to an object
level: informational
logsource: {product: windows, service: security}
detection:
  refused:
  - {EventID: 4662, ObjectServer: DS, Keywords: '0x8010000000000000'}
  - {EventID: 4662, ObjectServer: DS, AccessMask: '0x100', Properties|startswith: '---'}
  machine: {SubjectUserName|endswith: $}
  condition: refused and not machine
---
name: windows-directory-sweep
title: One user was refused protected attributes of many directory objects
title_zh: 同一用户读取大量域对象的受保护属性被拒绝
description: A tool that asks for every attribute of every object is refused the confidential ones. A badly configured synchronisation does the same.
description_zh: 请求全部对象的全部属性时，其中的机密属性会被拒绝读取。配置不当的同步程序也会如此。
level: medium
proves: none
tags: [attack.t1087.002, attack.t1069.002]
correlation:
  type: value_count
  rules: [windows-base-directory-read-refused]
  group-by: [Computer, SubjectUserName]
  timespan: 1m
  condition: {field: ObjectName, gte: 15}
---
name: windows-base-rare-pipe-on-share
title: A client opens a pipe that clients seldom need
level: informational
logsource: {product: windows, service: security}
detection:
  opened:
    EventID: 5145
    RelativeTargetName: [atsvc, browser, epmapper, eventlog, InitShutdown, keysvc, LSM_API_service, ntsvcs, plugplay, router, scerpc, tapsrv, trkwks, W32TIME_ALT]
  condition: opened
---
name: windows-base-rare-pipe-connected
title: The kernel connects a remote client to a pipe that clients seldom need
level: informational
logsource: {product: windows, category: pipe_created}
detection:
  opened:
    EventID: 18
    Image: System
    PipeName: [\atsvc, \browser, \epmapper, \eventlog, \InitShutdown, \keysvc, \LSM_API_service, \ntsvcs, \plugplay, \router, \scerpc, \tapsrv, \trkwks,
      \W32TIME_ALT]
  condition: opened
---
name: windows-pipe-sweep
title: Many named pipes of a host were tried from the network
title_zh: 主机的多个命名管道被远程逐一试探
description: Scanners and SMB exploits try the well-known pipes in turn, to learn which services run and which pipe they may use.
description_zh: 扫描器和 SMB 漏洞利用程序会逐一试探常见管道，以了解运行了哪些服务、哪个管道可用。
level: medium
proves: none
tags: [attack.t1046, attack.t1135]
correlation:
  type: value_count
  rules: [windows-base-rare-pipe-on-share, windows-base-rare-pipe-connected]
  aliases: {pipe: {windows-base-rare-pipe-on-share: RelativeTargetName, windows-base-rare-pipe-connected: PipeName}}
  group-by: [Computer]
  timespan: 1m
  condition: {field: pipe, gte: 5}
---
name: windows-base-directory-pipe
title: A pipe for asking about accounts and shares was opened
level: informational
logsource: {product: windows, category: share_access}
detection:
  opened: {Share: ipc$, Path: [samr, lsarpc, srvsvc, wkssvc, winreg, netlogon]}
  machine: {SubjectUserName|endswith: $}
  condition: opened and not machine
---
name: windows-host-enumerated
title: One session asked a machine for its accounts, shares and sessions
title_zh: 同一会话集中枚举主机的账号、共享和会话
description: Tools that map a domain open all these interfaces at once. Explorer and ordinary programs need one or two.
description_zh: 域信息收集工具会同时打开这些接口，资源管理器和普通程序只用其中一两个。
level: medium
proves: none
tags: [attack.t1087, attack.t1135, attack.t1049]
correlation:
  type: value_count
  rules: [windows-base-directory-pipe]
  group-by: [Computer, SubjectLogonId]
  timespan: 10s
  condition: {field: Path, gte: 4}
---
name: windows-base-file-sharing-opened
title: A machine connected to the file sharing of another
level: informational
logsource: {product: windows, category: network_connection}
detection:
  opened: {DestinationPort: 445, Initiated: 'true'}
  server: {fengsui.host.role: [domain_controller, database, mail, web_server]}
  condition: opened and not server
---
name: windows-neighbours-surveyed
title: A machine connected to the file sharing of many others within seconds
title_zh: 主机在几秒内连接了多台主机的文件共享
description: Tools do so to find shares, and the machines on which an administrator is logged on.
description_zh: 攻击工具以此查找共享，以及有管理员登录的主机。
level: medium
proves: intrusion victim:suspicious
tags: [attack.t1135, attack.t1033]
correlation:
  type: value_count
  rules: [windows-base-file-sharing-opened]
  group-by: [Computer]
  timespan: 5s
  condition: {field: DestinationIp, gte: 6}
---
name: windows-base-secret-attribute
title: An attribute with passwords or keys was read in the directory
level: informational
logsource: {product: windows, service: security}
detection:
  # The attributes are unixUserPassword, msPKIDPAPIMasterKeys and msPKIAccountCredentials.
  read:
    EventID: 4662
    Properties|contains: [612cb747-c0e8-4f92-9221-fdd5f15b550d, b3f93023-9239-4f7c-b99c-6745d87adbc2, b8dfa744-31dc-4ef1-ac7c-84baf7ef9da7,
      unixUserPassword, msPKIDPAPIMasterKeys, msPKIAccountCredentials]
  machine: {SubjectUserName|endswith: $}
  condition: read and not machine
---
name: windows-secret-attributes-collected
title: One account read the secret attributes of many directory objects
title_zh: 同一账号读取了大量目录对象的机密属性
description: These attributes hold passwords and the keys to users' stored secrets. A tool that copies the whole directory reads them.
description_zh: 这些属性保存着口令和用户机密的密钥，导出整个目录的工具会读取它们。
level: medium
proves: intrusion victim:suspicious
tags: [attack.t1087.002, attack.t1555]
correlation:
  type: value_count
  rules: [windows-base-secret-attribute]
  group-by: [Computer, SubjectUserName]
  timespan: 1m
  condition: {field: ObjectName, gte: 10}
---
name: windows-base-default-share
title: A user opens a share that Windows creates by itself
level: informational
logsource: {product: windows, category: share_access}
detection:
  opened: {EventID: 5140, Share: [admin$, c$, d$, e$, f$, print$]}
  machine: {SubjectUserName|endswith: $}
  condition: opened and not machine
---
name: windows-share-sweep
title: One client opened all administrative shares of a host at once
title_zh: 同一客户端在短时间内打开了主机的多个管理共享
description: A person opens the one share that they need. A tool opens each within seconds, to see where it may read and write.
description_zh: 人工操作只会打开所需的共享；工具则在数秒内逐一打开，以查看哪些可读可写。
level: medium
proves: none
tags: [attack.t1135]
correlation:
  type: value_count
  rules: [windows-base-default-share]
  group-by: [Computer, IpAddress]
  timespan: 10s
  condition: {field: Share, gte: 3}
---
name: windows-anonymous-management
title: An anonymous client opened a pipe for remote management
title_zh: 匿名客户端打开了远程管理管道
description: Services, tasks and the registry are managed only after a login. An anonymous attempt comes from a scanner or an exploit.
description_zh: 服务、计划任务和注册表只应在登录后管理；匿名尝试来自扫描器或漏洞利用程序。
level: medium
proves: none
tags: [attack.t1007, attack.t1012]
logsource: {product: windows, category: share_access}
detection:
  opened: {Share: ipc$, Path: [svcctl, ntsvcs, winreg, atsvc, eventlog], SubjectUserSid: S-1-5-7}
  condition: opened
---
name: windows-base-management-connection
title: A program that was not installed connects to a port for remote management
level: informational
logsource: {product: windows, category: network_connection}
detection:
  connected: {Initiated: 'true', DestinationPort: [22, 135, 139, 445, 1433, 3306, 3389, 5985, 6379]}
  installed: [{Image: System}, {Image|contains: [':\Program Files', \svchost.exe, \lsass.exe, \mmc.exe, \WmiPrvSE.exe, \ServerManager.exe]}]
  condition: connected and not installed
---
name: windows-host-sweep
title: One program connected to the management ports of many hosts
title_zh: 同一程序连接了大量主机的管理端口
description: A program tried file sharing, remote desktop or databases on twenty hosts within a minute. An administrator's inventory script looks the
  same.
description_zh: 某程序在一分钟内连接了二十台主机的文件共享、远程桌面或数据库端口。管理员的资产清点脚本也有类似表现。
advice: Check the program, its signature and the process that started it. If nobody can explain it, isolate the host and keep the file for analysis.
advice_zh: 核查该程序、其数字签名及启动它的进程。如无法说明来源，隔离主机并留存文件以供分析。
level: medium
proves: none
tags: [attack.t1046, attack.t1018]
correlation:
  type: value_count
  rules: [windows-base-management-connection]
  group-by: [Computer, Image]
  timespan: 1m
  condition: {field: DestinationIp, gte: 20}
---
name: windows-stray-program-queries-directory
title: A stray program connected to the directory
title_zh: 可疑位置的程序连接了域目录服务
description: A program in a shared, temporary or download folder, or a common host of injected code, opened a connection to LDAP or to Active
  Directory Web Services.
description_zh: 位于公共、临时或下载目录的程序，或常被注入的进程，连接了 LDAP 或 AD Web 服务。
level: medium
proves: none
tags: [attack.t1087.002, attack.t1018]
logsource: {product: windows, category: activity}
detection:
  connected: {EventID: 3, Initiated: 'true', Protocol: tcp, DestinationPort: [389, 636, 3268, 3269, 9389]}
  stray: {Image|contains: [\Users\Public\, \Temp\, \Downloads\, \Desktop\, \PerfLogs\, \Windows\Tasks\, \regsvr32.exe, \msbuild.exe, \notepad.exe, \werfault.exe]}
  filtered: {EventID: 5156, DestPort: [389, 636, 3268, 3269, 9389], Application|contains: [\users\public\, \temp\, \downloads\, \desktop\, \perflogs\,
      \windows\tasks\]}
  located: {EventID: 22, QueryName|startswith: _ldap._tcp.}
  cached: {Activity: file_write, Path|contains: \windows\schcache\, Path|endswith: .sch}
  condition: ((connected or located or cached) and stray) or filtered
---
name: windows-escalation-survey
title: A command searched for a way to gain higher rights
title_zh: 有命令在查找提权途径
description: The command looks for services with unquoted paths or weak permissions, or for the policy that installs any package as SYSTEM.
description_zh: 该命令在查找路径未加引号或权限过宽的服务，或允许以 SYSTEM 身份安装任意软件包的策略。
advice: Ask the account's owner whether they did this. If not, isolate the host, change the password, and read what the account did before and after.
advice_zh: 向账号使用人核实是否为本人操作。如不是，隔离主机，修改口令，并排查该账号前后的操作。
level: medium
proves: none
tags: [attack.t1007, attack.t1012, attack.t1083]
logsource: {product: windows, category: command}
detection:
  searched:
  - {Tools: wmic, Command|contains: pathname, SearchPattern|startswith: 'c:\windows'}
  - {Tool: [accesschk, accesschk64], Arguments|re: '^-[a-z]*w[a-z]*$', Arguments: [everyone, '*users', '%username%', '\*']}
  - {Tool: reg, Arguments: query, Command|contains: alwaysinstallelevated}
  - {Tool: [findstr, find], SearchPattern|re: '^(\((f|m|w)\)|everyone|builtin\\+users)'}
  agent: {ParentImage|contains: ':\Program Files', User|endswith: \SYSTEM}
  condition: searched and not agent
---
name: windows-service-account-explores
title: The account of a service ran a discovery command
title_zh: 服务账号执行了信息探测命令
description: No person works under the account of a web or database service. Asking who one is and who else exists is the first step after such a
  service was exploited.
description_zh: 没有人会使用网站或数据库的服务账号工作；查询当前身份和其他账号，是此类服务被攻破后的第一步。
advice: Compare the time with the server's access log and its approved changes. If nothing explains it, take the server off the network and keep its
  logs.
advice_zh: 对照服务器的访问日志和变更记录核查该时间点。如无法解释，将服务器断网并保全日志。
level: medium
proves: intrusion victim:suspicious
tags: [attack.t1033, attack.t1087, attack.t1082]
logsource: {product: windows, category: activity}
detection:
  account: {User|contains: ['IIS APPPOOL\', 'NT SERVICE\', \NETWORK SERVICE, \LOCAL SERVICE, \IUSR]}
  asked:
  - Program: [whoami, quser, qwinsta, dsquery]
  - Command|startswith: [net user, net localgroup, net group, net view]
  - {Tool: [whoami, quser, qwinsta, dsquery]}
  agent: {ParentImage|contains: ':\Program Files'}
  started: [{Activity: process_creation}, {CommandSource: process}]
  condition: started and account and asked and not agent
---
name: windows-discovery-saved
title: The output of a discovery command was saved in a shared folder
title_zh: 信息探测命令的输出被保存到公共目录
description: An intruder without a console writes the results to a file in a folder that everyone may use, and fetches it later.
description_zh: 没有交互界面的入侵者会把结果写入所有人可写的目录，稍后再取走。
advice: Ask the account's owner whether they did this. If not, isolate the host, change the password, and read what the account did before and after.
advice_zh: 向账号使用人核实是否为本人操作。如不是，隔离主机，修改口令，并排查该账号前后的操作。
level: medium
proves: none
tags: [attack.t1033, attack.t1087, attack.t1074.001]
logsource: {product: windows, category: command}
detection:
  asked:
  - {Tool: [whoami, nltest, quser]}
  - {Tool: net, Arguments: [user, group, localgroup, view]}
  - {Tool: [get-aduser, get-adcomputer, get-adgroup, get-adgroupmember], CommandSource: process}
  saved: {OutputFolder: [shared, windows_temp]}
  agent: {ParentImage|contains: ':\Program Files', User|endswith: \SYSTEM}
  loose: {Output|re: '\\programdata\\[^\\]+$'}
  staged: [{Tool: [systeminfo, tasklist, netstat, ipconfig, arp, dsquery], OutputFolder: shared}, {Tools: [get-aduser, get-adcomputer, get-adgroup,
      get-adgroupmember], Tool: [export-csv, out-file], ArgumentFolder: [shared, windows_temp], CommandSource: process}]
  condition: ((asked and (saved or loose)) or staged) and not agent
---
name: windows-other-host-queried
title: WMI was used to look into another machine
title_zh: 通过 WMI 查询其他主机
description: A command asked another machine for its processes, services or accounts. Intruders do so to choose their next host.
description_zh: 命令查询了其他主机的进程、服务或账号，入侵者借此挑选下一个目标。
level: medium
proves: none
routine: setting
tags: [attack.t1047, attack.t1057, attack.t1007]
logsource: {product: windows, category: command}
detection:
  asked: {Tool: wmic, Arguments|startswith: -node=, Arguments: [process, service, useraccount, group, qfe, share, startup]}
  changes: {Arguments: call}
  routine: [{Origin: [management, scheduler]}, {ParentFolder: installed}]
  condition: asked and not changes and not routine
---
name: windows-defences-listed
title: The firewall, the updates or the protection of a Windows host were listed
title_zh: Windows 主机的防火墙、补丁或防护配置被查询
description: Administrators do this too. It counts together with other weak signs.
description_zh: 管理员也会这样做，仅在与其他轻微迹象同时出现时才需要关注。
level: low
proves: none
tags: [attack.t1518.001, attack.t1016]
logsource: {product: windows, category: command}
detection:
  listed:
  - {Tool: netsh, Command|re: '^netsh (a|f)[a-z]* (firewall )?(sh|dump)'}
  - {Tool: wmic, Arguments: qfe}
  - {Tool: [get-mppreference, get-mpthreat, get-applockerpolicy], CommandSource: process}
  - {Tool: [get-ciminstance, get-wmiobject], Arguments|contains: antivirusproduct}
  - {Tool: whoami, Arguments: [-priv, -all]}
  agent: [{Origin: [management, installer]}, {ParentFolder: installed, User|endswith: \SYSTEM}]
  condition: listed and not agent
