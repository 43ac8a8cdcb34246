# MySQL and MariaDB: error log and general log.
pack: mysql
programs: [mysqld, mysql, mariadb, mariadbd]
marker: ["Access denied for user '", " [Warning] ", " [Note] ", " [ERROR] ", " Connect\t"]
begin: message
read:
- failure: ["{_}Access denied for user '{user*}'@'{host}'", "Access denied for user '{user*}'@'{host}'"]
- success: ["{_:int} Connect\t{user:word}@{host:word} on {database} using {_}", "{_:word}\t{_:int} Connect\t{user:word}@{host:word} on {database} using {_}", "{_:word} {_:word}\t{_:int} Connect\t{user:word}@{host:word} on {database} using {_}",
    "Connect\t{user:word}@{host:word} on {database} using {_}"]
# Any program writes [ERROR]: the number of a thread before it tells MySQL.
- message: ["{_:int} [{level:level}] {text}", "{_:word} {_:int} [{level:level}] {text}", "{_:word} {_:word} {_:int} [{level:level}] {text}", "{_:int} {_:word} [{level:level}] {text}",
    "{_:int} [Note] {text}", "{_:word} {_:int} [Note] {text}"]
inside:
  text: ["[{code}] [{module}] {reason}", "{reason}"]
  reason: "Aborted connection {_} to db: '{database}' user: '{user*}' host: '{host}'"
by:
  "@case": {success|failure: {event.category: =authentication, event.outcome: "@case"}}
fields: {event.category: =database, event.kind: =event, "@timestamp": message, severity: level level, log.level: level lower, user.name: user, source.ip: host, source.domain: host name, fengsui.db.name: database, error.code: code, event.reason: reason}
logsource: {product: mysql, category: database}
---
# The error log of MySQL 5.5 and MariaDB 5.5, told by its date of six digits.
pack: mysql-5.5
like: mysql
marker: [" [Warning] ", " [ERROR] "]
begin: date
read: "{_:int} {_:word} [{level:level}] {reason}"
fields: {event.dataset: =mysql}
