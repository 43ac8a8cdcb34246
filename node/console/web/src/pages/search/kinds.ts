import { hasValue, itemsOf, type Fields } from './values'

const source = 'source.ip'
const destination = 'destination.ip'
const port = 'destination.port'
const host = 'host.name|observer.hostname'

/**
 * The useful columns for each kind of event. Of the fields in "a|b", the first that a row of the result has is shown.
 * `mixed` is for a result of several kinds.
 */
const columnsByKind = {
  alert: ['rule.category', source, destination, 'rule.metadata.fengsui_host', 'fengsui.alert.outcome'],
  flow: [source, destination, port, 'network.protocol|network.transport', 'source.bytes', 'destination.bytes'],
  dns: [source, 'dns.question.name', 'dns.question.type', 'dns.response_code'],
  http: [source, destination, 'url.domain', 'http.request.method', 'http.response.status_code'],
  tls: [source, destination, 'tls.client.server_name|fengsui.quic.sni', 'tls.version'],
  ssh: [source, destination, 'fengsui.ssh.client.software_version', 'fengsui.ssh.server.software_version'],
  smb: [source, destination, 'user.name|fengsui.smb.ntlmssp.user', 'fengsui.smb.filename|fengsui.smb.share'],
  mail: [source, 'email.from.address|fengsui.smtp.mail_from', 'email.to.address|fengsui.smtp.rcpt_to', 'email.subject'],
  database: [source, destination, 'fengsui.db.user|user.name', 'fengsui.db.name', 'fengsui.db.operation'],
  file: [source, destination, 'file.name|file.path', 'file.mime_type', 'file.size'],
  protocol: ['event.dataset', source, destination, port, 'user.name'],
  login: ['user.name', source, `host.name|${destination}|observer.hostname`, 'event.outcome|fengsui.login.result'],
  windows: [host, 'winlog.event_id', 'user.name', `process.executable|${source}`, 'process.command_line'],
  audit: [host, 'event.code', 'user.name', 'process.executable|process.name', 'event.outcome'],
  process: [host, 'user.name', 'process.executable|process.name', 'process.command_line'],
  account: [host, 'user.name', 'user.target.name', 'group.name'],
  web: [host, source, 'http.request.method', 'url.original', 'http.response.status_code'],
  firewall: ['event.dataset', source, destination, port, 'event.type|event.action'],
  device: ['event.dataset', 'rule.name', source, destination, 'event.type|event.action'],
  log: ['event.dataset', host, 'log.syslog.appname|process.name', source],
  mixed: ['event.dataset', source, destination, 'host.name', 'user.name'],
}
export type Kind = Exclude<keyof typeof columnsByKind, 'mixed'>

export const hasCategory = (e: Fields, category: string) => itemsOf(e['event.category']).includes(category)
const hasPrefix = (e: Fields, ...prefixes: string[]) =>
  Object.keys(e).some((name) => prefixes.some((prefix) => name.startsWith(prefix)))
const hasDataset = (e: Fields, ...datasets: string[]) => datasets.includes(e['event.dataset'] ?? '')
/** Reports whether an event was read from a log, rather than seen in traffic. */
export const isLog = (e: Fields) => !!(e['event.original'] || e['event.module'] || e['fengsui.sender'])
const isRequest = (e: Fields) => !!(e['url.original'] || e['url.full'] || e['url.path'] || e['http.request.method'])
const hasBothEnds = (e: Fields) => !!e[source] && !!e[destination]

/** The first test that an event passes gives its kind. The tests read fields, so they also hold for users' own packs. */
const kindTests: [Kind, (e: Fields) => boolean][] = [
  ['alert', (e) => hasDataset(e, 'alert') && !e['rule.name']],
  ['windows', (e) => !!e['winlog.event_id']],
  ['device', (e) => e['event.kind'] === 'alert'],
  ['audit', (e) => hasDataset(e, 'auditd')],
  ['flow', (e) => hasDataset(e, 'flow', 'netflow')],
  ['file', (e) => hasDataset(e, 'fileinfo')],
  ['login', (e) => isLog(e) && hasCategory(e, 'authentication')],
  ['database', (e) => hasPrefix(e, 'fengsui.db.')],
  ['dns', (e) => !!e['dns.question.name']],
  ['web', (e) => isLog(e) && isRequest(e)],
  ['http', isRequest],
  ['mail', (e) => hasPrefix(e, 'email.', 'fengsui.smtp.')],
  ['smb', (e) => hasPrefix(e, 'fengsui.smb.')],
  ['ssh', (e) => hasPrefix(e, 'fengsui.ssh.')],
  ['tls', (e) => hasDataset(e, 'tls', 'tlcp', 'quic')],
  ['protocol', (e) => !isLog(e) && hasBothEnds(e)],
  ['account', (e) => hasCategory(e, 'iam')],
  ['process', (e) => !!(e['process.command_line'] || (hasCategory(e, 'process') && e['process.executable']))],
  ['file', (e) => hasCategory(e, 'file') && hasPrefix(e, 'file.')],
  ['firewall', hasBothEnds],
]

export const kindOf = (e: Fields): Kind => kindTests.find(([, passes]) => passes(e))?.[0] ?? 'log'

/** A kind gives the table its columns if it has at least this share of the rows. */
const mainKindShare = 0.8

/** A column must be filled in this share of the rows to be worth the room that the summary loses. */
const minFilledShare = 0.3

/** Chooses the columns for some events by their kinds. A column that would be mostly empty is left out. */
export function chooseColumns(events: Fields[]): string[] {
  const kinds = events.map(kindOf)
  const distinctKinds = [...new Set(kinds)]
  const mainKind = distinctKinds.find((kind) => kinds.filter((k) => k === kind).length >= kinds.length * mainKindShare)
  const wanted = [...(distinctKinds.length > 1 ? ['event.dataset'] : []), ...columnsByKind[mainKind ?? 'mixed']]
  const minFilled = Math.max(1, events.length * minFilledShare)
  const isFilled = (name: string) => events.filter((e) => hasValue(e[name])).length >= minFilled
  return [...new Set(wanted.flatMap((choices) => choices.split('|').find(isFilled) ?? []))]
}
