import { computed, watch } from 'vue'
import { useLoad, type CallOptions } from '../../load'
import { lastToast } from '../../toast'
import { useScope } from '../../url-state'

/**
 * Polls data for the scope (the selected sites) in the URL, at an interval of `every` milliseconds. Unlike with
 * `useLoad`, the data is undefined while a newly selected scope loads, so that one site's numbers are never shown under
 * the name of another.
 */
export function useScopedLoad<T>(every: number, load: (scope: string | undefined, o: CallOptions) => Promise<T>) {
  const { scope } = useScope()
  const { data, error, refresh } = useLoad(
    async (o) => ({ scope: scope.value, value: await load(scope.value || undefined, o) }),
    { every, watch: () => scope.value },
  )
  watch(lastToast, refresh) // a toast means that the user has just completed an action
  return { data: computed(() => (data.value?.scope === scope.value ? data.value.value : undefined)), error }
}
