import { computed, onScopeDispose, reactive, ref, shallowReactive, shallowRef, watch, type Ref } from 'vue'
import { useAlertFilter } from './filter'
import type { Group } from './group'
import { useListLayout } from './list-layout'
import { client, unwrap, type Schemas } from '../../api/client'
import { subscribeToAlerts } from '../../live'
import { useAction, useLoad } from '../../load'
import { session } from '../../session'

/** A row of the list while it is grouped by rule, attacker, victim or asset. It summarizes several alert groups. */
export type Bucket = Schemas['TriageBucket']
export type Folding = ReturnType<typeof useLoadedPages>['folding']
type Page = Pick<Schemas['TriageListing'], 'groups' | 'folded' | 'buckets'>

const firstPageSize = 200
const maxPageSize = 5000
/** The poll shows the decisions of other users. New alerts trigger a refresh of their own. */
const pollIntervalMs = 3000

const groupsOf = (page: Page) => page.groups.flatMap((g) => [g, ...(page.folded?.[g.id] ?? [])])

/**
 * Holds the loaded pages of the alert list. Several alert groups can come from the same captured request. The first of
 * them is the lead, and the others are folded under it. Folded groups are rows only while their lead is unfolded.
 */
export function useLoadedPages() {
  const topLevelIds = shallowRef<string[]>([])
  const buckets = shallowRef<Bucket[]>([])
  const unfolded = shallowReactive(new Set<string>())
  // These maps are not reactive, because they may hold 100 000 entries. `revision` counts their changes instead.
  const groups = new Map<string, Group>()
  const foldedIdsByLead = new Map<string, string[]>()
  const leadIdByFoldedId = new Map<string, string>()
  const revision = ref(0)
  /** Reports whether a page was ever loaded. It reads `revision`, so Vue reruns its callers when the maps change. */
  const trackMaps = () => revision.value > 0

  const groupOf = (id: string) => (trackMaps() ? groups.get(id) : undefined)
  const ids = computed(() =>
    unfolded.size
      ? topLevelIds.value.flatMap((id) => (unfolded.has(id) ? [id, ...(foldedIdsByLead.get(id) ?? [])] : id))
      : topLevelIds.value,
  )
  const indexById = computed(() => new Map(ids.value.map((id, i) => [id, i])))
  const rows = computed(() => (trackMaps() ? ids.value.map((id) => groups.get(id)!) : []))
  function foldedUnder(leadId: string) {
    if (!trackMaps()) return []
    const foldedIds = foldedIdsByLead.get(leadId) ?? []
    return foldedIds.map((id) => groups.get(id)!)
  }
  const leadOf = (id: string) => leadIdByFoldedId.get(id) ?? id

  /**
   * Stores the groups of one request, and returns the ID of their lead. Groups that an earlier page contained are
   * skipped, so the lead is the first new group. It returns undefined if no group is new.
   */
  function storeFold(requestGroups: Group[]) {
    const [lead, ...folded] = requestGroups.filter((g) => !groups.has(g.id))
    if (!lead) return undefined
    for (const g of [lead, ...folded]) groups.set(g.id, g)
    const foldedIds = folded.map((g) => g.id)
    for (const id of foldedIds) leadIdByFoldedId.set(id, lead.id)
    if (foldedIds.length) foldedIdsByLead.set(lead.id, foldedIds)
    return lead.id
  }

  return {
    rows,
    buckets,
    groupOf,
    indexOf: (id: string) => indexById.value.get(id) ?? -1,
    /** How many rows unfolding has added. */
    added: computed(() => ids.value.length - topLevelIds.value.length),
    clear() {
      for (const map of [groups, foldedIdsByLead, leadIdByFoldedId]) map.clear()
      topLevelIds.value = []
      buckets.value = []
    },
    append(page: Page) {
      const newLeadIds = page.groups.flatMap((g) => storeFold([g, ...(page.folded?.[g.id] ?? [])]) ?? [])
      const knownBucketIds = new Set(buckets.value.map((b) => b.id))
      topLevelIds.value = topLevelIds.value.concat(newLeadIds)
      buckets.value = buckets.value.concat(page.buckets?.filter((b) => !knownBucketIds.has(b.id)) ?? [])
      revision.value++
    },
    update(current: Group[]) {
      for (const g of current) if (groups.has(g.id)) groups.set(g.id, g)
      revision.value++
    },
    folding: reactive({
      unfolded,
      foldedUnder,
      leadOf,
      /** Reports whether a group is folded under a lead. */
      isNested: (id: string) => leadIdByFoldedId.has(id),
      toggle(id: string) {
        if (unfolded.has(id)) unfolded.delete(id)
        else if (foldedIdsByLead.has(id)) unfolded.add(id)
      },
      reveal(id: string) {
        if (leadIdByFoldedId.has(id)) unfolded.add(leadOf(id))
      },
      /** Returns the groups that an action on some rows affects: a lead includes all groups folded under it. */
      withFoldedGroups(list: Group[]) {
        const withDuplicates = list.flatMap((g) => [g, ...foldedUnder(g.id)])
        return [...new Map(withDuplicates.map((g) => [g.id, g])).values()]
      },
    }),
  }
}

/**
 * Loads the rows or buckets of the alert list. While `frozen` is true, no row moves: visible groups are updated in
 * place, and new ones are only counted.
 */
export function useAlertRows(frozen: Ref<boolean>, visibleIds: () => string[]) {
  const { filter, range, query } = useAlertFilter()
  const layout = useListLayout()
  const loaded = useLoadedPages()
  const { rows, buckets } = loaded
  const nextPageCursor = ref<string>()
  // The filter and layout, as JSON, for which the shown rows were loaded.
  const shownQueryKey = ref('')
  // The end of the period for which the shown rows were loaded.
  const shownUntil = ref('')
  const currentQueryKey = () => JSON.stringify([filter, layout.query()])
  // New alerts do not trigger a refresh before this time.
  let noRefreshUntil = 0

  const firstPageRequest = useLoad(
    async (o) => {
      const [queryKey, began] = [currentQueryKey(), Date.now()]
      noRefreshUntil = Infinity
      try {
        return {
          ...(await unwrap(
            client.GET('/api/v1/triage/groups', {
              ...o,
              params: {
                query: { ...query(), ...layout.query(), limit: firstPageSize, round_bars: true, no_wait: true },
              },
            }),
          )),
          queryKey,
        }
      } finally {
        // Pause four times as long as the request took. In an alert flood, this list then keeps the node busy for at
        // most a fifth of the time.
        noRefreshUntil = Date.now() + 4 * (Date.now() - began)
      }
    },
    { every: pollIntervalMs, watch: currentQueryKey },
  )
  /** Polls the groups on screen while the list is frozen, so that their state stays current. */
  const visibleRowsRequest = useLoad(
    async (o) => {
      // The API accepts at most 100 IDs in one request.
      const ids = frozen.value ? visibleIds().slice(0, 100) : []
      if (!ids.length) return []
      const listing = await unwrap(
        client.GET('/api/v1/triage/groups', { ...o, params: { query: { ...range(), id: ids, no_wait: true } } }),
      )
      return listing.groups
    },
    { every: pollIntervalMs },
  )

  function showNewest() {
    if (!firstPageRequest.data.value) return
    loaded.clear()
    loaded.append(firstPageRequest.data.value)
    nextPageCursor.value = firstPageRequest.data.value.next
    shownUntil.value = firstPageRequest.data.value.to
    shownQueryKey.value = firstPageRequest.data.value.queryKey
  }
  const isEmpty = () => !rows.value.length && !buckets.value.length
  watch([firstPageRequest.data, frozen], ([listing]) => {
    const queryChanged = listing?.queryKey !== shownQueryKey.value
    if (!frozen.value || isEmpty() || queryChanged) showNewest()
  })
  watch(visibleRowsRequest.data, (groups = []) => groups.length && loaded.update(groups))

  const nextPageAction = useAction()
  async function loadNextPage() {
    const [after, queryKey] = [nextPageCursor.value, currentQueryKey()]
    if (!after || queryKey !== shownQueryKey.value) return
    await nextPageAction.run(async () => {
      // Pages grow with the list, so that a long scroll needs few requests.
      const limit = Math.min(Math.max(2 * rows.value.length, firstPageSize), maxPageSize)
      const page = await unwrap(
        client.GET('/api/v1/triage/groups', { params: { query: { ...query(), ...layout.query(), after, limit } } }),
      )
      if (after !== nextPageCursor.value || queryKey !== shownQueryKey.value) return // the list was reloaded meanwhile
      loaded.append(page)
      nextPageCursor.value = page.next
    })
  }

  let timer = 0
  function refreshAfterNewAlerts() {
    clearTimeout(timer)
    if (Date.now() < noRefreshUntil) timer = window.setTimeout(refreshAfterNewAlerts, 100)
    else if (!session.locked) void firstPageRequest.refresh()
  }
  onScopeDispose(subscribeToAlerts(refreshAfterNewAlerts))
  onScopeDispose(() => clearTimeout(timer))

  return {
    ...loaded,
    /** A key that changes when the shown rows belong to another filter or layout. */
    shownFor: shownQueryKey,
    /** The latest response for the first page. It may be newer than the shown rows. */
    listing: firstPageRequest.data,
    /**
     * The number of rows in all pages. The node sends `rows` when it folds or buckets groups, and `total` counts
     * groups.
     */
    total: computed(
      () => (firstPageRequest.data.value?.rows ?? firstPageRequest.data.value?.total ?? 0) + loaded.added.value,
    ),
    // A list that is empty while the node loads its groups must not read as "no alerts".
    busy: computed(() => firstPageRequest.busy.value || (!!firstPageRequest.data.value?.loading && isEmpty())),
    error: computed(() => firstPageRequest.error.value || nextPageAction.error.value),
    /** The number of new groups that are not shown yet. */
    waiting: computed(() => {
      if (!firstPageRequest.data.value) return 0
      const newestFirst = layout.sort === 'time' && layout.order === 'desc'
      // A group can move up from a later page without being new. By time, such a group is older than the last loaded
      // row. In any other order, it has had no alert since the rows were loaded.
      const newAfter = newestFirst ? rows.value.at(-1)?.last : shownUntil.value
      const newAfterMs = nextPageCursor.value ? Date.parse(newAfter ?? '') : -Infinity
      const newCount = groupsOf(firstPageRequest.data.value).filter(
        (g) => !loaded.groupOf(g.id) && Date.parse(g.last) > newAfterMs,
      ).length
      return newCount >= firstPageSize ? `${firstPageSize}+` : newCount
    }),
    more: loadNextPage,
    showNewest,
    refresh: () => Promise.all([firstPageRequest.refresh(), visibleRowsRequest.refresh()]),
  }
}
