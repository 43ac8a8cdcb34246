# Checks of a Linux host, each beside the clause of GB/T 22239-2019 that it serves. The standard names no numbers: these are ours, and a site may replace them.
checks:
- id: empty-password
  clause: 8.1.4.1 a
  severity: critical
  title: {zh: "没有空口令账户", en: "No account has an empty password"}
  files: [/etc/shadow, /etc/passwd]
  lacks: '^[^:+]+::'
  mend: passwd --lock ACCOUNT
- id: password-hash
  clause: 8.1.4.1 a
  severity: high
  title: {zh: "口令不以 MD5 或 DES 保存", en: "No password is kept as MD5 or DES"}
  files: [/etc/shadow]
  lacks: '^[^:]+:(\$1\$|[./0-9A-Za-z]{13}:)'
  mend: passwd ACCOUNT
- id: password-age
  clause: 8.1.4.1 a
  severity: medium
  title: {zh: "口令至多使用 90 天", en: "Passwords last 90 days at most"}
  files: [/etc/login.defs]
  setting: {key: PASS_MAX_DAYS, default: "99999", between: [1, 90]}
  mend: PASS_MAX_DAYS 90
- id: password-quality
  clause: 8.1.4.1 a
  severity: medium
  title: {zh: "启用口令复杂度检查", en: "New passwords are checked for quality"}
  files: [/etc/pam.d/common-password, /etc/pam.d/system-auth]
  has: '^password\s.*pam_(pwquality|cracklib|passwdqc)\.so'
  mend: password requisite pam_pwquality.so
- id: password-length
  clause: 8.1.4.1 a
  severity: medium
  title: {zh: "口令至少 8 位", en: "Passwords have 8 characters at least"}
  files: [/etc/security/pwquality.conf.d/*.conf, /etc/security/pwquality.conf, /etc/pam.d/common-password, /etc/pam.d/system-auth]
  setting: {key: minlen, between: [8, 256]}
  mend: minlen = 8
- id: ssh-empty-password
  clause: 8.1.4.1 a
  severity: critical
  title: {zh: "SSH 拒绝空口令", en: "SSH refuses empty passwords"}
  files: [/etc/ssh/sshd_config.d/*.conf, /etc/ssh/sshd_config]
  setting: {key: PermitEmptyPasswords, first: true, blocks: Match, default: "no", is: ["no"]}
  mend: PermitEmptyPasswords no
- id: trusted-hosts
  clause: 8.1.4.1 a
  severity: high
  title: {zh: "不凭主机名免密登录", en: "No host is let in by its name alone"}
  files: [/etc/hosts.equiv, /etc/ssh/shosts.equiv]
  lacks: '^[^-]'
  mend: rm /etc/hosts.equiv
- id: login-lockout
  clause: 8.1.4.1 b
  severity: medium
  title: {zh: "多次登录失败后锁定", en: "Failed logins lock the account"}
  files: [/etc/pam.d/common-auth, /etc/pam.d/system-auth, /etc/pam.d/password-auth]
  has: '^auth\s.*pam_(faillock|tally2)\.so'
  mend: auth required pam_faillock.so preauth deny=5
- id: ssh-tries
  clause: 8.1.4.1 b
  severity: low
  title: {zh: "SSH 每次连接至多尝试 5 次", en: "SSH allows 5 tries a connection at most"}
  files: [/etc/ssh/sshd_config.d/*.conf, /etc/ssh/sshd_config]
  setting: {key: MaxAuthTries, first: true, blocks: Match, default: "6", between: [1, 5]}
  mend: MaxAuthTries 4
- id: idle-shell
  clause: 8.1.4.1 b
  severity: low
  title: {zh: "空闲会话 15 分钟内退出", en: "Idle shells end within 15 minutes"}
  files: [/etc/profile, /etc/profile.d/*.sh, /etc/bashrc, /etc/bash.bashrc]
  setting: {key: TMOUT, default: "0", between: [1, 900]}
  mend: export TMOUT=600
- id: clear-text-login
  clause: 8.1.4.1 c
  severity: high
  title: {zh: "不开放 Telnet、FTP、rlogin", en: "Telnet, FTP and rlogin are closed"}
  closed: [21, 23, 512, 513]
  mend: systemctl disable --now SERVICE
- id: ssh-ciphers
  clause: 8.1.4.1 c
  severity: medium
  title: {zh: "SSH 不启用弱算法", en: "SSH offers no weak ciphers"}
  files: [/etc/ssh/sshd_config.d/*.conf, /etc/ssh/sshd_config]
  lacks: '(?i)^(Ciphers|MACs)\s+([^-\s]\S*)?(arcfour|3des|blowfish|hmac-md5)'
  mend: Ciphers -arcfour*,3des*,blowfish*
- id: shadow-mode
  clause: 8.1.4.2 a
  severity: high
  title: {zh: "口令文件仅管理员可读", en: "Password hashes are not for everybody to read"}
  files: [/etc/shadow, /etc/shadow-, /etc/gshadow]
  mode: "640"
  mend: chmod 640 FILE
- id: account-mode
  clause: 8.1.4.2 a
  severity: high
  title: {zh: "账户与授权文件仅属主可写", en: "Only their owner writes accounts and rights"}
  files: [/etc/passwd, /etc/group, /etc/sudoers, /etc/sudoers.d/*, /etc/ssh/sshd_config]
  mode: "755"
  mend: chmod go-w FILE
- id: cron-mode
  clause: 8.1.4.2 a
  severity: high
  title: {zh: "计划任务仅属主可写", en: "Only their owner writes scheduled jobs"}
  files: [/etc/crontab, /etc/cron.*, /etc/cron.*/*]
  mode: "755"
  mend: chmod go-w FILE
- id: ssh-key-mode
  clause: 8.1.4.2 a
  severity: high
  title: {zh: "SSH 主机私钥不对外可读", en: "SSH host keys are private"}
  files: [/etc/ssh/ssh_host_*_key]
  mode: "640"
  mend: chmod 600 FILE
- id: umask
  clause: 8.1.4.2 a
  severity: low
  title: {zh: "新建文件不对其他用户开放", en: "New files are closed to others"}
  files: [/etc/login.defs]
  setting: {key: UMASK, default: "022", is: ["027", "077", "0027", "0077"]}
  mend: UMASK 027
- id: ssh-root
  clause: 8.1.4.2 b
  severity: high
  title: {zh: "root 不能用口令远程登录", en: "root cannot log in over SSH by password"}
  files: [/etc/ssh/sshd_config.d/*.conf, /etc/ssh/sshd_config]
  setting: {key: PermitRootLogin, first: true, blocks: Match, default: "prohibit-password", is: ["no", prohibit-password, without-password, forced-commands-only]}
  mend: PermitRootLogin no
- id: second-root
  clause: 8.1.4.2 d
  severity: critical
  title: {zh: "只有 root 的 UID 为 0", en: "Only root has the user ID 0"}
  files: [/etc/passwd]
  lacks: '^[^:]+:[^:]*:0+:'
  except: '^root:'
  mend: usermod --uid NUMBER ACCOUNT
- id: sudo-password
  clause: 8.1.4.2 d
  severity: medium
  title: {zh: "sudo 不免密授予全部命令", en: "sudo does not give everything without a password"}
  files: [/etc/sudoers, /etc/sudoers.d/*]
  lacks: 'NOPASSWD:\s*ALL\b'
  except: '^root\s'
  mend: visudo
- id: nfs-root
  clause: 8.1.4.2 d
  severity: high
  title: {zh: "NFS 不信任远端 root", en: "NFS does not trust the root of other hosts"}
  files: [/etc/exports, /etc/exports.d/*.exports]
  lacks: no_root_squash
  mend: root_squash
- id: selinux
  clause: 8.1.4.2 g
  severity: low
  title: {zh: "SELinux 处于强制模式", en: "SELinux enforces"}
  files: [/etc/selinux/config]
  setting: {key: SELINUX, is: [enforcing]}
  mend: SELINUX=enforcing
- id: audit-running
  clause: 8.1.4.3 a
  severity: medium
  title: {zh: "审计服务在运行", en: "The audit service runs"}
  running: [auditd]
  mend: systemctl enable --now auditd
- id: log-running
  clause: 8.1.4.3 a
  severity: medium
  title: {zh: "日志服务在运行", en: "A log service runs"}
  running: [rsyslogd, syslog-ng, systemd-journald]
  mend: systemctl enable --now rsyslog
- id: clock
  clause: 8.1.4.3 b
  severity: low
  title: {zh: "时钟保持同步", en: "The clock is kept right"}
  running: [chronyd, ntpd, systemd-timesyncd]
  mend: systemctl enable --now chronyd
- id: risky-ports
  clause: 8.1.4.4 b
  severity: medium
  title: {zh: "不对外开放高危端口", en: "Ports that invite attack are closed"}
  closed: [69, 111, 139, 445, 2375, 6379, 11211]
  mend: systemctl disable --now SERVICE
- id: snmp-community
  clause: 8.1.4.4 b
  severity: high
  title: {zh: "SNMP 不用默认团体名", en: "SNMP has no default community"}
  files: [/etc/snmp/snmpd.conf]
  lacks: '^(r[ow]community6?|com2sec\s+\S+\s+\S+)\s+(public|private)(\s|$)'
  mend: rouser NAME priv
- id: address-randomisation
  clause: 8.1.4.4 e
  severity: medium
  title: {zh: "启用地址随机化", en: "Addresses in memory are random"}
  files: [/proc/sys/kernel/randomize_va_space]
  setting: {is: ["2"]}
  mend: sysctl kernel.randomize_va_space=2
- id: source-routes
  clause: 8.1.4.4 e
  severity: low
  title: {zh: "拒绝源路由", en: "Source routes are refused"}
  files: [/proc/sys/net/ipv4/conf/all/accept_source_route]
  setting: {is: ["0"]}
  mend: sysctl net.ipv4.conf.all.accept_source_route=0
- id: syn-cookies
  clause: 8.1.4.4 e
  severity: low
  title: {zh: "启用 SYN cookie", en: "SYN cookies are on"}
  files: [/proc/sys/net/ipv4/tcp_syncookies]
  setting: {is: ["1", "2"]}
  mend: sysctl net.ipv4.tcp_syncookies=1
