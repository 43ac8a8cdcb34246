# ISC dhcpd.
pack: dhcpd
programs: [dhcpd]
read:
- "{type:word} on {ip:ip} to {mac:word} ({name}) via {interface:word}"
- "{type:word} on {ip:ip} to {mac:word} via {interface:word}"
- "{type:word} on {ip:ip} to {mac:word}"
- "{type:word} for {ip} ({server}) from {mac:word} ({name}) via {interface:word}"
- "{type:word} for {ip:ip} from {mac:word} ({name}) via {interface:word}"
- "{type:word} for {ip} from {mac:word} via {interface:word}"
- "{type:word} of {ip:ip} from {mac:word} ({name}) via {interface:word}"
- "{type:word} from {mac:word} ({name}) via {interface:word}"
- "{type:word} from {mac:word} via {interface:word}"
- "{reason*} {ip:ip}: {text}"
- "{reason}"
by:
  type: {"DHCPACK|DHCPREQUEST|DHCPRELEASE|DHCPINFORM|DHCPDECLINE": {source.ip: ip}}
fields: {event.category: =network, event.kind: =event, network.protocol: =dhcp, event.action: type lower, fengsui.dhcp.assigned_ip: ip, source.mac: mac, fengsui.dhcp.hostname: name, fengsui.dhcp.server_id: server, observer.ingress.interface.name: interface, event.reason: reason}
logsource: {product: linux, service: dhcpd}
---
# dnsmasq, which most routers run. With log-dhcp, a number stands before the type.
pack: dnsmasq-dhcp
programs: [dnsmasq-dhcp, dnsmasq]
read:
- ipv6: ["{_}DHCPREPLY({interface}) {ip:ip} {duid:word} {name:word}", "{_}DHCPREPLY({interface}) {ip:ip} {duid:word}"]
- ipv4:
  - "{_}DHCP{type}({interface}) {ip:ip} {mac:word} {name}"
  - "{_}DHCP{type}({interface}) {ip:ip} {mac:word}"
  - "{_}DHCP{type}({interface}) {mac:word}"
by:
  "@case": {ipv6: {event.action: =dhcpreply, fengsui.dhcp.hostname: name}}
  type: {ACK: {fengsui.dhcp.hostname: name}}
tables:
  action: {ACK: dhcpack, OFFER: dhcpoffer, REQUEST: dhcprequest, DISCOVER: dhcpdiscover, NAK: dhcpnak, RELEASE: dhcprelease, INFORM: dhcpinform, DECLINE: dhcpdecline}
fields: {event.category: =network, event.kind: =event, network.protocol: =dhcp, event.action: type action, source.ip: ip, fengsui.dhcp.assigned_ip: ip, source.mac: mac,
  fengsui.dhcp.client_id: duid, observer.ingress.interface.name: interface}
logsource: {product: linux, service: dnsmasq}
---
# ISC Kea.
pack: kea
marker: ["DHCP4_LEASE_ALLOC ", "DHCP4_LEASE_REUSE ", "DHCP6_LEASE_ALLOC ", "DHCP6_LEASE_RENEW "]
read:
- "DHCP4_LEASE_{_:word} [hwtype=1 {mac}], {_}: lease {ip:ip} has been"
- "DHCP6_LEASE_{_:word} duid=[{duid}], {_}: lease for address {ip:ip} "
fields: {event.category: =network, event.kind: =event, network.protocol: =dhcp, event.action: =dhcpack, source.ip: ip, fengsui.dhcp.assigned_ip: ip, source.mac: mac,
  fengsui.dhcp.client_id: duid}
logsource: {product: linux, service: kea}
---
# The audit logs of Windows Server's DHCP service (DhcpSrvLog and DhcpV6SrvLog). Only the description is translated, so the number decides.
pack: windows-dhcp
guess: true
read: ["{id:int},{_:int}/{_:int}/{_:int},{_:int}:{_:int}:{_:int},"]
csv: {between: ",", columns: [_, date, clock, description, ip, name, mac, _, duid]}
by:
  id:
    "10|11|20|21": {event.action: =dhcpack, source.mac: mac}
    "12": {event.action: =dhcprelease, source.mac: mac}
    "11002|11004|11005": {event.action: =dhcpreply, fengsui.dhcp.client_id: duid}
fields: {event.category: =network, event.kind: =event, network.protocol: =dhcp, event.code: id, event.reason: description, "@timestamp": "date+clock time 01/02/06 15:04:05",
  source.ip: ip, fengsui.dhcp.assigned_ip: ip, fengsui.dhcp.hostname: name}
logsource: {product: windows, service: dhcp}
---
# The legend with which each of those files begins.
pack: windows-dhcp-legend
guess: true
read: ["{_:int}\t", "50+\t", "\t\tMicrosoft DHCP", "Microsoft DHCP", "Event ID  Meaning", "事件 ID", "QResult: 0", "ID,Date,Time,", "ID Date,Time,", "ID,日期,时间,", "ID 日期,时间,"]
regex: {find: '^\s*(?P<legend>(\d\d|11\d\d\d|50\+)\t[^\t]+|\D.*)$'}
need: [legend]
fields: {event.kind: =event, event.category: =network, event.reason: legend}
logsource: {product: windows, service: dhcp}
