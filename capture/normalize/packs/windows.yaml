# Windows events as they are sent: JSON of winlogbeat, of NXLog, of PowerShell, or of exporters with {"Event":…}, NXLog's structured data, and XML. Every part of them keeps the name that rules
# know; what people search by comes on top.
pack: windows
marker: ['"winlog"', '"EventData"', '"EventID"', '"UserData"', '"ProviderName"', '"LogName"', '"ReplacementStrings"', "schemas.microsoft.com/win/2004/08/events/event", "<EventID", "[NXLOG@14506 "]
begin: message
windows: {}
by:
  winlog.event_id:
    4624: {event.category: =authentication, event.outcome: =success}
    4648: {event.category: =authentication, event.outcome: =unknown} # it records an attempt, whatever comes of it
    4625|4771: {event.category: =authentication, event.outcome: =failure, # Windows writes them for failures only
      event.reason: [winlog.event_data.SubStatus refusal, winlog.event_data.Status refusal]}
    4768|4769|4776: {event.category: =authentication, event.outcome: winlog.event_data.Status status, event.reason: winlog.event_data.Status refusal}
    4634|4647: {event.category: =authentication}
    4720|4722|4723|4724|4725|4726|4738|4741|4742|4743|4767|4781: {event.category: =iam, user.name: winlog.event_data.SubjectUserName, user.domain: winlog.event_data.SubjectDomainName,
      user.target.name: winlog.event_data.TargetUserName|winlog.event_data.OldTargetUserName, user.target.domain: winlog.event_data.TargetDomainName}
    4728|4729|4732|4733|4746|4747|4751|4752|4756|4757|4761|4762: {event.category: =iam, user.name: winlog.event_data.SubjectUserName, user.domain: winlog.event_data.SubjectDomainName,
      group.name: winlog.event_data.TargetUserName, user.target.name: winlog.event_data.MemberName, user.target.id: winlog.event_data.MemberSid}
    4727|4730|4731|4734|4735|4737|4754|4755|4758: {event.category: =iam, user.name: winlog.event_data.SubjectUserName, user.domain: winlog.event_data.SubjectDomainName, group.name: winlog.event_data.TargetUserName}
    4740: {event.category: =iam, user.target.name: winlog.event_data.TargetUserName} # the system locks out
    4688|4689: {event.category: =process, user.name: winlog.event_data.TargetUserName|winlog.event_data.SubjectUserName}
    1102|104: {event.category: =configuration, event.action: =log-cleared}
    4697|7045|4698|4699|4700|4701|4702|4719: {event.category: =configuration}
    4656|4657|4658|4660|4663|4670|5140|5145: {event.category: =file}
    5156|5157|5158|5152: {event.category: =network}
    1|5|8|10|25: {event.category: [winlog.provider_name process, winlog.channel process]}
    3|22: {event.category: [winlog.provider_name network, winlog.channel network]}
    2|11|15|23|26: {event.category: [winlog.provider_name file, winlog.channel file]}
    12|13|14: {event.category: [winlog.provider_name registry, winlog.channel registry]}
tables:
  status: {"0x0|0": success, "*": failure}
  # The long codes are NTSTATUS values, and the short ones are Kerberos errors.
  refusal:
    "0x0|0": ""
    "0xc000006a|0x18": wrong password
    "0xc0000064|0x6": unknown account
    "0xc000006d": wrong password or unknown account
    "0xc0000234": account locked
    "0xc0000072": account disabled
    "0xc0000193": account expired
    "0x12": account disabled, expired or locked
    "0xc0000071|0xc0000224|0x17": password expired
    "0xc000006e|0xc000006f|0xc0000070|0xc000015b|0xc0000413|0xc": logon not allowed
    "*": other error
  process: {"*Sysmon*": process}
  network: {"*Sysmon*": network}
  file: {"*Sysmon*": file}
  registry: {"*Sysmon*": registry}
fields: {event.kind: =event, "@timestamp": winlog.event_data.EventTime, event.category: =host, event.code: winlog.event_id, event.provider: winlog.provider_name, host.name: winlog.computer_name, user.name: winlog.event_data.TargetUserName|winlog.event_data.User|winlog.event_data.SubjectUserName,
  user.domain: winlog.event_data.TargetDomainName|winlog.event_data.SubjectDomainName, source.ip: winlog.event_data.IpAddress|winlog.event_data.SourceAddress, source.port: winlog.event_data.IpPort}
logsource: {product: windows}
