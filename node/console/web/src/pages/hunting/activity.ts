import type { Chart } from './charts'
import type { Schemas } from '../../api/client'

type Warning = Schemas['QueryWarning']

/** A log names its host in one of these. */
const hostFields = ['host.name', 'observer.hostname']

const escapeRegExp = (text: string) => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')
const matches = (field: string, pattern: string) => `${field}:~${JSON.stringify(`(?i)${pattern}`)}`

/** Builds the filter for the logs of a host or an account, whatever the case of its name and with any domain. */
export function buildActivityFilter(subject: 'host' | 'account', name: string): string {
  const pattern = escapeRegExp(name)
  const conditions =
    subject === 'host'
      ? hostFields.map((field) => matches(field, `^${pattern}(\\.|$)`))
      : [matches('user.name', `(^|\\\\)${pattern}(@|$)`)]
  // The word lets the store skip blocks, which a regular expression cannot.
  return `i(${JSON.stringify(name)}) (${conditions.join(' or ')})`
}

/** Drops the warning that the logs lack a field for the host, as long as they have the other one. */
export function dropHostFieldWarning(warnings: Warning[]): Warning[] {
  const missing = warnings.filter((w) => w.code === 'unknown_field' && hostFields.includes(w.term))
  return missing.length === hostFields.length ? warnings : warnings.filter((w) => !missing.includes(w))
}

/** Lists the charts of the page for a host or an account. Each `id` is also the key of its title. */
export function listActivityCharts(subject: 'host' | 'account', name: string): { id: string; chart: Chart }[] {
  const own = buildActivityFilter(subject, name)
  const logins = `${own} event.category:authentication`
  const bars = (expr: string, field: string, rare = false): Chart => ({ kind: 'bar', store: 'logs', expr, field, rare })
  const alerts = `rule.metadata.fengsui_${subject}:i(${JSON.stringify(name)})`
  return [
    { id: 'records', chart: { kind: 'time', store: 'logs', expr: own } },
    { id: 'rare_programs', chart: bars(own, 'process.executable', true) },
    subject === 'host'
      ? { id: 'accounts', chart: bars(own, 'user.name') }
      : { id: 'hosts', chart: bars(own, 'host.name') },
    { id: 'alerts', chart: { ...bars(alerts, 'message'), store: 'alerts' } },
    { id: 'login_sources', chart: bars(`${logins} event.outcome:=success`, 'source.ip') },
    { id: 'failed_sources', chart: bars(`${logins} event.outcome:=failure`, 'source.ip') },
  ]
}
