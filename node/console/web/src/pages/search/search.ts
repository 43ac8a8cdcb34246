import { computed, proxyRefs, ref, shallowRef, watch } from 'vue'
import { addConditions, buildStoredValueCondition, splitFilterAndPipes } from './query-syntax'
import { sortOldLogs, toResultRows, type ResultRow } from './rows'
import { hasValue } from './values'
import { useListParam, useEnumParam, useParam, useScope } from '../../url-state'
import { client, Problem, unwrap, type Schemas } from '../../api/client'
import { serverTime } from '../../clock'
import { parseTimeMs } from '../../typed-time'
import { useAction, useLoad, type CallOptions } from '../../load'
import { siteOnly } from '../../scope'
import { siteOf } from '../../tree'
import { standardFieldNames } from '../../words/event-fields'

type Request = Schemas['QueryRequest']
type Result = Schemas['QueryResult']
export type SearchState = ReturnType<typeof useSearch>

export const stores = ['events', 'logs', 'alerts'] as const
/** What the page can search. The first is the default. */
export const storeChoices = ['all', ...stores] as const
export const timeRanges = ['15m', '1h', '24h', '7d', '30d']
export const timeoutSeconds = 10 // seconds that sites have for an answer
const pageSize = 100
export const maxComputedRows = 1000 // statistics have no next page
const maxRows = 2000 // more rows need an export

/** Converts 15m, 24h or 7d to milliseconds. Any other text is an hour. */
export function parseSpanMs(span: string): number {
  const [, n = '1', unit = 'h'] = /^([1-9]\d{0,6})([mhd])$/.exec(span) ?? []
  return Number(n) * { m: 60_000, h: 3_600_000, d: 86_400_000 }[unit]!
}

/** Returns a round bar width, in milliseconds, that divides a time span into at most 100 histogram bars. */
function stepOf(lengthMs: number) {
  const barsMax = 100
  const dayMs = 86_400_000
  const roundStepsMs = [1, 5, 10, 30, 60, 300, 900, 3600, 10_800, 43_200].map((seconds) => seconds * 1000)
  return roundStepsMs.find((step) => lengthMs <= step * barsMax) ?? dayMs * Math.ceil(lengthMs / (dayMs * barsMax))
}

/**
 * Runs a query, and retries while the node is busy. The node runs only two queries per user at a time, and needs a
 * moment to notice that one was cancelled.
 */
export async function runQuery(body: Request, o?: CallOptions, tries = 10): Promise<Result> {
  try {
    return await unwrap(client.POST('/api/v1/query', { ...o, body }))
  } catch (e) {
    if (!(e instanceof Problem) || e.code !== 'busy' || !tries) throw e
    await new Promise((resolve) => setTimeout(resolve, 300))
    return runQuery(body, o, tries - 1)
  }
}

/**
 * The values that are ticked in the field list. The URL holds each as `only=field=value`, with any "=" in the field's
 * name escaped.
 */
function useTickedValues() {
  const ticked = useListParam('only')
  const filters = computed(() =>
    ticked.value.flatMap((text) => {
      const [, field, value = ''] = /^([^=]+)=(.*)$/s.exec(text) ?? []
      return field ? [{ field: field.replaceAll('%3D', '='), value }] : []
    }),
  )
  /** Returns the ticked values of a field. */
  const chosen = (field: string) => filters.value.filter((f) => f.field === field).map((f) => f.value)
  /** Replaces the ticked values of a field. */
  function choose(field: string, values: string[]) {
    const kept = [...filters.value.filter((f) => f.field !== field), ...values.map((value) => ({ field, value }))]
    ticked.value = kept.map((f) => `${f.field.replaceAll('=', '%3D')}=${f.value}`)
  }
  /** Returns the conditions for the ticked values of all fields but one. */
  function conditionsWithout(omittedField?: string) {
    const fields = [...new Set(filters.value.map((f) => f.field))].filter((field) => field !== omittedField)
    return fields.map((field) => buildStoredValueCondition(field, chosen(field)))
  }
  return { ticked, filters, chosen, choose, conditionsWithout }
}

/** Counts the matches of a request in bars of equal width, including the empty ones. */
async function loadHistogram(body: Request, o: CallOptions) {
  const since = Date.parse(body.since!)
  const until = Date.parse(body.until!)
  const step = stepOf(until - since)
  const result = await runQuery({ ...body, step_ns: step * 1e6 }, o)
  const counts = new Map(result.steps?.map((s) => [Date.parse(s.at), s.count]))
  const firstBarStart = since - (since % step)
  const barCount = Math.ceil((until - firstBarStart) / step)
  const times = Array.from({ length: barCount }, (_, i) => firstBarStart + i * step)
  return { step, bars: times.map((at) => ({ at, n: counts.get(at) ?? 0 })) }
}

/** Returns the names of the fields that have a value in some rows, without the engine's own. */
function fieldNamesOf(rows: ResultRow[]): string[] {
  const names = rows.flatMap((row) => Object.keys(row.fields).filter((name) => hasValue(row.fields[name])))
  return [...new Set(names)].filter((name) => !name.startsWith('_') && name !== '@timestamp')
}

/** The query in the URL, and its results as they arrive: rows first, then the histogram and the values of fields. */
export function useSearch() {
  const { scope, site, codes } = useScope()
  const text = useParam('q')
  const store = useEnumParam('in', storeChoices)
  const span = useParam('span', '1h')
  const from = useParam('from')
  const to = useParam('to')
  const { conditionsWithout, ...tickedValues } = useTickedValues()

  /** The query text together with the ticked values. */
  const expr = computed(() => addConditions(text.value, conditionsWithout()))
  /** Whether the query has processing stages after a "|". */
  const hasPipes = computed(() => splitFilterAndPipes(text.value)[1] !== '')
  const coversSeveralSites = computed(() => codes.value.length > 1)
  /** The scope as the API wants it. A site without children is asked alone, so that every pipe works there. */
  const requestScope = computed(() => {
    const asksAlone = hasPipes.value && codes.value.length === 1
    return asksAlone ? siteOnly(codes.value[0]) : scope.value || 'subtree'
  })
  /** The search as charts and rules take it over. `span` applies unless `from` is set. */
  const query = computed(() => ({
    expr: expr.value,
    store: store.value,
    span: span.value,
    from: from.value,
    to: to.value,
    scope: requestScope.value,
  }))

  const lastRequest = shallowRef<Request>()
  const pages = shallowRef<Result[]>([])
  const histogram = shallowRef<Awaited<ReturnType<typeof loadHistogram>>>()

  async function runSearch(o: CallOptions) {
    const until = parseTimeMs(to.value) || serverTime()
    const since = parseTimeMs(from.value) || until - parseSpanMs(span.value)
    const body = {
      expr: expr.value,
      store: store.value,
      scope: requestScope.value,
      since: new Date(since).toISOString(),
      until: new Date(until).toISOString(),
      deadline_ns: timeoutSeconds * 1e9,
    }
    lastRequest.value = body
    pages.value = []
    histogram.value = undefined
    pages.value = [await runQuery({ ...body, limit: hasPipes.value ? maxComputedRows : pageSize }, o)]
    if (!hasPipes.value) histogram.value = await loadHistogram(body, o)
  }
  const load = useLoad(runSearch, { watch: () => query.value })

  let lastCount: Promise<unknown> = Promise.resolve()
  /**
   * Counts the most or least frequent values of a field among the matches. The field's own ticks are left out, so that
   * it still offers its other values. Counts run one after another, because the node runs only two queries per user.
   */
  function countValues(field: string, options: { rare: boolean; limit: number }, o: CallOptions): Promise<Result> {
    const [filter] = splitFilterAndPipes(text.value)
    const body = {
      ...lastRequest.value,
      expr: addConditions(filter, conditionsWithout(field)),
      top: field,
      rare: options.rare || undefined,
      limit: options.limit,
    }
    const count = lastCount.then(() => runQuery(body, o))
    lastCount = count.catch(() => undefined) // the caller handles the error
    return count
  }

  const result = computed(() => pages.value[0])
  const rows = computed((): ResultRow[] => {
    const searchedStore = stores.find((name) => name === lastRequest.value?.store)
    const loaded = pages.value.flatMap(toResultRows).map((row) => ({ ...row, store: row.store ?? searchedStore }))
    return hasPipes.value ? loaded : sortOldLogs(loaded)
  })
  /** The fields that the rows have. */
  const fields = computed(() => fieldNamesOf(rows.value))
  /** The fields that the rows have, followed by all other standard fields. */
  const fieldNames = computed(() => [...new Set([...fields.value, ...standardFieldNames()])])
  /** The sites that did not answer in full, each listed once. */
  const missing = computed(() => {
    const incompleteAnswers = pages.value.flatMap((p) => p.sites).filter((s) => s.status !== 'answered')
    const lastAnswerBySite = new Map(incompleteAnswers.map((s) => [s.site, s]))
    return [...lastAnswerBySite.values()]
  })
  /** The cursor of the next page, if one may be loaded. */
  const next = computed(() => (rows.value.length < maxRows ? pages.value.at(-1)?.next : undefined))
  const paging = useAction()
  const loadMore = () =>
    paging.run(async () => {
      const body = lastRequest.value!
      const nextPage = await runQuery({ ...body, limit: pageSize, after: next.value })
      if (body === lastRequest.value) pages.value = [...pages.value, nextPage]
    })

  /** Whether to repeat the search when an offline site is back. */
  const follow = ref(true)
  // A site can be online shortly before it accepts queries. The check therefore runs on every update of the tree,
  // which replaces `site`. A `foreign` site is a third-party platform, and is ignored.
  watch(site, () => {
    const isBackOnline = (s: Schemas['SiteAnswer']) =>
      s.status === 'offline' && siteOf(s.site)?.link === 'online' && !siteOf(s.site)?.foreign
    if (follow.value && missing.value.some(isBackOnline)) void load.refresh()
  })

  const error = computed(() => load.error.value || paging.error.value)
  const urlState = { text, store, span, from, to, scope, ...tickedValues }
  return proxyRefs({
    ...load,
    ...urlState,
    error,
    expr,
    query,
    hasPipes,
    coversSeveralSites,
    fields,
    fieldNames,
    lastRequest,
    result,
    rows,
    missing,
    histogram,
    countValues,
    next,
    loadMore,
    follow,
  })
}
