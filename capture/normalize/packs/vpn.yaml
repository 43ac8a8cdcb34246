# OpenVPN and strongSwan.
pack: openvpn
programs: [openvpn, ovpn-server]
read:
- pool: ["{user}/{peer:word} MULTI_sva: pool returned IPv4={inner}, IPv6={inner6}", "{_}MULTI: primary virtual IPv6 for {user}/{peer}: {inner6:ip}"]
- primary: "{_}MULTI: primary virtual IP for {user}/{peer}: {inner:ip}"
- success: ["{ip:ip} [{user}] Peer Connection Initiated with {_}", "{ip:ip} TLS: Username/Password authentication succeeded for username '{user}'"]
- failure: ["{ip:ip} TLS Auth Error: {reason}", "{ip:ip} TLS Error: {reason}", "{ip:ip} VERIFY ERROR: {reason}", "{user}/{ip:ip} TLS Auth Error: {reason}", "{ip:ip} PLUGIN_CALL: {reason}failed{_}"]
- other: ["{ip:ip} {reason}", "{user}/{ip:ip} {reason}", "{reason}"]
by:
  "@case":
    success|failure: {event.category: =authentication, event.outcome: "@case"}
    pool: {event.action: =vpn_address_assigned}
    primary: {event.action: =vpn_address_assigned, event.category: =authentication, event.outcome: =success}
fields: {event.kind: =event, event.category: =network, user.name: user, source.ip: ip|peer, source.port: ip|peer, event.reason: reason,
  fengsui.vpn.assigned_ip: inner ip, fengsui.vpn.assigned_ipv6: inner6 ip}
logsource: {product: linux, service: openvpn}
---
# The addresses of OpenVPN's pools, in its own log file or under the name of another instance.
pack: openvpn-pool
like: openvpn
marker: ["MULTI: primary virtual IP", "MULTI_sva: pool returned"]
begin: message
read:
- pool:
  - "us={_:int} {user}/{peer:word} MULTI_sva: pool returned IPv4={inner}, IPv6={inner6}"
  - "{user}/{peer:word} MULTI_sva: pool returned IPv4={inner}, IPv6={inner6}"
  - "{_}primary virtual IPv6 for {user}/{peer}: {inner6:ip}"
- primary: "{_}primary virtual IP for {user}/{peer}: {inner:ip}"
---
pack: strongswan
programs: [charon, ipsec, charon-systemd, pluto]
read:
- pool: "{_}assigning virtual IP {inner:ip} to peer '{user}'"
- success: ["{_}IKE_SA {name} established between {server:ip}[{_}]...{ip:ip}[{user}]", "{_}authentication of '{user}' with {_} successful"]
- failure: ["{_}authentication of '{user}' with {_} failed", "{_}no IKE config found for {server:ip}...{ip:ip}, {reason}", "{_}AUTHENTICATION_FAILED{reason}"]
- other: "{_}] {reason}"
speech: {from: reason}
by:
  "@case":
    success|failure: {event.category: =authentication, event.outcome: "@case"}
    pool: {event.action: =vpn_address_assigned, fengsui.vpn.assigned_ip: inner ip}
fields: {event.kind: =event, event.category: =network, user.name: user, source.ip: ip|@from, destination.ip: server|@to, event.reason: reason}
logsource: {product: linux, service: strongswan}
