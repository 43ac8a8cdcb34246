name: linux-second-root
title: A Linux account with UID 0 was made
title_zh: Linux 新增 UID 为 0 的账号
description: An account with UID 0 is root under another name, and a common back door.
description_zh: UID 为 0 的账号拥有 root 权限，常被用作后门。
advice: Ask the administrator for the approved change. If there is none, undo it, and find out from where the acting account logged in.
advice_zh: 向管理员核实是否有对应的变更审批。如没有，撤销该变更，并排查操作者账号的登录来源。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1136.001]
logsource: {product: linux}
detection:
  made: ['new user: name=*, UID=0,', "change user '*' UID from '*' to '0'"]
  condition: made
---
name: linux-admin-group
title: A Linux account joined an administrators' group
title_zh: Linux 账号被加入管理员组
description: From now on the account can become root.
description_zh: 该账号从此可以取得 root 权限。
level: medium
proves: none
tags: [attack.t1098]
logsource: {product: linux}
detection:
  joined: {event.category: iam, group.name: [root, sudo, wheel, admin]}
  added: ["add '*' to group", 'added by * to group']
  condition: joined and added
---
name: linux-account-file-written
title: A command wrote to the account or sudo files
title_zh: Linux 账号或 sudo 配置被命令直接改写
description: The command wrote to /etc/passwd, /etc/shadow or /etc/sudoers directly, not through the tools for it.
description_zh: 命令绕过管理工具，直接向 /etc/passwd、/etc/shadow 或 /etc/sudoers 写入内容。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1136.001, attack.t1548.003]
logsource: {product: linux}
detection:
  written: {CommandLine|re: '(>>?|\btee(\s+-a)?)\s*/etc/(passwd|shadow|sudoers)(\s|$|["''])'}
  condition: written
---
name: linux-ssh-key-added
title: A command added an SSH key
title_zh: 命令写入了 SSH 免密登录公钥
description: Whoever holds the private key can now log in without a password.
description_zh: 持有对应私钥的人此后无需口令即可登录。
level: medium
proves: none
tags: [attack.t1098.004]
logsource: {product: linux}
detection:
  added: {CommandLine|re: '(ssh-(rsa|ed25519)\s|\b(curl|wget)\s).*(>|tee\s|-[oO]\s).*authorized_keys'}
  condition: added
---
name: linux-preload
title: A library was preloaded into every program
title_zh: Linux 全局预加载库被修改
description: A library in /etc/ld.so.preload runs in every process. Rootkits hide files and processes with it.
description_zh: /etc/ld.so.preload 中的库会注入每个进程，rootkit 用它隐藏文件和进程。
advice: Ask whether an administrator did it on purpose. If not, isolate the machine, keep its processes, files and logs, find the way in, and reset the passwords that were used on it.
advice_zh: 核实是否为管理员的计划内操作。如不是，隔离主机，保留进程、文件和日志，查明入侵途径，并重置该主机上用过的口令。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1574.006]
logsource: {product: linux}
detection:
  written: {CommandLine|re: '(>>?|\btee(\s+-a)?|\b(cp|mv)\s+\S+)\s*/etc/ld\.so\.preload'}
  condition: written
---
name: linux-setuid-shell
title: A shell or interpreter was made setuid
title_zh: Shell 或解释器被设置 SUID 权限
description: Any user can now become root with it.
description_zh: 任何用户此后都能用它取得 root 权限。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1548.001]
logsource: {product: linux}
detection:
  setuid: {CommandLine|re: 'chmod\s+(u?\+x?s|0?[46][0-7]{3})\s+(/tmp/\S+|/dev/shm/\S+|\S*/(bash|sh|dash|find|vim?|perl|python[0-9.]*))(\s|$)'}
  condition: setuid
---
name: linux-cron-from-temp
title: A scheduled job runs a hidden program in a temporary folder
title_zh: 计划任务运行临时目录中的隐藏程序
description: Ordinary jobs do not do this. Miners stay on a machine that way.
description_zh: 正常的计划任务不会这样做，这是挖矿程序常见的驻留方式。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1053.003]
logsource: {product: linux, service: cron}
detection:
  hidden: {CommandLine|re: '^(nohup\s+|(/bin/)?(ba)?sh\s+)?(/dev/shm/|(/var)?/tmp/(\S*/)?\.)'}
  condition: hidden
---
name: linux-traces-removed
title: Linux logs or shell history were wiped
title_zh: Linux 日志或命令历史被清除
description: The command removed or emptied the login records, the security log or the shell history.
description_zh: 命令删除或清空了登录记录、安全日志或命令历史。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1070.002, attack.t1070.003]
logsource: {product: linux}
detection:
  wiped:
  - CommandLine|re: '(\b(rm|shred|truncate)\s[^|;]*|(^|[^>])>\s*)(/var/log/(wtmp|btmp|lastlog|secure|auth\.log|audit/audit\.log)|\S*\.bash_history)(\s|$|;)'
  - CommandLine|re: 'ln\s+-sf?\s+/dev/null\s+\S*_history'
  condition: wiped
---
name: linux-defense-stopped
title: Linux auditing or protection was turned off
title_zh: Linux 审计或防护被关闭
description: The command stopped auditing, logging, SELinux or a security agent.
description_zh: 命令停止了审计、日志、SELinux 或主机安全代理。
advice: Ask the administrator for the approved change. If there is none, undo it, and find out from where the acting account logged in.
advice_zh: 向管理员核实是否有对应的变更审批。如没有，撤销该变更，并排查操作者账号的登录来源。
level: medium
proves: none
tags: [attack.t1562.001]
logsource: {product: linux}
detection:
  stopped:
  - CommandLine|re: '(systemctl\s+(stop|disable|mask)|pkill(\s+-9)?|killall(\s+-9)?)\s+(--now\s+)?(auditd|rsyslogd?|apparmor|fengsui-agent|aegis|AliYunDun|YDService)\b'
  - CommandLine|re: '\b(setenforce\s+0|auditctl\s+-e\s*0|service\s+auditd\s+stop)\b'
  condition: stopped
---
name: linux-sudo-refused
title: An account without the right tried sudo
title_zh: 无权账号尝试使用 sudo
description: An account that is not in sudoers asked for root. If it is the account of a service, someone probably controls it.
description_zh: 不在 sudoers 中的账号尝试取得 root 权限。若是 Web 或数据库的服务账号，多半已被控制。
advice: Ask the owner of the account. If it belongs to a service, treat the machine as compromised.
advice_zh: 向账号本人核实；如为服务账号，按主机已失陷排查。
level: low
proves: none
tags: [attack.t1548.003]
logsource: {product: linux, service: sudo}
detection:
  refused: ['user NOT in sudoers']
  condition: refused
