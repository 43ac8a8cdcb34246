# PAM, in the log of any program that uses it.
pack: pam
marker: ["pam_unix(", "(pam_unix)", "pam_unix: ", "pam_sss(", "pam_tally", "pam_faillock(", "pam_ldap(", "pam_winbind(", "pam_krb5(", "pam_access(", "pam_succeed_if("]
read:
- start: "{_}({service}:session): session opened for user {user:word}"
- end: "{_}({service}:session): session closed for user {user:word}"
- failure:
  - "(pam_unix) authentication failure; {kv}"
  - "pam_unix: authentication failure; {kv}"
  - "{_}(pam_unix)[{_}]: authentication failure; {kv}"
  - "{_}(auth): authentication failure; {kv}"
  - "{_}({service}:{_}): authentication failure; {kv}"
  - "{_}({service}:{_}): {count:int} more authentication failure{_}; {kv}"
  - "{_}({service}:{_}): check pass; user {reason}"
  - "{_}({service}:{_}): bad username [{user}]"
  - "{_}({service}:{_}): user {user:word} {_}deny"
  - "{_}({service}:{_}): received for user {user:word}: {reason}"
  - "{_}({service}:{_}): Consecutive login failures for user {user:word} {reason}"
  - "{_}({service}:{_}): user {user:word} ({_}) has time limit {reason}"
  - "{_}({service}:{_}): User unknown: {user:word}"
  - "{_}({service}:{_}): auth could not identify password for [{user}]"
  - "{_}({service}:{_}): account {user:word} has expired"
  - "{_}({service}:{_}): Access denied for user {user}: {reason}"
  - "{_}({service}:{_}): access denied for user `{user*}' from `{peer}'"
- success: ["{_}({service}:chauthtok): password changed for {user:word}", "{_}({service}:auth): authentication success; {kv}",
    "{_}({service}:auth): user '{user}' granted access", "{_}({service}:auth): user {user:word} authenticated as {_}", "{_}: authentication succeeds for '{user}'"]
- named: ["{_}({service}:{_}): expired password for user {user:word}", "{_}({service}:{_}): password for user {user:word} will expire", "{_}({service}:{_}): requirement {_} by user \"{user}\""]
- other: "{_}({service}:{_}): {reason}"
pairs: [{from: kv, quote: ""}]
inside:
  user: "{name}("
  kv: ["{_} rhost={peer:word} user=", "{_*} rhost={peer:word}"] # both names are the client's, and may hold "rhost=" too
by:
  "@case":
    start|end: {event.category: =session, event.type: "@case text"}
fields: {event.category: =authentication, event.kind: =event, event.outcome: "@case", user.name: name|user|ruser, source.ip: peer|rhost, source.domain: peer|rhost name, event.reason: reason, service.name: service}
logsource: {product: linux, service: auth}
