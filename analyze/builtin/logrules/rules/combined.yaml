name: several-stages
title: One script or process tree took steps of several stages of an intrusion
title_zh: 同一脚本或进程树执行了多个入侵阶段的操作
description: Each step could be administration. Together they resemble a back door, which fetches a program, secures access and weakens the defences.
description_zh: 每一步单独看都可能是运维操作，合在一起则与植入后门的过程相似，如下载程序、维持访问、削弱防护。
advice: Read the host's other alerts of these minutes, also the low ones, and ask the administrator whether the work was planned. If not, isolate the host.
advice_zh: 查看该主机同一时段的其他告警（含低危），向管理员核实是否为计划内操作。如不是，隔离该主机。
level: medium
proves: intrusion victim:suspicious
tags: [attack.t1059]
correlation:
  type: stage_count
  # A pattern brings only medium findings that are no ordinary settings. The steps of a back door also count when they are low.
  rules: [windows-*, linux-*,
    windows-installer-fetched, windows-powershell-fetches-program, windows-powershell-download, windows-command-downloads-program,
    windows-script-host-drops-program, windows-bits-job, linux-script-from-web,
    windows-account-made-by-command, windows-admin-group, windows-hidden-account, windows-builtin-account-enabled,
    windows-privileged-domain-group, windows-ssh-key-added, linux-ssh-key-added, linux-sudo-rule-added, linux-sudoers-edited,
    windows-run-key, windows-autostart-added, windows-startup-folder, windows-logon-hook, windows-task-suspicious, windows-office-autostart,
    windows-firewall-disabled, windows-defender-weakened, windows-security-service-disabled, windows-audit-disabled,
    windows-logging-disabled, windows-log-cleared, linux-traces-removed, linux-traces-forged, linux-history-disabled,
    linux-defense-stopped, linux-security-agent-stopped, linux-timestamp-forged,
    windows-password-search, windows-shadow-copy-opened, windows-iis-passwords, windows-wifi-passwords,
    windows-documents-gathered, windows-mail-store-copied, windows-file-uploaded, windows-exfiltration-tool, linux-file-uploaded,
    windows-remote-execution-started, windows-copy-to-admin-share]
  timespan: 10m
  condition: {gte: 3}
---
name: several-weak-signals
title: One process tree showed several weak signs of an intruder
title_zh: 同一进程树出现多种轻微的入侵迹象
description: Three different kinds of exploring or of changing settings followed each other within two minutes, outside any script file.
description_zh: 两分钟内接连出现三种不同的信息探查或设置修改操作，且均非由脚本文件执行。
level: medium
proves: none
tags: [attack.t1082, attack.t1059]
correlation:
  type: weak_signal_count
  rules: [windows-*, linux-*]
  timespan: 2m
  condition: {gte: 3}
