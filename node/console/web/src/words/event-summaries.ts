/*
 * The sentences that summarize events, in Chinese and English.
 *
 * {name} stands for a field, or for one of the roles that pages/search/summary.ts works out. {data.X} is short for
 * {winlog.event_data.X}, and {a|b} is the first of the two that has a value. A part in [brackets] is left out if a value
 * in it is missing. A missing value outside brackets makes the whole sentence unusable, so that the next one is tried.
 */
export type Sentence = [zh: string, en: string]

export const loginSentence: Sentence = [
  '[{user} ][从 {from} ][通过 {via} ]{logIn}[ {loginTarget}][ {outcome}][（{reason}）]',
  '{logIn}[ of {user}][ from {from}][ to {loginTarget}][ over {via}][ {outcome}][ ({reason})]',
]

export const processSentence: Sentence = [
  '[{user} ][在 {host} 上][以 {user.target.name} 的身份]运行 {command}[ {failure}][（父进程 {parent}）]',
  '[{user} ]ran {command}[ as {user.target.name}][ on {host}][, which {failure}][ (parent {parent})]',
]

const requestSentence: Sentence = [
  '[{from} ]请求 [{http.request.method} ]{url}[，返回 {http.response.status_code}][（{verdict}）]',
  '[{from} ]requested [{http.request.method} ]{url}[, status {http.response.status_code}][ ({verdict})]',
]

const connectionSentence: Sentence = [
  '{from} 连接 {to}[（{protocol}）][，发送 {source.bytes}][，接收 {destination.bytes}][，持续 {event.duration}]',
  '{from} connected to {to}[ ({protocol})][, sent {source.bytes}][, received {destination.bytes}][, for {event.duration}]',
]

/** The sentences for DCE/RPC, over TCP or in a named pipe: a known function, any other, and a bind. */
export const remoteCallSentences: Sentence[] = [
  ['{user|from} 远程调用 {to} 的 {fengsui.rpc.operation}', '{user|from} called {fengsui.rpc.operation} on {to}'],
  [
    '{user|from} 远程调用 {to} 的[ {rpcInterface} 接口]第 {fengsui.dcerpc.opnum|fengsui.smb.dcerpc.opnum} 号函数',
    '{user|from} called function {fengsui.dcerpc.opnum|fengsui.smb.dcerpc.opnum}[ of {rpcInterface}] on {to}',
  ],
  ['{user|from} 连接 {to} 的 {rpcInterface} 接口', '{user|from} bound to {rpcInterface} on {to}'],
]

/** The sentences for each kind of event, in the order in which they are tried. */
export const sentencesByKind: Record<string, Sentence[]> = {
  flow: [connectionSentence],
  http: [requestSentence],
  web: [requestSentence],
  login: [loginSentence],
  process: [processSentence],
  dns: [
    [
      '[{from} ]查询域名 {dns.question.name}[（{dns.question.type}）][，解析为 {dns.resolved_ip|dns.answers.data}][，{dnsError}]',
      '[{from} ]looked up {dns.question.name}[ ({dns.question.type})][, answer {dns.resolved_ip|dns.answers.data}][, {dnsError}]',
    ],
  ],
  tls: [
    [
      '{from} 与 {tls.client.server_name|fengsui.quic.sni|to} 进行加密握手[（{tlsVersion|protocol}）][，警报 {fengsui.tls.alert}]',
      '{from} began an encrypted session with {tls.client.server_name|fengsui.quic.sni|to}[ ({tlsVersion|protocol})][, alert {fengsui.tls.alert}]',
    ],
  ],
  ssh: [
    [
      '{from} 通过 SSH 连接 {to}[，客户端 {fengsui.ssh.client.software_version}]',
      '{from} connected to {to} over SSH[, client {fengsui.ssh.client.software_version}]',
    ],
  ],
  smb: [
    [
      '{user|from} 访问 {destination.ip} 的共享 {smbPath}[（{fengsui.smb.command}）][，返回 {smbError}]',
      '{user|from} accessed {smbPath} on {destination.ip}[ ({fengsui.smb.command})][, status {smbError}]',
    ],
  ],
  mail: [
    [
      '{email.from.address|fengsui.smtp.mail_from} 发送邮件[给 {email.to.address|fengsui.smtp.rcpt_to}][，主题“{email.subject}”][，附件 {email.attachments.file.name}]',
      '{email.from.address|fengsui.smtp.mail_from} sent mail[ to {email.to.address|fengsui.smtp.rcpt_to}][, subject “{email.subject}”][, attachment {email.attachments.file.name}]',
    ],
    [
      '向 {email.to.address|fengsui.smtp.rcpt_to} 投递邮件[ {outcome}][（{reason}）]',
      'Delivery of mail to {email.to.address|fengsui.smtp.rcpt_to}[ {outcome}][ ({reason})]',
    ],
  ],
  database: [
    [
      '[{user} ][从 {from} ]在数据库[ {fengsui.db.name|destination.ip|host} ]上执行 {fengsui.db.statement|fengsui.db.operation}[，{failure}][（{fengsui.db.error}）][，{fengsui.db.rows} 行]',
      '[{user} ][from {from} ]ran {fengsui.db.statement|fengsui.db.operation}[ on {fengsui.db.name|destination.ip|host}][, which {failure}][ ({fengsui.db.error})][, rows: {fengsui.db.rows}]',
    ],
  ],
  file: [
    [
      '{fileSender} 向 {fileReceiver} 传输文件[ {file.name}][（{fileFacts}）]',
      '{fileSender} sent {fileReceiver} a file[ {file.name}][ ({fileFacts})]',
    ],
    [
      '[{user} ][在 {host} 上]操作文件 {file.path|file.name}[（{event.action}）]',
      '[{user} ]accessed the file {file.path|file.name}[ on {host}][ ({event.action})]',
    ],
  ],
  firewall: [
    [
      '[{device} ]{verdict} {from} 到 {to} 的连接[（{protocol}）][，策略 {rule.name}]',
      '[{device} ]{verdict} a connection from {from} to {to}[ ({protocol})][, policy {rule.name}]',
    ],
    connectionSentence,
  ],
  device: [
    [
      '[{device} ]告警：{rule.name|rule.category|event.reason}[，来自 {from}][，目标 {to|host}][，已{verdict}]',
      '[{device} ]reported {rule.name|rule.category|event.reason}[ from {from}][ against {to|host}][, {verdict}]',
    ],
  ],
  account: [
    [
      '[{host} 上]{change}账号 {user.target.name}[，用户组 {group.name}][，{failure}]',
      'Account {user.target.name} {change}[ on {host}][, group {group.name}][, which {failure}]',
    ],
    ['[{host} 上]{change}用户组 {group.name}', 'Group {group.name} {change}[ on {host}]'],
  ],
  audit: [
    [
      '[{user} ][在 {host} 上]访问文件 {file.path}[，审计规则 {rule.name}]',
      '[{user} ]accessed the file {file.path}[ on {host}][, audit rule {rule.name}]',
    ],
    [
      '[{host} ]审计记录 {event.code}[，用户 {user}][，程序 {command}][，操作 {event.action}][，{outcome}]',
      'Audit record {event.code}[ on {host}][, user {user}][, program {command}][, operation {event.action}][, {outcome}]',
    ],
  ],
  protocol: [
    [
      '{from} 到 {to} 的连接疑似隧道（{fengsui.tunnel.sign}）[，内层协议 {fengsui.tunnel.inner}]',
      'The connection from {from} to {to} resembles a tunnel ({fengsui.tunnel.sign})[, carrying {fengsui.tunnel.inner}]',
    ],
  ],
}

/** The sentence for traffic that no other sentence describes. */
export const trafficSentence: Sentence = [
  '{from} [通过 {protocol} ]访问 {to}[：{protocolDetails}]',
  '{from} contacted {to}[ over {protocol}][: {protocolDetails}]',
]

/** The sentences for the start and the end of a user's session, by `event.type`. */
export const sessionSentences: Record<string, Sentence> = {
  start: ['{user} [在 {host} 上]开始会话[，来自 {from}]', '{user} opened a session[ on {host}][ from {from}]'],
  end: ['{user} [在 {host} 上]结束会话', '{user} closed a session[ on {host}]'],
}

/** The sentence for a Windows event that has none of its own. */
export const windowsSentence: Sentence = [
  '[{host} ]记录了 Windows 事件 {winlog.event_id}[（{winlog.provider_name|winlog.channel}）][，用户 {user}][，进程 {command}][：{plainMessage}]',
  'Windows event {winlog.event_id}[ ({winlog.provider_name|winlog.channel})][ on {host}][, user {user}][, process {command}][: {plainMessage}]',
]

/** Builds the sentence "somebody did this on a host". */
const userAction = (zh: string, en: string): Sentence => [`[{user} ][在 {host} 上]${zh}`, `[{user} ]${en}[ on {host}]`]
/** Builds the sentence "a program did this on a host". */
const programAction = (zh: string, en: string): Sentence => [
  `[{host} 上的 ]{program} ${zh}`,
  `{program} ${en}[ on {host}]`,
]
const accountAction = (zh: string, en: string) => userAction(`${zh} {user.target.name}`, `${en} {user.target.name}`)
const taskAction = (zh: string, en: string) =>
  userAction(`${zh}计划任务 {data.TaskName}`, `${en} the scheduled task {data.TaskName}`)

const securitySentences: Record<string, Sentence> = {
  '4624 4625': loginSentence,
  '4634 4647': ['{user} [从 {host} ]注销', '{user} logged off[ from {host}]'],
  4648: [
    '[{data.SubjectUserName} ][在 {host} 上]使用 {user} 的凭据登录[ {data.TargetServerName}]',
    '[{data.SubjectUserName} ]used the credentials of {user}[ on {host}][ to log in to {data.TargetServerName}]',
  ],
  4672: userAction('登录时获得管理特权', 'logged in with special privileges'),
  '4768 4771': [
    '{user} [从 {from} ]申请 Kerberos 登录票据[ {outcome}][（{reason}）]',
    'Request of {user}[ from {from}] for a Kerberos login ticket[ {outcome}][ ({reason})]',
  ],
  4769: [
    '{user} [从 {from} ]申请[ {data.ServiceName} 的]服务票据[ {outcome}][（{reason}）]',
    'Request of {user}[ from {from}] for a service ticket[ to {data.ServiceName}][ {outcome}][ ({reason})]',
  ],
  4776: [
    '{user} [从 {data.Workstation} ]进行 NTLM 认证[ {outcome}][（{reason}）]',
    'NTLM authentication of {user}[ from {data.Workstation}][ {outcome}][ ({reason})]',
  ],
  4688: processSentence,
  4689: programAction('已退出', 'exited'),
  '4720 4741': accountAction('创建账号', 'created the account'),
  4722: accountAction('启用账号', 'enabled the account'),
  4725: accountAction('禁用账号', 'disabled the account'),
  '4726 4743': accountAction('删除账号', 'deleted the account'),
  '4738 4742 4781': accountAction('修改账号', 'changed the account'),
  4767: accountAction('解锁账号', 'unlocked the account'),
  4723: userAction('修改 {user.target.name} 的密码', 'changed the password of {user.target.name}'),
  4724: userAction('重置 {user.target.name} 的密码', 'reset the password of {user.target.name}'),
  4740: ['账号 {user.target.name} [在 {host} 上]被锁定', 'The account {user.target.name} was locked out[ on {host}]'],
  '4728 4732 4746 4751 4756 4761': userAction(
    '将 {user.target.name|user.target.id} 加入用户组 {group.name}',
    'added {user.target.name|user.target.id} to the group {group.name}',
  ),
  '4729 4733 4747 4752 4757 4762': userAction(
    '将 {user.target.name|user.target.id} 移出用户组 {group.name}',
    'removed {user.target.name|user.target.id} from the group {group.name}',
  ),
  '4727 4731 4754': userAction('创建用户组 {group.name}', 'created the group {group.name}'),
  '4730 4734 4758': userAction('删除用户组 {group.name}', 'deleted the group {group.name}'),
  '4735 4737 4755': userAction('修改用户组 {group.name}', 'changed the group {group.name}'),
  '4697 7045': userAction(
    '安装服务 {data.ServiceName}[（{data.ImagePath|data.ServiceFileName}）]',
    'installed the service {data.ServiceName}[ ({data.ImagePath|data.ServiceFileName})]',
  ),
  4698: taskAction('创建', 'created'),
  4699: taskAction('删除', 'deleted'),
  4700: taskAction('启用', 'enabled'),
  4701: taskAction('禁用', 'disabled'),
  4702: taskAction('修改', 'changed'),
  4719: userAction('修改审核策略', 'changed the audit policy'),
  '4656 4662 4663': userAction('访问 {data.ObjectName}', 'accessed {data.ObjectName}'),
  4657: userAction('修改注册表 {data.ObjectName}', 'changed the registry key {data.ObjectName}'),
  '5140 5145': [
    '[{user} ][从 {from} ]访问[ {host} 的]共享 {data.ShareName}[ 中的 {data.RelativeTargetName}]',
    '[{user} ][from {from} ]accessed [{data.RelativeTargetName} in ]the share {data.ShareName}[ on {host}]',
  ],
  5156: [
    '[{host} 的]防火墙放行 {from} 到 {data.DestAddress}[:{data.DestPort}] 的连接',
    'The firewall[ of {host}] allowed a connection from {from} to {data.DestAddress}[:{data.DestPort}]',
  ],
  '5152 5157': [
    '[{host} 的]防火墙拒绝 {from} 到 {data.DestAddress}[:{data.DestPort}] 的连接',
    'The firewall[ of {host}] denied a connection from {from} to {data.DestAddress}[:{data.DestPort}]',
  ],
  4104: userAction(
    '执行 PowerShell 脚本 {powershell.file.script_block_text}',
    'ran the PowerShell script {powershell.file.script_block_text}',
  ),
}

const sysmonSentences: Record<string, Sentence> = {
  1: processSentence,
  2: programAction('修改了 {file.path} 的创建时间', 'changed the creation time of {file.path}'),
  3: programAction('建立连接：[{from} ]到 {to}', 'made a connection[ from {from}] to {to}'),
  5: programAction('已退出', 'exited'),
  6: ['[{host} ]加载驱动 {dll.path}', 'The driver {dll.path} was loaded[ on {host}]'],
  7: programAction('加载模块 {dll.path}', 'loaded {dll.path}'),
  8: programAction('在 {data.TargetImage} 中创建远程线程', 'created a thread in {data.TargetImage}'),
  10: programAction('访问进程 {data.TargetImage}', 'accessed the process {data.TargetImage}'),
  '11 15': programAction('创建文件 {file.path}', 'created the file {file.path}'),
  '12 13 14': programAction(
    '修改注册表 {registry.path}[，值为 {registry.data.strings}]',
    'changed the registry at {registry.path}[ to {registry.data.strings}]',
  ),
  17: programAction('创建命名管道 {data.PipeName}', 'created the pipe {data.PipeName}'),
  18: programAction('连接命名管道 {data.PipeName}', 'connected to the pipe {data.PipeName}'),
  22: programAction('查询域名 {dns.question.name}', 'looked up {dns.question.name}'),
  '23 26': programAction('删除文件 {file.path}', 'deleted the file {file.path}'),
}

const eventLogSentences: Record<string, Sentence> = {
  1102: userAction('清除安全日志', 'cleared the security log'),
  104: userAction('清除[ {data.Channel} ]日志', 'cleared the [{data.Channel} ]log'),
}

const byEventId = (sentences: Record<string, Sentence>) =>
  new Map(Object.entries(sentences).flatMap(([ids, sentence]) => ids.split(' ').map((id) => [id, sentence] as const)))

/** The sentences for Windows events. An ID has a meaning only together with the provider or channel that wrote it. */
export const windowsSentences: { source: RegExp; sentences: Map<string, Sentence> }[] = [
  { source: /sysmon/i, sentences: byEventId(sysmonSentences) },
  { source: /eventlog|security|^$/i, sentences: byEventId(eventLogSentences) },
  { source: /security|service control manager|system|powershell|^$/i, sentences: byEventId(securitySentences) },
]

/** The words that fill roles. */
export const summaryWords = {
  success: ['成功', 'succeeded'],
  failure: ['失败', 'failed'],
  allowed: ['放行', 'allowed'],
  denied: ['拦截', 'blocked'],
  creation: ['创建', 'created'],
  deletion: ['删除', 'deleted'],
  change: ['修改', 'changed'],
  login: ['登录', 'Login'],
  unreadable: ['未解析的记录，展开可查看原文', 'An unparsed record; open it to see its text'],
  colon: ['：', ': '],
  comma: ['，', ', '],
} satisfies Record<string, Sentence>

/** How a user logged in, by the logon type of Windows. */
export const logonVerbs = new Map<string, Sentence>([
  ['2', ['本地登录', 'Local login']],
  ['3', ['网络登录', 'Network login']],
  ['4', ['以批处理方式登录', 'Batch login']],
  ['5', ['以服务方式登录', 'Service login']],
  ['7', ['解锁', 'Unlock']],
  ['8', ['以明文密码登录', 'Cleartext login']],
  ['9', ['以新凭据登录', 'Login with new credentials']],
  ['10', ['远程登录', 'Remote login']],
  ['11', ['以缓存凭据登录', 'Cached login']],
])
