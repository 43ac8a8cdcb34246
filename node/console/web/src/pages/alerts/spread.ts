import type { Schemas } from '../../api/client'
import { layOutPaths, type PlacedStep } from '../risk/layout'

export type Attack = Pick<Schemas['TriageAttack'], 'steps' | 'victims'>

/** A host of an attack, and the step by which it was first reached. */
export interface Host {
  address: string
  /** 1 for the first victim; absent where the attack begins. */
  order?: number
  step?: Attack['steps'][number]
}

/**
 * Lays out the spread of an attack from host to host, as trees. Hosts that were only scanned or unsuccessfully attacked
 * are not victims, and are left out.
 */
export function layOutAttack({ steps, victims = [] }: Attack): PlacedStep<Host>[] {
  // Maps each address to the chain of hosts through which the attack reached it, ending with its own.
  const paths = new Map<string, Host[]>()
  const inOrder = [...steps].sort((a, b) => Date.parse(a.first) - Date.parse(b.first))
  let order = 0
  for (const step of inOrder) {
    // Use the roles of attacker and victim if the step has them, and otherwise the direction of its traffic.
    const [from, to] = step.attacker || step.victim ? [step.attacker, step.victim] : [step.source, step.target]
    if (!from || !to || from === to) continue
    const reachesNewVictim = step.stage !== 'reconnaissance' && victims.includes(to) && !paths.has(to)
    if (!reachesNewVictim) continue
    if (!paths.has(from)) paths.set(from, [{ address: from }])
    paths.set(to, [...paths.get(from)!, { address: to, order: ++order, step }])
  }
  /** Returns a path followed by all paths that extend it, depth first. The layout needs them in this order. */
  const withDescendants = (path: Host[]): Host[][] => [
    path,
    ...[...paths.values()].filter((p) => p.at(-2) === path.at(-1)).flatMap(withDescendants),
  ]
  const startingPaths = [...paths.values()].filter((p) => p.length === 1)
  return layOutPaths(startingPaths.flatMap(withDescendants), (host) => host.address)
}
