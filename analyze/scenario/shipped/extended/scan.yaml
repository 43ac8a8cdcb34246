scenario: outbound-udp-scan
title: An inside machine scans the internet by UDP
title_zh: 内网主机对外 UDP 扫描
level: high
stage: movement
techniques: [T1046]
by: [source.ip]
quiet: 12h
steps:
- match:
    udp: {network.transport: udp}
    unanswered: [{destination.packets: 0}, {tags: unreachable}]
    # Resolvers, browsers, calls, traceroute and peer-to-peer programs leave many datagrams unanswered on these ports.
    # A scanner cannot move to one of them, because the service that it looks for fixes the port.
    usual:
    - {destination.port: 53, network.protocol: dns}
    - {destination.port: 53, fengsui.flow.id: null} # a firewall's log does not show the content
    - destination.port: [443, 3478, 4672, 15000, 17788, 30303, 41641, 51413]
    - {destination.port|gte: 6881, destination.port|lte: 6999}
    - {destination.port|gte: 27015, destination.port|lte: 27050}
    - {destination.port|gte: 33434, destination.port|lte: 33534}
    - network.protocol: bittorrent-dht
    query: {dns.type: query, destination.port: 53}
    # A resolver asks only its few forwarders for recursion, and no server for its version (class CHAOS) or status.
    probing: [{dns.header_flags: RD}, {dns.question.class: '3'}, {dns.op_code: STATUS}]
    condition: udp and ((unanswered and not usual) or (query and probing))
  sweep: udp
