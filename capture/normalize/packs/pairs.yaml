# Any line with key=value in it that no other pack reads. Common names become fields of the dictionary, the others keep theirs.
pack: pairs
guess: true
fold: true
pairs:
- {least: 2, between: ["\t", "; ", ";", ", ", ",", " "], quote: "\"'", end: ")]}", rest: ""}
- {from: "@data", end: "]", rest: ""}
speech: {}
by:
  "@said": {failure|success: {event.category: =authentication}}
tables:
  class: {"*login*|*logon*|*auth*|*logout*|*logoff*": authentication}
fields: {event.kind: =event, event.category: [action class, event_type class, event class, eventtype class, type class, msg class], event.outcome: [outcome, result, status, audit_result, 结果, 登录结果, 操作结果, "@said"], event.type: [action, act, verdict, disposition, "@said"], event.action: action|act|operation|op,
  event.code: event_id|eventid|logid|msgid|messageid|id, severity: [severity, risk, threat_level, sev, level level, priority level], "@timestamp": timestamp|time|eventtime|event_time|datetime|t.$date|@t|asctime|logtime|log_time|timemillis|instant.epochsecond,
  source.ip: src|src_ip|srcip|source_ip|sourceip|source_address|sourceaddress|src_addr|srcaddr|saddr|sip|client_ip|clientip|client|c_ip|client_address|clientaddress|attacker|attacker_ip|attackerip|attack_ip|remote_ip|remoteip|remote_addr|remote_address|rhost|from|login_ip|loginip|user_ip|userip|actor_ip|ip|ip_address|ipaddress|source|@from,
  source.port: src_port|srcport|source_port|sourceport|sport|spt|client_port|clientport|src|source|@port|@from,
  destination.ip: dst|dst_ip|dstip|dest_ip|destip|destination_ip|destinationip|destination_address|destinationaddress|dst_addr|dstaddr|daddr|dip|server_ip|serverip|s_ip|victim|victim_ip|target_ip|targetip|dest|destination|@to,
  destination.port: dst_port|dstport|dest_port|destport|destination_port|destinationport|dport|dpt|server_port|serverport|dst|destination|@to, network.transport: proto|protocol|transport|ip_proto|ip_protocol, network.protocol: [app_proto application, service application, proto application],
  user.name: user|username|user_name|usrname|usr|account|acct|login|suser|userid|actor|cs_username|attr.user|attr.principalname|用户名|用户|账号|登录用户|登录账号|@user, host.name: hostname|host|computer|devname|device_name|dvchost, source.mac: src_mac|smac|srcmac|mac, destination.mac: dst_mac|dmac|dstmac,
  url.original: url|request|uri|cs_uri|request_url, http.request.method: method|http_method|cs_method|request_method|requestmethod, http.response.status_code: status_code|sc_status|http_status, user_agent.original: user_agent|useragent|agent|cs_user_agent,
  rule.id: rule_id|ruleid|policyid|policy_id|signature_id|sid|attackid, rule.name: rule_name|rulename|rule|policy|policyname|signature|attack|attack_name|virus|threat_name, file.name: filename|file_name|file|fname, file.path: filepath|file_path,
  file.hash.md5: md5|file_md5, file.hash.sha256: sha256|file_sha256, process.name: process|process_name|program|exe, process.pid: pid, process.command_line: cmd|command|cmdline|command_line, event.reason: reason, message: msg|message|description}
