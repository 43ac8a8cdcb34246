scenario: mail-phishing
title: Phishing mail
title_zh: 钓鱼邮件
level: high
stage: access
techniques: [T1566.002]
by: [mail]
steps:
- match: &mail
  - email.from.address|exists: true
  - email.subject|exists: true
  mail: phishing
---
scenario: mail-fraud
title: Fraudulent mail
title_zh: 诈骗邮件
level: high
stage: access
techniques: [T1566]
by: [mail]
steps:
- match: *mail
  mail: fraud
---
scenario: mail-program
title: A mail passes a program off as a document
title_zh: 邮件诱导运行程序
level: high
stage: access
techniques: [T1566.001]
by: [mail]
steps:
- match: *mail
  mail: program
---
scenario: mail-spam
title: Spam
title_zh: 垃圾邮件
level: low
techniques: [T1566]
by: [mail]
steps:
- match: *mail
  mail: spam
---
scenario: mailbox-sends-from-elsewhere
title: A mailbox sends from a place that is new for it
title_zh: 邮箱账号异地发信
stage: access
techniques: [T1078]
by: [user.name]
steps:
# login-elsewhere covers POP3, IMAP and the logs of mail servers.
- match: {network.protocol: smtp, fengsui.login.result: success}
  habit: {of: place}
---
scenario: mailbox-mass-mailing
title: A mailbox sends many mails from a new address outside
title_zh: 邮箱账号从陌生外部地址大量发信
stage: access
techniques: [T1078]
by: [user.name]
within: 1h
quiet: 24h
steps:
- match: &sent
  - {network.protocol: smtp, user.name|exists: true, fengsui.smtp.reply_code: 250}
  - {fengsui.logsource.service: postfix, event.category: authentication, event.outcome: success}
  direction: inbound
  habit: {of: source.ip, learn_days: 0}
- match: *sent
  direction: inbound
  bucket: {holds: 50, leak: 1m}
---
scenario: mailbox-many-opened
title: One outside address opens many mailboxes
title_zh: 同一外部地址登录大量邮箱
stage: access
techniques: [T1114.002, T1078]
by: [source.ip]
quiet: 24h
steps:
# The staff of a branch office share an address too, but their mailboxes become usual for it.
- match: &opened
  - {network.protocol: [pop3, imap, smtp], fengsui.login.result: success}
  - {fengsui.logsource.service: [dovecot, postfix], event.category: authentication, event.outcome: success}
  direction: inbound
  habit: {of: user.name, learn_days: 0, remember: 1024}
- match: *opened
  direction: inbound
  bucket: {holds: 8, leak: 5m, distinct: user.name}
---
scenario: mail-server-new-port
title: A mail server answers on a port that it did not use before
title_zh: 邮件服务器在此前未使用的端口上提供服务
level: low
stage: control
techniques: [T1571]
by: [destination.ip]
within: 24h
quiet: 24h
steps:
# A mail server is a host that accepts mail from outside.
- match: &accepted {network.protocol: smtp, fengsui.smtp.reply_code: 250}
  direction: inbound
- match: &otherService
    answered: {fengsui.flow.tcp_flags_client|contains: P, fengsui.flow.tcp_flags_server|contains: P}
    usual: {destination.port: [25, 53, 80, 110, 143, 443, 465, 587, 993, 995]}
    condition: answered and not usual
  habit: {of: destination.port, learn_days: 0, remember: 256}
  direction: inbound
---
scenario: mail-server-new-connection
title: A mail server connects to the outside on a port that it did not use before
title_zh: 邮件服务器通过此前未使用的端口外联
level: low
stage: control
techniques: [T1571]
by: [source.ip]
within: 24h
quiet: 24h
steps:
- match: *accepted
  direction: inbound
  by: [destination.ip]
- match: *otherService
  direction: outbound
  habit: {of: destination.port, learn_days: 0, remember: 256}
