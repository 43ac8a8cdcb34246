import { computed, type Ref } from 'vue'
import type { Group } from './group'
import { useListParam } from '../../url-state'

/** The columns that the user can show or hide. `road` is the alert's delivery up the tree of sites. */
export const optionalColumns = ['attacker', 'victim', 'outcome', 'asset', 'site', 'state', 'count', 'rule', 'road']

/** The CSS grid track of each column. The title (`what`) takes the remaining width. */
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

/**
 * Reports whether a column is shown by default, which requires that some row has a value worth showing in it. Columns
 * without a test here are hidden by default. The asset, for example, already appears under its address.
 */
function isShownByDefault(column: string, rows: Group[]): boolean {
  const isWorthShowing: Record<string, (g: Group) => unknown> = {
    attacker: (g) => g.attacker || g.source,
    victim: (g) => g.victim || g.target || g.entity || g.asset,
    outcome: (g) => g.outcome,
    site: (g) => g.origin !== rows[0]!.origin,
    count: (g) => g.count > 1,
    state: () => true, // it shows the result of every action
  }
  return column in isWorthShowing && rows.some(isWorthShowing[column]!)
}

/**
 * Returns the visible optional columns, as a writable list. The URL stores only the user's explicit choices, in `hide`
 * and `show`. The other columns follow the default.
 */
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
      // A column that the user has just toggled gets an explicit choice. The others keep their state.
      const changed = optionalColumns.filter((c) => wanted.includes(c) !== visibleColumns.value.includes(c))
      hidden.value = optionalColumns.filter((c) =>
        changed.includes(c) ? !wanted.includes(c) : hidden.value.includes(c),
      )
      shown.value = optionalColumns.filter((c) => (changed.includes(c) ? wanted.includes(c) : shown.value.includes(c)))
    },
  })
}
