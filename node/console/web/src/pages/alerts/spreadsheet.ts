import { formatOutcome, formatTriageState, groupTitle, type Group } from './group'
import { nameOf } from '../../tree'
import { i18n } from '../../words'
import { toBeijingTime } from '../../words/format'
import { entityOf } from '../../words/node'

/** Returns the host whose log raised the group. Older groups name it only in their subject. */
const findLoggingHost = (g: Group) => g.host || /(?:^|, )host(?:\.name)?:([^,]+)/.exec(g.entity ?? '')?.[1]

// New columns go at the end, because spreadsheets refer to columns by position.
const cells: Record<string, (g: Group) => unknown> = {
  time: (g) => toBeijingTime(g.last),
  level: (g) => i18n.global.t(`severity.${g.level}`),
  what: groupTitle,
  source: (g) => g.source,
  target: (g) => g.target,
  asset: (g) => g.asset || findLoggingHost(g),
  site: (g) => nameOf(g.origin),
  state: formatTriageState,
  count: (g) => g.count,
  attacker: (g) => g.attacker,
  victim: (g) => g.victim,
  outcome: formatOutcome,
  rule: (g) => g.rule,
  source_port: (g) => g.source_port,
  port: (g) => g.port,
  id: (g) => g.id,
  host: findLoggingHost,
  account: (g) => g.account,
  entity: (g) => entityOf(g.entity),
}

/** Returns a row of headings, followed by one row for each group of related alerts. */
export const toSpreadsheetRows = (groups: Group[]) => [
  Object.keys(cells).map((column) => i18n.global.t(`alerts.column.${column}`)),
  ...groups.map((g) => Object.values(cells).map((cell) => cell(g))),
]
