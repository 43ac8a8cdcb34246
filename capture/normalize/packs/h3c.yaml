# H3C: Comware of switches and routers, SecPath firewalls and IPS. %%10MODULE/LEVEL/MNEMONIC: text, on a console without %%10. Before the text may
# stand -Key=Value-Key=Value; and SecPath writes Name(number)=value; all through.
pack: h3c
marker: ["%%10"]
guess: true
read:
- "%%10{module:word}/{level:int}/{code:word}({_}): -{context}; {text}"
- "%%10{module:word}/{level:int}/{code:word}({_}): {text}"
- "%%10{module}/{level}/{code}: -{context}; {text}"
- "%%10 {_:word} {module:word}/{level:int}/{code}:{text}"
- "%%10{module}/{level}/{code}:{text}"
- "%%{module:word}/{level:int}/{code:word}:{text}"
- "{module:word}/{level:int}/{code:word}: -{context}; {text}"
- "{module:word}/{level:int}/{code:word}: {text}"
inside:
  text:
  - success: ["SSH user {user} from {ip:ip} port {port:int} passed", "SSH user {user} (IP: {ip}) connected", "Accepted {_} for {user} from {ip:ip} port {port:int}",
      "{user:word} logged in from {ip:ip}", "User {user}@{ip} logged in", "User {user} logged in from {ip:ip}", "{user:word} 从 {ip:ip} 登录", "{user:word} successfully",
      "{_:word} user {user:word} logged in from {ip:ip}", "{_:word} user {user:word} logged in ", "{user:word} logged in from "]
  - failure: ["SSH user {user} from {ip:ip} port {port:int} failed", "Authentication failed for user {user} from {ip:ip} port {port:int} because of {reason}",
      "Authentication failed for {user} from {ip:ip} port {port:int}", "Failed {_} for invalid user {user} from {ip:ip} port {port:int}", "Failed {_} for {user} from {ip:ip} port {port:int}",
      "{user:word} (in {_}) failed to log in from {ip:ip}", "{user:word} failed to log in from {ip:ip}", "Invalid username or password from {ip:ip}", "User {user}@{ip} failed", "User {user:word} from {ip:ip} failed",
      "{_:word} user {user:word} failed to log in from {ip:ip}", "{_:word} user {user:word} failed to login from {ip:ip}", "{_:word} user failed to log in from {ip:ip}",
      "{_:word} user {user:word} failed to log", "User {user:word} failed to log in from {ip:ip}", "{user:word} failed to log in "]
  - end: ["User {user:word} logged out from {ip:ip} port {port:int}", "User {user:word} logged out from {ip:ip}", "{user:word} logged out from {ip:ip}", "{user:word} (in {_}) logged out from {ip:ip}", "SSH user {user} (IP: {ip}) disconnected", "SSH user {user} from {ip:ip} port {port:int} disconnected",
      "{user:word} 从 {ip:ip} 退出", "{_:word} user {user:word} logged out from {ip:ip}"]
  - lease: ["{_} an IP address {leased}(lease is {_} for the DHCP client(MAC address is {card})", "{_}extended lease from {_} for the DHCP client (IP address is {leased}, MAC address is {card})",
      "{_}DHCP client IP = {leased}, DHCP client hardware address = {card},"]
  - command: ["Command is {command}", "Command {command} is permission denied", "Command {command} in view "]
  - account: ["Admin {user:word} added user {target:word} to group", "Admin {user:word} deleted user {target:word} from group", "{target:word} was added to the blacklist", "{target:word} changed the password"]
pairs:
- {from: text, between: ";", end: ".;", left: true}
- {from: context, between: "-", left: true}
by:
  code:
    "DHCPS_ALLOCATE_IP|DHCPS_EXTEND_IP": {event.action: =dhcpack, fengsui.dhcp.assigned_ip: leased, source.mac: card}
    "*LICENSE*|MEM_*|CPU_*|*_THRESHOLD*|*STORE_STATE*|*LOGFILE*": {event.category: =host, event.kind: =event}
    "*LOGIN_FAIL*|*AUTH_FAIL*|*AUTHEN_FAIL*|*LOGIN_INVALID*|*AAA_FAIL*|*LOGINFAIL*|*_FAILED_LOGIN*": {event.category: =authentication, event.outcome: =failure}
    "*LOGIN|*AUTH_SUCCESS|*AUTHEN_SUCC*|*AAA_SUCCESS|*SSHS_CONNECT*|*LOGIN_SUCC*": {event.category: =authentication, event.outcome: =success}
    "*LOGOUT*|*SSHS_LOG|*SSHS_DISCONNECT*|*AAA_LAUNCH*": {event.category: =authentication, event.outcome: "@case"}
    "SHELL_CMD|SHELL_SECLOG|*CFGCHANGED*|*CFG_CHANGED*|*CONFIG_CHANGE*|SNMP_SET": {event.category: =configuration, event.type: =change}
    "SHELL_CMD_*FAIL*|SHELL_CMD_*DENY*|SHELL_CMDDENY*": {event.category: =configuration, event.outcome: =failure}
    "*SHELL_CMD*|*CFGMAN_*|*CFG_*|*CONFIG*": {event.category: =configuration}
    "*_ATTACK*|ARP_*_INVALID|ARP_INSPECTION|ARP_RATE_EXCEEDED|PORTSEC_VIOLATION|*SPOOF*": {event.category: =intrusion_detection, event.kind: =alert, rule.name: AttackName|AtkType|AttackType|code}
    "BLS_*|*BLACKLIST*": {event.category: =network, event.type: [Action, =denied]}
  module:
    FILTER|TRAFFICLOG|ASPF|NAT|SESSION|OBJP|ACL|PFILTER|PACKETFILTER|CONNLMT|LB|BLS: {event.category: =network, fengsui.logsource.category: =firewall, rule.name: SecurityPolicy|RuleName|PolicyName, rule.id: RuleID}
    IPS|ATK|ATTACK|APR|IPREP|DOMAINREP|TERMINAL|DIM|SCD|UDPI|TRAFFICATK|WAF|ANTIAPT: {event.category: =intrusion_detection, fengsui.logsource.category: =firewall, event.kind: =alert, rule.id: AttackID, rule.name: AttackName|AtkType|AttackType|code}
    AVC|ANTI-VIR|ANTIVIRUS|AV: {event.category: =malware, event.kind: =alert, rule.id: VirusID, rule.name: VirusName|AttackName}
    UFLT|URLF|AUDIT|DFILTER|FFILTER: {event.category: =web, rule.name: PolicyName}
    SSHS|SSLVPN|LOGIN|TELNETD|FTPD|WEB|AAA|DOT1X|MACA|PORTAL|RADIUS|HWTACACS|PORTSEC|WEBAUTH|SSHC: {event.category: =authentication, event.outcome: "@case"}
    SHELL|CFGMAN|CFGLOG|SNMP|NETCONF: {event.category: =configuration}
    LS|USER|LOCALUSER|PWDCTL: {event.category: =iam, event.type: code account, event.outcome: code outcome, user.target.name: target}
    IFNET|LLDP|STP|OSPF|BGP|ARP|ND|LAGG|VRRP|ISIS|MSTP|PIM|IP6ADDR|IPADDR|MAC|L2VPN|LDP|MPLS|BFD|DHCPS|DHCPR|DHCPSP4|ETHOAM|IRF|LPDT|STM|PHYD|NQA|TRILL|RRPP|ERPS|IGMP|MLD|TUNNEL|IPSEC|IKE|VLAN|OPTMOD|EVB|DLDP|MONITORLINK|SMLK|RIR|RM:
      {event.category: =network}
tables:
  account: {"*GROUP*|*CHANGE*|*MODIFY*": change, "*DEL_USER*": deletion, "*ADD_USER*": creation}
  session: {"*close*|*end*|*teardown*": end, "*open*|*start*|*create*": start}
fields: {observer.vendor: =H3C, event.kind: =event, event.category: =host, event.code: code, severity: [Severity, level level], event.type: [Event, Action, code session],
  user.name: UserName|Username|User|user, source.ip: SrcIPAddr|SrcIPv6Addr|IPAddr|SrcIP|IpAddr|UserIP|LoginIPAddr|ip, source.port: SrcPort|port, source.mac: SrcMacAddr|SrcMAC|MACAddr,
  source.nat.ip: NATSrcIPAddr|NatSrcIPAddr, source.nat.port: NATSrcPort|NatSrcPort, source.bytes: InitByteCount|TxBytes, source.packets: InitPktCount,
  destination.ip: DstIPAddr|DstIPv6Addr|DstIP, destination.port: DstPort, destination.mac: DstMacAddr, destination.nat.ip: NATDstIPAddr|NatDstIPAddr, destination.nat.port: NATDstPort|NatDstPort,
  destination.bytes: RplyByteCount|RxBytes, destination.packets: RplyPktCount, network.transport: Protocol, network.application: Application, observer.ingress.zone: SrcZoneName, observer.egress.zone: DstZoneName,
  vulnerability.id: CVE, url.domain: HttpHost, url.original: HttpFirstLine|URL|Url, process.command_line: Command|command, event.reason: reason, file.name: FileName, file.hash.md5: MD5, observer.ingress.interface.name: RcvIfName|IfName}
logsource: {product: h3c}
