import { client, unwrap } from '../../api/client'
import type { CallOptions } from '../../load'

/** Returns the site's own networks and assets that an order to block or isolate `target` would cut off. */
export async function fetchAffectedAssets(target: string, o?: CallOptions) {
  return (await unwrap(client.GET('/api/v1/linkage/coverage', { ...o, params: { query: { target } } }))).covers
}
