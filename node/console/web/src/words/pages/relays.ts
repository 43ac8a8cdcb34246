import type { Words } from '..'

// Texts of the Relays page, and of the relays in an alert's panel.
export default {
  relays: {
    title: ['中转设备', 'Relays'],
    add: ['登记中转设备', 'Declare a relay'],
    declare: ['登记', 'Declare'],
    none: ['尚未登记中转设备', 'No relays are declared'],
    help: [
      '登记代理、负载均衡、CDN 或 DNS 转发器后，告警会显示其背后的真实主机，封禁这些设备前须确认。',
      'Once a proxy, load balancer, CDN or DNS forwarder is declared, alerts name the host behind it, and blocking it needs confirmation.',
    ],
    address: ['地址或网段', 'Address or network'],
    kind: ['类型', 'Kind'],
    note: ['备注', 'Note'],
    kinds: {
      proxy: ['正向代理', 'Forward proxy'],
      load_balancer: ['负载均衡或反向代理', 'Load balancer or reverse proxy'],
      cdn: ['CDN', 'CDN'],
      dns_forwarder: ['DNS 转发器', 'DNS forwarder'],
      nat: ['NAT 网关', 'NAT gateway'],
      mail_gateway: ['邮件网关', 'Mail gateway'],
      log_relay: ['日志转发或安全设备', 'Log relay or security device'],
      scanner: ['扫描器', 'Scanner'],
      jump_host: ['堡垒机', 'Jump host'],
    },
    suggested: ['疑似中转设备', 'Suggested relays'],
    none_suggested: ['暂未发现未登记的中转设备。', 'No undeclared relay has been seen.'],
    check_first: [
      '请核实后再登记：攻击者也可以伪造转发请求头。',
      'Check each one before you declare it: an attacker can send forwarding headers too.',
    ],
    reasons: {
      answers_proxy_requests: [
        '{kind}：响应了内网主机的代理请求。',
        '{kind}: it serves proxy requests of inside hosts.',
      ],
      names_clients: ['{kind}：在请求中携带了多个客户端的地址。', '{kind}: its requests name many clients.'],
      forwards_queries: [
        '{kind}：为内网主机解析域名，并向外部服务器查询。',
        '{kind}: it answers inside hosts and asks outside servers.',
      ],
    },
    seen: ['至少 {n} 个客户端，最近发现于 {time}', 'Clients: at least {n}. Last seen {time}'],
    host_behind: ['{address} 背后的主机', 'A host behind {address}'],
    alert: {
      through: [
        '流量经 {address} 中转，已还原为真实客户端。',
        'The traffic went through {address}. Its client is shown.',
      ],
      unknown_host: [
        '{address} 是中转设备，流量中没有真实主机的地址，请查看该设备的日志。',
        "{address} is a relay, and the traffic does not name the host behind it. See the relay's own log.",
      ],
      unverified: [
        '请求声称代 {address} 转发，该地址未经核实，可能是伪造的。',
        'The request claims to be forwarded for {address}. That is unverified and may be forged.',
      ],
      purpose: ['攻击源已登记为{kind}。', 'The attacker is declared as: {kind}.'],
    },
  },
} satisfies Words
