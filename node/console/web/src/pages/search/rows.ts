import { stripSyslogHeader } from './syslog'
import type { Alert, Schemas } from '../../api/client'
import { i18n } from '../../words'
import { formatBytes, alertTitle } from '../../words/format'
import { translateServerText } from '../../words/server-text'
import { listedTimeOf } from '../../replayed'

/** Field values, by the names in docs/fields.md. */
export type Fields = Record<string, string>

/** One search result, from any store. */
export interface ResultRow {
  id: string
  fields: Fields
  summary: string
  /** 1 critical to 4 low; 0 when it has none. */
  level: number
}

const nonEmptyFields = (fields: Record<string, unknown>): Fields =>
  Object.fromEntries(Object.entries(fields).flatMap(([name, v]) => (v ? [[name, String(v)]] : [])))

/**
 * Converts an alert to a row. An alert from a replayed capture is listed under the time of the replay. Only such an
 * alert has the field `fengsui.time.claimed`, which holds the original time of its packet.
 */
function alertToRow(a: Alert): ResultRow {
  const fields = nonEmptyFields({
    '@timestamp': listedTimeOf(a),
    'fengsui.time.claimed': listedTimeOf(a) !== a.time && a.time,
    message: a.msg,
    'fengsui.site': a.origin,
    'rule.id': a.sid || a.rule,
    'rule.category': a.category,
    'source.ip': a.src_ip,
    'source.port': a.src_port,
    'destination.ip': a.dest_ip,
    'destination.port': a.dest_port,
    'fengsui.alert.attacker': a.attacker,
    'fengsui.alert.victim': a.victim,
    'fengsui.alert.outcome': a.outcome,
    'network.protocol': a.app_proto,
    'network.transport': a.proto.toLowerCase(),
    'event.original': a.line,
  })
  return { id: a.id, fields, summary: [alertTitle(a), a.asset].filter(Boolean).join(' · '), level: a.level }
}

/** Returns the one-line summary of an event, taken from the most informative field that the event has. */
function summaryOf(e: Fields): string {
  if (e['event.dataset'] === 'asset') return translateServerText(e.message) // the node wrote this message
  if (e['event.kind'] === 'alert' && e['rule.name']) return e['rule.name'] // a security device's alert
  if (e['url.original']) return [e['http.request.method'], e['url.original']].filter(Boolean).join(' ')
  const summary = ['dns.question.name', 'tls.client.server_name', 'file.name', 'message', 'event.original']
    .map((name) => e[name])
    .find((v) => v && v !== '-')
  if (summary) return summary === e.message || summary === e['event.original'] ? stripSyslogHeader(summary) : summary
  if (e['source.bytes'])
    return i18n.global.t('search.flow', {
      sent: formatBytes(Number(e['source.bytes'])),
      got: formatBytes(Number(e['destination.bytes'] ?? 0)),
    })
  return [e['file.mime_type'], e['file.size'] && formatBytes(Number(e['file.size']))].filter(Boolean).join(' · ')
}

function eventToRow(e: Fields, i: number): ResultRow {
  const severity = Number(e['event.severity']) // for events, a higher number is more severe
  return {
    id: e['event.sequence'] ? `${e['fengsui.node']}/${e['event.sequence']}` : String(i),
    fields: e,
    summary: summaryOf(e),
    level: severity ? 5 - severity : 0,
  }
}

export const toResultRows = (r: Schemas['QueryResult']): ResultRow[] => [
  ...r.rows.map(alertToRow),
  ...(r.events ?? []).map(eventToRow),
]

/** Replaces the encrypted values in a text, which have the form `<sealed_…>`, with dots. */
export const maskEncrypted = (text = '') => text.replace(/<sealed_[^>]*>/g, '••••••')
