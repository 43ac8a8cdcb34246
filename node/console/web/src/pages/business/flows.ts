import type { Schemas } from '../../api/client'

// Builds the data for a diagram of the data access in a business system: readers on one side, resources on the other.

/** The activity of one account or role on one resource. `rows` counts the data rows that were read. */
type Use = Schemas['BusinessUse']

/**
 * A reader or a resource. `use` is any one of its uses, and supplies its name. The entry that combines all that do not
 * fit has no `use`, and its `count` says how many it combines.
 */
export interface FlowEndpoint {
  use?: Use
  count: number
  rows: number
  alerts: number
}
/** A line of the diagram. `from` is an index into the readers, and `to` is an index into the resources. */
export interface Flow {
  from: number
  to: number
  rows: number
  alerts: number
}

/**
 * Builds one side of the diagram: entries with alerts first, then by row count. The last entry combines all that do not
 * fit.
 */
function buildSide(uses: Use[], keyOf: (u: Use) => string, maxEntries: number) {
  const all = new Map<string, FlowEndpoint>()
  for (const use of uses) {
    const { rows = 0, alerts = 0 } = all.get(keyOf(use)) ?? {}
    all.set(keyOf(use), { use, count: 1, rows: rows + use.rows, alerts: alerts + use.alerts })
  }
  const hasAlerts = (entry: FlowEndpoint) => Number(entry.alerts > 0)
  const entries = [...all.values()].sort((a, b) => hasAlerts(b) - hasAlerts(a) || b.rows - a.rows)
  const lastIndex = maxEntries - 1
  const indexByKey = new Map(entries.map((entry, i) => [keyOf(entry.use!), Math.min(i, lastIndex)]))
  if (entries.length > maxEntries) {
    const overflow = entries.splice(lastIndex)
    entries.push(
      overflow.reduce((a, b) => ({ count: a.count + 1, rows: a.rows + b.rows, alerts: a.alerts + b.alerts })),
    )
  }
  return { entries, indexOf: (u: Use) => indexByKey.get(keyOf(u))! }
}

/**
 * Builds the flows from readers to resources, with at most `maxEntries` on each side. Every data row is counted in
 * exactly one flow. Flows with alerts come last, so that they are drawn on top.
 */
export function buildFlows(all: Use[], maxEntries: number) {
  const uses = all.filter((u) => u.reads || u.alerts)
  // The newline keeps a role apart from an account of the same name.
  const readers = buildSide(uses, (u) => u.account || `\n${u.role}`, maxEntries)
  // The prefix "true" or "false" keeps a table apart from another resource of the same name.
  const resources = buildSide(uses, (u) => `${!u.table}${u.resource}`, maxEntries)
  const flows = new Map<number, Flow>()
  for (const u of uses) {
    const [from, to] = [readers.indexOf(u), resources.indexOf(u)]
    const pairKey = from * maxEntries + to
    const { rows = 0, alerts = 0 } = flows.get(pairKey) ?? {}
    flows.set(pairKey, { from, to, rows: rows + u.rows, alerts: alerts + u.alerts })
  }
  return {
    readers: readers.entries,
    resources: resources.entries,
    flows: [...flows.values()].sort((a, b) => a.alerts - b.alerts),
  }
}
