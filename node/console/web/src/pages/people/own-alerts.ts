import { computed, ref, watch } from 'vue'
import { client, unwrap } from '../../api/client'
import { useLoad } from '../../load'

const pageSize = 20

/** Loads the alerts of the user's organisation a page at a time. A new search starts at the first page. */
export function useOwnAlerts() {
  const search = ref('')
  /** The cursor of each page, from the second page to the shown one. It is empty on the first page. */
  const cursors = ref<string[]>([])
  watch(search, () => (cursors.value = []), { flush: 'sync' })

  const query = computed(() => ({ q: search.value || undefined, after: cursors.value.at(-1), limit: pageSize }))
  const schedule = { every: 60_000, watch: () => query.value }
  const { data, error, busy } = useLoad(async (o) => {
    const page = await unwrap(client.GET('/api/v1/me/alerts', { ...o, params: { query: query.value } }))
    // Poll faster while the list is incomplete, because the server usually completes it within seconds. `useLoad` reads
    // the interval `every` (in ms) again after each response.
    schedule.every = page.partial ? 5000 : 60_000
    return page
  }, schedule)

  function showNextPage() {
    const next = data.value?.next
    // After a page has failed to load, `data` is still the page before it. Its cursor must not be added twice.
    if (next && next !== cursors.value.at(-1)) cursors.value.push(next)
  }
  function showPreviousPage() {
    cursors.value.pop()
  }
  return {
    own: data,
    error,
    busy,
    search,
    pageNumber: computed(() => cursors.value.length + 1),
    showNextPage,
    showPreviousPage,
  }
}
