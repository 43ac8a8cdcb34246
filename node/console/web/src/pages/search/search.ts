import { computed, proxyRefs, ref, shallowRef, watch } from 'vue'
import { addConditions, buildOneOfCondition, splitFilterAndPipes } from './query-syntax'
import { toResultRows } from './rows'
import { useListParam, useEnumParam, useParam, useScope } from '../../url-state'
import { client, Problem, unwrap, type Schemas } from '../../api/client'
import { serverTime } from '../../clock'
import { useAction, useLoad, type CallOptions } from '../../load'
import { siteOnly } from '../../scope'
import { siteOf } from '../../tree'

type Request = Schemas['QueryRequest']
type Result = Schemas['QueryResult']
export type SearchState = ReturnType<typeof useSearch>

export const stores = ['events', 'logs', 'alerts'] as const
export const timeRanges = ['15m', '1h', '24h', '7d', '30d']
export const timeoutSeconds = 10 // seconds that sites have for an answer
const pageSize = 100
const maxRows = 2000 // more rows need an export
/** The facets of each store. A facet lists the most frequent values of a field, and the user can filter by them. */
const facetFields = {
  events: ['event.dataset', 'source.ip', 'destination.ip', 'destination.port'],
  logs: ['event.dataset', 'source.ip', 'event.action'],
  alerts: ['event.severity', 'rule.category', 'source.ip', 'destination.ip'],
}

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

/** The query in the URL, and its results as they arrive: rows first, then the histogram, then the facets. */
export function useSearch() {
  const { scope, site } = useScope()
  const text = useParam('q')
  const store = useEnumParam('in', stores)
  const span = useParam('span', '1h')
  const from = useParam('from')
  const to = useParam('to')
  const facetFilters = useListParam('only') // field=value

  /** Returns the values that are selected in the facet of a field. */
  const chosen = (field: string) =>
    facetFilters.value.filter((x) => x.startsWith(`${field}=`)).map((x) => x.slice(field.length + 1))
  /** Replaces the selected values in the facet of a field. */
  function choose(field: string, values: string[]) {
    const otherFilters = facetFilters.value.filter((x) => !x.startsWith(`${field}=`))
    facetFilters.value = [...otherFilters, ...values.map((v) => `${field}=${v}`)]
  }
  /** The fields that have a facet in the current store. */
  const fields = computed(() => facetFields[store.value])
  /** Returns the query text with the facet filters added, except the filter of `field`. */
  function exprWithout(field?: string) {
    const filteredFields = fields.value.filter((f) => f !== field && chosen(f).length)
    const conditions = filteredFields.map((f) => buildOneOfCondition(f, chosen(f)))
    return addConditions(text.value, conditions)
  }
  const expr = computed(() => exprWithout())
  /** Whether the query has processing stages after a "|". Such a query is computed by a single site. */
  const hasPipes = computed(() => splitFilterAndPipes(text.value)[1] !== '')

  const lastRequest = shallowRef<Request>()
  const pages = shallowRef<Result[]>([])
  const histogram = shallowRef<{ step: number; bars: { at: number; n: number }[] }>()
  const facets = ref<Record<string, Schemas['ValueCount'][]>>({})

  /** Narrows the scope to one site for a query with pipes. A final "!" excludes the sites below. */
  function queryScope() {
    if (!scope.value) return hasPipes.value ? 'site' : 'subtree'
    return hasPipes.value && !scope.value.endsWith('!') ? siteOnly(scope.value) : scope.value
  }

  async function runSearch(o: CallOptions) {
    const until = Date.parse(to.value) || serverTime()
    const since = Date.parse(from.value) || until - parseSpanMs(span.value)
    const body = {
      expr: expr.value,
      store: store.value,
      scope: queryScope(),
      since: new Date(since).toISOString(),
      until: new Date(until).toISOString(),
      deadline_ns: timeoutSeconds * 1e9,
    }
    if (body.store !== lastRequest.value?.store) facets.value = {}
    lastRequest.value = body
    pages.value = []
    histogram.value = undefined
    pages.value = [await runQuery({ ...body, limit: pageSize }, o)]
    if (hasPipes.value) return

    const step = stepOf(until - since)
    const histogramResult = await runQuery({ ...body, step_ns: step * 1e6 }, o)
    const counts = new Map(histogramResult.steps?.map((s) => [Date.parse(s.at), s.count]))
    const firstBarStart = since - (since % step)
    const barCount = Math.ceil((until - firstBarStart) / step)
    const times = Array.from({ length: barCount }, (_, i) => firstBarStart + i * step)
    histogram.value = { step, bars: times.map((at) => ({ at, n: counts.get(at) ?? 0 })) }

    // A facet is counted without its own filter, so that it still offers its other values.
    for (const field of fields.value) {
      const response = await runQuery({ ...body, expr: exprWithout(field), top: field, limit: 15 }, o)
      facets.value[field] = (response.top ?? []).filter((v) => v.value)
    }
  }
  const load = useLoad(runSearch, {
    watch: () => [expr.value, store.value, span.value, from.value, to.value, scope.value],
  })

  const result = computed(() => pages.value[0])
  const rows = computed(() => pages.value.flatMap(toResultRows))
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
  // Callers know the facet filters as `ticked`.
  const urlState = { text, store, span, from, to, scope, ticked: facetFilters, chosen, choose }
  return proxyRefs({
    ...load,
    ...urlState,
    error,
    expr,
    hasPipes,
    fields,
    lastRequest,
    result,
    rows,
    missing,
    histogram,
    facets,
    next,
    loadMore,
    follow,
  })
}
