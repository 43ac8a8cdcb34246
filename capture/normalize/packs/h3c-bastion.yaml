# H3C SecPath A2000 bastions: what(service=… server=name(address) account=… identity=… from=address and a sentence).
pack: h3c-bastion
marker: ["(service="]
begin: message
read: ["{what}(service={service} server={server}({address}) account={account} identity={user} from={ip:ip} {result}"]
tables:
  login: {"*unsuccess*|*not success*|*fail*|*denied*": failure, "*success*": success}
by:
  what:
    "Login*|Logout*": {event.category: =authentication, event.outcome: result login}
fields: {observer.vendor: =H3C, event.kind: =event, event.category: =session, event.action: service, user.name: user, user.target.name: account, source.ip: ip, destination.ip: address}
