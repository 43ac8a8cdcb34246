# Every field name that is known before the program runs. "go run ./generate" makes of it the constants (names_gen.go) and docs/fields.md.
#
#   name.of.field: {type: text|int|uint|float|bool|time|ip|mac, list: true, means: "…", secret: person, alias: Image}
#
# Names are those of ECS 8.17 where ECS has the field; names under "fengsui." are ours. Units are those of ECS: bytes, nanoseconds for durations.
# secret: what the field tells that is nobody's business: credential, person, account (a name to log in with), excerpt (of what was transferred).
# alias: what Windows and Sigma rules call it. One alias belongs to one name, so that nothing is mistaken for something else.
#
# A new field goes at the end, because the constants are numbered in this order and are part of the Go API.
#
# The moment, the kind and the sequence of an event are no fields: package event writes them as @timestamp, event.dataset and event.sequence.

agent.name: {type: text}
agent.id: {type: text}

client.ip: {type: ip}

cloud.provider: {type: text}
cloud.region: {type: text}

container.id: {type: text}
container.name: {type: text}

destination.ip: {type: ip, alias: DestinationIp}
destination.port: {type: uint, alias: DestinationPort}
destination.bytes: {type: uint}
destination.packets: {type: uint}
destination.mac: {type: mac}
destination.domain: {type: text, alias: DestinationHostname}
destination.nat.ip: {type: ip}
destination.nat.port: {type: uint}
destination.geo.country_name: {type: text}
destination.geo.region_name: {type: text}
destination.geo.city_name: {type: text}
destination.as.organization.name: {type: text, means: "the provider of the address"}

dns.type: {type: text, means: "query, answer"}
dns.id: {type: text}
dns.op_code: {type: text}
dns.header_flags: {type: text, list: true}
dns.question.name: {type: text, alias: QueryName}
dns.question.type: {type: text}
dns.question.class: {type: text}
dns.answers.name: {type: text, list: true}
dns.answers.type: {type: text, list: true}
dns.answers.data: {type: text, list: true}
dns.answers.ttl: {type: int, list: true}
dns.resolved_ip: {type: text, list: true}
dns.response_code: {type: text}

email.from.address: {type: text, list: true}
email.to.address: {type: text, list: true}
email.cc.address: {type: text, list: true}
email.reply_to.address: {type: text, list: true}
email.subject: {type: text}
email.message_id: {type: text}
email.x_mailer: {type: text}
email.origination_timestamp: {type: time}
email.attachments.file.name: {type: text, list: true}
fengsui.email.date: {type: text, means: "as sent"}
fengsui.email.url: {type: text, list: true}
fengsui.email.body_md5: {type: text}
fengsui.email.status: {type: text, means: "PARSE_DONE, BODY_STARTED, HEADER_STARTED: how far the mail was seen"}
fengsui.email.bytes: {type: uint}

error.message: {type: text}
error.code: {type: text}
error.type: {type: text}
error.stack_trace: {type: text}

event.id: {type: text, means: "of an alert: the same at every site. Other events are named by node and sequence"}
event.kind: {type: text, means: "\"event\""}
event.category: {type: text}
event.start: {type: time}
event.end: {type: time}
event.duration: {type: int}
event.outcome: {type: text}
event.reason: {type: text}
event.code: {type: text, means: "the sender's own name or number of this kind of message"}
event.action: {type: text, means: "what was done"}
event.type: {type: text, list: true, means: "ECS: allowed, denied, start, end, …"}
event.provider: {type: text}
event.module: {type: text, means: "the mapping pack that read the line"}
event.original: {type: text, means: "the line as it came"}
event.count: {type: uint, means: "how many like it the sender says there were"}
event.truncated: {type: bool, means: "a value longer than 64 KiB was cut, or pairs that no field takes were more than 64"}
event.rest: {type: text, means: "what had no place: JSON of fields beyond the limits"}
event.url: {type: text}
event.severity_name: {type: text, means: "the sender's own word for it"}

file.path: {type: text, alias: TargetFilename}
file.name: {type: text}
file.size: {type: uint}
file.mime_type: {type: text}
fengsui.file.magic: {type: text}
fengsui.file.direction: {type: text, means: "to_server, to_client: which way it went"}
fengsui.file.state: {type: text, means: "closed, truncated"}
fengsui.file.gaps: {type: bool}
fengsui.file.stored: {type: bool}
file.hash.md5: {type: text}
file.hash.sha1: {type: text}
file.hash.sha256: {type: text}
fengsui.file.hash.sm3: {type: text}
fengsui.file.start: {type: uint, means: "of a byte range: where it begins in the whole"}
fengsui.file.whole: {type: uint, means: "declared size of the whole"}
file.extension: {type: text}
file.directory: {type: text}
file.owner: {type: text}
file.mode: {type: text}

group.name: {type: text}
group.id: {type: text}

host.name: {type: text}
host.hostname: {type: text}
host.ip: {type: ip, list: true}
host.mac: {type: mac, list: true}
host.os.name: {type: text}
host.os.version: {type: text}

http.version: {type: text}
http.request.method: {type: text}
http.request.referrer: {type: text}
http.request.body.bytes: {type: uint}
http.request.mime_type: {type: text}
http.response.status_code: {type: uint}
http.response.body.bytes: {type: uint}
http.response.mime_type: {type: text}
fengsui.http.response.server: {type: text}
fengsui.http.response.location: {type: text}
http.request.id: {type: text}
http.request.bytes: {type: uint}
http.response.bytes: {type: uint}
http.request.body.content: {type: text, secret: excerpt}

log.level: {type: text}
log.charset: {type: text, means: "of the raw bytes, where it was not UTF-8"}
log.file.path: {type: text}
log.offset: {type: uint, means: "where the line began in its file"}
log.logger: {type: text}
log.syslog.priority: {type: uint}
log.syslog.facility.code: {type: uint}
log.syslog.severity.code: {type: uint}
log.syslog.appname: {type: text}
log.syslog.procid: {type: text}
log.syslog.msgid: {type: text}
log.syslog.structured_data: {type: text}

message: {type: text}

network.type: {type: text, means: "ipv4, ipv6"}
network.transport: {type: text, means: "tcp, udp, icmp, ipv6-icmp, …"}
network.iana_number: {type: uint}
network.protocol: {type: text, means: "http, dns, tls, …"}
network.bytes: {type: uint}
network.packets: {type: uint}
network.community_id: {type: text}
network.vlan.id: {type: uint}
network.inner.vlan.id: {type: uint}
network.direction: {type: text, means: "inbound, outbound, internal, external"}
fengsui.network.vni: {type: uint, means: "VXLAN or GENEVE network identifier"}
network.application: {type: text}
network.name: {type: text}

observer.ingress.interface.name: {type: text}
observer.ingress.zone: {type: text, means: "of the source"}
observer.egress.zone: {type: text, means: "of the destination"}
observer.vendor: {type: text}
observer.product: {type: text}
observer.type: {type: text}
observer.version: {type: text}
observer.hostname: {type: text}
observer.name: {type: text}
observer.ip: {type: ip}
observer.serial_number: {type: text}
observer.egress.interface.name: {type: text}

organization.name: {type: text, means: "the unit it belongs to"}

package.name: {type: text}
package.version: {type: text}

process.command_line: {type: text, alias: CommandLine}
process.pid: {type: uint, alias: ProcessId}
process.name: {type: text}
process.executable: {type: text, alias: Image}
process.args: {type: text, list: true}
process.working_directory: {type: text, alias: CurrentDirectory}
process.entity_id: {type: text, alias: ProcessGuid}
process.exit_code: {type: int}
process.title: {type: text}
process.parent.pid: {type: uint, alias: ParentProcessId}
process.parent.name: {type: text}
process.parent.executable: {type: text, alias: ParentImage}
process.parent.command_line: {type: text, alias: ParentCommandLine}
process.hash.md5: {type: text}
process.hash.sha1: {type: text}
process.hash.sha256: {type: text}

registry.key: {type: text}
registry.path: {type: text, alias: TargetObject}
registry.value: {type: text}
registry.data.strings: {type: text, list: true, alias: Details}

rule.id: {type: text}
rule.name: {type: text}
rule.category: {type: text}
rule.ruleset: {type: text}
rule.version: {type: text}
rule.reference: {type: text}

server.ip: {type: ip}

service.name: {type: text}
service.type: {type: text}
service.state: {type: text}

source.ip: {type: ip, alias: SourceIp}
source.port: {type: uint, alias: SourcePort}
source.bytes: {type: uint}
source.packets: {type: uint}
source.mac: {type: mac}
source.domain: {type: text, alias: SourceHostname}
source.nat.ip: {type: ip}
source.nat.port: {type: uint}
source.geo.country_name: {type: text}
source.geo.region_name: {type: text}
source.geo.city_name: {type: text}
source.as.organization.name: {type: text, means: "the provider of the address"}

tags: {type: text, list: true}

span.id: {type: text}

threat.tactic.name: {type: text, list: true}
threat.technique.id: {type: text, list: true}
threat.indicator.type: {type: text}
threat.indicator.name: {type: text}

tls.version: {type: text}
tls.version_protocol: {type: text}
tls.cipher: {type: text}
tls.established: {type: bool}
tls.resumed: {type: bool}
fengsui.tls.alert: {type: text, means: "the last one in clear text"}
tls.next_protocol: {type: text}
tls.client.server_name: {type: text}
fengsui.tls.client.alpn: {type: text, list: true}
tls.client.ja3: {type: text}
fengsui.tls.client.ja3_string: {type: text}
fengsui.tls.client.ja4: {type: text}
tls.server.ja3s: {type: text}
fengsui.tls.server.ja3s_string: {type: text}
tls.server.subject: {type: text}
tls.server.issuer: {type: text}
tls.server.x509.serial_number: {type: text}
tls.server.hash.sha1: {type: text}
tls.server.not_before: {type: time}
tls.server.not_after: {type: time}
tls.server.x509.alternative_names: {type: text, list: true}
tls.client.subject: {type: text}
tls.client.issuer: {type: text}

trace.id: {type: text}

url.original: {type: text}
url.path: {type: text}
url.query: {type: text}
url.domain: {type: text}
url.full: {type: text}
url.scheme: {type: text}
url.port: {type: uint}
url.fragment: {type: text}
url.username: {type: text, secret: account}
url.extension: {type: text}

user.id: {type: text}
user.name: {type: text, secret: account, means: "who logged in"}
user.domain: {type: text, means: "the domain or realm the name belongs to"}
user.email: {type: text}
user.full_name: {type: text, secret: person}
user.group.name: {type: text}
user.roles: {type: text, list: true}
user.target.name: {type: text, secret: account, means: "who was acted upon"}
user.target.domain: {type: text}
user.target.id: {type: text}
user.effective.name: {type: text, secret: account}

user_agent.original: {type: text}
user_agent.name: {type: text}

vulnerability.id: {type: text, list: true}
vulnerability.severity: {type: text}

winlog.event_id: {type: uint, alias: EventID}
winlog.channel: {type: text, alias: Channel}
winlog.provider_name: {type: text, alias: Provider_Name}
winlog.provider_guid: {type: text, alias: Provider_Guid}
winlog.computer_name: {type: text, alias: Computer}
winlog.record_id: {type: uint, alias: EventRecordID}
winlog.task: {type: text, alias: Task}
winlog.opcode: {type: text, alias: Opcode}
winlog.keywords: {type: text, list: true, alias: Keywords}
winlog.logon.type: {type: text}
winlog.activity_id: {type: text, alias: Correlation_ActivityID}

fengsui.bittorrent_dht.transaction_id: {type: text, means: "hexadecimal"}
fengsui.bittorrent_dht.type: {type: text, means: "query, response, error"}
fengsui.bittorrent_dht.request_type: {type: text, means: "ping, find_node, get_peers, announce_peer, …"}
fengsui.bittorrent_dht.id: {type: text, means: "of the sending node"}
fengsui.bittorrent_dht.target: {type: text}
fengsui.bittorrent_dht.info_hash: {type: text}
fengsui.bittorrent_dht.port: {type: int, means: "where the announcing peer listens"}
fengsui.bittorrent_dht.peers: {type: text, list: true}
fengsui.bittorrent_dht.nodes: {type: text, list: true}
fengsui.bittorrent_dht.client_version: {type: text}
fengsui.bittorrent_dht.error_code: {type: text}
fengsui.bittorrent_dht.error: {type: text}

fengsui.collector: {type: text, means: "the input that took it"}
fengsui.sender: {type: text, means: "who the input had it from: an address, a file, a topic"}
fengsui.site: {type: text, means: "the site that raised an alert"}
fengsui.node: {type: text, means: "the node that took it, as site/node; with event.sequence it names one event"}

fengsui.source.asset: {type: text, means: "what stands at the address, as the site knows it"}
fengsui.source.unit: {type: text, means: "whose the address is"}
fengsui.source.owner: {type: text, secret: person, means: "who answers for it"}
fengsui.source.first_seen: {type: time, means: "of an address of the site that is new: since when"}
fengsui.destination.asset: {type: text}
fengsui.destination.unit: {type: text}
fengsui.destination.owner: {type: text, secret: person}
fengsui.destination.first_seen: {type: time}

fengsui.db.user: {type: text, secret: account}
fengsui.db.name: {type: text}
fengsui.db.statement: {type: text, means: "SQL text or command, secrets masked"}
fengsui.db.statement_cut: {type: bool}
fengsui.db.operation: {type: text, means: "SELECT, LOGIN, GET, find, …"}
fengsui.db.object: {type: text, list: true, means: "tables, collections, keys the statement names"}
fengsui.db.outcome: {type: text, means: "success, failure; absent: not seen"}
fengsui.db.error_code: {type: text}
fengsui.db.error: {type: text}
fengsui.db.rows: {type: uint, means: "returned or changed"}
fengsui.db.server_version: {type: text}
fengsui.db.client: {type: text, means: "program that connected"}
fengsui.db.client_host: {type: text}
fengsui.db.auth_method: {type: text}
fengsui.db.encrypted: {type: bool, means: "goes on in TLS"}
fengsui.db.service: {type: text}
fengsui.db.compressed: {type: bool}

fengsui.dcerpc.rpc_version: {type: text, means: "\"5.0\" or \"4.0\""}
fengsui.dcerpc.req.opnum: {type: uint, means: "as fieldOpnum"}
fengsui.dcerpc.request: {type: text, means: "PDU type"}
fengsui.dcerpc.response: {type: text, means: "PDU type"}
fengsui.dcerpc.call_id: {type: uint}
fengsui.dcerpc.opnum: {type: uint}
fengsui.dcerpc.req.frag_cnt: {type: uint}
fengsui.dcerpc.req.stub_data_size: {type: uint, means: "bytes"}
fengsui.dcerpc.res.frag_cnt: {type: uint}
fengsui.dcerpc.res.stub_data_size: {type: uint, means: "bytes"}
fengsui.dcerpc.object: {type: text}
fengsui.dcerpc.interfaces.uuid: {type: text, list: true}
fengsui.dcerpc.interfaces.version: {type: text, list: true}
fengsui.dcerpc.interfaces.ack_result: {type: int, list: true}
fengsui.dcerpc.endpoint: {type: text}
fengsui.dcerpc.status: {type: uint, means: "of a fault"}
fengsui.dcerpc.auth_type: {type: uint}
fengsui.dcerpc.auth_level: {type: uint}
fengsui.dcerpc.activityuuid: {type: text}

fengsui.dhcp.type: {type: text, means: "request, reply"}
fengsui.dhcp.id: {type: uint}
fengsui.dhcp.client_mac: {type: text}
fengsui.dhcp.assigned_ip: {type: ip}
fengsui.dhcp.client_ip: {type: ip}
fengsui.dhcp.relay_ip: {type: ip}
fengsui.dhcp.next_server_ip: {type: ip}
fengsui.dhcp.dhcp_type: {type: text, means: "discover, offer, …"}
fengsui.dhcp.client_id: {type: text}
fengsui.dhcp.hostname: {type: text}
fengsui.dhcp.domain: {type: text}
fengsui.dhcp.requested_ip: {type: ip}
fengsui.dhcp.server_id: {type: ip}
fengsui.dhcp.lease_time: {type: uint}
fengsui.dhcp.renewal_time: {type: uint}
fengsui.dhcp.rebinding_time: {type: uint}
fengsui.dhcp.subnet_mask: {type: ip}
fengsui.dhcp.routers: {type: text, list: true}
fengsui.dhcp.dns_servers: {type: text, list: true}
fengsui.dhcp.vendor_class_identifier: {type: text}
fengsui.dhcp.params: {type: int, list: true, means: "option numbers the client asks for"}
fengsui.dhcp.message: {type: text}
fengsui.dhcp.boot_file: {type: text}

fengsui.dnp3.src: {type: uint}
fengsui.dnp3.dst: {type: uint}
fengsui.dnp3.request.function_code: {type: uint, means: "number"}
fengsui.dnp3.request.function: {type: text}
fengsui.dnp3.request.objects: {type: text, list: true, means: "group.variation"}
fengsui.dnp3.response.function_code: {type: uint}
fengsui.dnp3.response.function: {type: text}
fengsui.dnp3.iin.indicators: {type: text, list: true}
fengsui.dnp3.response.objects: {type: text, list: true, means: "group.variation"}

fengsui.enip.command: {type: text}
fengsui.enip.session: {type: uint}
fengsui.enip.status: {type: text, means: "of the answer"}
fengsui.enip.protocol_version: {type: uint}
fengsui.enip.cip.service: {type: int, list: true, means: "numbers of the services asked for"}
fengsui.enip.cip.class: {type: int, list: true}
fengsui.enip.cip.instance: {type: int, list: true}
fengsui.enip.cip.attribute: {type: int, list: true}
fengsui.enip.cip.symbol: {type: text, list: true}
fengsui.enip.cip.status: {type: int, list: true, means: "of the answers"}
fengsui.enip.identity.product_name: {type: text}
fengsui.enip.identity.vendor_id: {type: uint}
fengsui.enip.identity.device_type: {type: uint}
fengsui.enip.identity.product_code: {type: uint}
fengsui.enip.identity.revision: {type: text, means: "major.minor"}
fengsui.enip.identity.serial: {type: uint}
fengsui.enip.identity.state: {type: uint}
fengsui.enip.service_name: {type: text}

fengsui.flow.id: {type: uint}
fengsui.flow.state: {type: text}
fengsui.flow.end_reason: {type: text}
fengsui.flow.tcp_flags_client: {type: text}
fengsui.flow.tcp_flags_server: {type: text}
fengsui.flow.tcp_state: {type: text}
fengsui.flow.gap_bytes: {type: uint}
fengsui.flow.midstream: {type: bool}

fengsui.ftp.command: {type: text}
fengsui.ftp.command_data: {type: text, means: "masked for PASS, ACCT, ADAT"}
fengsui.ftp.command_truncated: {type: bool}
fengsui.ftp.completion_code: {type: text, list: true}
fengsui.ftp.reply: {type: text, list: true}
fengsui.ftp.reply_received: {type: text, means: "yes, no"}
fengsui.ftp.reply_truncated: {type: bool}
fengsui.ftp.mode: {type: text, means: "active, passive"}
fengsui.ftp.dynamic_port: {type: uint}
fengsui.ftp.bounce: {type: bool}

fengsui.ftp_data.command: {type: text}
fengsui.ftp_data.filename: {type: text}
fengsui.ftp_data.bytes: {type: uint}
fengsui.ftp_data.listing: {type: text, means: "the beginning of a directory listing"}

fengsui.http2.stream_id: {type: uint}
fengsui.http2.error_code: {type: uint}
fengsui.http2.settings: {type: text, list: true, means: "NAME=value"}

fengsui.icmp.type: {type: uint}
fengsui.icmp.code: {type: uint}

fengsui.ike.version: {type: uint, means: "1, 2"}
fengsui.ike.init_spi: {type: text}
fengsui.ike.resp_spi: {type: text}
fengsui.ike.exchange_type: {type: text}
fengsui.ike.exchange_type_number: {type: uint}
fengsui.ike.message_id: {type: uint}
fengsui.ike.role: {type: text, means: "initiator, responder"}
fengsui.ike.encrypted: {type: bool}
fengsui.ike.payload: {type: text, list: true}
fengsui.ike.vendor_ids: {type: text, list: true}
fengsui.ike.alg_enc: {type: uint}
fengsui.ike.alg_hash: {type: uint}
fengsui.ike.alg_auth: {type: uint}
fengsui.ike.alg_prf: {type: uint}
fengsui.ike.alg_dh: {type: uint}
fengsui.ike.sa_key_length: {type: uint}
fengsui.ike.sa_life_duration: {type: uint}
fengsui.ike.notify: {type: int, list: true}
fengsui.ike.identity: {type: text}
fengsui.ike.proposals: {type: text, list: true, means: "transforms offered, as type:number"}

fengsui.imap.tag: {type: text}
fengsui.imap.command: {type: text}
fengsui.imap.requests: {type: text, list: true, means: "lines, secrets masked"}
fengsui.imap.responses: {type: text, list: true}
fengsui.imap.status: {type: text, means: "OK, NO, BAD"}
fengsui.imap.mailbox: {type: text}
fengsui.imap.email.count: {type: uint}
fengsui.imap.email.direction: {type: text, means: "to_server, to_client"}

fengsui.irc.direction: {type: text, means: "to_server, to_client"}
fengsui.irc.command: {type: text}
fengsui.irc.nick: {type: text, means: "of the sender of a message the server passes on"}
fengsui.irc.channel: {type: text}
fengsui.irc.params: {type: text, list: true, means: "secrets masked"}
fengsui.irc.dcc.type: {type: text}
fengsui.irc.dcc.file: {type: text}
fengsui.irc.dcc.address: {type: text}
fengsui.irc.dcc.size: {type: uint, means: "bytes, as offered"}

fengsui.krb5.msg_type: {type: text}
fengsui.krb5.failed_request: {type: text}
fengsui.krb5.error_code: {type: text}
fengsui.krb5.error_text: {type: text}
fengsui.krb5.cname: {type: text}
fengsui.krb5.realm: {type: text}
fengsui.krb5.sname: {type: text}
fengsui.krb5.offered_encryption: {type: text, list: true}
fengsui.krb5.encryption: {type: text}
fengsui.krb5.weak_encryption: {type: bool}
fengsui.krb5.ticket_encryption: {type: text}
fengsui.krb5.ticket_weak_encryption: {type: bool}

fengsui.ldap.request.message_id: {type: uint}
fengsui.ldap.request.operation: {type: text}
fengsui.ldap.request.bind_request.version: {type: uint}
fengsui.ldap.request.bind_request.name: {type: text}
fengsui.ldap.request.bind_request.sasl.mechanism: {type: text}
fengsui.ldap.request.bind_request.password_sent: {type: bool}
fengsui.ldap.request.search_request.base_object: {type: text}
fengsui.ldap.request.search_request.scope: {type: uint}
fengsui.ldap.request.search_request.deref_alias: {type: uint}
fengsui.ldap.request.search_request.size_limit: {type: uint}
fengsui.ldap.request.search_request.time_limit: {type: uint, means: "seconds"}
fengsui.ldap.request.search_request.types_only: {type: bool}
fengsui.ldap.request.search_request.filter: {type: text}
fengsui.ldap.request.search_request.attributes: {type: text, list: true}
fengsui.ldap.request.modify_request.object: {type: text}
fengsui.ldap.request.modify_request.attributes: {type: text, list: true}
fengsui.ldap.request.add_request.entry: {type: text}
fengsui.ldap.request.add_request.attributes: {type: text, list: true}
fengsui.ldap.request.del_request.dn: {type: text}
fengsui.ldap.request.mod_dn_request.entry: {type: text}
fengsui.ldap.request.mod_dn_request.new_rdn: {type: text}
fengsui.ldap.request.mod_dn_request.delete_old_rdn: {type: bool}
fengsui.ldap.request.mod_dn_request.new_superior: {type: text}
fengsui.ldap.request.compare_request.entry: {type: text}
fengsui.ldap.request.compare_request.attribute: {type: text, list: true}
fengsui.ldap.request.extended_request.name: {type: text}
fengsui.ldap.request.abandon_request.message_id: {type: uint}
fengsui.ldap.response_count: {type: uint}
fengsui.ldap.responses.operation: {type: text, list: true}
fengsui.ldap.responses.dn: {type: text, list: true}
fengsui.ldap.responses.result_code: {type: text, means: "of the last one"}
fengsui.ldap.responses.message: {type: text, means: "of the last one"}
fengsui.ldap.responses.name: {type: text, means: "of an extended one"}
fengsui.ldap.start_tls: {type: bool}

fengsui.modbus.transaction_id: {type: uint}
fengsui.modbus.unit_id: {type: uint}
fengsui.modbus.function_code: {type: uint, means: "number"}
fengsui.modbus.function: {type: text}
fengsui.modbus.category: {type: text, means: "assigned, unassigned, user, reserved"}
fengsui.modbus.access_type: {type: text, list: true, means: "read, write, and what: coils, discretes, input, holding"}
fengsui.modbus.subfunction: {type: uint}
fengsui.modbus.read.address: {type: uint}
fengsui.modbus.read.quantity: {type: uint}
fengsui.modbus.write.address: {type: uint}
fengsui.modbus.write.quantity: {type: uint}
fengsui.modbus.write.values: {type: int, list: true, means: "the first of them"}
fengsui.modbus.exception_code: {type: uint}

fengsui.mqtt.version: {type: uint, means: "protocol level of the session: 3 is 3.1, 4 is 3.1.1, 5 is 5.0"}
fengsui.mqtt.messages: {type: text, list: true, means: "types of the exchange's messages in their order"}
fengsui.mqtt.message_id: {type: text}
fengsui.mqtt.qos: {type: uint}
fengsui.mqtt.dup: {type: bool}
fengsui.mqtt.retain: {type: bool}
fengsui.mqtt.client_id: {type: text}
fengsui.mqtt.protocol_string: {type: text}
fengsui.mqtt.connect_flags: {type: text, list: true}
fengsui.mqtt.keep_alive: {type: uint, means: "seconds"}
fengsui.mqtt.password_set: {type: bool}
fengsui.mqtt.will.topic: {type: text}
fengsui.mqtt.will.message: {type: text}
fengsui.mqtt.session_present: {type: bool}
fengsui.mqtt.reason_codes: {type: int, list: true}
fengsui.mqtt.topics: {type: text, list: true, means: "published to, subscribed to or unsubscribed from"}
fengsui.mqtt.payload: {type: text, secret: excerpt}
fengsui.mqtt.payload_bytes: {type: int}
fengsui.mqtt.user_properties: {type: text, list: true, means: "name=value"}
fengsui.mqtt.reason_string: {type: text}
fengsui.mqtt.server_reference: {type: text}
fengsui.mqtt.auth_method: {type: text}

fengsui.nfs.version: {type: uint}
fengsui.nfs.procedure: {type: text, means: "of version 4: the operations of a compound"}
fengsui.nfs.xid: {type: uint}
fengsui.nfs.filename: {type: text}
fengsui.nfs.rename.to: {type: text}
fengsui.nfs.status: {type: text}
fengsui.nfs.creds.uid: {type: uint}
fengsui.nfs.creds.gid: {type: uint}
fengsui.nfs.creds.machine_name: {type: text}

fengsui.ntp.version: {type: uint}
fengsui.ntp.mode: {type: text}
fengsui.ntp.leap: {type: uint, means: "3: not synchronised"}
fengsui.ntp.stratum: {type: uint}
fengsui.ntp.poll: {type: int, means: "log2 of seconds"}
fengsui.ntp.precision: {type: int, means: "log2 of seconds"}
fengsui.ntp.reference_id: {type: text}
fengsui.ntp.transmit_time: {type: time}
fengsui.ntp.key_id: {type: uint}
fengsui.ntp.op_code: {type: text, means: "of control messages"}
fengsui.ntp.request_code: {type: uint}
fengsui.ntp.response: {type: bool}
fengsui.ntp.data: {type: text, means: "of control messages"}

fengsui.pop3.request.command: {type: text}
fengsui.pop3.request.args: {type: text, list: true, means: "secrets masked"}
fengsui.pop3.response.status: {type: text}
fengsui.pop3.response.header: {type: text}
fengsui.pop3.response.data: {type: text, list: true, means: "lines of a response that is no mail"}

fengsui.quic.version: {type: text}
fengsui.quic.sni: {type: text}
fengsui.quic.ua: {type: text}
fengsui.quic.cyu.string: {type: text}
fengsui.quic.cyu.hash: {type: text}

fengsui.raw: {type: text, secret: excerpt, means: "base64 of the bytes, where the text cannot give them back"}

fengsui.rdp.cookie: {type: text, secret: account, means: "mstshash: usually the user's name"}
fengsui.rdp.routing_token: {type: text, means: "of a load balancer"}
fengsui.rdp.requested_protocols: {type: text, list: true, means: "besides standard RDP security"}
fengsui.rdp.protocol: {type: text, means: "agreed on: rdp, ssl, hybrid, rdstls, hybrid_ex, aad"}
fengsui.rdp.error_code: {type: text, means: "why negotiation failed"}
fengsui.rdp.server_supports: {type: text, list: true}
fengsui.rdp.client.version: {type: text}
fengsui.rdp.client.client_name: {type: text}
fengsui.rdp.client.build: {type: uint}
fengsui.rdp.client.product_id: {type: text}
fengsui.rdp.client.desktop_width: {type: uint, means: "pixels"}
fengsui.rdp.client.desktop_height: {type: uint, means: "pixels"}
fengsui.rdp.client.color_depth: {type: uint, means: "bits"}
fengsui.rdp.client.keyboard_layout: {type: uint}
fengsui.rdp.client.keyboard_type: {type: uint}
fengsui.rdp.channels: {type: text, list: true}
fengsui.rdp.server.version: {type: text}
fengsui.rdp.server.encryption_method: {type: uint}
fengsui.rdp.server.encryption_level: {type: uint}

fengsui.rfb.client_protocol_version.major: {type: uint}
fengsui.rfb.client_protocol_version.minor: {type: uint}
fengsui.rfb.server_protocol_version.major: {type: uint}
fengsui.rfb.server_protocol_version.minor: {type: uint}
fengsui.rfb.authentication.security_type: {type: uint}
fengsui.rfb.authentication.security_result: {type: text, means: "OK, FAIL, TOOMANY, UNKNOWN"}
fengsui.rfb.screen_shared: {type: bool}
fengsui.rfb.framebuffer.width: {type: uint, means: "pixels"}
fengsui.rfb.framebuffer.height: {type: uint, means: "pixels"}
fengsui.rfb.framebuffer.pixel_format.bits_per_pixel: {type: uint}
fengsui.rfb.framebuffer.pixel_format.depth: {type: uint}
fengsui.rfb.framebuffer.name: {type: text}

fengsui.sip.method: {type: text}
fengsui.sip.uri: {type: text}
fengsui.sip.version: {type: text}
fengsui.sip.request_line: {type: text}
fengsui.sip.code: {type: text}
fengsui.sip.reason: {type: text}
fengsui.sip.response_line: {type: text}
fengsui.sip.from: {type: text}
fengsui.sip.to: {type: text}
fengsui.sip.call_id: {type: text}
fengsui.sip.contact: {type: text}
fengsui.sip.sdp.origin: {type: text}
fengsui.sip.sdp.session_name: {type: text}
fengsui.sip.sdp.connection_data: {type: text}
fengsui.sip.sdp.media: {type: text, list: true}

fengsui.smb.dcerpc.request: {type: text, means: "PDU type"}
fengsui.smb.dcerpc.response: {type: text, means: "PDU type"}
fengsui.smb.dcerpc.call_id: {type: uint}
fengsui.smb.dcerpc.opnum: {type: uint}
fengsui.smb.dcerpc.req.frag_cnt: {type: uint}
fengsui.smb.dcerpc.req.stub_data_size: {type: uint, means: "bytes"}
fengsui.smb.dcerpc.res.frag_cnt: {type: uint}
fengsui.smb.dcerpc.res.stub_data_size: {type: uint, means: "bytes"}
fengsui.smb.dcerpc.object: {type: text}
fengsui.smb.dcerpc.interfaces.uuid: {type: text, list: true}
fengsui.smb.dcerpc.interfaces.version: {type: text, list: true}
fengsui.smb.dcerpc.interfaces.ack_result: {type: int, list: true}
fengsui.smb.dcerpc.endpoint: {type: text}
fengsui.smb.dcerpc.status: {type: uint, means: "of a fault"}
fengsui.smb.dcerpc.auth_type: {type: uint}
fengsui.smb.dcerpc.auth_level: {type: uint}
fengsui.smb.dcerpc.activityuuid: {type: text}
fengsui.smb.id: {type: uint}
fengsui.smb.dialect: {type: text}
fengsui.smb.command: {type: text}
fengsui.smb.status: {type: text}
fengsui.smb.status_code: {type: text}
fengsui.smb.session_id: {type: uint}
fengsui.smb.tree_id: {type: uint}
fengsui.smb.encrypted: {type: bool}
fengsui.smb.client_dialects: {type: text, list: true}
fengsui.smb.client_guid: {type: text}
fengsui.smb.server_guid: {type: text}
fengsui.smb.max_read_size: {type: uint, means: "bytes"}
fengsui.smb.max_write_size: {type: uint, means: "bytes"}
fengsui.smb.ntlmssp.user: {type: text, secret: account}
fengsui.smb.ntlmssp.domain: {type: text}
fengsui.smb.ntlmssp.host: {type: text}
fengsui.smb.ntlmssp.version: {type: text}
fengsui.smb.kerberos.realm: {type: text}
fengsui.smb.kerberos.snames: {type: text, list: true}
fengsui.smb.request.native_os: {type: text}
fengsui.smb.request.native_lm: {type: text}
fengsui.smb.response.native_os: {type: text}
fengsui.smb.response.native_lm: {type: text}
fengsui.smb.share: {type: text}
fengsui.smb.named_pipe: {type: text}
fengsui.smb.share_type: {type: text}
fengsui.smb.service.request: {type: text}
fengsui.smb.service.response: {type: text}
fengsui.smb.filename: {type: text}
fengsui.smb.directory: {type: text}
fengsui.smb.disposition: {type: text}
fengsui.smb.access: {type: text}
fengsui.smb.created: {type: int, means: "seconds since 1970, as the next three"}
fengsui.smb.accessed: {type: int}
fengsui.smb.modified: {type: int}
fengsui.smb.changed: {type: int}
fengsui.smb.size: {type: uint, means: "bytes, when it was opened"}
fengsui.smb.delete: {type: bool}
fengsui.smb.rename.from: {type: text}
fengsui.smb.rename.to: {type: text}
fengsui.smb.fuid: {type: text}
fengsui.smb.function: {type: text}

fengsui.smtp.helo: {type: text}
fengsui.smtp.mail_from: {type: text}
fengsui.smtp.rcpt_to: {type: text, list: true}
fengsui.smtp.reply_code: {type: uint, means: "the server's answer to the mail"}
fengsui.smtp.tls: {type: bool, means: "STARTTLS was agreed on"}

fengsui.snmp.version: {type: uint, means: "1, 2 (2c), 3"}
fengsui.snmp.community: {type: text, secret: credential}
fengsui.snmp.usm: {type: text, means: "user name of version 3"}
fengsui.snmp.engine_id: {type: text}
fengsui.snmp.context_name: {type: text}
fengsui.snmp.encrypted: {type: bool}
fengsui.snmp.pdu_type: {type: text}
fengsui.snmp.request_id: {type: int}
fengsui.snmp.error: {type: text}
fengsui.snmp.error_index: {type: int}
fengsui.snmp.vars: {type: text, list: true, means: "object identifiers"}
fengsui.snmp.values: {type: text, list: true, means: "beside vars"}
fengsui.snmp.trap_type: {type: text}
fengsui.snmp.trap_oid: {type: text}
fengsui.snmp.trap_address: {type: ip}

fengsui.ssh.client.proto_version: {type: text}
fengsui.ssh.client.software_version: {type: text}
fengsui.ssh.client.comments: {type: text}
fengsui.ssh.client.hassh.hash: {type: text}
fengsui.ssh.client.hassh.string: {type: text}
fengsui.ssh.server.proto_version: {type: text}
fengsui.ssh.server.software_version: {type: text}
fengsui.ssh.server.comments: {type: text}
fengsui.ssh.server.hassh.hash: {type: text}
fengsui.ssh.server.hassh.string: {type: text}
fengsui.ssh.server.host_key_algorithms: {type: text}
fengsui.ssh.established: {type: bool}

fengsui.telnet.prompt: {type: text}
fengsui.telnet.line: {type: text, means: "masked for passwords"}
fengsui.telnet.output: {type: text, means: "the beginning of what followed"}
fengsui.telnet.terminal: {type: text, means: "as the client names it"}
fengsui.telnet.environ: {type: text, list: true, means: "name=value"}

fengsui.tftp.packet: {type: text, means: "read, write: what was asked for"}
fengsui.tftp.file: {type: text}
fengsui.tftp.mode: {type: text}
fengsui.tftp.options: {type: text, list: true, means: "name=value"}
fengsui.tftp.error_code: {type: uint}
fengsui.tftp.error_message: {type: text}
fengsui.tftp.blocks: {type: uint}

fengsui.time.claimed: {type: text, means: "the time a sender gave, where it was not trusted"}

fengsui.tlcp.client.supported_ciphers: {type: text, list: true}
fengsui.tlcp.cipher: {type: text}
fengsui.tlcp.client.sign.subject: {type: text}
fengsui.tlcp.client.sign.serial: {type: text}
fengsui.tlcp.client.encrypt.subject: {type: text}
fengsui.tlcp.client.encrypt.serial: {type: text}
fengsui.tlcp.client.sm2: {type: bool}
fengsui.tlcp.server.sign.subject: {type: text}
fengsui.tlcp.server.sign.serial: {type: text}
fengsui.tlcp.server.encrypt.subject: {type: text}
fengsui.tlcp.server.encrypt.serial: {type: text}
fengsui.tlcp.server.sm2: {type: bool}

fengsui.tns.os_user: {type: text, means: "the account on the client's host"}
fengsui.tns.redirect: {type: text}

fengsui.tx.id: {type: uint}
fengsui.tx.anomalies: {type: text, list: true}

fengsui.websocket.opcode: {type: text}
fengsui.websocket.fin: {type: bool}
fengsui.websocket.mask: {type: uint}
fengsui.websocket.length: {type: uint, means: "payload bytes as sent"}

fengsui.zone.class: {type: text, means: "boundary, management, in-vpc, inter-vpc"}
fengsui.zone.direction: {type: text, means: "north-south, east-west"}

dll.path: {type: text, alias: ImageLoaded}
process.pe.original_file_name: {type: text, alias: OriginalFileName}
process.pe.description: {type: text, alias: Description}
process.pe.product: {type: text, alias: Product}
process.pe.company: {type: text, alias: Company}
powershell.file.script_block_text: {type: text, alias: ScriptBlockText}
winlog.level: {type: uint, alias: Level}
winlog.version: {type: uint, alias: Version}
winlog.process.pid: {type: uint, alias: Execution_ProcessID}
winlog.process.thread.id: {type: uint, alias: Execution_ThreadID}
winlog.user.identifier: {type: text, alias: Security_UserID}
fengsui.alert.entity: {type: text, means: "whom an alert is about where that is no address: host:pc1, user:root"}
fengsui.alert.events: {type: uint, list: true, means: "event.sequence of the events an alert rests on, at its sensor"}
fengsui.logsource.product: {type: text, means: "where Sigma rules look for it: windows, linux, cisco, …"}
fengsui.logsource.category: {type: text, means: "process_creation, webserver, dns, firewall, …"}
fengsui.logsource.service: {type: text, means: "sshd, auditd, security, …"}
fengsui.alert.attacker: {type: ip, means: "the end of an alert that attacks"}
fengsui.alert.victim: {type: ip, means: "the end of an alert that is attacked or compromised"}
fengsui.alert.outcome: {type: text, means: "of an attack: attempt, failed, likely_succeeded"}

# New names go at the end: their numbers are part of the Go API.
fengsui.flow.sampling_rate: {type: uint, means: "the exporter saw one packet in so many; bytes and packets are multiplied by it"}
network.forwarded_ip: {type: ip, list: true, means: "addresses from X-Forwarded-For, the client first; a client can forge them"}
event.created: {type: time, means: "when a shipper read the line, where the line has a time of its own"}
fengsui.smb.ntlmssp.server: {type: text, means: "the name that the server gave itself, as an NTLMv2 response repeats it"}
fengsui.rpc.operation: {type: text, means: "interface and function of a well-known DCE/RPC call, over TCP or in a named pipe, such as svcctl.RStartServiceW"}
fengsui.smb.ntlmssp.challenge: {type: text, means: "the server's NTLM challenge, in hexadecimal"}
fengsui.tunnel.sign: {type: text, means: "how a flow resembles a tunnel: reversed, nested, multiplexed, driven, standby, socks-sizes, commands, opaque, echo-differs, echo-changes"}
fengsui.tunnel.carrier: {type: text, means: "the outer protocol of a suspected tunnel: tcp, tls, ssh, http, websocket, kcp, icmp, …"}
fengsui.tunnel.inner: {type: text, means: "the protocol inside a suspected tunnel: ssh, rdp, socks, http, tls, smb, ip, yamux, …"}
fengsui.http.request.opaque: {type: text, list: true, means: "cookie, body: the parts that are nothing but Base64 or random bytes"}

fengsui.dns.query_repeated: {type: bool, means: "of an answer: its query was sent more than once"}

fengsui.login.result: {type: text, means: "of a login in traffic: success, wrong_password, unknown_user, unknown_service, other_failure"}
fengsui.login.auto_retry: {type: bool, means: "the client sends a password again without asking its user"}
fengsui.login.delegated: {type: bool, means: "servers commonly make such logins for their users"}

fengsui.process.origin: {type: text, means: "the nearest ancestor that matters: web_server, database, application, service, office, mail, browser, chat, remote_execution, scheduler, installer, management, person"}
fengsui.process.ancestors: {type: text, list: true, means: "the programs of the known ancestors, the parent first; at most 8"}
fengsui.process.ancestor_pids: {type: int, list: true, means: "their process IDs"}
fengsui.process.elevated_by: {type: text, means: "of a Linux process that runs as root: the program that started it without being root"}
fengsui.process.written_by: {type: text, means: "the program that has recently written this process's program or script"}
fengsui.process.run_by: {type: text, means: "site_script, script, signed_program, or stray_code if the process, an ancestor or their script lies where users can write"}
fengsui.session.account: {type: text, secret: account, means: "who opened the logon session of the event"}
fengsui.session.kind: {type: text, means: "how: console, remote_desktop, network, ssh, batch, service, new_credentials"}
fengsui.session.source: {type: ip, means: "and from where"}
fengsui.chain: {type: text, list: true, means: "IDs of the process tree and the logon session, and of those that wrote its program"}
fengsui.host.role: {type: text, means: "what the host's logs show it to be: domain_controller, mail, dns, database, web_server"}
fengsui.powershell.preceding_text: {type: text, means: "of a later part of a script block: the blocks and the statement that earlier parts have left open"}
fengsui.file.previous_path: {type: text, means: "of a file that was renamed"}
fengsui.process.pipeline: {type: text, means: "of a Linux process: the pipeline that it seems to form with a sibling"}
fengsui.time.uncorrected: {type: text, means: "the time that a sender gave, where whole hours were corrected"}
