# Any sentence that names its level, or says who came from where, and that no other pack reads.
pack: sentence
guess: true
read:
- from: ["{_}ser '{user}'{_} from {ip:ip}", "{_}ser \"{user}\"{_} from {ip:ip}", "{_}user {user:word} {_}from {ip:ip}", "{_}User {user:word} {_}from {ip:ip}", "{_} from {ip:ip}", "{_}: {ip:ip} -> {remote:ip}", "{_*} {ip:ip}:{_} -> {remote:ip}", "{_}ogin: {user} - {ip:ip}", "[{_}] [{user:word}] {_}:{ip:ip}:"]
- who: ["{_}uthenticate user {user:word}", "User {user:word} {reason}", "{_}:{user:word}:User {reason}"]
- level:
  - "{level:level}: {text}"
  - "{level:level} {text}"
  - "[{level:level}] {text}"
  - "{_:word} {level:level} {text}"
  - "{_:word} {_:word} {level:level} {text}"
  - "{_} [{level:level}]{text}"
  - "{_} - {level:level} - {text}"
  - "{_}: {level:level} {text}"
  - "{_}: {level:level}: {text}"
  - "{_} ({level:level}:{text}"
  - "{_}] {level:level} {text}"
  - "{_}] {level:level} : {text}"
  - "{_}%% {level:level} {text}"
speech: {}
inside:
  message: ["{_} password for invalid user {named:word} ", "{_} password for user {named:word} ", "{_} password for {named:word} ", "{_} user {named:word} ",
    "{_*}[{named:word}][Success][", "{_*}[{named:word}][Error]["] # RuoYi
by:
  "@said": {failure|success: {event.category: =authentication, user.name: ["@user", user username, named username]}}
fields: {event.kind: =event, event.category: =host, event.outcome: "@said", event.type: "@said", severity: level level, log.level: level lower, user.name: ["@user", user username], event.reason: reason|text, source.ip: ip|@from, source.port: ip|@port|@from,
  destination.ip: remote|@to, destination.port: remote|@to}
---
# Any line that says who came from where, or that somebody was let in or not, in whatever words.
pack: words
guess: true
like: sentence
speech: {}
inside:
  message: ["{_}user '{user}'", "{_}User '{user}'", "{_}user \"{user}\"", "{_}User \"{user}\"", "{_}ser `{user}'", "{_}sername: {user:word}", "{_}ccount '{user}'", "{_}ailed for user {user:word} ", "{_}ailed for {user:word} ", "{_}ogin for {user:word} ", "{_}user {user:word} ", "{_}User {user:word} ",
    "{_}用户 {user:word} 登录", "{_}用户[{user:word}]", "{_}用户【{user:word}】"]
