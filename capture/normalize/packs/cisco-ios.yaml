# Cisco IOS and NX-OS, and Ruijie RGOS, which writes the same: %FACILITY-LEVEL-MNEMONIC: a sentence.
pack: cisco-ios
guess: true
read:
- "%{facility:word}-{level:int}-{code:word}: {text}"
- "%{facility:word}-{_:word}-{level:int}-{code:word}: {text}"
- "%{facility:word}-{level:int}-{code:word} {text}"
- "{_}: %{facility:word}-{level:int}-{code:word}: {text}"
- "{_}: %{facility:word}-{_:word}-{level:int}-{code:word}: {text}"
inside:
  text:
  - scan: "{_} from host<IP={ip:ip},{_}"
  - config:
    - "Configured from {_} by {user:word} on {_} ({ip:ip}"
    - "Configured from {_} by {user:word} on {_}({ip:ip}"
    - "Configured from {_} by {ip:ip}"
    - "Configured from {_} by {user:word}"
    - "User:{user}  logged command:{command}"
    - "{user:word}, vty{_}({ip:ip}), command: {command}"
    - "{user:word}, {_}, command: {command}"
  - failure:
    - "Login failed [user: {user}] [Source: {ip}] [localport: {_}] [Reason: {reason}]"
    - "Authentication failure for {_} from host {ip:ip}"
    - "{_}ser {user:word} {_}fail{_} from {ip:ip}"
    - "{_}from {ip:ip} for user {user:word} {_}fail"
    - "Authentication failed for {user:word} from {ip:ip}"
  - success:
    - "LOGIN SUCCESS: user {user:word} from {_}({ip:ip}"
    - "Login Success [user: {user}] [Source: {ip}] {_}"
    - "{_}ser {user:word} {_}log{_} from {ip:ip}"
  - deny: ["list {rule} denied {protocol} {src}({sport}) {_}-> {dst}({dport}), {count:int} packet", "list {rule} denied {protocol} {src} {_}-> {dst} ({_}), {count:int} packet"]
  - permit: ["list {rule} permitted {protocol} {src}({sport}) {_}-> {dst}({dport}), {count:int} packet", "list {rule} permitted {protocol} {src} {_}-> {dst} ({_}), {count:int} packet"]
  - interface: ["Interface {interface}, changed state to {state}", "Line protocol on Interface {interface}, changed state to {state}", "Interface {interface} is {state}"]
speech: {from: text}
by:
  "@case":
    scan: {event.category: =intrusion_detection, event.kind: =alert}
    deny: {event.category: =network, event.type: =denied}
    permit: {event.category: =network, event.type: =allowed}
  facility:
    "NFPP*|*GUARD*|IPS*|ATTACK*|DOS*|ANTI*|*_DEFEND*": {event.category: =intrusion_detection, event.kind: =alert}
    "SEC_LOGIN*|LOGIN*|AAA*|DOT1X*|SSH*|AUTHMGR*|RADIUS*|TACACS*|WEB_AUTH*|MAB|TELNET*|AUTHPRIV*|PAM*": {event.category: =authentication, event.outcome: ["@case outcome", code, "@said"]}
    "PARSER|CLI|ARCHIVE|CONFIG*|VSHD|CFG*": {event.category: =configuration, event.type: =change}
    "SEC|FW|ACL*|ACLLOG": {event.category: =network}
    "LINK*|LINEPROTO*|ETHPORT|ETHPORT*|OSPF*|BGP*|DUAL|EIGRP|SPANTREE|STP*|CDP*|LLDP*|IP|IPRT|ARP*|PORT_SECURITY|PM|HSRP*|STANDBY|VRRP|LACP|UDLD|DHCP*|MAC*|SW_MATM|CRYPTO|IPSEC*|IKE*|EC|IFMGR|PIM|MPLS*|LDP|BFD|NTP|TCP|UDP|VPC|RGOS_IF|SISF*":
      {event.category: =network}
  code:
    "*LOGIN_FAIL*|*AUTHFAIL*|*AUTH_FAIL*|*LOGINFAIL*|*FAILED*LOGIN*": {event.category: =authentication, event.outcome: =failure}
    "*LOGIN_SUCCESS*|*LOGIN_SUCC*|*AUTH_SUCC*|*LOGIN_OK*": {event.category: =authentication, event.outcome: =success}
    "*LOGIN*|*LOGOUT*|*AUTHEN*": {event.category: =authentication}
    "CONFIG*|CFG*|*_CONFIG|CMD*|*LOGGEDCMD*": {event.category: =configuration, event.type: =change}
tables:
  outcome: {success: success, failure: failure}
  maker: {"NFPP*|CLI|RGOS*|*_GUARD": Ruijie}
fields: {observer.vendor: [facility maker, =Cisco], event.kind: =event, event.category: =host, event.code: code, severity: level level, user.name: user|@user, source.ip: ip|src|@from, source.port: sport|@port|@from, destination.ip: dst|@to, destination.port: dport|@to, network.transport: protocol,
  rule.name: rule, process.command_line: command, event.reason: reason, observer.ingress.interface.name: interface, event.provider: facility, event.count: count}
logsource: {product: cisco}
