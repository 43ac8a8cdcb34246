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

/**
 * Returns the direct receivers of a warning at a site: its child sites, then its own units. A unit is an organisation
 * that the site monitors. An entry of `view.receivers` without `unit` stands for a site itself.
 */
export function receiversAt(site: TreeSite | null, view?: CaseView): Receiver[] {
  const all = view?.receivers ?? []
  const sites = childrenOf(site).flatMap((child) => {
    const subtreeCodes = new Set(allSites(child).map((s) => s.site))
    const childReceiver = all.find((r) => r.site === child.site && !r.unit)
    const below = all.filter((r) => r !== childReceiver && subtreeCodes.has(r.site))
    return childReceiver
      ? { ...childReceiver, code: child.site, name: nameOf(child.site), offline: isUnreachable(child), below }
      : []
  })
  const units = all.flatMap((r) =>
    r.unit && r.site === site?.site ? { ...r, code: r.unit.id, name: r.unit.name, offline: false, below: [] } : [],
  )
  return [...sites, ...units]
}

/**
 * Returns the receivers as entries for `SiteStatusBars`. A receiver is "well" if `isDone` is true for it, and otherwise
 * "offline" or "none".
 */
export const receiverStatuses = (receivers: Receiver[], isDone: (r: Receiver) => unknown) =>
  receivers.map((r) => {
    const pendingState = r.offline ? 'offline' : 'none'
    return { code: r.code, name: r.name, state: isDone(r) ? 'well' : pendingState } as const
  })
