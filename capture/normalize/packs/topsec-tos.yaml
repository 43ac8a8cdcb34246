# Topsec TOS: NGFW4000, IDP, gateways.
pack: topsec-tos
marker: ["id=tos "]
read: # the SSL VPN writes a sentence behind the pairs
- success: ["id=tos {kv} pid:{_:int} Login succe", "id=tos {kv} pid:{_:int} login succe"]
- failure: ["id=tos {kv} pid:{_:int} Login fail", "id=tos {kv} pid:{_:int} login fail"]
- end: ["id=tos {kv} pid:{_:int} Logout", "id=tos {kv} pid:{_:int} logout"]
- "id=tos {kv}"
pairs: [{from: kv, long: [msg], left: true}]
by:
  "@case":
    success|failure: {event.category: =authentication, event.outcome: "@case"}
    end: {event.category: =authentication, event.type: =end}
  recorder:
    IPSAV: {event.category: =malware, event.kind: =alert, rule.id: rule, rule.name: msg, event.type: op}
    IPSURL: {event.category: =web, rule.name: msg, url.original: appendix, event.type: op}
    "IPSAR|IPSFLOW*": {event.category: =network, event.kind: =event, event.type: op}
    "idskernel": {event.category: =intrusion_detection, event.kind: =alert, rule.name: msg}
    "recoverd|system|monitor*": {event.category: =host, event.kind: =event}
  type:
    ac|pf|nat|conn|session|fw: {event.category: =network, event.type: rule|action|op, rule.id: policyid}
    "system|login|auth|user|*_auth|auth_*|sv_login|sv_auth*|sv_system": {event.category: =authentication, event.outcome: result|status result}
    mgmt|config|cfg: {event.category: =configuration, event.outcome: result result, event.type: =change}
    avse|av|virus: {event.category: =malware, event.kind: =alert, rule.name: virus_name|virus, event.type: virus_deal|action|op}
    ips|ids|attack|ddos|antidos|dos|asse|scan: {event.category: =intrusion_detection, event.kind: =alert, event.type: op|action|rule, rule.id: rule|ruleid|sid, rule.name: msg|attack|event}
    dpi|url|web|content|mail: {event.category: =web, event.type: action|op}
    "vpn|sslvpn|ipsec|sv_*|l2tp|pptp": {event.category: =network, event.outcome: result result}
fields: {observer.vendor: =Topsec, event.kind: =event, event.category: =host, "@timestamp": time, severity: pri level, observer.hostname: fw, user.name: user, source.ip: src|ip, source.port: sport, source.mac: smac,
  destination.ip: dst, destination.port: dport, destination.mac: dmac, network.transport: proto, network.protocol: application|proto application, event.type: op|rule|action, url.original: url, http.request.method: method, file.name: filename|fileinfected, source.bytes: sent, destination.bytes: rcvd,
  observer.ingress.interface.name: indev|sdev, observer.egress.interface.name: outdev|ddev, event.action: op}
tables:
  result: {"0|success|成功": success, "*": failure}
logsource: {product: topsec, category: firewall}
