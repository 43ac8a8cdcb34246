import { client, unwrap } from '../../api/client'
import type { CallOptions } from '../../load'

/** What an order for an address would cut off of the site's own. */
export async function coverageOf(target: string, o?: CallOptions) {
  return (await unwrap(client.GET('/api/v1/linkage/coverage', { ...o, params: { query: { target } } }))).covers
}
