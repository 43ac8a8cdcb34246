import { computed, type Ref } from 'vue'
import type { Group } from './group'
import { useListParam } from '../../url-state'

/** The columns that the user can show or hide. `road` is the alert's delivery up the tree of sites. */
export const optionalColumns = ['attacker', 'victim', 'outcome', 'asset', 'site', 'state', 'count', 'rule', 'road']

/** The grid track of each column. The title takes the remaining width. */
export const columnTracks: Record<string, string> = {
  time: '78px',
  level: '56px',
  what: 'minmax(200px, 1fr)',
  attacker: 'minmax(60px, max(116px, 10%))',
  victim: 'minmax(60px, max(156px, 12%))',
  outcome: 'minmax(40px, 66px)',
  asset: 'minmax(40px, 12%)',
  site: 'minmax(40px, max(60px, 6%))',
  state: 'minmax(40px, 72px)',
  count: '44px',
  rule: 'minmax(40px, 72px)',
  road: '84px',
}

/** Reports whether a column is shown by default: not when it is empty or equal in every row. The asset is shown under its address. */
function isShownByDefault(column: string, rows: Group[]): boolean {
  const hasValue: Record<string, (g: Group) => unknown> = {
    attacker: (g) => g.attacker || g.source,
    victim: (g) => g.victim || g.target || g.entity || g.asset,
    outcome: (g) => g.outcome,
    site: (g) => g.origin !== rows[0]!.origin,
    count: (g) => g.count > 1,
    state: () => true, // it shows the result of every action
  }
  return column in hasValue && rows.some(hasValue[column]!)
}

/** The columns of the wide table. The user's choices are stored in the URL. */
export function useColumns(rows: Ref<Group[]>) {
  const [hidden, shown] = [useListParam('hide'), useListParam('show')]
  const visibleColumns = computed(() =>
    optionalColumns.filter(
      (c) => !hidden.value.includes(c) && (shown.value.includes(c) || isShownByDefault(c, rows.value)),
    ),
  )
  return computed({
    get: () => visibleColumns.value,
    set(wanted: string[]) {
      const changed = optionalColumns.filter((c) => wanted.includes(c) !== visibleColumns.value.includes(c))
      hidden.value = optionalColumns.filter((c) =>
        changed.includes(c) ? !wanted.includes(c) : hidden.value.includes(c),
      )
      shown.value = optionalColumns.filter((c) => (changed.includes(c) ? wanted.includes(c) : shown.value.includes(c)))
    },
  })
}
