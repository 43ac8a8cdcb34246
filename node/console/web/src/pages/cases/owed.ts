import type { CaseEntry, CaseView } from './case-details'
import type { Schemas } from '../../api/client'

export type Obligation = NonNullable<CaseView['owed']>[number]

/** Returns the offer that meets the open deadline for the end of the remediation. */
export const findDisposalOffer = (view: CaseView) =>
  view.clocks?.find((c) => !c.done && c.offer?.entry.what === 'disposal finished')?.offer

/** Lists what closing would leave undone. `disposal` is the offer that the dialog records itself, if any. */
export function listOpenObligations(view: CaseView, disposal?: Schemas['CaseOffer']): Obligation[] {
  const recorded = (view.clocks ?? []).filter((c) => disposal && c.offer?.entry.what === disposal.entry.what)
  return (view.owed ?? []).filter((o) => o.state === 'open' && !recorded.some((c) => c.id === o.id))
}

/** Returns a waiver for each obligation that has a reason. The others stay as missing. */
export const listWaivers = (open: Obligation[], reasons: Record<string, string>): CaseEntry[] =>
  open
    .filter((o) => o.may_waive && reasons[o.id])
    .map((o) => ({ what: 'waived', said: { duty: o.id, reason: reasons[o.id]! } }))
