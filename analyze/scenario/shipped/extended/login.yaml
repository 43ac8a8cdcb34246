scenario: old-password
title: A program keeps trying an old password
title_zh: 程序反复使用旧口令登录
level: low
techniques: [T1110.001]
by: [client, target, user.name]
quiet: 24h
steps:
- match: {tags: login-old-password}
