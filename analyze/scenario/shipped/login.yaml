scenario: password-guessing
title: Passwords are being guessed
title_zh: 口令暴力破解
stage: access
techniques: [T1110.001]
by: [source.ip, target]
steps:
# Parsers say why a login failed. Logs say only that it did, so the reasons that are no guess are left out below.
- match:
    wrong: &wrong {fengsui.login.result: wrong_password}
    logged: &logged
    - {event.category: authentication, event.outcome: failure, fengsui.login.result: null}
    - {fengsui.db.operation: LOGIN, event.outcome: failure, fengsui.login.result: null}
    - winlog.event_id: 4625
    # A service ticket (4769) is requested without a password.
    routine: &routine
    - fengsui.krb5.error_code|contains: [PREAUTH_REQUIRED, RESPONSE_TOO_BIG, S_PRINCIPAL_UNKNOWN, KEY_EXPIRED, CLIENT_REVOKED]
    - fengsui.krb5.failed_request: KRB_TGS_REQ
    - winlog.event_id: 4769
    - fengsui.logsource.product: [windows, mssql]
      event.reason|contains: [expired, locked, disabled, not allowed, other error, must be changed, Failed to open, Token-based, 过期, 锁定, 禁用, 无法打开, 基于令牌]
    retried: &retried {fengsui.login.auto_retry: true}
    delegated: &delegated {fengsui.login.delegated: true}
    # A step that names one of these tags counts each login once, however many lines report it.
    again: &again {tags: [login-duplicate, login-retry, login-old-password]}
    condition: (wrong or logged) and not routine and not retried and not delegated and not again
  bucket: {holds: 10, leak: 2m}
---
scenario: password-burst
title: Logins are refused faster than a person types
title_zh: 高频登录失败
stage: access
techniques: [T1110.001]
by: [source.ip, target]
steps:
- match: &refused
    wrong: *wrong
    logged: *logged
    routine: *routine
    retried: *retried
    again: *again
    condition: (wrong or logged) and not routine and not retried and not again
  bucket: {holds: 5, leak: 3s}
---
scenario: password-guessing-indirect
title: One account fails again and again through Windows or a gateway
title_zh: 经 Windows 客户端或认证网关的口令暴力破解
stage: access
techniques: [T1110.001]
by: [source.ip, target, user.name]
steps:
# Windows sends one wrong password a dozen times, and a gateway passes on the typing errors of all its users.
- match:
    wrong: *wrong
    retried: *retried
    delegated: *delegated
    again: *again
    condition: wrong and (retried or delegated) and not again
  bucket: {holds: 40, leak: 1m}
---
scenario: password-sweep
title: One address fails to log in to many hosts
title_zh: 同一地址在多台主机上尝试口令
stage: access
techniques: [T1110.003]
by: [source.ip]
steps:
- match:
    wrong: *wrong
    retried: *retried
    condition: wrong and not retried
  bucket: {holds: 6, leak: 1m, distinct: destination.ip}
---
scenario: user-enumeration
title: Many accounts that do not exist are tried
title_zh: 账号枚举
stage: reconnaissance
techniques: [T1087]
by: [source.ip]
steps:
- match: {fengsui.login.result: unknown_user}
  bucket: {holds: 8, leak: 1m, distinct: user.name}
---
scenario: database-name-guessing
title: Names of databases, SIDs or services are being guessed
title_zh: 数据库名、SID 或服务名猜解
stage: reconnaissance
techniques: [T1046]
by: [source.ip, target]
steps:
- match: {fengsui.login.result: unknown_service}
  bucket: {holds: 8, leak: 1m, distinct: fengsui.db.name}
---
scenario: snmp-community-guessing
title: SNMP communities are being guessed
title_zh: SNMP 团体名暴力破解
stage: access
techniques: [T1110.001]
by: [source.ip, destination.ip]
steps:
# An agent does not answer a wrong community. Switches take a VLAN after the community, as in public@20.
- match:
    request: {fengsui.snmp.pdu_type: [get_request, get_next_request, get_bulk_request, set_request]}
    vlan: {fengsui.snmp.community|re: '@[0-9]+$'}
    condition: request and not vlan
  bucket: {holds: 8, leak: 1m, distinct: fengsui.snmp.community}
---
scenario: short-sessions
title: Many SSH or RDP sessions end before anything is done
title_zh: SSH 或远程桌面口令暴力破解
stage: access
techniques: [T1110.001]
by: [source.ip, destination.ip, destination.port]
steps:
# A refusal is encrypted, but its session is smaller than the smallest that runs a command or draws a screen.
- match:
  - {network.protocol: ssh, source.packets|gte: 6, destination.packets|lte: 24, destination.bytes|lte: 5000}
  - {network.protocol: rdp, source.packets|gte: 6, destination.packets|lte: 16, destination.bytes|lte: 4000}
  bucket: {holds: 8, leak: 1m}
---
scenario: web-login-guessing
title: A login page is submitted again and again
title_zh: 网站登录口令暴力破解
stage: access
techniques: [T1110.001]
by: [source.ip, target, url.path]
steps:
- match: &submitted
    posted: {http.request.method: POST, url.path|re|i: '(log[_-]?[io]n|sign[_-]?in|j_security_check|xmlrpc)[a-z]*(\.[a-z]+)?/?$'}
    polled: {url.path|contains: [qrcode, islogin, loginstat]}
    cut: {url.path|contains: [../, ;, '%2e']} # the server drops the part that names the poll
    condition: posted and (cut or not polled)
  bucket: {holds: 30, leak: 10s}
---
scenario: web-login-burst
title: A login page is submitted faster than people type
title_zh: 网站登录页面高频提交
stage: access
techniques: [T1110.001]
by: [source.ip, target, url.path]
steps:
- match: *submitted
  bucket: {holds: 12, leak: 1s}
---
scenario: url-password-guessing
title: Many passwords are tried in the URL of a page
title_zh: 通过网址参数暴力破解口令
stage: access
techniques: [T1110.001]
by: [source.ip, target, url.path]
steps:
# An API that takes its password in the URL has other parameters too, and those change from call to call.
- match:
    url.query|contains: ['&pass', '&pwd']
    url.query|re|i: '^(user\w*|uname|name|login|account)=[^&]*&(pass\w*|pwd)=[^&]*(&(login|submit|user_token)=[^&]*)*$'
  bucket: {holds: 10, leak: 10s, distinct: url.query}
---
scenario: password-spraying
title: One address tries many accounts
title_zh: 同一地址尝试大量账号
stage: access
techniques: [T1110.003]
by: [source.ip]
steps:
# Every Windows host logs a password that is mistyped at its keyboard with the loopback address. host-spraying counts those.
- match: &sprayed
    wrong: *wrong
    logged: *logged
    routine: *routine
    delegated: *delegated
    local: &local {winlog.event_id|exists: true, source.ip|cidr: [127.0.0.0/8, '::1/128']}
    stored: {tags: login-old-password}
    condition: (wrong or logged) and not routine and not delegated and not local and not stored
  bucket: {holds: 10, leak: 30m, distinct: user.name}
---
scenario: password-guessed
title: A login succeeded after many that failed
title_zh: 暴力破解后登录成功
level: critical
stage: execution
techniques: [T1110, T1078]
by: [source.ip, target, user.name]
within: 30m
steps:
- match: *refused
  bucket: {holds: 15, leak: 2m}
- match: &accepted
    parsed: {fengsui.login.result: success}
    passed: &passed
    - {event.category: authentication, event.outcome: success}
    - {fengsui.db.operation: LOGIN, event.outcome: success, network.protocol: null}
    - winlog.event_id: 4624
    # A computer goes on logging in and fetching service tickets while someone guesses passwords from it.
    automatic: &automatic
    - winlog.event_id: [4648, 4769]
    - fengsui.krb5.msg_type: KRB_TGS_REP
    - {winlog.event_id: [4624, 4768, 4776], user.name|endswith: $}
    - {fengsui.login.result: success, user.name|endswith: $}
    - {winlog.event_id: 4624, winlog.event_data.TargetUserSid: S-1-5-7}
    - {fengsui.login.result: success, user.name: [anonymous, ftp]}
    condition: (parsed or passed) and not automatic
---
scenario: password-sprayed
title: A login succeeded after many accounts were tried
title_zh: 尝试大量账号后登录成功
level: high
stage: execution
techniques: [T1110.003, T1078]
by: [source.ip, target]
within: 30m
steps:
- match: *sprayed
  bucket: {holds: 6, leak: 2m, distinct: user.name}
- match: *accepted
---
scenario: weak-password-guessed
title: A weak password was accepted after quick guesses
title_zh: 连续猜测后弱口令登录成功
level: high
stage: execution
techniques: [T1110.001, T1078.001]
by: [source.ip, target]
within: 2m
steps:
# Bots know a few default passwords, and need fewer guesses than password-guessed asks for.
- match: *wrong
  bucket: {holds: 4, leak: 10s}
- match: {fengsui.login.result: success, tags: weak-password}
---
scenario: account-guessing
title: The password of one account is being guessed
title_zh: 单个账号遭口令暴力破解
stage: access
techniques: [T1110.001]
by: [target, user.name]
steps:
# Windows logs no address for NTLM validation (4776) and for many local logins.
- match: &refusedWithoutAddress
    failed: &failedWithoutAddress {winlog.event_id|exists: true, event.category: authentication, event.outcome: failure, source.ip: null}
    routine: *routine
    again: *again
    condition: failed and not routine and not again
  bucket: {holds: 20, leak: 2m}
---
scenario: account-burst
title: Logins of one account are refused faster than a person types
title_zh: 单个账号高频登录失败
stage: access
techniques: [T1110.001]
by: [target, user.name]
steps:
# Event 4776 is left out, because clients retry NTLM several times for one typed password.
- match:
    failed: {winlog.event_id: [4625, 18456, 33205], event.outcome: failure, source.ip: null}
    routine: *routine
    condition: failed and not routine
  bucket: {holds: 5, leak: 3s}
---
scenario: account-guessed
title: An account logged in after many failures
title_zh: 账号在多次登录失败后登录成功
level: high
stage: execution
techniques: [T1110, T1078]
by: [target, user.name]
within: 30m
steps:
- match: *refusedWithoutAddress
  bucket: {holds: 30, leak: 2m}
- match: &admitted
    parsed: {fengsui.login.result: success}
    # These protocols repeat the login with every request or mail.
    repeated: {network.protocol: [http, http2, dcerpc, smtp]}
    passed: *passed
    automatic: *automatic
    condition: ((parsed and not repeated) or passed) and not automatic
---
scenario: workstation-spraying
title: One workstation tries many accounts
title_zh: 同一工作站尝试大量账号
stage: access
techniques: [T1110.003]
by: [source.domain]
steps:
- match:
    failed: *failedWithoutAddress
    routine: *routine
    condition: failed and not routine
  bucket: {holds: 10, leak: 10m, distinct: user.name}
---
scenario: host-spraying
title: Many accounts are tried on one host
title_zh: 同一主机上大量账号登录失败
stage: access
techniques: [T1110.003]
by: [target]
steps:
- match:
    failed: {winlog.event_id|exists: true, event.category: authentication, event.outcome: failure}
    unnamed: {source.ip: null, source.domain: null}
    local: *local
    routine: *routine
    condition: failed and (unnamed or local) and not routine
  bucket: {holds: 10, leak: 2m, distinct: user.name}
---
scenario: login-elsewhere
title: Login from a place that is new for the account
title_zh: 账号异地登录
stage: access
techniques: [T1078]
by: [user.name]
steps:
- match: *admitted
  habit: {of: place}
---
scenario: login-odd-hour
title: Login at an hour that is unusual for the account
title_zh: 账号在异常时段登录
level: low
stage: access
techniques: [T1078]
by: [user.name]
steps:
- match: *admitted
  habit: {of: hour}
---
scenario: login-many-addresses
title: One account logs in from many addresses
title_zh: 同一账号短时间内多地址登录
stage: access
techniques: [T1078]
by: [user.name]
steps:
- match: *admitted
  direction: inbound
  bucket: {holds: 5, leak: 15m, distinct: source.ip}
---
scenario: weak-password
title: A weak password was accepted
title_zh: 弱口令登录
level: low
stage: access
techniques: [T1078.001]
by: [source.ip, target]
quiet: 24h
steps:
- match:
    weak: {tags: weak-password}
    refused: {event.outcome: failure}
    condition: weak and not refused
