# Microsoft SQL Server's error log, in English or Chinese. A Chinese server may translate only the reason.
pack: mssql
marker: ["Logon       ", "[CLIENT: ", "[客户端: ", "[客户端：", " 登录      ", " spid", " Server      ", " 服务器      ", " Backup      ", " 备份      "]
begin: message
read:
- failure:
  - "{_}Login failed for user '{user*}'.{why*}[{client}]"
  - "{_}用户 '{user*}' 登录失败。{why*}[{client}]"
  - "{_}用户 \"{user*}\" 登录失败。{why*}[{client}]"
  - "Logon       Login failed for user '{user*}'.{why}"
  - "{_}Login failed. {why*}[{client}]"
- success: ["{_}Login succeeded for user '{user*}'.{why*}[{client}]", "{_}用户 '{user*}' 登录成功。{why*}[{client}]"]
- other: ["Logon       {why}", "登录      {why}", "spid{_:int}s {why}", "spid{_:int} {why}", "Server      {why}", "服务器      {why}", "Backup      {why}", "备份      {why}"]
inside:
  client: ["CLIENT: {ip}", "客户端: {ip}", "客户端：{ip}"]
  why: ["Reason: {reason}", "原因: {reason}", "原因：{reason}", "Error: {code:int}, ", "错误: {code:int}，"]
by:
  "@case": {success|failure: {event.category: =authentication, event.outcome: "@case"}}
fields: {event.category: =database, event.kind: =event, "@timestamp": message, user.name: user, source.ip: ip, error.code: code, event.reason: reason|why}
logsource: {product: mssql, category: database}
