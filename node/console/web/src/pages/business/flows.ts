import type { Schemas } from '../../api/client'

type Use = Schemas['BusinessUse']

/** A reader or a resource. `use` is one of its uses, and is absent when this entry represents `count` others. */
export interface FlowEndpoint {
  use?: Use
  count: number
  rows: number
  alerts: number
}
export interface Flow {
  from: number
  to: number
  rows: number
  alerts: number
}

/** Builds one side of the diagram: entries with alerts first, then by row count. The last entry combines all that do not fit. */
function buildSide(uses: Use[], keyOf: (u: Use) => string, maxEntries: number) {
  const all = new Map<string, FlowEndpoint>()
  for (const use of uses) {
    const { rows = 0, alerts = 0 } = all.get(keyOf(use)) ?? {}
    all.set(keyOf(use), { use, count: 1, rows: rows + use.rows, alerts: alerts + use.alerts })
  }
  const ends = [...all.values()].sort((a, b) => Math.sign(b.alerts) - Math.sign(a.alerts) || b.rows - a.rows)
  const indexByKey = new Map(ends.map((end, i) => [keyOf(end.use!), Math.min(i, maxEntries - 1)]))
  if (ends.length > maxEntries)
    ends.push(
      ends
        .splice(maxEntries - 1)
        .reduce((a, b) => ({ count: a.count + 1, rows: a.rows + b.rows, alerts: a.alerts + b.alerts })),
    )
  return { ends, placeOf: (u: Use) => indexByKey.get(keyOf(u))! }
}

/** Builds the flows from readers to resources, limited to a readable number. Every row is in exactly one flow. Flows with alerts are drawn last. */
export function buildFlows(all: Use[], maxEntries: number) {
  const uses = all.filter((u) => u.reads || u.alerts)
  // The prefixes keep a role apart from an account of the same name, and a table apart from another resource.
  const readers = buildSide(uses, (u) => u.account || `\n${u.role}`, maxEntries)
  const resources = buildSide(uses, (u) => `${!u.table}${u.resource}`, maxEntries)
  const flows = new Map<number, Flow>()
  for (const u of uses) {
    const [from, to] = [readers.placeOf(u), resources.placeOf(u)]
    const { rows = 0, alerts = 0 } = flows.get(from * maxEntries + to) ?? {}
    flows.set(from * maxEntries + to, { from, to, rows: rows + u.rows, alerts: alerts + u.alerts })
  }
  return {
    readers: readers.ends,
    resources: resources.ends,
    flows: [...flows.values()].sort((a, b) => a.alerts - b.alerts),
  }
}
