import type { Schemas } from '../../api/client'

/** The verdict on a possibly compromised host, with the `reasons` for it and a timeline of `steps`. */
export type HostStory = Schemas['CompromiseHostStory']
/** One action of an attacker in a timeline. It merges all the alerts that have reported the action. */
export type Step = Schemas['CompromiseStoryStep']
/**
 * An attacker or victim in a step. `self` marks the subject of the timeline. A host that is considered compromised or
 * suspect has a verdict. Only then does it have an ID in `host`, and the grade of the verdict in `certainty`.
 */
export type Party = Schemas['CompromiseStoryParty']

/** A party other than the timeline's subject, with the step that holds the strongest evidence about that party. */
export interface Neighbour {
  party: Party
  step: Step
}

const strengthRanks = { conclusive: 0, suspicious: 1, none: 2 }
/** Orders steps by how strongly they prove a compromise, and then by alert level, of which 1 is the most severe. */
const compareSteps = (a: Step, b: Step) =>
  strengthRanks[a.proves ?? 'none'] - strengthRanks[b.proves ?? 'none'] || a.level - b.level

/** Identifies a party. One host may appear by address and by name, and two sites may use the same private address. */
export const partyKey = (p: Party) => p.host ?? `${p.site ?? ''} ${p.address || p.name}`

/** Lists each party once, the one with the strongest evidence first. */
function listNeighbours(steps: Step[], partiesOf: (step: Step) => Party[]): Neighbour[] {
  const found = new Map<string, Neighbour>()
  for (const step of steps.toSorted(compareSteps)) {
    for (const party of partiesOf(step)) {
      if (!party.self && !found.has(partyKey(party))) found.set(partyKey(party), { party, step })
    }
  }
  return [...found.values()]
}

/** Returns the parties that attack or control the timeline's subject. */
export const findAttackers = (steps: Step[]) => listNeighbours(steps, (s) => (s.attacker ? [s.attacker] : []))

/** Returns the hosts that the timeline's subject has attacked. Those with a verdict come first. */
export const findTargets = (steps: Step[]) =>
  listNeighbours(steps, (s) => (s.attacker?.self ? s.victims : [])).sort(
    (a, b) => Number(!a.party.certainty) - Number(!b.party.certainty),
  )

/** Returns the victims in the timeline of an attacker or an account. */
export const findVictims = (steps: Step[]) => listNeighbours(steps, (s) => s.victims)

/**
 * Returns the IDs of the alert groups to attach to a new case (an incident record) about a host. The groups behind the
 * verdict come first, and then the other groups of the steps.
 */
export function pickCaseGroups({ reasons, steps }: Pick<HostStory, 'reasons' | 'steps'>, limit: number): string[] {
  const evidence = reasons.flatMap((reason) => reason.group ?? [])
  const others = steps.toSorted(compareSteps).flatMap((step) => step.groups)
  return [...new Set([...evidence, ...others])].slice(0, limit)
}
