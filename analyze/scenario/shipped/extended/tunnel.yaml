scenario: reverse-tunnel
title: A host serves requests on a connection that it opened
title_zh: 反向隧道：主机在自己发起的连接上提供服务
level: high
stage: control
techniques: [T1572, T1090]
by: [source.ip, destination.ip, fengsui.tunnel.inner]
quiet: 12h
steps:
- match:
    reversed: {fengsui.tunnel.sign: reversed}
    by_design:
    # Network devices call their controller (RFC 8071). An intruder picks the port, so the controller must be private.
    - {destination.port: [4334, 4335, 4336], destination.ip|cidr: [10.0.0.0/8, 172.16.0.0/12, 192.168.0.0/16, 'fc00::/7']}
    - {source.port: [20, 989], fengsui.tunnel.inner: tls} # active FTP
    condition: reversed and not by_design
---
scenario: protocol-tunnel
title: One protocol is carried inside another
title_zh: 协议隧道：一种协议被封装在另一种协议中
level: medium
stage: control
techniques: [T1572]
by: [source.ip, destination.ip, fengsui.tunnel.inner]
quiet: 12h
steps:
- match:
    nested: {fengsui.tunnel.sign: nested}
    ping: &ping {fengsui.tunnel.carrier: [icmp, ipv6-icmp]}
    script: &script
    - url.path|endswith: [.php, .jsp, .jspx, .asp, .aspx, .ashx, .asmx, .cfm, .do, .action]
    - fengsui.tunnel.inner: suo5
    condition: nested and not ping and not script
---
scenario: web-tunnel
title: A script on a web server relays another protocol
title_zh: 网站脚本被用作隧道
level: high
stage: control
techniques: [T1572, T1505.003]
by: [source.ip, destination.ip, fengsui.tunnel.inner]
quiet: 12h
steps:
- match:
    nested: {fengsui.tunnel.sign: nested}
    script: *script
    condition: nested and script
---
scenario: multiplexed-tunnel
title: A connection has the framing of a reverse proxy
title_zh: 连接带有内网穿透工具的多路复用特征
level: medium
stage: control
techniques: [T1572, T1090]
by: [destination.ip, destination.port]
quiet: 24h
steps:
- match:
    multiplexed:
    - fengsui.tunnel.sign: multiplexed
    - {network.protocol: quic, fengsui.tls.client.alpn: frp}
    cluster: {destination.port: [4647, 8300], destination.ip|cidr: [10.0.0.0/8, 172.16.0.0/12, 192.168.0.0/16]} # Nomad, Consul
    condition: multiplexed and not cluster
---
scenario: encrypted-socks
title: The far end begins SOCKS handshakes inside an encrypted connection
title_zh: 加密连接中疑似存在反向 SOCKS 代理
level: medium
stage: control
techniques: [T1090, T1573]
by: [source.ip, destination.ip, destination.port]
quiet: 12h
steps:
- match: {fengsui.tunnel.sign: socks-sizes}
  bucket: {holds: 2, leak: 5m}
---
scenario: shell-commands
title: A host answers shell commands on a bare connection
title_zh: 主机通过 TCP 连接应答 Shell 命令
level: high
stage: control
techniques: [T1059]
by: [source.ip, destination.ip]
quiet: 12h
steps:
- match: {fengsui.tunnel.sign: commands}
---
scenario: remote-driven
title: An outside server drives a connection that a host opened
title_zh: 主机外连后受对端驱动（疑似反弹 Shell 或反向隧道）
level: medium
stage: control
techniques: [T1572, T1573]
by: [source.ip, destination.ip]
quiet: 24h
steps:
- match:
    driven: {fengsui.tunnel.sign: [driven, standby]}
    # A driven connection has an inner protocol if every request and answer has the frames of industrial control.
    industrial: &industrial {fengsui.tunnel.inner|exists: true}
    registered: {destination.port: [102, 502, 2404, 4059, 4712, 4840, 5007, 5094, 9600, 11740, 20000, 44818, 48898]}
    condition: driven and not (industrial and registered)
  request: unproven-name
  direction: outbound
---
# Management servers drive their agents too, so each server is reported once a week, however many hosts it has.
scenario: remote-driven-inside
title: An inside server drives a connection that a host opened
title_zh: 主机连接内部地址后受对端驱动（疑似内网跳板）
level: medium
stage: control
techniques: [T1572, T1090.001]
by: [destination.ip, destination.port]
quiet: 168h
steps:
- match:
    driven: {fengsui.tunnel.sign: [driven, standby]}
    industrial: *industrial
    condition: driven and not industrial
  request: unproven-name
  direction: internal
---
# An intruder can imitate the frames, so each new centre stays on record, and tunnel-pivot counts its connections.
scenario: industrial-polling
title: A host is polled in an industrial protocol by a server that it has called
title_zh: 主机连接对端后接受工控协议轮询
level: low
techniques: [T1571]
by: [source.ip]
quiet: 24h
steps:
- match:
    driven: &driven {fengsui.tunnel.sign: [driven, standby], destination.domain: null}
    industrial: *industrial
    condition: driven and industrial
  habit: {of: destination.ip, learn_days: 0}
---
# Every name is unfamiliar to a new site, so this accuses no host, and reports each server once a week.
scenario: remote-driven-unfamiliar
title: An outside server with an unfamiliar name drives a connection
title_zh: 主机连接陌生域名后受对端驱动
level: medium
stage: control
techniques: [T1572, T1219]
by: [destination.ip]
quiet: 168h
steps:
- match: {fengsui.tunnel.sign: driven, destination.domain|exists: true}
  request: unfamiliar-name
  direction: outbound
---
scenario: remote-driven-named
title: A named outside service drives a connection that a host opened
title_zh: 主机连接外部域名后受对端驱动
level: low
stage: control
techniques: [T1572, T1219]
by: [source.ip, domain]
quiet: 168h
steps:
- match: {fengsui.tunnel.sign: driven, destination.domain|exists: true}
  direction: outbound
---
scenario: opaque-connection
title: A connection to the outside is random from its first byte
title_zh: 外连流量从首字节起即为随机数据
off: chat and download programs look the same; leave out their servers first
level: low
stage: control
techniques: [T1573]
by: [destination.ip, destination.port]
quiet: 168h
steps:
- match: {fengsui.tunnel.sign: opaque}
  direction: outbound
  bucket: {holds: 5, leak: 10m}
---
scenario: tunnel-pivot
title: A host with a tunnel connects to inside servers
title_zh: 主机建立隧道后连接多台内网服务器
level: high
stage: control
techniques: [T1090.001, T1021]
by: [source.ip]
within: 30m
quiet: 12h
steps:
- match:
    tunnel:
    - fengsui.tunnel.sign: [reversed, multiplexed]
    - *driven
    condition: tunnel
  direction: outbound
# File sharing is left out, because every desktop uses it.
- match:
    destination.port: [22, 23, 1433, 1521, 3306, 3389, 5236, 5432, 5900, 5985, 6379]
    source.packets|gte: 1
  direction: internal
  bucket: {holds: 3, leak: 10m, distinct: destination.ip}
---
scenario: icmp-tunnel
title: Data travels in pings
title_zh: ICMP 隐蔽通道
level: high
stage: control
techniques: [T1095, T1572]
by: [source.ip, destination.ip, fengsui.tunnel.sign]
quiet: 12h
steps:
- match: *ping
