# Hillstone StoneOS: serial(vsys) id TYPE@MODULE: a sentence, then "key: value" between ", "; in Chinese with full-width signs.
# Some releases write the level in the place of TYPE.
pack: hillstone
marker: ["Threat@", "Traffic@", "Event@", "Configuration@", "Network@", "Alarm@", "Security@", "Session@", "NAT@", "URL@", "Content@", "CloudSandBox@", "Operation@", "File@", "AntiVirus@",
  "EMERG@MGMT", "ALERT@MGMT", "CRIT@MGMT", "ERR@MGMT", "WARNING@MGMT", "NOTICE@MGMT", "INFO@MGMT"]
read: ["{type:word}@{module:word}: {text}", "{type:word}@{module:word}:{text}"]
inside:
  "@host": "{serial}({vsys})"
  "@before": ["{serial:word}({vsys})", "{_} {serial:word}({vsys})"]
  text:
  - end: "SESSION: {src}->{dst}, {_}rotocol {protocol}, {_}policy {policy}, {_}send packets {_}, {_}end bytes {sent},{_}eceive packets {_},{_}eceive bytes {received}, {_}session end"
  - end: "SESSION: {src}->{dst}, {_}policy {policy}, {_}send packets {_},send bytes {sent},receive packets {_},receive bytes {received},{_}session end"
  - end: "SESSION: {src}->{dst}, {_}send packets {_},send bytes {sent},receive packets {_},receive bytes {received},{_}session end"
  - start: ["SESSION: {src}->{dst}, {_}rotocol {protocol}, {_}policy {policy}, {_}session start", "SESSION: {src}->{dst}, {_}session start"]
  - denied: ["SESSION: {src}->{dst}, {_}policy {policy:int}, {_}policy deny", "SESSION: {src}->{dst}, {_}session deny", "SESSION: {src}->{dst}, {_}policy deny", "SESSION: {src}->{dst}, {_}policy default deny"]
  - flow: ["NAT: {src}->{dst}, snat to {snat}, {_}", "NAT: {src}->{dst}, dnat to {dnat}, {_}", "SESSION: {src}->{dst}, {_}"]
  - url: ["WEB: IP {src:ip}->{dst:ip}, {_}URL {URL:word}, {_}action {action}, reason {reason}", "WEB: IP {src:ip}->{dst:ip}, {_}URL {URL:word}, {_}action {action:word}"]
  - web: "客户IP:{web}"
  - threat: ["{_}From {src} to {dst}, {kv}", "{_}从{src}到{dst}，{kv}"]
  - attack: ["{rule}:{action:word}! srcip {src:ip}", "{rule}:{action:word}! {_} {src:ip}->{dst:ip}", "{rule}:{action:word}! {rest}", "{rule}: {action:word}! {rest}"]
  - failure: ['{_}ser "{user}"{_} from {src:ip} failed{rest}', 'Admin user "{user}" attempted to login{rest}', 'authentication response to {_} module for {_} {user}, and answer is failed, {reason}.', "The IP {src:ip} has failed {_} to login", '{_}ser "{user}"{_} failed{rest}',
      "User {user:word} {_}failed{rest}", "管理员{user}通过{_}登录失败{rest}", '{_}用户"{user}"{_}失败{rest}']
  - success: ['Admin user "{user}" logined{rest}', 'Admin user "{user}" logged in{rest}', 'authentication response to {_} module for {_} {user}, and answer is success', 'User "{user}" on {_} logs on{rest}', '{_}ser "{user}" logged in{rest}',
      "User {user:word} logged in{rest}", "管理员{user}通过{_}登录成功{rest}", '{_}用户"{user}"{_}登录{rest}']
  - logout: ['Admin user "{user}" logout{rest}', 'User "{user}" on {_} logs off{rest}', '{_}ser "{user}" log{_}out{rest}', '{_}用户"{user}"{_}退出{rest}']
  - request: "receive authentication request from {_} module for {_} {user}."
  - change: ['"{user}"@{way}, {rest}', "{user:word}@{way}, {rest}"]
  rest: ['{_} IP "{client}"', "{_}, from {client:ip}", "{_}from {client:ip}", "{_}IP is {client:ip}", "{_} IP {client:ip}"]
  dst: ["{_}({_})({transport})", "{_}({transport}"]
pairs:
- {from: kv, between: [", ", "，"], is: [": ", "："], end: "", quote: ""}
- {from: web, is: ":", end: "", quote: "", long: [用户代理, 查询字符串, 资源路径], keys: [HTTP版本, 服务器响应时间, 真实服务器IP, 真实服务器端口, 持续时间]}
by:
  "@case":
    end|start: {event.category: =network, event.type: "@case text"}
    denied: {event.category: =network, event.type: =denied}
    flow: {event.category: =network}
    attack: {event.category: =intrusion_detection, event.kind: =alert, rule.name: rule, event.type: action}
    success|failure: {event.category: =authentication, event.outcome: "@case"}
    logout|request: {event.category: =authentication}
    change: {event.category: =configuration, event.type: =change}
    url: {event.category: =web}
    web: {event.category: =web, source.ip: web}
  defender|检测引擎: {"AV|*病毒*|SANDBOX|*沙箱*": {event.category: =malware}}
  type:
    "Threat|HillstoneNetworks#Threat|CloudSandBox|AntiVirus|Security": {event.category: =intrusion_detection, event.kind: =alert, rule.id: signature_ID|编号|ID|threat_id, rule.name: threat_name|威胁名称}
    Traffic|NAT|Session|Network: {event.category: =network}
    Configuration|Operation: {event.category: =configuration, event.type: =change}
    URL|Content: {event.category: =web}
    File: {event.category: =file}
tables:
  protocol: {"*/TCP": tcp, "*/UDP": udp, "*/ICMP*": icmp, "TCP*": tcp, "UDP*": udp, "ICMP*": icmp}
fields: {observer.vendor: =Hillstone, event.kind: =event, event.category: =host, event.code: type, observer.serial_number: serial, observer.hostname: serial, severity: threat_severity|severity|威胁级别|威胁等级|严重级别, event.type: action|响应行为|处理动作|行为,
  source.ip: src|client|attacker_ip|攻击者, source.port: src|客户端口, source.bytes: sent|接收字节数, source.nat.ip: snat, source.nat.port: snat, destination.ip: dst|目的IP|victim_ip|受害者, destination.port: dst|目的端口, destination.bytes: received|发送字节数, destination.nat.ip: dnat, destination.nat.port: dnat,
  network.transport: [App/Protocol protocol, 应用/协议 protocol, protocol protocol, transport protocol], user.name: user|Username|username|用户名, rule.id: policy, url.original: URL|资源路径, url.domain: 域名|domain_name|CC_server name, http.request.method: HTTP方法, http.response.status_code: 返回码, user_agent.original: 用户代理, file.hash.md5: MD5|md5, file.name: file_name|filename|文件名|文件名称, vulnerability.id: threat_name|威胁名称, event.reason: reason}
logsource: {product: hillstone, category: firewall}
