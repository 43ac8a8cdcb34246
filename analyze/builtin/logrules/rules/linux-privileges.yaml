name: linux-pkexec-exploit
title: pkexec was exploited (CVE-2021-4034)
title_zh: pkexec 提权漏洞利用（CVE-2021-4034）
description: pkexec logged the complaint about its environment that the exploit causes. A local user may now be root.
description_zh: pkexec 记录了该漏洞被利用时特有的环境变量错误，本地用户可能已取得 root 权限。
advice: >-
  Ask whether an administrator did it on purpose. If not, isolate the machine, keep its processes, files and logs, find the way in, and reset the
  passwords that were used on it.
advice_zh: 核实是否为管理员的计划内操作。如不是，隔离主机，保留进程、文件和日志，查明入侵途径，并重置该主机上用过的口令。
level: critical
proves: exploit victim:suspicious
tags: [attack.t1068]
logsource: {product: linux}
detection:
  complaint: ['The value for the SHELL variable was not found', 'The value for environment variable XAUTHORITY contains']
  program: [pkexec]
  # The exploit makes a folder of this name, which the audit log shows as a path.
  folder: {file.path|contains: GCONV_PATH=.}
  condition: (complaint and program) or folder
---
name: linux-sudo-exploit
title: A flaw of sudo was tried
title_zh: sudo 提权漏洞利用
description: The command has the user number -1 of CVE-2019-14287, the sudoedit arguments of CVE-2021-3156, or the private root folder of CVE-2025-32463.
description_zh: 命令使用了 CVE-2019-14287 的用户号 -1、CVE-2021-3156 的 sudoedit 参数，或 CVE-2025-32463 的自建根目录。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1548.003]
logsource: {product: linux, category: activity}
detection:
  flaw:
  - user.target.name: ['#-1', '#4294967295']
  - {Tool: sudo, Arguments: ['-u=#-1', '-u=#4294967295']}
  - {Tool: sudoedit, Arguments: -s, CommandLine|contains: \}
  - {Tool: sudo, Arguments|re: '^-R=([^/]|/tmp/|/dev/shm/)'}
  condition: flaw
---
name: linux-shell-escape
title: An ordinary tool was made to open a privileged shell
title_zh: 普通工具被用来打开高权限 Shell
description: An account that may run one tool as root can break out of it, and then do anything as root.
description_zh: 只被允许以 root 身份运行某个工具的账号，可以借此逃逸，取得完整的 root 权限。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1548.003, attack.t1548.001]
logsource: {product: linux, category: command}
detection:
  escape:
  - {Tool: find, Command|re: '-exec (/usr)?(/bin/)?(ba|da|z)?sh( -[ip])* ;'}
  - {Tool: tar, Arguments|re: '^--checkpoint-action=exec=(/bin/)?(ba)?sh\b'}
  - {Tool: vim, Arguments|re: '^:(!|shell)', Command|re: ':(! ?(/bin/)?(ba)?sh\b|shell)'}
  - {Tool: nmap, Arguments: --interactive}
  - {Tool: zip, Arguments|startswith: --unzip-command=sh}
  - {Tool: [ssh, scp], Command|re: 'ProxyCommand=; ?(ba)?sh '}
  - {ToolKind: interpreter, Command|re: 'setuid\(0\).*(system|exec|spawn)'}
  - {Tool: capsh, Arguments|all: [--uid=0, --gid=0]}
  - {Tools: [env, nice, flock, timeout, stdbuf, taskset, ionice], ToolKind: shell, Command|re: '^\S+ -p$'}
  # Any program that can run code gives a shell in this way.
  spawns: {Tool|exists: true, Command|re: '\b(system|exec\w*|spawn\w*|popen|execute|passthru|shell_exec|term)[ (\[]+(/usr)?(/bin/)?(ba|da|z)?sh( -[ip])?(\]?\)|, ?(\{|(ba)?sh\b)|;?$)'}
  awk: {Tool: awk}
  under_sudo: [{ParentProgram: sudo}, {Tools: sudo}, {user.target.name: root}]
  bare_shell: {ProgramKind: shell, Command|re: '^\S+( -c \S*sh)?( -[ipl])?$', fengsui.process.ancestors: sudo}
  viewer: {ParentProgram: [less, more, man, pager, vi, vim, 'vim.*', view, nano, ed, awk, gawk, mawk, find, ftp, gdb, git, journalctl, systemctl,
    apt, apt-get, emacs, gem, mysql, sqlite3, node, openvpn, puppet, rpm, cpulimit, csvtool, gcc, c89, c99, tar, zip, nmap, tcpdump]}
  helper:
    Tool: [apt, apt-get, busybox, c89, c99, gcc, composer, cpulimit, csvtool, emacs, gdb, gem, make, mysql, sqlite3, node, octave, 'octave-*',
      openvpn, puppet, rpm, rsync, git, expect, lua, ltrace, strace, taskset, ionice, flock, tcpdump, watch, xargs, zip, sed, man, pip, tmux]
    Command|re: '(Invoke::=|-wrapper |--up |--eval[ =]|-e |-ex |-f |-c |call |exec |[!(,]|\.shell |x:\s*-) ?(/usr)?/bin/(ba|da)?sh\b'
  builtin:
  - {Tool: [gdb, mysql, psql, sqlite3, ed, ftp], Command|re: '(!|\.shell|\.system| shell) ?(ba|da)?sh( -.*)?$'}
  - {Tool: busybox, Command|re: '^\S+ a?sh$'}
  - {Tool: puppet, Command|re: 'exec ?\{ ?(/usr)?/bin/(ba|da)?sh\b'}
  - {Tool: make, Arguments: --eval, Command|re: '/bin/(ba|da)?sh\b'}
  - {Tool: cpulimit, Command|re: ' (\S*/)?(ba|da)?sh( -p)?$'}
  - {Tool: composer, Arguments: run-script, Arguments|startswith: --working-dir=/tmp/}
  # These are meant to start a shell.
  launcher: [{ToolKind: shell}, {Tool: [sudo, su, exec, env, docker, podman, kubectl, lxc, ssh, find]}]
  condition: escape or (spawns and not launcher and (awk or under_sudo)) or ((helper or builtin) and under_sudo) or (bare_shell and viewer)
---
name: linux-became-root
title: A Linux process became root without sudo or su
title_zh: Linux 进程未经 sudo、su 即获得 root 权限
description: >-
  A program that users can replace, a shell or a server's child started a process as root. That is the effect of a local exploit, or
  of a planted setuid program.
description_zh: 用户可替换的程序、Shell 或服务器的子进程以 root 身份启动了进程，这是本地提权漏洞或被植入的 setuid 程序的效果。
level: high
proves: exploit victim:suspicious
tags: [attack.t1068, attack.t1548.001]
logsource: {product: linux, category: command}
detection:
  unauthorized: {Elevator: [writable, shell, interpreter, web_server, database]}
  elevated: {Elevator|exists: true, ProgramKind: [shell, interpreter]}
  # A kernel exploit overwrites su in memory, and then runs it.
  cause: [{Origin: [web_server, database]}, {ParentFolder: writable}]
  sudo: {Elevator: [sudo, doas]}
  service: {Origin: [web_server, database], Elevator|exists: true}
  # Applications use these programs to check passwords, send mail and test the network.
  usual: {Elevator: [suexec, unix_chkpwd, pwauth, 'exim*', 'sendmail*', ping, ping6, fping, 'fusermount*', chrome-sandbox, crontab]}
  condition: unauthorized or (not sudo and ((elevated and cause) or (service and not usual)))
---
name: linux-capability-granted
title: A program was given a capability that amounts to root
title_zh: 程序被授予相当于 root 的能力（capability）
description: Any user can now become root, or read every file, with this program. A search for setuid files does not find it.
description_zh: 任何用户此后都能借助该程序取得 root 权限或读取所有文件，而排查 SUID 文件时发现不了它。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1548]
logsource: {product: linux, category: command}
detection:
  granted:
  - {Tool: setcap, Arguments|contains: cap_setuid}
  - Tool: setcap
    Arguments|re|i: 'cap_(sys_(admin|ptrace|module)|setgid|setfcap|dac_\w+|chown|fowner)|^=ep'
    Command|re: ' (((/var)?/tmp|/dev/shm|/home)/\S+|\S*/(python|perl|ruby|php|node|vim?|tar|gdb|(ba)?sh)[0-9.]*)$'
  packaged: {Command|re: '^\S+ (-q )?\S+ /usr(/[\w-]+)+/(newuidmap|suexec|snap-confine)$'}
  condition: granted and not packaged
---
name: linux-privilege-search
title: The disk was searched for ways to become root
title_zh: 全盘搜索可用于提权的文件
description: Intruders list setuid programs and capabilities to raise their privileges. Security audits do the same.
description_zh: 入侵者通过列出 SUID 程序和带特殊能力的文件来寻找提权途径，安全基线检查也会这样做。
advice: Ask the owner of the account. If it belongs to a service, treat the machine as compromised.
advice_zh: 向账号本人核实；如为服务账号，按主机已失陷排查。
level: medium
proves: none
tags: [attack.t1083, attack.t1548.001]
logsource: {product: linux, category: command}
detection:
  search:
  - {Tool: find, Arguments: [/, /usr, /usr/bin, /bin], Arguments|re: '^[-/+]?(0?[246]000|[ug][=+]s)$', Command|contains: ' -perm '}
  - {Tool: getcap, Arguments|all: [-r, /]}
  audit: [{user.id: '0'}, {user.name: root}, {User: root}]
  untrusted: [{Origin: [web_server, database]}, {fengsui.process.run_by: stray_code}]
  condition: search and (untrusted or not audit)
---
name: linux-defense-searched
title: A server or a stray program looked for security software
title_zh: 服务程序或来历不明的程序查找了安全软件
description: Intruders find out what watches a machine before they go on.
description_zh: 入侵者在继续行动前会先查明主机上装有哪些安全软件。
level: medium
proves: intrusion victim:suspicious
tags: [attack.t1518.001]
logsource: {product: linux, category: command}
detection:
  searched:
    SearchPattern|contains: [falcon, cbagent, osquery, auditbeat, aegis, aliyundun, ydservice, safedog, yunsuo, wazuh, edr_agent, clamd]
  untrusted: [{Origin: [web_server, database]}, {ParentFolder: shared}]
  condition: searched and untrusted
---
name: linux-base-survey-command
title: A command describes the Linux machine
level: informational
logsource: {product: linux, category: command}
detection:
  asked:
  - Program: [whoami, id, w, last, lastlog, netstat, ss, ifconfig, arp, route, getcap, lsmod, groups]
  - {Program: uname, Arguments: -a}
  - {Program: [sudo, crontab], Arguments: -l}
  - {Program: cat, Arguments: [/etc/passwd, /etc/group, /etc/sudoers]}
  root: [{user.id: '0'}, {user.name: root}, {Origin: [installer, management, scheduler]}]
  untrusted: [{Origin: [web_server, database]}, {ParentFolder: shared}]
  condition: asked and (untrusted or not root)
---
name: linux-survey-burst
title: A Linux account surveyed its machine within a minute
title_zh: Linux 账号在一分钟内集中探查本机
description: An account other than root asked for users, connections and privileges in quick succession, as the scripts of intruders do.
description_zh: 非 root 账号在很短时间内连续查询用户、连接和权限，入侵者的脚本常这样做。
level: medium
proves: intrusion victim:suspicious
tags: [attack.t1082, attack.t1033, attack.t1049]
correlation:
  type: value_count
  rules: [linux-base-survey-command]
  group-by: [fengsui.chain]
  timespan: 1m
  condition: {field: Program, gte: 6}
---
name: linux-container-escape
title: A command reached from a container into its host
title_zh: 命令从容器内部访问宿主机（容器逃逸）
description: The command uses the host's root folder, its namespaces or a hook of its kernel. Whoever ran it controls the host.
description_zh: 命令使用了宿主机的根目录、命名空间或内核回调，执行者由此可以控制宿主机。
advice: >-
  Ask whether an administrator did it on purpose. If not, isolate the machine, keep its processes, files and logs, find the way in, and reset the
  passwords that were used on it.
advice_zh: 核实是否为管理员的计划内操作。如不是，隔离主机，保留进程、文件和日志，查明入侵途径，并重置该主机上用过的口令。
level: high
proves: intrusion victim:suspicious
tags: [attack.t1611]
logsource: {product: linux, category: activity}
detection:
  escape:
  - {Tool: [docker, podman, nerdctl], Arguments|all: [run, '-v=/:/*'], Command|re: '\b(chroot|(ba)?sh)\b'}
  - {Tool: nsenter, Arguments: -t=1, Command|re: '\b(ba)?sh( -[il])?$'}
  - Path|endswith: [/release_agent, /sys/kernel/uevent_helper, /proc/sys/kernel/modprobe]
  - {Path: /proc/sys/kernel/core_pattern, Command|re: '\|(/tmp|/var/tmp|/dev/shm|/var/lib/(docker|containerd)|\$)'}
  - {Tool: chroot, Arguments|startswith: /proc/1/root}
  - {Tool: curl, Arguments|contains|all: [docker.sock, containers/create]}
  - {Tool: [docker, podman], Arguments: run, Arguments|re: '^type=bind,(source|src)=/,', Command|re: '\b(chroot|(ba)?sh)\b'}
  - {Tool: lxc, Arguments|all: [device, add, source=/]}
  # The host's files are mounted below a folder of the container.
  - Path|re: '^/(host\w*|mnt|rootfs|proc/1/root)(/[\w-]+)?/(etc/cron|var/spool/cron|root/\.ssh/)'
  condition: escape
---
name: linux-read-shadow
title: The Linux password hashes were read or copied
title_zh: Linux 口令文件被读取或复制
description: /etc/shadow holds the hash of every password, and hashes can be cracked elsewhere.
description_zh: /etc/shadow 含有所有账号的口令散列，可被离线破解。
advice: Isolate the machine, and reset every account that has logged in to it. If a domain controller is involved, reset krbtgt twice.
advice_zh: 隔离主机，重置曾在该主机登录过的所有账号的口令；涉及域控制器时，连续两次重置 krbtgt 口令。
level: high
proves: credential_theft victim:suspicious
tags: [attack.t1003.008]
logsource: {product: linux, category: command}
detection:
  file: [{Arguments: &shadow [/etc/shadow, /etc/security/opasswd, /etc/shadow-, '*@/etc/shadow', if=/etc/shadow, 'file:///etc/shadow',
    /var/backups/shadow.bak]}, {Input: *shadow}]
  reader:
  - Tool: [cat, tac, head, tail, more, less, strings, base64, xxd, od, scp, unshadow, curl, nc, dd, nl, sort, cut, base32, hexdump, rev,
      paste, uniq, wget, john]
  - {Tool: [cp, ln, tar, zip, 7z, rsync, install], ArgumentFolder: [shared, web_root]}
  # A check for empty or locked passwords shows no hash.
  - {Tool: grep, SearchPattern|re: '^\^?[\w.]*:?$|\$[0-9y]'}
  counted:
  - {Tool: grep, Arguments: [-c, -q]}
  - {Tool: cut, Command|re: '^\S+ -d ?: -f ?[13-9](,[3-9])* /etc/shadow$'}
  - {Tool: cat, PipedTo: awk, fengsui.process.run_by: site_script}
  inline:
  - {ToolKind: interpreter, Command|re: '\b(open|read\w*|file_get_contents)\(/etc/shadow\b'}
  - {Tool: debugfs, Command|contains: /etc/shadow}
  - {Tool: [awk, sed], Arguments: /etc/shadow, SearchPattern|re: '^(1|p|\{ ?print( \$0)? ?\})$'}
  condition: (file and reader and not counted) or inline
---
name: linux-secrets-searched
title: Private keys or saved passwords were read or searched for
title_zh: 私钥或保存的口令被读取或搜索
description: Intruders collect SSH keys, cloud credentials and everybody's shell history to reach further machines.
description_zh: 入侵者会收集 SSH 私钥、云平台凭据和所有用户的命令历史，以便进入更多主机。
advice: Ask the owner of the account. If nobody can explain it, isolate the machine, and replace the passwords and keys that are stored or were used on it.
advice_zh: 向账号本人核实。如无法解释，隔离主机，并更换该主机上保存或使用过的口令和密钥。
level: medium
proves: none
routine: script
tags: [attack.t1552.001, attack.t1552.004, attack.t1552.003]
logsource: {product: linux, category: command}
detection:
  read:
    Tool: [cat, base64, xxd, strings, tar, zip]
    Arguments|re: '(\.ssh/id_(rsa|dsa|ecdsa|ed25519|\*)|\.aws/credentials|\.(aliyun|docker)/config\.json|\.git-credentials|/logins\.json|/key4\.db|/serviceaccount/token|/\*/\.bash_history)$'
  probe: {Command|re: '^\S+ \S+/serviceaccount/token$', Tools: curl}
  located:
    Tool: find
    Arguments: &everywhere [/, /home, /home/, /root, /root/, '/home/\*']
    Arguments|contains: [id_rsa, id_dsa, id_ecdsa, id_ed25519, credentials, .bash_history, .pgpass, .netrc, accessTokens.json, .kdbx,
      .kube/config, .gnupg, wallet.dat]
  # Compliance checks run as root, and only list the files. The rule linux-secrets-located reports those.
  root: [{user.id: '0'}, {user.name: root}, {User: root}, {fengsui.process.run_by: site_script}]
  taken: [{Command|re: '-exec(dir)? (\S*/)?(cat|cp|tar|zip|base64|scp|rsync|curl|head) '}, {PipedTo: [cat, cp, tar, zip, cpio]}]
  untrusted: [{Origin: [web_server, database, application]}, {fengsui.process.run_by: stray_code}]
  searched:
  - {Tool: grep, Arguments|all: [-r], Arguments: *everywhere, SearchPattern|contains: [passw, private key]}
  - {Tool: grep, Tools: find, SearchPattern|contains: ['pwd*passw', 'passw*pwd']}
  - {Tool: [curl, wget], Arguments|re: '/meta-data/[ric]am/security-credentials'}
  - {Tool: [tar, zip, 7z, cp], Arguments|re: '/\.(ssh|gnupg|kube|aws|mozilla)/?$', ArgumentFolder: shared}
  - Command|re: '(env|export) SSH_AUTH_SOCK=/tmp/ssh-\w+/agent\.\d+'
  - {Tool: cp, Command|re: '(\.ssh/id_(rsa|ecdsa|ed25519)|/krb5\.keytab|\.aws/credentials) ', OutputFolder: shared}
  - {Tool: grep, Arguments|endswith: _history, SearchPattern|contains: [pass, token, secret]}
  condition: (read and (untrusted or not probe)) or searched or (located and (taken or untrusted or not root))
---
name: linux-secrets-located
title: Files of keys or saved passwords were listed
title_zh: 存放私钥或口令的文件被列出
description: The command looks for such files by name. Compliance checks do this, and so do intruders before they read them.
description_zh: 命令按文件名查找这类文件。基线检查会这样做，入侵者在读取之前也会这样做。
level: low
proves: none
tags: [attack.t1083]
logsource: {product: linux, category: command}
detection:
  located:
    Tool: find
    Arguments: [/, /home, /home/, /root, /root/, '/home/\*']
    Arguments|contains: [id_rsa, id_dsa, id_ecdsa, id_ed25519, credentials, .bash_history, .pgpass, .netrc, accessTokens.json, .kdbx,
      .kube/config, .gnupg, wallet.dat]
  root: [{user.id: '0'}, {user.name: root}, {User: root}, {fengsui.process.run_by: site_script}]
  condition: located and root
---
name: linux-passwords-captured
title: Passwords were taken from a login process
title_zh: 从登录进程中截取口令
description: Tracing sshd or dumping its memory shows the passwords of those who log in.
description_zh: 跟踪 sshd 或转储其内存，可以得到登录者的明文口令。
level: high
proves: credential_theft victim:suspicious
tags: [attack.t1003.007, attack.t1056]
logsource: {product: linux, category: command}
detection:
  traced: {Tool: strace, Arguments|contains: read, Tools: [pidof, pgrep, grep], Command|contains: sshd}
  dumped: {Tool: [gcore, gdb], Tools: [pidof, pgrep], Command|contains: [sshd, gnome-keyring, gdm, sssd]}
  aliased: {Command|re: 'alias (ssh|su|sudo)=.{0,10}strace '}
  tool: {Tool|startswith: [mimipenguin, lazagne, 3snake, swap_digger]}
  memory: {Tool: [dd, strings, cat, grep, xxd, hexdump, cp], Command|re: '(if=| )/proc/\d+/mem\b'}
  secrets: {Tool: [tdbdump, ldbsearch, strings], Arguments|contains: [/var/lib/sss/secrets/, /var/lib/sss/db/cache_, /secrets.tdb]}
  condition: traced or dumped or aliased or tool or memory or secrets
---
name: linux-user-watched
title: A program without a user recorded the screen, the clipboard or the keys
title_zh: 无人值守的程序记录了屏幕、剪贴板或按键
description: A scheduled job, a server or a program in a temporary folder has no reason to watch the desktop.
description_zh: 计划任务、服务程序或临时目录中的程序没有理由监视桌面。
level: medium
proves: stealer victim:suspicious
tags: [attack.t1113, attack.t1115, attack.t1056.001]
logsource: {product: linux, category: command}
detection:
  watched:
  - Tool: [xwd, scrot, gnome-screenshot, logkeys, arecord]
  - {Tool: import, Arguments: -window}
  - {Tool: [xclip, xsel], Arguments: -o}
  - {Tool: xinput, Arguments: [test, test-xi2]}
  unattended: [{Origin: [scheduler, web_server, database]}, {ParentFolder: shared}, {fengsui.session.kind: ssh, Tool: [xinput, logkeys, xwd]},
    {ArgumentFolder: shared, Command|contains: /.}]
  condition: watched and unattended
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
