# Dovecot: logins by IMAP, POP3, ManageSieve and submission, and what the authentication says.
pack: dovecot
programs: [dovecot, auth, auth-worker, imap-login, pop3-login, managesieve-login, submission-login, dovecot-auth, "auth-worker(default)"]
marker: ["-login: Info: ", "-login: Login", "-login: Disconnected", "-login: Aborted", "auth-worker("]
begin: host
read:
- success: ["{_}login: Login: {kv}", "{_}login: Info: Login: {kv}", "{_}login: Logged in: {kv}"]
- failure:
  - "{_}(auth failed, {_}): {kv}"
  - "{_}auth failed): {kv}"
  - "{_}login: {reason}(no auth attempts{_}): {kv}"
  - "{_}login: {reason}(disconnected before auth{_}): {kv}"
  - "{_}login: {reason}(client didn't finish SASL auth{_}): {kv}"
  - "auth({credentials},sasl:{_}: {reason}"
  - "{_}(dovecot:auth): authentication failure; {pam}"
  - "{_}(auth_failed): {kv}"
  - "{_}login: Aborted login {reason}: {kv}"
  - "{_}login: Info: Aborted login {reason}: {kv}"
  - "{_}login: {_}(tried to use {reason}): {kv}"
  - "{_}login: Login aborted: {reason}: {kv}"
  - "{_}: pam({credentials}): {reason}"
  - "{_}: sql({credentials}): {reason}"
  - "{_}: ldap({credentials}): {reason}"
  - "{_}: passwd-file({credentials}): {reason}"
  - "{_}: passdb({credentials}): {reason}"
  - "{_}: static({credentials}): {reason}"
  - "{_}: lua({credentials}): {reason}"
  - "{_}: oauth2({credentials}): {reason}"
- success: ["{_}(dovecot:auth): authentication success; {pam}", "{_}(dovecot:auth): user '{login}' granted access"]
- end: ["{_}login: Disconnected{_}: {kv}", "{_}login: Info: Disconnected{_}: {kv}", "{_}login: Disconnected {_}: {kv}", "imap({user}){_}: {reason}", "pop3({user}){_}: {reason}", "{_}: imap({user}){_}: {reason}", "{_}: pop3({user}){_}: {reason}"]
- other: "{reason}"
pairs:
- {from: kv, between: ", ", quote: "", end: ""}
- {from: pam, quote: ""}
inside:
  credentials: ["{login},{client},{_}", "{login},{client}"]
  user: "<{mailbox}>"
by:
  "@case":
    success|failure: {event.category: =authentication, event.outcome: "@case"}
    end: {event.category: =session, event.type: =end}
fields: {event.category: =email, event.kind: =event, user.name: mailbox|login|user|ruser, source.ip: rip|client|rhost, destination.ip: lip, event.action: method, event.reason: reason}
logsource: {product: linux, service: dovecot}
