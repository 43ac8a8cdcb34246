import type { Schemas } from '../../api/client'

/** The connection from a mirror port to its capture source. */
export interface Cable {
  from: string
  to: string
  state: Schemas['ProbeState']['state']
}

/**
 * Returns the cables of a site. This site knows each of its own. A site below reports how many are capturing, and the first that is dead. Nothing is
 * known of an unreachable site, so none of its cables is drawn as working.
 */
export function cablesOf(site: Schemas['TopologySite'], own: Schemas['ProbeState'][] = []): Cable[] {
  if (site.link === 'self')
    return own.map((p) =>
      p.node ? { from: p.name, to: p.node, state: p.state } : { from: '', to: p.name, state: p.state },
    )
  const { captures, problems, stale } = site.health
  const dead = problems.filter((p) => p.id === 'no_traffic' && p.level === 'blind')
  const cables: Cable[] = dead.map((p) => ({
    from: p.detail ?? '',
    to: p.node ?? site.name,
    state: stale ? 'offline' : 'silent',
  }))
  // A site reports only its first dead cable, so the state of the others is unknown once there is one.
  const stateOfOthers = dead.length ? 'unknown' : 'up'
  if (captures > dead.length)
    cables.push({
      from: `× ${captures - dead.length}`,
      to: site.name,
      state: stale ? 'offline' : stateOfOthers,
    })
  return cables
}
