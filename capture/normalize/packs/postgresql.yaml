# PostgreSQL: what stands before the level is log_line_prefix, as the site has it; the addresses and names of the usual ones are found.
pack: postgresql
programs: [postgres, postgresql]
marker: ["FATAL:  ", "LOG:  ", "ERROR:  ", "WARNING:  ", "STATEMENT:  ", "DETAIL:  ", "PANIC:  ", "HINT:  ", "CONTEXT:  ", "NOTICE:  ", "QUERY:  ", "LOCATION:  ",
  "致命错误:  ", "日志:  ", "错误:  ", "警告:  ", "语句:  ", "详细信息:  ", "提示:  ", "上下文:  "]
begin: message
read:
- failure: ["{prefix}FATAL:  password authentication failed for user \"{user*}\"", "{prefix}FATAL:  {_} authentication failed for user \"{user*}\"", "{prefix}FATAL:  no {_}_hba.conf entry for host \"{host}\", user \"{user}\", database \"{database}\"", "{prefix}FATAL:  role \"{user}\" does not exist", "{prefix}FATAL:  database \"{database}\" does not exist",
    "{prefix}FATAL:  Invalid username/password,login denied", "{prefix}FATAL:  The account has been locked", # openGauss
    "{prefix}致命错误:  用户 \"{user*}\" {_}认证失败", "{prefix}致命错误:  没有用于主机 \"{host}\", 用户 \"{user}\", 数据库 \"{database}\"", "{prefix}致命错误:  角色 \"{user}\" 不存在"]
- success: ["{prefix}LOG:  connection authorized: user={user:word} database={database:word}"]
- connection: ["{prefix}LOG:  connection received: host={host:word} port={port:int}", "{prefix}LOG:  disconnection: session time: {_} user={user:word} database={database:word} host={host:word}"]
- statement: ["{prefix}LOG:  duration: {duration} ms  {_}: {sql}", "{prefix}LOG:  statement: {sql}", "{prefix}LOG:  execute {_}: {sql}", "{prefix}LOG:  AUDIT: {audit}", "{prefix}STATEMENT:  {sql}",
    "{prefix}QUERY:  {sql}", "{prefix}日志:  语句: {sql}", "{prefix}日志:  执行 {_}: {sql}", "{prefix}语句:  {sql}"]
- fatal: ["{prefix}FATAL:  {reason}", "{prefix}致命错误:  {reason}"]
- error: ["{prefix}ERROR:  {reason}", "{prefix}错误:  {reason}"]
- warning: ["{prefix}WARNING:  {reason}", "{prefix}警告:  {reason}"]
- log: ["{prefix}LOG:  {reason}", "{prefix}DETAIL:  {reason}", "{prefix}HINT:  {reason}", "{prefix}CONTEXT:  {reason}", "{prefix}NOTICE:  {reason}", "{prefix}LOCATION:  {reason}",
    "{prefix}日志:  {reason}", "{prefix}详细信息:  {reason}", "{prefix}提示:  {reason}", "{prefix}上下文:  {reason}"]
pairs: [{from: prefix, between: ",", quote: "", end: " ", keys: [app, xid]}]
inside:
  prefix: ["{login:word} {db:word} {client:ip} {_:int} {_}[BACKEND]", "{date:word} {clock:word} {_:word} [{pid}] {client:ip} {login}@{db:word} ", "{client:ip} {date:word} {clock:word} {_:word} [{pid}] {login}@{db:word} ", "{_}[{pid:int}] {client:ip} {login}@{db:word} ", "{date:word} {clock:word} {_:word} [{pid}]: {_} {client:ip}", "{date:word} {clock:word} {_}:{client}({sport}):{login}@{db}:[{pid}]:", "{date:word} {clock:word} {_:word} [{pid}] {login}@{db:word} ", "{date:word} {clock:word} {_:word} [{pid}] ", "{_}[{pid:int}] {login}@{db:word} "]
tables:
  grade: {fatal: 高危, failure: 中危, error: 中危, warning: 中危}
by:
  "@case": {success|failure: {event.category: =authentication, event.outcome: "@case"}}
fields: {event.category: =database, event.kind: =event, "@timestamp": date+clock, severity: "@case grade", user.name: user|login, source.ip: host|client, source.port: port|sport, process.pid: pid, fengsui.db.name: database|db, fengsui.db.statement: sql|audit oneline, event.duration: duration duration ms, event.reason: reason}
logsource: {product: postgresql, category: database}
---
# PostgreSQL's csvlog.
pack: postgresql-csv
marker: [",FATAL,", ",ERROR,", ",LOG,0", ",WARNING,", ",PANIC,"]
begin: message
csv: {least: 22, columns: [time, user, database, pid, client, _, _, _, _, _, _, level, state, reason, _, _, _, _, _, sql, _, _]}
inside:
  pid: "{process:int}"
  reason: [statement: ["statement: {statement}", "execute {_}: {statement}", "duration: {_} ms  {_}: {statement}"],
    failure: "{_}authentication failed for user ", failure: "no pg_hba.conf entry ", success: "connection authorized: "]
need: [process, state]
tables:
  grade: {fatal|panic: 高危, error|warning: 中危}
by:
  "@case": {success: {event.category: =authentication, event.outcome: =success}, failure: {event.category: =authentication, event.outcome: =failure, severity: =中危}}
fields: {event.category: =database, event.kind: =event, event.code: state, "@timestamp": time, severity: level grade, log.level: level lower, user.name: user, source.ip: client, source.port: client, process.pid: process,
  fengsui.db.name: database, fengsui.db.statement: statement|sql oneline, event.reason: reason}
logsource: {product: postgresql, category: database}
