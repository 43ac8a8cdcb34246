import { hasCategory, isLog, kindOf } from './kinds'
import { stripSyslogHeader } from './syslog'
import { baseName, firstValue, formatValue, hasValue, itemsOf, type Fields } from './values'
import { i18n } from '../../words'
import { fieldLabel } from '../../words/event-fields'
import {
  loginSentence,
  logonVerbs,
  processSentence,
  remoteCallSentences,
  sentencesByKind,
  sessionSentences,
  summaryWords,
  trafficSentence,
  windowsSentence,
  windowsSentences,
  type Sentence,
} from '../../words/event-summaries'
import { rpcInterfaceNames } from '../../words/rpc-interfaces'
import { translateServerText } from '../../words/server-text'

const maxValueLength = 200
const maxListedFields = 4

const isChinese = () => i18n.global.locale.value === 'zh'
const localize = (sentence: Sentence) => sentence[isChinese() ? 0 : 1]
const word = (name?: keyof typeof summaryWords) => name && localize(summaryWords[name])

/** Formats the first of some fields that has a value, on one line of limited length. */
function show(e: Fields, ...names: string[]): string | undefined {
  const name = names.find((n) => hasValue(e[n]))
  if (!name) return undefined
  const text = formatValue(name, e[name]).replace(/\s+/g, ' ').trim()
  return text.length > maxValueLength ? `${text.slice(0, maxValueLength).replace(/[\ud800-\udbff]$/, '')}…` : text
}

/** Lists the first few of some fields with their labels. */
const listFields = (e: Fields, names: string[]) =>
  names
    .slice(0, maxListedFields)
    .map((name) => `${fieldLabel(name)} ${show(e, name)}`)
    .join(word('comma'))

const isStructured = (text: string) => /\{\s*\\?"[^"]*"\s*:|^\s*\[\s*[[{"]|<\?xml|<\/\w+>\s*$/.test(text)

/** Returns the text of a log line, unless that is JSON or XML. */
function plainMessage(e: Fields): string | undefined {
  const texts = ['message', 'msg', 'error.message', 'event.original'].map((name) => stripSyslogHeader(e[name] ?? ''))
  const message = texts.find((text) => hasValue(text) && !isStructured(text))
  return message && show({ message }, 'message')
}

function outcomeOf(e: Fields): 'success' | 'failure' | undefined {
  const loginResult = e['fengsui.login.result']
  if (loginResult) return loginResult === 'success' ? 'success' : 'failure'
  const outcome = firstValue(e, 'event.outcome', 'fengsui.db.outcome')
  return outcome === 'success' || outcome === 'failure' ? outcome : undefined
}

/** Returns what a firewall or another device did with a connection. */
function verdictOf(e: Fields): 'allowed' | 'denied' | undefined {
  const words = [...itemsOf(e['event.type']), e['event.action'] ?? '']
  if (words.some((w) => /^(denied|deny|drop|reject|block|blocked)$/i.test(w))) return 'denied'
  return words.some((w) => /^(allowed|allow|permit|accept|pass)$/i.test(w)) ? 'allowed' : undefined
}

function formatDestination(e: Fields): string | undefined {
  const address = show(e, 'destination.ip', 'destination.domain')
  const port = show(e, 'destination.port')
  if (!address || !port) return address
  return address.includes(':') ? `[${address}]:${port}` : `${address}:${port}`
}

function formatUrl(e: Fields): string | undefined {
  const url = show(e, 'url.full', 'url.original', 'url.path')
  return url?.startsWith('/') ? (show(e, 'url.domain') ?? formatDestination(e) ?? '') + url : url
}

/** Returns the name of a program without its folder. */
function programName(e: Fields, ...names: string[]): string | undefined {
  const name = baseName(firstValue(e, ...names) ?? '')
  return name && show({ name }, 'name')
}

/** The last parts of the fields that say most about a transaction of any protocol, the most telling first. */
const tellingFields = (
  'command command_data operation function method procedure msg_type dhcp_type pdu_type exchange_type request_type ' +
  'packet messages line filename file uri topics cname sname filter name hostname assigned_ip client_name cookie ' +
  'channel vars mode opcode type error_code status reply'
).split(' ')

function protocolDetails(e: Fields): string {
  const prefix = `fengsui.${(e['event.dataset'] ?? '').replace('-', '_')}.`
  const own = Object.keys(e).filter((name) => name.startsWith(prefix) && hasValue(e[name]))
  const telling = tellingFields.flatMap((last) => own.filter((name) => name.endsWith(`.${last}`)))
  return listFields(e, telling.length ? telling : own)
}

/** Returns the name of the first interface in a list of UUIDs, or else its UUID. */
function nameRpcInterface(uuids?: string): string | undefined {
  const [uuid] = itemsOf(uuids)
  return uuid && (rpcInterfaceNames.get(uuid) ?? show({ uuid }, 'uuid'))
}

const userFields = ['user.name', 'fengsui.db.user', 'fengsui.smb.ntlmssp.user', 'fengsui.krb5.cname']
const hostFields = ['host.name', 'host.hostname', 'winlog.computer_name', 'observer.hostname']
/** In a Windows event that came by syslog, `process.name` is the program that forwarded it. */
const programFields = (e: Fields) =>
  e['winlog.event_id']
    ? ['process.executable', 'winlog.event_data.SourceImage', 'winlog.event_data.ProcessName']
    : ['process.executable', 'process.name']
const isDownload = (e: Fields) => e['fengsui.file.direction'] === 'to_client'
const joinPresent = (parts: (string | undefined)[], separator?: string) => parts.filter(Boolean).join(separator)

/** The values that sentences name without a field. */
const roles: Record<string, (e: Fields) => string | undefined> = {
  // Domains would fill a narrow summary. The row's details have them.
  user: (e) => show(e, ...userFields)?.replace(/^NT AUTHORITY\\/i, ''),
  host: (e) => show(e, ...hostFields)?.replace(/^([\w-]+)\.[\w.-]*[a-z]$/i, '$1'),
  from: (e) => show(e, 'source.ip', 'source.domain'),
  to: formatDestination,
  url: formatUrl,
  protocol: (e) => show(e, 'network.protocol', 'network.transport'),
  protocolDetails,
  plainMessage,
  device: (e) => show(e, 'observer.hostname', 'observer.name', 'observer.product', 'event.dataset'),
  program: (e) => programName(e, ...programFields(e)),
  parent: (e) => programName(e, 'process.parent.executable', 'process.parent.name'),
  command: (e) => show(e, 'process.command_line', ...programFields(e)),
  outcome: (e) => word(outcomeOf(e)),
  failure: (e) => (outcomeOf(e) === 'failure' ? word('failure') : undefined),
  reason: (e) => (outcomeOf(e) === 'failure' ? show(e, 'fengsui.login.result', 'event.reason') : undefined),
  verdict: (e) => word(verdictOf(e)),
  change: (e) => word((['creation', 'deletion'] as const).find((t) => e['event.type']?.includes(t)) ?? 'change'),
  logIn: (e) => localize(logonVerbs.get(e['winlog.event_data.LogonType'] ?? '') ?? summaryWords.login),
  loginTarget: (e) => show(e, ...hostFields, 'destination.ip'),
  via: (e) => (e['event.dataset'] === 'sshd' ? 'SSH' : show(e, 'network.protocol', 'service.name')),
  dnsError: (e) => (e['dns.response_code'] === 'NOERROR' ? undefined : show(e, 'dns.response_code')),
  tlsVersion: (e) => e['tls.version'] && joinPresent([show(e, 'network.protocol'), show(e, 'tls.version')], ' '),
  smbPath: (e) => joinPresent([show(e, 'fengsui.smb.share'), show(e, 'fengsui.smb.filename')], '\\'),
  smbError: (e) => (e['fengsui.smb.status'] === 'STATUS_SUCCESS' ? undefined : show(e, 'fengsui.smb.status')),
  rpcInterface: (e) =>
    nameRpcInterface(firstValue(e, 'fengsui.dcerpc.interfaces.uuid', 'fengsui.smb.dcerpc.interfaces.uuid')),
  fileSender: (e) => show(e, isDownload(e) ? 'destination.ip' : 'source.ip'),
  fileReceiver: (e) => show(e, isDownload(e) ? 'source.ip' : 'destination.ip'),
  fileFacts: (e) => joinPresent([show(e, 'file.mime_type'), show(e, 'file.size')], word('comma')),
}

function resolvePlaceholder(e: Fields, placeholder: string): string | undefined {
  return placeholder
    .split('|')
    .map((name) => (roles[name] ? roles[name](e) : show(e, name.replace(/^data\./, 'winlog.event_data.'))))
    .find(Boolean)
}

/** Fills the placeholders of a text. It returns undefined if one of them has no value. */
function fillPlaceholders(e: Fields, text: string): string | undefined {
  // Splitting at a group puts the placeholders at the odd indexes.
  const parts = text.split(/\{(.*?)\}/).map((part, i) => (i % 2 ? resolvePlaceholder(e, part) : part))
  return parts.includes(undefined) ? undefined : parts.join('')
}

/** Fills a sentence. Only the sentence is parsed, so brackets and braces in an event's values stay text. */
function fillSentence(e: Fields, sentence: Sentence): string | undefined {
  const parts = localize(sentence)
    .split(/\[(.*?)\]/)
    .map((part, i) => fillPlaceholders(e, part) ?? (i % 2 ? '' : undefined))
  return parts.includes(undefined) ? undefined : parts.join('').trim()
}

function windowsSentencesFor(e: Fields): Sentence[] {
  const source = firstValue(e, 'winlog.provider_name', 'winlog.channel') ?? ''
  const tables = windowsSentences.filter((table) => table.source.test(source))
  const ownSentence = tables.map((table) => table.sentences.get(e['winlog.event_id']!)).find(Boolean)
  return ownSentence ? [ownSentence, windowsSentence] : [windowsSentence]
}

/** Returns the sentences that may describe an event, the best first. */
function sentencesFor(e: Fields): Sentence[] {
  const kind = kindOf(e)
  if (kind === 'windows') return windowsSentencesFor(e)
  if (e['fengsui.login.result']) return [loginSentence]
  // A line about authentication that has no outcome is a remark, such as "password will expire", and not a login.
  if (kind === 'login' && !outcomeOf(e)) return []
  const sentences = [...remoteCallSentences, ...(sentencesByKind[kind] ?? [])]
  if (kind === 'audit' && e['event.code'] === 'USER_LOGIN') sentences.unshift(loginSentence)
  if (kind === 'audit' && hasCategory(e, 'process')) sentences.unshift(processSentence)
  const sessionStep = ['start', 'end'].find((type) => itemsOf(e['event.type']).includes(type))
  if (sessionStep && hasCategory(e, 'session')) sentences.push(sessionSentences[sessionStep]!)
  if (!isLog(e)) sentences.push(trafficSentence)
  return sentences
}

/** The fields that say how a record was collected, rather than what happened. */
const bookkeepingFields =
  /^(_|@timestamp$|message$|(log|agent|ecs|fengsui)\.|event\.(original|dataset|module|kind|category|sequence|id|severity|ingested|created|rest)$)/

/** Describes an event that no sentence fits: by its text, or else by some of its fields. */
function describeUnknown(e: Fields): string {
  const message = plainMessage(e)
  if (message) return joinPresent([show(e, 'log.syslog.appname', 'process.name'), message], word('colon'))
  const names = Object.keys(e).filter((name) => !bookkeepingFields.test(name))
  const readable = names.filter((name) => hasValue(e[name]) && !isStructured(show(e, name)!))
  return listFields(e, readable) || localize(summaryWords.unreadable)
}

/** Returns one line that says what happened in an event, in the user's language. */
export function summarizeEvent(e: Fields): string {
  if (e['event.dataset'] === 'asset' && e.message) return translateServerText(e.message) // the node wrote this message
  for (const sentence of sentencesFor(e)) {
    const text = fillSentence(e, sentence)
    if (text) return text
  }
  return describeUnknown(e)
}
