# Sangfor SIP: time|!kind|!device|!JSON.
pack: sangfor-sip
marker: ["|!secevent|!", "|!alarm|!", "|!weakpwd|!", "|!vul|!", "|!plaintext|!", "|!login|!", "|!risk"]
read: ["|!{kind}|!{device:ip}|!{body}"]
json: {from: body}
tables:
  emergency: {emergent|critical|urgent: 危急, important|high: 高危, medium|general|normal|common: 中危, low|slight|ignore|info: 低危}
  level: {"1": 低危, "2": 中危, "3": 高危, "4": 危急}
  state: {"0": attempt, "1": failed, "2|3": likely_succeeded}
by:
  kind:
    alarm: {event.category: =intrusion_detection, rule.name: sub_attack_type_name|event_desc|attack_type_name|brief|event_name, rule.id: rule_id, rule.category: attack_type_name}
    "vul*|weakpwd|plaintext|risk*": {event.category: =vulnerability, event.kind: =event, rule.name: vul_name|name|event_desc|type}
    "*": {event.category: =threat, rule.name: sub_attack_name|event_name|event_desc|brief|module_name, rule.id: ruleId|event_id|eventKey, rule.category: module_name}
fields: {observer.vendor: =Sangfor, observer.ip: device, event.kind: =alert, "@timestamp": event_time|log_time, severity: [emergency emergency, event_level level], host.ip: ip, host.name: hostName|host_name,
  source.ip: src_ip|attack_ip, source.port: src_port|attack_port, destination.ip: dst_ip|suffer_ip|dest_ip, destination.port: dst_port|suffer_port|dest_port, url.original: url, user.name: user_name, host.mac: mac,
  event.reason: event_evidence|result, http.response.status_code: status_code, fengsui.alert.outcome: [attack_state state, result attack_result]}
