# MikroTik RouterOS: topics between commas, then a sentence.
pack: mikrotik
marker: ["firewall,info ", "system,info,account ", "system,error,critical ", "system,info ", "dhcp,info ", "wireless,info ", "ipsec,info ", "l2tp,", "pptp,", "ppp,info "]
begin: message
read:
- flow: "firewall,{_:word} {rule}: in:{in:word} out:{out}, {_}proto {protocol}, {src}->{dst}, {rest}"
- flow: "firewall,{_:word} {rule}: in:{in:word} out:{out}, proto {protocol}, {src}->{dst}, {rest}"
- failure: "{topics:word} login failure for user {user} from {ip:ip} via {way:word}"
- success: "{topics:word} user {user} logged in from {ip:ip} via {way:word}"
- logout: "{topics:word} user {user} logged out from {ip:ip} via {way:word}"
- lease: ["dhcp,info {_:word} assigned {leased:ip} {_:word} {mac:word} {name:word}", "dhcp,info {_:word} assigned {leased:ip} {_:word} {mac:word}"]
- change: "{topics:word} {reason} by {user:word}"
- other: "{topics:word} {reason}"
inside:
  protocol: "{transport:word} {_}"
speech: {from: reason}
by:
  "@case":
    flow: {event.category: =network, event.type: rule}
    failure|success: {event.category: =authentication, event.outcome: "@case"}
    lease: {event.action: =dhcpack, event.code: "=dhcp,info", source.ip: leased, source.mac: mac, fengsui.dhcp.assigned_ip: leased, fengsui.dhcp.hostname: name}
    logout: {event.category: =authentication}
    change: {event.category: =configuration, event.type: =change}
tables:
  grade: {"*critical*": 高危, "*error*|*warning*": 中危, "*": none}
fields: {observer.vendor: =MikroTik, event.kind: =event, event.category: =network, event.code: topics, severity: topics grade, rule.name: rule, user.name: user, source.ip: ip|src|@from, source.port: src|@from, destination.ip: dst|@to, destination.port: dst|@to, network.transport: transport|protocol,
  observer.ingress.interface.name: in, observer.egress.interface.name: out, event.reason: reason}
logsource: {product: mikrotik, category: firewall}
