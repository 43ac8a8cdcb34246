import { computed, watch } from 'vue'
import { client, unwrap } from '../../api/client'
import { useLoad } from '../../load'
import { hasRight } from '../../session'

/** Loads the orders and block lists that cover an address at the sites of a scope. `blocks` is unset if there are none. */
export function useAddressBlocks(address: () => string | undefined, scope: () => string) {
  const query = () => ({ target: address(), site: scope() || undefined })
  const { data, error, reload } = useLoad(
    async (o) =>
      address() && hasRight('alerts')
        ? unwrap(client.GET('/api/v1/orders', { ...o, params: { query: query() } }))
        : undefined,
    { every: 3000, watch: query },
  )
  watch([address, scope], () => (data.value = undefined))
  const blocks = computed(() => {
    const answer = data.value
    return answer?.total || answer?.lists || answer?.address?.lifting || answer?.address?.still_listed
      ? answer
      : undefined
  })
  return { blocks, error, reload }
}
