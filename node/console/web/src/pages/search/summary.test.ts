import { afterEach, expect, test, vi } from 'vitest'
import { chooseCellFormat } from './cells'
import { chooseColumns } from './kinds'
import { toResultRows } from './rows'
import { summarizeEvent } from './summary'
import { formatValue, type Fields } from './values'
import type { Schemas } from '../../api/client'
import { i18n } from '../../words'
import { isStandardField } from '../../words/event-fields'
import * as sentences from '../../words/event-summaries'

vi.hoisted(() => {
  vi.stubGlobal('localStorage', { getItem: () => null })
  vi.stubGlobal('window', { addEventListener() {}, setInterval() {} })
  vi.stubGlobal('document', { documentElement: {}, createElement: () => ({}) })
})
vi.mock('../../live', () => ({}))
afterEach(() => (i18n.global.locale.value = 'zh'))

const ends = { 'source.ip': '10.0.0.7', 'destination.ip': '10.0.0.9' }
const traffic = (dataset: string, fields: Fields): Fields => ({
  'event.dataset': dataset,
  'fengsui.collector': 'eth1',
  ...ends,
  ...fields,
})
const log = (pack: string, fields: Fields): Fields => ({
  'event.dataset': pack,
  'event.original': '{"raw":"line"}',
  'host.name': 'WS5',
  ...fields,
})
const windows = (id: number, fields: Fields, provider = 'Microsoft-Windows-Security-Auditing') =>
  log('windows', { 'winlog.event_id': String(id), 'winlog.provider_name': provider, 'user.name': '张三', ...fields })

const dns = traffic('dns', {
  'dns.question.name': 'a.example',
  'dns.question.type': 'A',
  'dns.resolved_ip': '["192.0.2.1","192.0.2.2"]',
  'dns.response_code': 'NOERROR',
})
const processStart = windows(
  1,
  {
    'process.executable': 'C:\\Windows\\cmd.exe',
    'process.command_line': 'cmd /c whoami',
    'process.parent.executable': 'C:\\Office\\WINWORD.EXE',
  },
  'Microsoft-Windows-Sysmon',
)

const examples: [Fields, zh: string, en: string][] = [
  [
    windows(4625, {
      'source.ip': '10.0.0.7',
      'winlog.event_data.LogonType': '10',
      'event.outcome': 'failure',
      'event.reason': 'wrong password',
    }),
    '张三 从 10.0.0.7 远程登录 WS5 失败（密码错误）',
    'Remote login of 张三 from 10.0.0.7 to WS5 failed (wrong password)',
  ],
  [
    processStart,
    '张三 在 WS5 上运行 cmd /c whoami（父进程 WINWORD.EXE）',
    '张三 ran cmd /c whoami on WS5 (parent WINWORD.EXE)',
  ],
  [
    windows(4689, { 'process.name': 'nxlog', 'winlog.event_data.ProcessName': 'C:\\Windows\\cmd.exe' }),
    'WS5 上的 cmd.exe 已退出',
    'cmd.exe exited on WS5',
  ],
  [
    windows(4732, { 'user.target.name': '-', 'user.target.id': 'S-1-5-21-7', 'group.name': 'Administrators' }),
    '张三 在 WS5 上将 S-1-5-21-7 加入用户组 Administrators',
    '张三 added S-1-5-21-7 to the group Administrators on WS5',
  ],
  [
    windows(1102, {}, 'Microsoft-Windows-Eventlog'),
    '张三 在 WS5 上清除安全日志',
    '张三 cleared the security log on WS5',
  ],
  [
    windows(1, { 'process.command_line': 'x' }, 'Kernel-General'),
    'WS5 记录了 Windows 事件 1（Kernel-General），用户 张三，进程 x',
    'Windows event 1 (Kernel-General) on WS5, user 张三, process x',
  ],
  [
    log('sshd', {
      'event.category': 'authentication',
      'event.outcome': 'success',
      'user.name': 'root',
      'source.ip': '::1',
    }),
    'root 从 ::1 通过 SSH 登录 WS5 成功',
    'Login of root from ::1 to WS5 over SSH succeeded',
  ],
  [
    log('sudo', { 'user.name': 'li', 'user.target.name': 'root', 'process.command_line': '/bin/id' }),
    'li 在 WS5 上以 root 的身份运行 /bin/id',
    'li ran /bin/id as root on WS5',
  ],
  [
    log('auditd', { 'event.category': 'file', 'event.code': 'PATH', 'file.path': '/etc/shadow' }),
    '在 WS5 上访问文件 /etc/shadow',
    'accessed the file /etc/shadow on WS5',
  ],
  [
    log('shadow', { 'event.category': 'iam', 'event.type': '["creation"]', 'user.target.name': 'eve' }),
    'WS5 上创建账号 eve',
    'Account eve created on WS5',
  ],
  [
    log('nginx', {
      'source.ip': '10.0.0.7',
      'http.request.method': 'GET',
      'url.original': '/a',
      'http.response.status_code': '404',
    }),
    '10.0.0.7 请求 GET /a，返回 404',
    '10.0.0.7 requested GET /a, status 404',
  ],
  [
    log('hillstone', { ...ends, 'destination.port': '445', 'event.type': '["denied"]', 'rule.name': 'r1' }),
    '山石网科 拦截 10.0.0.7 到 10.0.0.9:445 的连接，策略 r1',
    'hillstone blocked a connection from 10.0.0.7 to 10.0.0.9:445, policy r1',
  ],
  [
    log('nsfocus-waf', { ...ends, 'event.kind': 'alert', 'rule.name': 'SQL 注入', 'event.type': '["denied"]' }),
    '绿盟 WAF 告警：SQL 注入，来自 10.0.0.7，目标 10.0.0.9，已拦截',
    'nsfocus-waf reported SQL 注入 from 10.0.0.7 against 10.0.0.9, blocked',
  ],
  [
    traffic('flow', {
      'destination.ip': '2001:db8::1',
      'destination.port': '443',
      'network.transport': 'tcp',
      'source.bytes': '2048',
      'destination.bytes': '0',
      'event.duration': '15012347000',
    }),
    '10.0.0.7 连接 [2001:db8::1]:443（TCP），发送 2.0 KB，接收 0 B，持续 15 秒',
    '10.0.0.7 connected to [2001:db8::1]:443 (tcp), sent 2.0 KB, received 0 B, for 15 s',
  ],
  [
    dns,
    '10.0.0.7 查询域名 a.example（A），解析为 192.0.2.1、192.0.2.2',
    '10.0.0.7 looked up a.example (A), answer 192.0.2.1, 192.0.2.2',
  ],
  [
    traffic('tls', { 'tls.client.server_name': 'a.example', 'network.protocol': 'tls', 'tls.version': '1.3' }),
    '10.0.0.7 与 a.example 进行加密握手（TLS 1.3）',
    '10.0.0.7 began an encrypted session with a.example (tls 1.3)',
  ],
  [
    traffic('ssh', { 'fengsui.ssh.client.software_version': 'PuTTY' }),
    '10.0.0.7 通过 SSH 连接 10.0.0.9，客户端 PuTTY',
    '10.0.0.7 connected to 10.0.0.9 over SSH, client PuTTY',
  ],
  [
    traffic('smb', {
      'fengsui.smb.share': 'C$',
      'fengsui.smb.filename': 'a.exe',
      'fengsui.smb.status': 'STATUS_SUCCESS',
    }),
    '10.0.0.7 访问 10.0.0.9 的共享 C$\\a.exe',
    '10.0.0.7 accessed C$\\a.exe on 10.0.0.9',
  ],
  [
    traffic('smtp', { 'email.from.address': '["a@x.cn"]', 'email.to.address': '["b@x.cn"]', 'email.subject': '通知' }),
    'a@x.cn 发送邮件给 b@x.cn，主题“通知”',
    'a@x.cn sent mail to b@x.cn, subject “通知”',
  ],
  [
    traffic('mysql', { 'fengsui.db.user': 'app', 'fengsui.db.name': 'hr', 'fengsui.db.statement': 'SELECT\n 1' }),
    'app 从 10.0.0.7 在数据库 hr 上执行 SELECT 1',
    'app from 10.0.0.7 ran SELECT 1 on hr',
  ],
  [
    traffic('ftp', { 'network.protocol': 'ftp', 'user.name': 'li', 'fengsui.login.result': 'unknown_user' }),
    'li 从 10.0.0.7 通过 FTP 登录 10.0.0.9 失败（账号不存在）',
    'Login of li from 10.0.0.7 to 10.0.0.9 over ftp failed (unknown_user)',
  ],
  [
    traffic('fileinfo', { 'file.name': 'a.zip', 'file.size': '100', 'fengsui.file.direction': 'to_client' }),
    '10.0.0.9 向 10.0.0.7 传输文件 a.zip（100 B）',
    '10.0.0.9 sent 10.0.0.7 a file a.zip (100 B)',
  ],
  [
    traffic('modbus', {
      'network.protocol': 'modbus',
      'fengsui.modbus.unit_id': '1',
      'fengsui.modbus.function': 'WrCoil',
    }),
    '10.0.0.7 通过 Modbus 访问 10.0.0.9：Modbus 功能 WrCoil',
    '10.0.0.7 contacted 10.0.0.9 over modbus: fengsui.modbus.function WrCoil',
  ],
  [
    log('syslog', { 'log.syslog.appname': 'app', 'event.original': '<13>Jan  2 15:04:05 WS5 app[1]: disk full' }),
    'app：disk full',
    'app: disk full',
  ],
  [log('json', { order: '7' }), '主机名称 WS5，order 7', 'host.name WS5, order 7'],
  [
    { 'event.original': '<Event><System/></Event>' },
    '未解析的记录，展开可查看原文',
    'An unparsed record; open it to see its text',
  ],
]

test.each(examples)('event %# is summarized in both languages', (event, zh, en) => {
  expect(summarizeEvent(event)).toBe(zh)
  i18n.global.locale.value = 'en'
  expect(summarizeEvent(event)).toBe(en)
})

test('whichever field is missing, a summary has no gap and no JSON', () => {
  for (const [event] of examples)
    for (const omitted of Object.keys(event)) {
      const rest = Object.fromEntries(Object.entries(event).filter(([name]) => name !== omitted))
      expect(summarizeEvent(rest)).not.toMatch(/^$|undefined|[{}]|（）| {2}|^[，：]/)
    }
})

test('a remote call is told by its function, or else by its interface', () => {
  const netlogon = { 'fengsui.dcerpc.interfaces.uuid': '["12345678-1234-abcd-ef00-01234567cffb"]' }
  const calls: Fields[] = [
    { ...netlogon, 'fengsui.dcerpc.opnum': '4', 'fengsui.rpc.operation': 'netlogon.NetrServerReqChallenge' },
    { ...netlogon, 'fengsui.dcerpc.opnum': '0' },
    netlogon,
  ]
  expect(calls.map((fields) => summarizeEvent(traffic('dcerpc', fields)))).toEqual([
    '10.0.0.7 远程调用 10.0.0.9 的 netlogon.NetrServerReqChallenge',
    '10.0.0.7 远程调用 10.0.0.9 的 netlogon 接口第 0 号函数',
    '10.0.0.7 连接 10.0.0.9 的 netlogon 接口',
  ])
})

test('cells leave out domains and folders, unless those tell the values apart', () => {
  const cellsOf = (field: string, ...values: string[]) => values.map(chooseCellFormat(field, values))
  expect(cellsOf('host.name', 'WS5.a.local', 'WS6.a.local', 'dc.a.local', 'DC.b.local', '10.0.0.7')).toEqual([
    'WS5',
    'WS6',
    'dc.a.local',
    'DC.b.local',
    '10.0.0.7',
  ])
  expect(cellsOf('user.name', 'NT AUTHORITY\\SYSTEM', 'A\\li', 'B\\li')).toEqual(['SYSTEM', 'A\\li', 'B\\li'])
  const commands = ['"C:\\A B\\x.exe" -f C:\\y', 'C:\\A B\\x.exe C:\\y.exe', '/usr/bin/id -u', 'cmd /c a/b']
  expect(cellsOf('process.command_line', ...commands)).toEqual([
    'x.exe -f C:\\y',
    'x.exe C:\\y.exe',
    'id -u',
    'cmd /c a/b',
  ])
})

test('every field that a sentence names exists', () => {
  const text = JSON.stringify(sentences, (_, value: unknown) => (value instanceof Map ? [...value.values()] : value))
  const names = [...text.matchAll(/\{([\w.|]+)\}/g)].flatMap((match) => match[1]!.split('|'))
  const fields = names.filter((name) => name.includes('.') && !name.startsWith('data.'))
  expect(fields.length).toBeGreaterThan(100)
  expect(fields.filter((name) => !isStandardField(name))).toEqual([])
})

test('values stay text, are short, and show nothing encrypted or invisible', () => {
  const summaryOf = (command: string) => summarizeEvent(log('sudo', { 'process.command_line': command }))
  expect(summaryOf('[ {host} ] $& a\u202eb <sealed_AB>')).toBe('在 WS5 上运行 [ {host} ] $& a\\u202eb ••••••')
  expect(summaryOf('x'.repeat(60_000)).length).toBeLessThan(220)
})

test('numbers are shown with their units, and other numbers as they are', () => {
  expect(formatValue('event.duration', '15012347000')).toBe('15 秒')
  expect(formatValue('network.bytes', '13800138000')).toBe('13 GB')
  expect(formatValue('fengsui.flow.id', '13800138000')).toBe('13800138000')
  expect(formatValue('event.start', '2026-12-17T06:32:06Z')).toBe('2026-12-17 14:32:06.000')
})

test('columns follow the main kind of the result, and empty ones are left out', () => {
  expect(chooseColumns([dns])).toEqual(['source.ip', 'dns.question.name', 'dns.question.type', 'dns.response_code'])
  const windowsColumns = ['host.name', 'winlog.event_id', 'user.name', 'process.executable', 'process.command_line']
  expect(chooseColumns([processStart])).toEqual(windowsColumns)
  expect(chooseColumns([dns, ...Array<Fields>(9).fill(processStart)])).toEqual(['event.dataset', ...windowsColumns])
  expect(chooseColumns([dns, processStart])).toEqual([
    'event.dataset',
    'source.ip',
    'destination.ip',
    'host.name',
    'user.name',
  ])
  const logoff = windows(4634, {})
  expect(chooseColumns([processStart, ...Array<Fields>(9).fill(logoff)])).toEqual(windowsColumns.slice(0, 3))
  expect(chooseColumns([])).toEqual([])
})

test('a row of all stores names its store, and a row of statistics keeps that column', () => {
  const events = [
    { '@timestamp': '2026-12-17T06:32:00Z', store: 'logs' },
    { store: 'logs', n: '3' },
  ]
  const rows = toResultRows({ rows: [], events } as unknown as Schemas['QueryResult'])
  expect(rows.map((row) => [row.store, row.fields.store])).toEqual([
    ['logs', undefined],
    [undefined, 'logs'],
  ])
})

test('an alert that comes as an event keeps its ID and its Chinese title', () => {
  const alert = {
    '@timestamp': '2026-12-17T06:32:00Z',
    store: 'alerts',
    'event.id': 'a1',
    message: 'scan',
    'rule.metadata.title_zh': '["扫描"]',
  }
  const [row] = toResultRows({ rows: [], events: [alert] } as unknown as Schemas['QueryResult'])
  expect(row).toMatchObject({ id: 'a1', summary: '扫描', store: 'alerts', fields: { 'event.dataset': 'alert' } })
})
