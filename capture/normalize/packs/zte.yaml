# ZTE ZXR10: An alarm|notification CODE ID N level L occurred|cleared at TIME sent by POSITION %MODULE% text. Levels are one more than those of syslog.
pack: zte-zxr10
marker: ["An alarm ", "A notification "]
read:
- "An alarm {code:int} ID {_} level {level:int} {state} at {time} sent by {position}%{module}%{text}"
- "A notification {code:int} ID {_} level {level:int} {state} at {time} sent by {position}%{module}%{text}"
- "An alarm {code:int} {_}level {level:int} {state} at {time} sent by {position}%{module}%{text}"
- "An alarm {code:int} {_}level {level:int} {state} at {time} sent by {text}"
- "A notification {code:int} {_}level {level:int} {state} at {time} sent by {text}"
pairs: {from: text, between: [",", ";"], quote: "\"'", end: ").", left: true}
speech: {from: text}
inside:
  text: ["{_}ser '{user}'", "{_}ser \"{user}\"", "{_}user {user:word} ", "{_}User {user:word} "]
tables:
  grade: {1|2: 危急, "3": 高危, 4|5: 中危, "6": 低危, 7|8: none}
by:
  "@said": {failure|success: {event.category: =authentication, event.outcome: "@said", user.name: user username, source.ip: "@from"}}
  module:
    "ARP|IF*|PORT*|OSPF|BGP|ISIS|LACP|STP|VRRP|MAC|ROUTE*|LLDP|MPLS|LDP|BFD|DHCP|ND|IP*|TCP|UDP|VLAN|PIM|IGMP|RIP|SMARTGROUP|OAM|ETH*|QINQ|TUNNEL|NAT*|CGN|PPP*|L2TP|L2VPN|VPN*|VXLAN|RSVP|LSP|NTP|URPF|MLD|MCAST|ZESR|LOOP*|DPI|BRAS": {event.category: =network}
    "ACL|CLI|CONFIG*|CFG*|QOS|HQOS|SNMP": {event.category: =configuration}
    "AAA|SSH|TELNET|RADIUS|TACACS|LOGIN|USER*|SEC*": {event.category: =authentication}
    "*ATTACK*|*DEFEND*|CPS|ANTI*": {event.category: =intrusion_detection}
fields: {observer.vendor: =ZTE, event.kind: =event, event.category: =host, event.code: code, "@timestamp": time time 15:04:05 01-02-2006, severity: level grade, event.provider: module, event.reason: text}
