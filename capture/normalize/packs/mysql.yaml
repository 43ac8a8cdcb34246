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
---
# The commands of the general log, other than logins.
pack: mysql-general
marker: [" Query\t", " Prepare\t", " Execute\t", " Quit\t", " Init DB\t", " Field List\t", " Close stmt\t", " Reset stmt\t", " Statistics\t"]
begin: message
read:
- statement: ["{_:int} Query\t{sql}", "{_}\t{_:int} Query\t{sql}", "{_:int} Prepare\t{sql}", "{_}\t{_:int} Prepare\t{sql}", "{_:int} Execute\t{sql}", "{_}\t{_:int} Execute\t{sql}"]
- other: ["{_:int} Quit", "{_}\t{_:int} Quit", "{_:int} Init DB", "{_}\t{_:int} Init DB", "{_:int} Field List", "{_}\t{_:int} Field List",
    "{_:int} Close stmt", "{_}\t{_:int} Close stmt", "{_:int} Reset stmt", "{_}\t{_:int} Reset stmt", "{_:int} Statistics", "{_}\t{_:int} Statistics"]
fields: {event.dataset: =mysql, event.category: =database, event.kind: =event, fengsui.db.statement: sql oneline}
logsource: {product: mysql, category: database}
---
# A record of the slow query log, whose lines have been joined.
pack: mysql-slow
marker: ["# User@Host: "]
begin: marker
read: "{_}Host: {user}[{_}] @ {_}[{host}]{_}timestamp={time:int};{sql}"
fields: {event.dataset: =mysql, event.category: =database, event.kind: =event, "@timestamp": time, user.name: user, source.ip: host, fengsui.db.statement: sql oneline}
logsource: {product: mysql, category: database}
---
# The banner with which these logs begin.
pack: mysql-banner
marker: ["). started with:", "Tcp port: ", "TCP Port: ", " Id Command"]
begin: message
read: ["{_}, Version: {_}). started with:", "Tcp port: {_:int} {_}Unix socket:", "TCP Port: {_:int}, Named Pipe:", "Time  {_}Id Command  {_}Argument", "Time\t\t{_}Id Command\tArgument"]
fields: {drop: =yes}
