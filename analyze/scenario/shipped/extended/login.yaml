scenario: old-password
title: A program keeps trying an old password
title_zh: 程序反复使用旧口令登录
level: low
techniques: [T1110.001]
by: [client, target, user.name]
quiet: 24h
steps:
- match: {tags: login-old-password}
---
scenario: windows-service-guessing
title: OpenSSH or SQL Server on Windows refuses one login after another
title_zh: Windows 上的 OpenSSH 或 SQL Server 连续登录失败
stage: access
techniques: [T1110.001]
by: [client, target]
steps:
# Windows often locks an account after five failures, so guessing ends before password-guessing has counted ten.
- match:
    failed: {event.category: authentication, event.outcome: failure}
    service:
    - winlog.provider_name: OpenSSH
    - {winlog.event_id: 4625, winlog.event_data.ProcessName|endswith: [\sshd.exe, \sshd-session.exe]}
    - winlog.provider_name|startswith: MSSQL
    - fengsui.logsource.product: mssql
    routine:
      event.reason|contains: [expired, locked, disabled, not allowed, must be changed, Failed to open, Token-based, 过期, 锁定, 禁用, 无法打开, 基于令牌]
    again: {tags: [login-duplicate, login-retry, login-old-password]}
    condition: failed and service and not routine and not again
  bucket: {holds: 5, leak: 30s}
