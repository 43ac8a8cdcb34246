# WebLogic: the server log, which names machine and server, and the shorter lines of its console.
pack: weblogic
marker: ["> <BEA-"]
begin: message
read:
- "####<{_}> <{level}> <{subsystem}> <{machine}> <{server}> <{_}> <BEA-{code:int}> <{text}"
- "<{_}> <{level}> <{subsystem}> <BEA-{code:int}> <{text}"
inside:
  text: ["User {user:word} in security realm ", "{_}for user {user:word} "]
speech: {from: text}
by:
  "@said": {failure|success: {event.category: =authentication}}
fields: {event.kind: =event, event.category: =host, event.code: code, event.provider: subsystem, event.outcome: "@said", host.name: machine name, service.name: server, severity: level level, log.level: level lower,
  user.name: ["@user", user username], source.ip: "@from", source.port: "@port|@from", destination.ip: "@to", destination.port: "@to"}
logsource: {product: weblogic}
