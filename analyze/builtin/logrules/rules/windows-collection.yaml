name: windows-data-archived
title: Files were packed with a password or by type
title_zh: 文件被加密打包或按类型打包
description: Intruders pack what they have collected into encrypted or split archives before they send it out. Some backup scripts do the same.
description_zh: 入侵者外传数据前，常先把收集到的文件加密或分卷打包。部分备份脚本也会这样做。
advice: Ask the account's owner whether they did it. If not, isolate the machine, find out what was collected, and look for large uploads.
advice_zh: 向账号使用人核实是否本人操作。如不是，隔离主机，查明被收集的内容，并排查大流量外传。
level: medium
proves: none
routine: script
tags: [attack.t1560.001, attack.t1074.001]
logsource: {product: windows, category: command}
detection:
  packed:
  - {Arguments|all: [a, '-hp?*']}
  - {Tool: [rar, winrar, 7z, haozipc], Arguments: a, Arguments|re: '^(-p\S|-ta\d{8})|\*\.(docx?|xlsx?|pdf|wps)$'}
  - {Tool: [winzip32, winzip64, wzzip], Arguments|re: '^-s\S'}
  - {Tool: [rar, winrar, 7z, makecab, compress-archive, tar], Arguments|endswith: [.dmp, .hiv, .hive, .kirbi, .kdbx]}
  - {Tool: [rar, winrar, 7z], Arguments: u, Arguments|re: '^-h?p\S'}
  # The rule windows-backup-archived reports these.
  backup: {Arguments|re: '^[d-z]:\\.*(backup|备份).*\\|\.bak$', Arguments: '-p?*'}
  condition: packed and not backup
---
name: windows-documents-gathered
title: Documents were gathered from whole folder trees
title_zh: 文档被批量搜集
description: A command copied or packed all documents of some types, or the message stores of a chat program.
description_zh: 命令按类型复制或打包了全部文档，或复制了聊天软件的消息数据库。
level: medium
proves: none
routine: script
tags: [attack.t1119, attack.t1005]
logsource: {product: windows, category: command}
detection:
  gathered:
  - Command|re: 'for /r .{0,60}\*\.(doc|xls|pdf|wps).{0,80}\bdo .{0,10}copy '
  - Command|re: '-recurse.{0,80}\*\.(doc|xls|pdf|wps).{0,160}(copy-item|compress-archive)'
  - Command|re: '\*\.(doc|xls|pdf|wps).{0,160}-recurse.{0,160}(copy-item|compress-archive)'
  - Command|contains: [\micromsg.db, \tdata]
    Command|re: '\b(copy|xcopy|copy-item|7za?|rar|compress-archive) .{0,160}(\\micromsg\.db|\\telegram desktop\\tdata)'
  - Command|contains: [pywxdump, sharpwxdump]
  - {Tool: [xcopy, robocopy], Arguments: [-s, -e], Arguments|re: '\*\.(docx?|xlsx?|pdf|wps)\*?$', ArgumentFolder: [shared, windows_temp, user_temp]}
  - {Tool: [compress-archive, rar, 7z], Arguments|re: '^(\$env:userprofile|%userprofile%|[a-z]:\\users(\\[^\\]+)?)\\?\*?$'}
  - {Tool: [7z, rar, compress-archive, tar], Arguments|re: '\\users\\[^\\]+\\(documents|desktop)\\?\*?$', ArgumentFolder: [shared, user_temp,
      windows_temp]}
  condition: gathered
---
name: windows-mailbox-export
title: Mailboxes were exported
title_zh: 邮箱被导出
description: Exchange was told to write mailboxes to a file or to another mailbox, or an account was given the right to do so.
description_zh: Exchange 被要求把邮箱导出到文件或其他邮箱，或有账号被授予了导出权限。
advice: Ask the mail administrator for the approved request. If there is none, remove the export or the rule, and reset the acting account.
advice_zh: 向邮件管理员核实是否有对应的审批。如没有，删除导出文件或相应规则，并重置操作者账号的口令。
level: medium
proves: none
routine: setting
tags: [attack.t1114.002]
logsource: {product: windows, category: activity}
detection:
  command:
  - {Tool: new-mailboxexportrequest, Arguments: -filepath}
  - Command|re: 'search-mailbox .{0,200}-targetmailbox '
  - Command|contains: [-role mailbox import export, invoke-selfsearch, invoke-globalmailsearch]
  logged: {Channel: MSExchange Management, Data|contains: [New-MailboxExportRequest, Mailbox Import Export]}
  condition: command or logged
---
name: windows-mail-forwarded
title: Mail is now copied to another address
title_zh: 邮件被设置自动转发
description: A forwarding or transport rule keeps delivering mail to an intruder, also after the password is changed.
description_zh: 转发规则或传输规则会持续把邮件送给入侵者，修改口令也无法阻止。
level: medium
proves: none
routine: always
tags: [attack.t1114.003]
logsource: {product: windows, category: activity}
detection:
  set:
  - {Command|contains: -forwardingsmtpaddress, Command|re: '-mailbox .{0,200}-forwardingsmtpaddress \S+@'}
  - {Channel: MSExchange Management, Data|re|i: '-forwardingsmtpaddress .{0,80}@'}
  condition: set
---
name: windows-mail-rule-copies
title: A mail rule was made to send messages to another address
title_zh: 新的邮件规则会把邮件转发到其他地址
description: Unlike the forwarding of a mailbox, such a rule does not show in its settings. Intruders use one to go on reading mail.
description_zh: 与邮箱转发不同，这类规则不显示在邮箱设置中，入侵者借此持续获取邮件。
level: medium
proves: none
routine: setting
tags: [attack.t1114.003]
logsource: {product: windows, category: activity}
detection:
  set:
  - Command|contains: [-forwardto, -redirectto, -blindcopyto]
    Command|re: '-(inboxrule|transportrule) .{0,200}-(forwardto|redirectto|blindcopyto) \S+@'
  - {Channel: MSExchange Management, Data|re|i: '-(forwardto|redirectto|blindcopyto) .{0,80}@'}
  condition: set
---
name: windows-keylogger
title: A script recorded keystrokes
title_zh: 脚本记录键盘输入
description: The script reads the state of the keys, and so gets the passwords and texts that the user types.
description_zh: 脚本读取按键状态，可以得到用户输入的口令和文字。
advice: Isolate the machine, find out what started the script, and reset the passwords that were typed on it.
advice_zh: 隔离主机，查明脚本的启动来源，并重置在该主机上输入过的口令。
level: high
proves: stealer victim:suspicious
tags: [attack.t1056.001]
logsource: {product: windows, category: command}
detection:
  keys: {Command|contains: [getasynckeystate, setwindowshookex]}
  text: {Command|contains: [getkeyboardstate, tounicode, getforegroundwindow, wh_keyboard]}
  tool: {Command|contains: [get-keystrokes, start-keylogger]}
  condition: (keys and text) or tool
---
name: windows-screen-or-sound-recorded
title: A command recorded the screen, the microphone or the clipboard
title_zh: 命令在后台截屏、录音或监视剪贴板
description: A script or a Windows tool recorded what the user sees, says or copies, without a window of its own.
description_zh: 脚本或系统工具在不显示窗口的情况下，记录了用户的屏幕、声音或复制的内容。
advice: Ask the user whether they did it. If not, isolate the machine, and find out what started the command and where the recordings went.
advice_zh: 向用户核实是否本人操作。如不是，隔离主机，查明命令的启动来源和记录文件的去向。
level: medium
proves: none
routine: script
tags: [attack.t1113, attack.t1123, attack.t1115]
logsource: {product: windows, category: activity}
detection:
  screen:
  - Command|contains: [.copyfromscreen(, get-timedscreenshot]
  - {Tool: psr, Arguments: -gui=0}
  sound:
  - Command|contains: [get-microphoneaudio, soundrecorder /file, open new type waveaudio]
  # Windows notes here which program used the microphone or the camera.
  - Key|re: '\\consentstore\\(microphone|webcam)\\nonpackaged\\.*#(powershell|rundll32|regsvr32|mshta|wscript|temp#|public#)'
  clipboard:
  - Command|contains: get-clipboardcontents
  - Command|re: 'while ?\((\$true|1)\).{0,200}(get-clipboard|clipboard\]::gettext)'
  condition: screen or sound or clipboard
---
name: windows-mail-store-copied
title: A local mailbox file was copied to a staging folder
title_zh: 本地邮箱文件被复制到中转目录
description: The file holds all of a user's mail. A move to a new PC copies it to a share or a disk, not to a shared or temporary folder.
description_zh: 该文件包含用户的全部邮件；更换电脑时一般复制到共享或移动磁盘，而不是公共或临时目录。
advice: Ask the account's owner whether they did this. If not, isolate the host, change the password, and read what the account did before and after.
advice_zh: 向账号使用人核实是否为本人操作。如不是，隔离主机，修改口令，并排查该账号前后的操作。
level: medium
proves: none
routine: script
tags: [attack.t1114.001]
logsource: {product: windows, category: activity}
detection:
  command: {Tool: [copy, xcopy, robocopy, copy-item, esentutl], Arguments|endswith: [.pst, .ost], ArgumentFolder: [shared, windows_temp, program_data]}
  file: {Path|endswith: [.pst, .ost], Path|contains: [\users\public\, \windows\temp\, \perflogs\, \inetpub\]}
  outlook: {Program: outlook, ProgramFolder: protected}
  condition: command or (file and not outlook)
---
name: windows-archive-staged
title: A command wrote an archive into a folder where nobody keeps files
title_zh: 有命令把压缩包写入了通常无人存放文件的目录
description: Intruders pack what they have collected in such a folder, or in a website from which they can download it.
description_zh: 入侵者会把收集到的数据打包存放在此类目录，或放入网站目录以便下载。
level: medium
proves: none
routine: script
tags: [attack.t1074.001, attack.t1560.001]
logsource: {product: windows, category: file_write}
detection:
  written:
    Program: [rar, 7z, 7za, tar, makecab, powershell, pwsh]
    Path|endswith: [.rar, .7z, .zip, .cab, .tar, .gz]
    Path|contains: [\users\public\, \perflogs\, \$recycle.bin\, \windows\tasks\, \windows\debug\, \aspnet_client\, \owa\auth\]
  condition: written
---
name: windows-backup-archived
title: A backup was packed with a password
title_zh: 备份文件被加密打包
description: Backup jobs do this every day. It matters if a server or a stray program does it, because anybody can call an archive a backup.
description_zh: 备份任务每天都会这样做。任何压缩包都可以冒称备份，因此若由对外服务或来历不明的程序执行，则需要关注。
level: medium
proves: none
routine: always
tags: [attack.t1560.001]
logsource: {product: windows, category: command}
detection:
  packed: {Tool: [rar, winrar, 7z, haozipc], Arguments: [a, u]}
  backup: {Arguments|re: '^[d-z]:\\.*(backup|备份).*\\|\.bak$', Arguments: '-p?*'}
  condition: packed and backup
