# Oracle's listener.log: TIME * (CONNECT_DATA=…) * (ADDRESS=…) * event * service * code. The client writes CONNECT_DATA, so the last ADDRESS counts.
# USER is the account on the client, not that of the database.
pack: oracle-listener
marker: ["(CONNECT_DATA="]
read:
- "(CONNECT_DATA={data*} * (ADDRESS={address} * {action} * {service} * {code:int}"
- "(CONNECT_DATA={data*} * (ADDRESS={address} * {action} * {code:int}"
- "(CONNECT_DATA={data*} * {action:word} * {code:int}"
inside:
  address: ["{_}PROTOCOL={protocol}){_}HOST={client}){_}PORT={port:int})", "{_}HOST={client})"]
  data: ["{_}(PROGRAM={program})(HOST={computer})(USER={user})", "{_}(USER={user})"]
tables:
  code: {"0": success, "*": failure}
fields: {event.kind: =event, event.category: =database, event.action: action, event.outcome: code code, fengsui.db.error_code: code, service.name: service, user.name: user, process.name: program,
  source.ip: client, source.port: port, source.domain: computer, network.transport: protocol}
logsource: {product: oracle, service: listener}
