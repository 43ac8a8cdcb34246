# sudo: who ran what as whom. It writes a reason, in the language of the host, before the pairs only when something was wrong.
pack: sudo
programs: [sudo]
read: "{user} : {kv}"
inside:
  kv:
  - success: ["TTY={_}", "HOST={_}", "PWD={_}", "CHROOT={_}", "USER={_}", "COMMAND={_}"]
  - warning: ["problem with defaults entries{_}", "unable to resolve host {_}"] # the command may run all the same
  - failure: "{reason} ; "
pairs: [{from: kv, between: " ; ", long: [COMMAND]}]
need: [COMMAND]
fields: {event.category: =process, event.kind: =event, event.outcome: "@case", user.name: user, user.target.name: USER, process.command_line: COMMAND,
  process.working_directory: PWD, fengsui.tty: TTY, event.reason: reason}
logsource: {product: linux, service: sudo}
---
# A further part of a long command. The reader joins it to those before it.
pack: sudo-continued
programs: [sudo]
read: "{user:word} : (command continued) {command}"
fields: {event.category: =process, event.kind: =event, user.name: user, process.command_line: command}
logsource: {product: linux, service: sudo}
---
# sudo's own log file, which has no host and no program, and wraps its lines.
pack: sudo-file
marker: [" : TTY=", " : HOST=", " : PWD=", " ; TTY=", " ; PWD="]
begin: message
like: sudo
read: [": {user:word} : {kv}", "{_} : {user:word} : {kv}", "{user:word} : {kv}"]
inside:
  kv:
  - success: ["TTY={_}", "HOST={_}", "PWD={_}"]
  - failure: "{reason} ;"
  message: "{_}COMMAND={wrapped}"
regex: {from: kv, find: '(?:HOST=(?P<HOST>\S+) ;\s+)?(?:TTY=(?P<TTY>\S+) ;\s+)?PWD=(?P<PWD>[^;]*) ;\s+USER=(?P<USER>\S+)'}
need: [wrapped, USER]
fields: {process.command_line: wrapped oneline, host.name: HOST}
---
# doas: who ran what as whom, or was refused.
pack: doas
programs: [doas]
read:
- success: "{user:word} ran command {command*} as {target:word} from {folder}"
- failure: ["command not permitted for {user:word}: {command}", "failed command for {user:word}: {command}"]
fields: {event.kind: =event, event.category: =process, event.outcome: "@case", user.name: user, user.target.name: target,
  process.command_line: command, process.working_directory: folder}
logsource: {product: linux, service: history}
