# vsftpd, in its own log or by syslog.
pack: vsftpd
programs: [vsftpd]
marker: ["FAIL LOGIN: Client \"", "OK LOGIN: Client \"", "OK DOWNLOAD: Client \"", "OK UPLOAD: Client \"", "CONNECT: Client \"", "FAIL DOWNLOAD: Client \"", "FAIL UPLOAD: Client \""]
begin: message
read:
- failure: ["{_}[{user}] FAIL LOGIN: Client \"{ip}\", \"{reason}\"", "{_}[pid {_}] [{user}] FAIL LOGIN: Client \"{ip}\"", "[{user}] FAIL LOGIN: Client \"{ip}\"", "{_}] [{user}] FAIL LOGIN: Client \"{ip}\"", "{_}authentication failure; {kv}"]
- success: ["{_}] [{user}] OK LOGIN: Client \"{ip}\"", "[{user}] OK LOGIN: Client \"{ip}\""]
- file: ["{_}] [{user}] {result:word} {action:word}: Client \"{ip}\", \"{path}\", {size:int} bytes", "{_}] [{user}] {result:word} {action:word}: Client \"{ip}\", \"{path}\"", "[{user}] {result:word} {action:word}: Client \"{ip}\", \"{path}\""]
- connection: ["{_}CONNECT: Client \"{ip}\"", "CONNECT: Client \"{ip}\""]
pairs: [{from: kv, quote: ""}]
by:
  "@case":
    success|failure: {event.category: =authentication, event.outcome: "@case"}
    file: {event.category: =file, event.outcome: result}
fields: {event.category: =network, event.kind: =event, user.name: user|ruser, source.ip: ip|rhost, source.domain: rhost name, file.path: path, file.size: size, event.action: action lower, event.reason: reason}
logsource: {product: linux, service: vsftpd}
---
# The xferlog of vsftpd, ProFTPD and wu-ftpd: seconds, client, bytes, file, type, flag, direction, access, user, service, and at last c for complete.
pack: xferlog
marker: [" ftp 0 * ", " ftp 1 * "]
begin: message
read: "{_:int} {client:word} {size:int} {path*} {_:word} _ {direction:word} {_:word} {user:word} ftp {_:int} * {status:word}"
tables: {way: {i: upload, o: download, d: delete}, done: {c: success, i: failure}}
fields: {event.kind: =event, event.category: =file, event.action: direction way, event.outcome: status done, user.name: user, source.ip: client, source.domain: client name, file.path: path, file.size: size}
logsource: {product: linux, service: ftp}
