import { client, unwrap } from '../../api/client'
import { formatCertainty, formatHostName, formatHostState, type Host, type HostState } from '../../compromised'
import { nameOf } from '../../tree'
import { i18n } from '../../words'
import { toBeijingTime } from '../../words/format'
import { localizedWording } from '../../words/wording'

export interface HostQuery {
  scope?: string
  certainty?: Host['certainty'][]
  state?: HostState[]
  still_isolated?: boolean
  kind?: string
  q?: string
}

/** Loads the hosts that pass a filter, with their facts. The node audits this as an export. */
export const loadHostsForExport = (query: HostQuery) =>
  unwrap(client.GET('/api/v1/compromised/export', { params: { query: { ...query, offset: 0, limit: 10_000 } } }))

export type ExportedHost = Awaited<ReturnType<typeof loadHostsForExport>>['hosts'][number]

// New columns go at the end, because spreadsheets refer to columns by position.
export const hostCells = {
  site: (h) => nameOf(h.site),
  host: formatHostName,
  address: (h) => h.address,
  unit: (h) => h.unit,
  verdict: (h) => formatCertainty(h.certainty),
  state: (h) => formatHostState(h.state),
  threat: (h) => h.threats.map((threat) => localizedWording(threat.name)).join(' · '),
  first: (h) => toBeijingTime(h.first_logged ?? h.first),
  last: (h) => toBeijingTime(h.last_logged ?? h.last),
  evidence: (h) => localizedWording(h.evidence),
  traces: (h) => localizedWording(h.traces),
  case: (h) => h.case,
} satisfies Record<string, (h: ExportedHost) => unknown>

export const formatHostHeading = (column: string) => i18n.global.t(`host_export.column.${column}`)

/** Returns a row of headings, followed by one row for each host. */
export const toHostRows = (hosts: ExportedHost[]) => [
  Object.keys(hostCells).map(formatHostHeading),
  ...hosts.map((h) => Object.values(hostCells).map((cell) => cell(h))),
]
