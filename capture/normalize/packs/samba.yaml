# Samba's vfs_full_audit: user|address|share|operation|result|file, with the usual prefix.
pack: samba-audit
programs: [smbd_audit, smbd]
csv: {between: "|", quote: "", least: 5, columns: [user, ip, share, action, result, file, target]}
inside:
  user: "{domain}\\{name}"
tables: {done: {ok: success, "*": failure}}
fields: {event.kind: =event, event.category: =file, user.name: name|user, user.domain: domain, source.ip: ip, event.action: action, event.outcome: result done, file.path: [target, file], service.name: share}
logsource: {product: linux, service: samba}
---
# Samba's log of authentication (auth_audit).
pack: samba-auth
marker: ["] status [NT_STATUS_"]
begin: message
read: "{_}] user [{domain}]\\[{user*}] at [{_}, {time}] with [{method}] status [{status}] workstation [{computer*}] remote host [ipv{_}:{client}]"
tables: {done: {NT_STATUS_OK: success, "*": failure}}
fields: {event.kind: =event, event.category: =authentication, "@timestamp": time, event.outcome: status done, event.reason: status, event.action: method, user.name: user, user.domain: domain,
  source.ip: client, source.port: client, process.name: =smbd}
logsource: {product: linux, service: samba}
