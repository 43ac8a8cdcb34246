# Cisco ASA, Firepower, PIX and FWSM: %ASA-LEVEL-NUMBER: a sentence for each number.
pack: cisco-asa
marker: ["%ASA-", "%FTD-", "%PIX-", "%FWSM-"]
read: ["%{product}-{_:word}-{level:int}-{code:int}: {text}", "%{product}-{level:int}-{code:int}: {text}"]
inside:
  text:
  - out: # named from the less trusted side, whoever began
    - "Built outbound {protocol:word} connection {_} for {_}:{dst} ({dnat}) to {_}:{src} ({nat})"
    - "Built outbound {protocol:word} connection {_} for {_}:{dst} to {_}:{src}"
    - "Built outbound {protocol:word} connection for faddr {dst} gaddr {nat} laddr {src}"
  - start:
    - "Built inbound {protocol:word} connection {_} for {_}:{src} ({nat}) to {_}:{dst} ({dnat})"
    - "Built inbound {protocol:word} connection {_} for {_}:{src} to {_}:{dst}"
    - "Built inbound {protocol:word} connection for faddr {src} gaddr {dnat} laddr {dst}"
    - "Built {_} {protocol:word} translation from {_}:{src} to {_}:{nat}"
  - end:
    - "Teardown {protocol:word} connection {_} for {_}:{one} to {_}:{other} duration {duration} bytes {bytes:int} {reason}"
    - "Teardown {protocol:word} connection {_} for {_}:{one} to {_}:{other} duration {duration} bytes {bytes:int}"
    - "Teardown {protocol:word} connection for faddr {dst} gaddr {_} laddr {src}"
    - "Teardown {_} {protocol:word} translation from {_}:{src} to {_}:{nat} duration {_}"
  - denied:
    - "Deny {protocol:word} src {_}:{src} dst {_}:{dst} by access-group \"{rule}\""
    - "Deny {protocol:word} src {_}:{src} dst {_}:{dst} (type {_}) by access-group \"{rule}\""
    - "Deny {_} {protocol:word} (no connection) from {src} to {dst} flags {_} on interface {interface}"
    - "Deny {protocol:word} (no connection) from {src} to {dst} flags {_} on interface {interface}"
    - "Deny inbound {protocol:word} from {src} to {dst} on interface {interface}"
    - "Deny inbound {protocol:word} src {_}:{src} dst {_}:{dst} {_}"
    - "Deny {_} reverse path check from {src} to {dst} on interface {interface}"
    - "Deny IP spoof from ({src}) to {dst} on interface {interface}"
    - "Inbound {protocol:word} connection denied from {src} to {dst} flags {_} on interface {interface}"
    - "access-list {rule} denied {protocol:word} {_}/{src} -> {_}/{dst} hit-cnt"
    - "{protocol:word} access denied by ACL from {src} to {_}:{dst}"
    - "Dropped {protocol:word} {_} from {_}:{src} to {_}:{dst}"
  - allowed:
    - "access-list {rule} permitted {protocol:word} {_}/{src} -> {_}/{dst} hit-cnt"
    - "access-list {rule} est-allowed {protocol:word} {_}/{src} -> {_}/{dst} hit-cnt"
  - failure:
    - "AAA user authentication Rejected : reason = {reason} : server = {_} : user = {user:word} : user IP = {src:ip}"
    - "AAA user authentication Rejected : reason = {reason} : local database : user = {user:word} : user IP = {src:ip}"
    - "AAA user authentication Rejected : reason = {reason} : server = {_} : user = {user:word}"
    - "AAA user auth{_} Rejected{_}reason = {reason}: {_}ser = {user}: user IP = {src:ip}"
    - "AAA user auth{_} Rejected{_}reason = {reason}: {_}ser = {user:word}"
    - "Authentication failed for user '{user}' from {src:ip}"
    - "Authentication failed for network-device user {user:word} from {src:ip}"
    - "Login denied from {src} to {_}:{dst} for user \"{user}\""
    - "Authentication failed for admin user {user:word} from {src:ip}"
    - "Group <{_}> User <{user}> IP <{src}> Authentication: rejected, {reason}"
  - success:
    - "AAA user authentication Successful : server = {_} : user = {user:word}"
    - "AAA user authentication Successful : local database : user = {user:word}"
    - "Login permitted from {src} to {_}:{dst} for user \"{user}\""
    - "Authentication succeeded for user '{user}' from {src:ip}"
    - "User '{user}' logged in {_}"
    - "Group <{_}> User <{user}> IP <{src}> Authentication: successful"
    - "Group {_} User {user:word} IP {src:ip} AnyConnect session"
  - session:
    - "Group <{_}> User <{user}> IP <{src}> {reason}"
    - "Group = {_}, Username = {user}, IP = {src}, Session disconnected. {reason}"
    - "Group = {_}, Username = {user}, IP = {src}, {reason}"
  - command:
    - "User '{user}', running '{_}' from IP {src}, executed '{command}'"
    - "User '{user}' executed the '{command}' command"
    - "User '{user}' executed cmd: {command}"
  - threat: ["[{_}] drop rate-{_} exceeded{reason}", "{_}ttack {reason} from {src:ip} to {dst:ip}", "IDS:{rule} from {src:ip} to {dst:ip} on interface {interface}"]
sides: {client: one, server: other} # the less trusted side stands first, whoever began
speech: {from: text}
by:
  "@case":
    out: {event.category: =network, event.type: =start, network.direction: =outbound}
    start: {event.category: =network, event.type: =start, network.direction: text direction}
    end|denied|allowed: {event.category: =network, event.type: "@case text"}
    failure|success: {event.category: =authentication, event.outcome: "@case"}
    session: {event.category: =session}
    command: {event.category: =configuration, event.type: =change}
    threat: {event.category: =intrusion_detection, event.kind: =alert}
  code: {109006|113005|113015|113016|113017|605004|611102|716039: {event.category: =authentication, event.outcome: =failure}, # whatever the wording of a release
    109005|113004|113012|605005|611101|716038: {event.category: =authentication, event.outcome: =success},
    "1060*|1061*|302*|303*|304*|305*|313*|710*|419*|500*": {event.category: =network}, "113*|605*|611*|716*|722*|109*": {event.category: =authentication}, "111*|112*": {event.category: =configuration}, "4000*|4001*|733*": {event.category: =intrusion_detection}}
tables:
  direction: {"Built inbound*": inbound}
fields: {observer.vendor: =Cisco, observer.product: product, event.kind: =event, event.category: =host, event.code: code, severity: level level, source.ip: src|one|@from, source.port: src|one|@port|@from, source.nat.ip: nat, source.nat.port: nat, destination.nat.ip: dnat, destination.nat.port: dnat, destination.ip: dst|other|@to, destination.port: dst|other|@to,
  network.transport: protocol, network.bytes: bytes, user.name: user, rule.name: rule, process.command_line: command, event.reason: reason, observer.ingress.interface.name: interface}
logsource: {product: cisco, service: asa, category: firewall}
