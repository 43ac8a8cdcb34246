# A Linux host gets another name. The header has the former name until the syslog daemon is restarted.
pack: hostname
programs: [systemd-hostnamed, NetworkManager]
read:
- "Hostname set to <{name}>"
- "Changed static host name to '{name}'"
- "Changed static hostname to '{name}'"
- "Changed host name to '{name}'"
- "Changed hostname to '{name}'"
- "{_}hostname changed from \"{former}\" to \"{name}\""
fields: {event.kind: =event, event.category: =configuration, event.type: =change, fengsui.host.former_name: former, fengsui.host.new_name: name}
logsource: {product: linux, service: syslog}
