import type { Schemas } from '../../api/client'

export type HostStory = Schemas['CompromiseHostStory']
/** One act, however many alerts and sources have reported it. */
export type Step = Schemas['CompromiseStoryStep']
/** A host in a step. `self` marks the host or attacker that the story is about. */
export type Party = Schemas['CompromiseStoryParty']

/** Another host in a timeline, with the step that says most about it. */
export interface Neighbour {
  party: Party
  step: Step
}

const strengthRanks = { conclusive: 0, suspicious: 1, none: 2 }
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

/** Returns those who attack or control the story's host. */
export const findAttackers = (steps: Step[]) => listNeighbours(steps, (s) => (s.attacker ? [s.attacker] : []))

/** Returns the hosts that the story's host has attacked. Those with a verdict come first. */
export const findTargets = (steps: Step[]) =>
  listNeighbours(steps, (s) => (s.attacker?.self ? s.victims : [])).sort(
    (a, b) => Number(!a.party.certainty) - Number(!b.party.certainty),
  )

/** Returns the hosts that an attacker or an account has touched. */
export const findVictims = (steps: Step[]) => listNeighbours(steps, (s) => s.victims)

/** Returns the alert groups that a case about a host begins with: its evidence, then the other groups of its steps. */
export function pickCaseGroups({ reasons, steps }: Pick<HostStory, 'reasons' | 'steps'>, limit: number): string[] {
  const evidence = reasons.flatMap((reason) => reason.group ?? [])
  const others = steps.toSorted(compareSteps).flatMap((step) => step.groups)
  return [...new Set([...evidence, ...others])].slice(0, limit)
}
