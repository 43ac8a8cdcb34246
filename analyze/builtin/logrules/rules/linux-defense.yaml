name: linux-traces-removed
title: Linux logs or shell history were wiped
title_zh: Linux 日志或命令历史被清除
description: The command removed or emptied the login records, the security log or the shell history.
description_zh: 命令删除或清空了登录记录、安全日志或命令历史。
advice: >-
  Ask whether an administrator did it on purpose. If not, isolate the machine, keep its processes, files and logs, find the way in, and reset the
  passwords that were used on it.
advice_zh: 核实是否为管理员的计划内操作。如不是，隔离主机，保留进程、文件和日志，查明入侵途径，并重置该主机上用过的口令。
level: high
proves: intrusion victim:suspicious
routine: setting
tags: [attack.t1070.002, attack.t1070.003]
logsource: {product: linux, category: command}
detection:
  removed:
  - Tool: [rm, shred, unlink]
    Arguments: &logs [/var/log/wtmp, /var/log/btmp, /var/log/lastlog, /var/log/secure, /var/log/auth.log, /var/log/audit/audit.log, '*.bash_history',
      '*.zsh_history']
  - {Tool: rm, Arguments|re: '^/var/log(/audit|/journal)?/?\*?$'}
  - {Tool: find, Arguments: [/var/log, /var/log/], Tools: shred}
  - {Tool: [rm, shred, unlink], Arguments: [/var/log/syslog, /var/log/messages]}
  - {Tool: shred, Arguments|startswith: /var/log/}
  - {Tool: [rm, shred], Arguments|re: '^/var/log/([wb]tmp|secure|auth\.log|audit/audit\.log)\*$'}
  - {Tool: mv, Arguments: *logs, OutputFolder: shared}
  found: {Tool: find, Command|re: ' -(delete|exec(dir)? (\S*/)?(rm|shred|truncate) )'}
  piped: {Tool: find, PipedTo: [rm, shred, truncate]}
  chosen:
  - Command|re: '^\S+ /\S* (-(type f|maxdepth \d|[acm](min|time) \S+) )*-i?name ([wb]tmp|lastlog|secure|auth\.log|audit\.log)\*?( |$)'
  - {Arguments: [/var/log, /var/log/], Command|re: '[^!] -[cm](min|time) -\d'}
  # Only an age of a day or more spares the files that are being written.
  old: {Command|re: '[^!] -[acm](time \+\d|min \+(\d{5}|[2-9]\d{3}|1[4-9]\d\d))| (!|-not) -([cm](min|time) -|newer)'}
  overwritten: {Output: *logs}
  # The rule linux-traces-forged reports the last four programs.
  kept: [{Tool: [touch, sed, ln, dd, utmpdump]}, {OutputMode: append}]
  condition: removed or ((found or piped) and chosen and not old) or (overwritten and not kept)
---
name: linux-traces-forged
title: Linux logs or shell history were edited
title_zh: Linux 日志或命令历史被篡改
description: The command removed chosen lines, overwrote the file, or diverted it. Freeing space and cleaning an image need none of that.
description_zh: 命令删除了指定的行、覆写了文件，或把文件指向别处。清理磁盘和制作镜像都不需要这样做。
level: high
proves: intrusion victim:suspicious
routine: script
tags: [attack.t1070.002, attack.t1070.003]
logsource: {product: linux, category: command}
detection:
  forged:
  - Tool: [sed, ln, dd, utmpdump]
    Output|re: &logs '^/var/log/([wb]tmp|lastlog|secure|auth\.log|messages|syslog|cron|audit/audit\.log)$|/run/utmp$|\.\w+_history$'
  - {Tool: sed, Output|re: '^/var/log/|access[._]log$', Arguments|re: '^/\d+\W+\d+\W+\d+\W+\d+/d$'}
  # Guides for hardening divert the history of database clients, which may hold passwords.
  client: {Output|endswith: [.mysql_history, .psql_history], Tool: ln}
  container: {Tool: ln, Command|re: '^\S+ (-\w+ )*(/dev/std(out|err)|/proc/1/fd/[12]) /var/log/(syslog|messages|cron)$'}
  condition: forged and not client and not container
---
name: linux-journal-emptied
title: The journal or the log folder of a Linux machine was emptied
title_zh: Linux 系统日志（journal 或日志目录）被清空
description: The command removed all archived records of the journal, or emptied /var/log. That is also done to free space and to build images.
description_zh: 命令删除了 journal 的全部归档记录，或清空了 /var/log。清理磁盘和制作镜像时也会这样做。
level: high
proves: intrusion victim:suspicious
routine: always
tags: [attack.t1070.002]
logsource: {product: linux, category: command}
detection:
  emptied: {Tool: journalctl, Arguments|re: '^--vacuum-(time=[01](s|sec|seconds?)?|size=[01][KM]?)$'}
  folder:
  - {Tool: find, Command|re: '^\S+ /var/log/? (-(type f|m(in|ax)depth \d) )*-(delete|exec(dir)? (\S*/)?(rm|truncate) )'}
  - {Tool: find, Command|re: '^\S+ /var/log/?( -(type f|m(in|ax)depth \d|print0))*$', PipedTo: [rm, truncate]}
  condition: emptied or folder
---
name: linux-history-disabled
title: The shell history was turned off
title_zh: Shell 命令历史记录被关闭
description: Commands of this session will not be recorded. Intruders do this first after they log in.
description_zh: 本次会话的命令不会再被记录，入侵者登录后往往先做这一步。
level: medium
proves: none
routine: setting
tags: [attack.t1562.003]
logsource: {product: linux, category: command}
detection:
  disabled:
  - {Tool: unset, Arguments: HISTFILE}
  - {Tool: history, Arguments: -c}
  - {Tool: set, Arguments|all: [+o, history]}
  - Command|re: '\bHIST(FILE=/dev/null|(FILE)?SIZE=0\b|IGNORE=\*( |$))'
  condition: disabled
---
name: linux-defense-stopped
title: Linux auditing or protection was turned off
title_zh: Linux 审计或防护被关闭
description: The command stopped auditing, logging or another protection of the system.
description_zh: 命令停止了审计、日志或系统的其他防护。
advice: Ask the administrator for the approved change. If there is none, undo it, and find out from where the acting account logged in.
advice_zh: 向管理员核实是否有对应的变更审批。如没有，撤销该变更，并排查操作者账号的登录来源。
level: medium
proves: none
routine: setting
tags: [attack.t1562.001]
logsource: {product: linux, category: activity}
detection:
  service: {Arguments|contains: [auditd, rsyslog, syslog-ng, journald, clamav]}
  stopped:
  - {Tool: [systemctl, service], Arguments: [stop, disable, mask, kill]}
  - Tool: [pkill, killall]
  - {Tool: [chkconfig, update-rc.d], Arguments: ['off', disable, remove, --del]}
  reload: {Command|re: '^\S*(kill|killall|systemctl .*kill) (.* )?(-|-s |--signal[= ])(SIG)?(HUP|USR1)\b'}
  # The updater must be stopped before signatures can be fetched by hand.
  updater: {Command|re: '^\S+ (stop clamav-freshclam(\.service)?|clamav-freshclam stop)$'}
  setting:
  - {Tool: auditctl, Arguments|cased: [-e=0, -D, 'never,task', 'task,never']}
  - {Tool: auditctl, Arguments: [--signal=stop, --signal=TERM]}
  - {Tool: [auditd, rsyslog], Command|contains: /init.d/, Arguments: [stop, uninstall]}
  - {Output|contains: /journald.conf, Command|contains: Storage=none}
  - {Tool: [rm, mv], Arguments: [/etc/audit/audit.rules, /etc/audit/auditd.conf, /etc/audit/rules.d, /etc/rsyslog.conf]}
  - {Output: [/etc/audit/audit.rules, /etc/audit/auditd.conf, /etc/rsyslog.conf], Tool: [':', echo, truncate], OutputMode: replace}
  - Command|re: '(sysctl .*kernel\.(randomize_va_space|yama\.ptrace_scope) ?= ?0|echo 0 > ?/proc/sys/kernel/randomize_va_space)'
  - {Tool: [apt, apt-get, yum, dnf], Arguments: [remove, purge, erase], Arguments|re: '^auditd?$'}
  - {Tool: auditctl, Command|re: ' (never,exit|exit,never) -S all$'}
  - {Tool: sed, Output|startswith: /etc/audit/, Arguments: [/-w/d, /-a/d, d, '1,$d']}
  audited: ['op=set audit_enabled=0 old=1']
  package: [{Origin: installer}, {ParentProgram: [augenrules, logrotate], ParentFolder: protected}]
  condition: ((service and stopped and not reload and not updater) or setting or audited) and not package
---
name: linux-security-agent-stopped
title: A security agent on a Linux machine was stopped or removed
title_zh: Linux 主机安全代理被停止或卸载
description: The agent no longer watches the machine. Miners and intruders remove such agents first.
description_zh: 该代理不再监测这台主机。挖矿程序和入侵者往往先除掉这类代理。
level: medium
proves: none
routine: script
tags: [attack.t1562.001]
logsource: {product: linux, category: command}
detection:
  agent:
    Arguments|contains: [fengsui-agent, aegis, aliyun, YDService, YDLive, hostguard, bcm-agent, titanagent, safedog, yunsuo, edr_agent,
      wazuh-agent, ossec, osqueryd, falco, sysmon, cbdaemon, cbagentd, auditbeat, mdatp, elastic-endpoint, kesl, sentinelone, ds_agent, sophos]
  stopped:
  - {Tool: [systemctl, service], Arguments: [stop, disable, mask, kill]}
  - Tool: [pkill, killall]
  removed:
  - {Tool: aegis, Command|contains: /init.d/, Arguments: [stop, uninstall]}
  - {Tool|contains: uninst, Command|contains: [aegis, /qcloud/]}
  - {Tool: sysmon, Arguments: -u}
  - {Tool: mdatp, Arguments|all: [real-time-protection, disabled]}
  package: [{Origin: installer}, {ParentProgram: logrotate, ParentFolder: protected}]
  condition: ((agent and stopped) or removed) and not package
---
name: linux-firewall-disabled
title: The firewall, SELinux or AppArmor of a Linux machine was turned off
title_zh: Linux 主机防火墙、SELinux 或 AppArmor 被关闭
description: The services of the machine are now open to the network, or no longer confined. Many installers do this.
description_zh: 该主机的服务已向网络开放，或不再受强制访问控制的限制。许多安装脚本也会这样做。
level: medium
proves: none
routine: always
tags: [attack.t1562.004]
logsource: {product: linux, category: command}
detection:
  disabled:
  - {Tool: [systemctl, service], Arguments: [stop, disable, mask], Arguments|re: '^(firewalld|ufw|iptables|nftables)(\.service)?$'}
  - {Tool: ufw, Arguments: disable}
  - {Tool: [systemctl, service, chkconfig, update-rc.d], Arguments: [stop, disable, mask, kill, 'off', remove, --del], Arguments|contains: apparmor}
  - {Tool: apparmor, Command|contains: /init.d/, Arguments: [stop, teardown, uninstall]}
  - Tool: aa-teardown
  - {Tool: iptables, Command|re: ' (-F|--flush)( INPUT)?$'}
  - {Tool: nft, Command|contains: flush ruleset}
  - {Tool: setenforce, Arguments: ['0', permissive]}
  - {Tool: sed, Output|startswith: [/etc/selinux/, /etc/sysconfig/], Arguments|contains: [SELINUX=disabled, SELINUX=permissive]}
  manager: [{Origin: installer}, {ParentProgram: [systemd, firewalld, iptables.init, ufw-init], ParentFolder: protected}]
  condition: disabled and not manager
---
name: linux-file-locked
title: A scheduled job, key or temporary file was made immutable
title_zh: 计划任务、公钥或临时文件被设为不可修改
description: Not even root can remove such a file until the attribute is cleared. Miners protect their files this way.
description_zh: 在去掉该属性之前，连 root 也无法删除这类文件。挖矿程序常借此保护自己。
advice: >-
  Check the file or command that the entry starts, and the program that made the entry. If nobody knows them, isolate the machine, keep a copy of the
  file, remove the entry, and look for the same entry on other machines.
advice_zh: 检查该项指向的文件或命令，以及创建它的程序。如来源不明，隔离主机，留存样本后删除该项，并排查其他主机上是否有相同的项。
level: medium
proves: none
routine: setting
tags: [attack.t1222.002]
logsource: {product: linux, category: command}
detection:
  locked: {Tool: chattr, Arguments|re: '^\+\w*[ia]'}
  file: [{Arguments|contains: [/cron, authorized_keys, /systemd/system/]}, {ArgumentFolder: shared}]
  condition: locked and file
---
name: linux-timestamp-forged
title: The time of a system file or a web page was forged
title_zh: 系统文件或网页的时间戳被伪造
description: The file now looks as old as its neighbours, so a search for recent changes misses it.
description_zh: 该文件看起来与周围的文件一样旧，按修改时间排查时会被漏掉。
level: medium
proves: none
routine: script
tags: [attack.t1070.006]
logsource: {product: linux, category: command}
detection:
  forged: {Tool: touch, Arguments: [-r, -t, -d]}
  file:
  - {Command|re: ' ((/usr)?/(s?bin|lib(64)?/security)/\S+|/etc/(cron|pam|ld\.so|passwd|shadow)\S*|\S*(\.php|\.jspx?|authorized_keys|\.service|\.ko))( -.*)?$'}
  - {Arguments|re: '^(/var)?/tmp/(.*/)?\.|^/dev/shm/', Command|re: ' (/usr)?/s?bin/'}
  condition: forged and file
