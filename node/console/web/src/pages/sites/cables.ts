import type { Schemas } from '../../api/client'

/**
 * A line in a site's diagram, from a switch's mirror port to the node or site that captures its traffic. `from` and
 * `to` are the labels of its ends.
 */
export interface Cable {
  from: string
  to: string
  state: Schemas['ProbeState']['state']
}

/**
 * Returns the cables of a site.
 *
 * For this site (`link` is "self"), there is one cable for each of its `probes`. A site below reports only how many
 * sources are capturing, and the first source that gets no traffic. Its other sources are drawn as one cable. If its
 * report is `stale` because the site is unreachable, all its cables are drawn as offline.
 */
export function cablesOf(site: Schemas['TopologySite'], probes: Schemas['ProbeState'][] = []): Cable[] {
  if (site.link === 'self') {
    // A probe without a node is a separate probe site.
    return probes.map((p) =>
      p.node ? { from: p.name, to: p.node, state: p.state } : { from: '', to: p.name, state: p.state },
    )
  }
  const { captures, problems, stale } = site.health
  if (!captures) return [] // what is silent there is an input of logs
  const silentSources = problems.filter((p) => p.id === 'no_traffic' && p.level === 'blind')
  const cables: Cable[] = silentSources.map((p) => ({
    from: p.detail ?? '',
    to: p.node ?? site.name,
    state: stale ? 'offline' : 'silent',
  }))
  // A site reports only its first silent source, so the state of the others is unknown once there is one.
  const stateOfOthers = silentSources.length ? 'unknown' : 'up'
  if (captures > silentSources.length)
    cables.push({
      from: `× ${captures - silentSources.length}`,
      to: site.name,
      state: stale ? 'offline' : stateOfOthers,
    })
  return cables
}
