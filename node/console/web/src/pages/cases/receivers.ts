import type { CaseView } from './case-details'
import type { Schemas } from '../../api/client'
import { childrenOf, allSites, nameOf, isUnreachable, type TreeSite } from '../../tree'

export type Receiver = Schemas['CaseReceiver'] & {
  /** The code by which a reminder names the receiver. */
  code: string
  name: string
  offline: boolean
  /** The sites and units that received the warning through this receiver. */
  below: Schemas['CaseReceiver'][]
}

/** Returns the direct receivers of a warning at a site: its child sites, then its own units. */
export function receiversAt(site: TreeSite | null, view?: CaseView): Receiver[] {
  const all = view?.receivers ?? []
  const sites = childrenOf(site).flatMap((child) => {
    const within = new Set(allSites(child).map((s) => s.site))
    const own = all.find((r) => r.site === child.site && !r.unit)
    const below = all.filter((r) => r !== own && within.has(r.site))
    return own ? { ...own, code: child.site, name: nameOf(child.site), offline: isUnreachable(child), below } : []
  })
  const units = all.flatMap((r) =>
    r.unit && r.site === site?.site ? { ...r, code: r.unit.id, name: r.unit.name, offline: false, below: [] } : [],
  )
  return [...sites, ...units]
}

/** Returns the status of each receiver, according to whether `has` is true for it. */
export const receiverStatuses = (receivers: Receiver[], has: (r: Receiver) => unknown) =>
  receivers.map((r) => {
    const otherwise = r.offline ? 'offline' : 'none'
    return { code: r.code, name: r.name, state: has(r) ? 'well' : otherwise } as const
  })
