import { computed, reactive } from 'vue'
import { useEnumParam, useParam } from '../../url-state'
import { i18n } from '../../words'

export const groupings = ['', 'rule', 'attacker', 'victim', 'asset'] as const
// The first sort of each list is its default.
const rowSorts = [
  'urgency',
  'time',
  'level',
  'count',
  'outcome',
  'title',
  'rule',
  'attacker',
  'victim',
  'asset',
  'site',
  'state',
] as const
// 'open' sorts buckets by the number of their groups that no analyst has taken or closed.
const bucketSorts = ['level', 'time', 'count', 'outcome', 'name', 'groups', 'open'] as const
const descendingByDefault = ['urgency', 'time', 'level', 'count', 'outcome', 'groups', 'open']
const chineseSortKeys = { title: 'title_zh', name: 'name_zh' } as const

/**
 * The layout of the alert list, which is stored in the URL.
 *
 * A row is normally a group of alerts. With a grouping (`by`), the rows are buckets: each holds the groups of one rule,
 * attacker, victim or asset. With `fold`, the groups that one network request raised share a row.
 */
export function useListLayout() {
  const by = useEnumParam('by', groupings)
  const sortParam = useParam('sort')
  const orderParam = useParam('order')
  const foldParam = useParam('fold', '1')
  const bucket = useParam('bucket')
  const showsBuckets = computed(() => !!by.value && !bucket.value)
  const sorts = computed(() => (showsBuckets.value ? bucketSorts : rowSorts))
  const sort = computed(() => sorts.value.find((s) => s === sortParam.value) ?? sorts.value[0])
  const defaultOrder = computed(() => (descendingByDefault.includes(sort.value) ? 'desc' : 'asc'))
  const order = computed(() => (['asc', 'desc'] as const).find((o) => o === orderParam.value) ?? defaultOrder.value)
  const fold = computed({ get: () => foldParam.value !== '0', set: (on) => (foldParam.value = on ? '1' : '0') })

  /** Returns the API's sort parameters. In Chinese, titles and names are sorted by their Chinese text. */
  function sorting() {
    const column = sort.value
    const usesChineseText = i18n.global.locale.value === 'zh' && (column === 'title' || column === 'name')
    return { sort: usesChineseText ? chineseSortKeys[column] : column, order: order.value }
  }
  /**
   * Opens a bucket, or returns to all buckets for ''. Buckets and groups have different columns, so the sort order is
   * reset.
   */
  function open(id: string) {
    bucket.value = id
    sortParam.value = orderParam.value = ''
  }
  return reactive({
    by,
    buckets: showsBuckets,
    sort,
    order,
    fold,
    sorting,
    open,
    query: () => ({ ...sorting(), ...(showsBuckets.value ? { by: by.value || undefined } : { fold: fold.value }) }),
    sortable: (column: string) => sorts.value.some((s) => s === column),
    sortBy(column: string) {
      const reverses = column === sort.value && order.value === defaultOrder.value
      const reversedOrder = defaultOrder.value === 'asc' ? 'desc' : 'asc'
      orderParam.value = reverses ? reversedOrder : ''
      sortParam.value = column === sorts.value[0] ? '' : column
    },
    /** Sorts by a column in its usual direction. */
    resetSort(column: string) {
      orderParam.value = ''
      sortParam.value = column === sorts.value[0] ? '' : column
    },
    groupBy(grouping: (typeof groupings)[number]) {
      by.value = grouping
      open('')
    },
  })
}
