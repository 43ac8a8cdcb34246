import type { Schemas } from '../../api/client'

/** The line from a mirror port to what captures it. */
export interface Cable {
  from: string
  to: string
  state: Schemas['ProbeState']['state']
}

/**
 * The cables of a site. The answering site knows each of its own; a site below reports how many capture, and the first that is dead.
 * Of a site that is not heard nothing is known, so none is drawn as working.
 */
export function cablesOf(site: Schemas['TopologySite'], own: Schemas['ProbeState'][] = []): Cable[] {
  if (site.link === 'self') return own.map((p) => (p.node ? { from: p.name, to: p.node, state: p.state } : { from: '', to: p.name, state: p.state }))
  const { captures, problems, stale } = site.health
  const dead = problems.filter((p) => p.id === 'no_traffic' && p.level === 'blind')
  const cables: Cable[] = dead.map((p) => ({ from: p.detail ?? '', to: p.node ?? site.name, state: stale ? 'offline' : 'silent' }))
  if (captures > dead.length) cables.push({ from: `× ${captures - dead.length}`, to: site.name, state: stale ? 'offline' : dead.length ? 'unknown' : 'up' })
  return cables
}
