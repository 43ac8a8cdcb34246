import type { Place } from '../../alert-stats'
import { allSites, childrenOf, nameOf, type TreeSite } from '../../tree'
import { i18n } from '../../words'

/** Counts the enrolled agents, whether or not an input takes their logs. */
export function countAgents({ hosts, silent, agentless = 0 }: { hosts: number; silent: number; agentless?: number }) {
  const all = hosts - agentless
  return { working: all - silent, all }
}

const isOnline = (site: TreeSite) => site.link === 'online'

/** Returns at most `limit` boxes for the children of a site. Those with compromised hosts or no link come first. */
export function listChildBoxes(site: TreeSite, limit: number, places: Pick<Place, 'key' | 'compromised'>[]) {
  const countHosts = (code: string) => places.find((place) => place.key === code)?.compromised ?? 0
  const boxes = childrenOf(site)
    .map((child) => ({ label: nameOf(child.site), isUp: isOnline(child), hosts: countHosts(child.site) }))
    .sort((a, b) => b.hosts - a.hosts || Number(a.isUp) - Number(b.isUp))
  if (boxes.length <= limit) return boxes
  const others = boxes.splice(limit - 1)
  return [
    ...boxes,
    {
      label: i18n.global.t('wall.more_sites', { n: others.length }),
      isUp: others.every((box) => box.isUp),
      hosts: others.reduce((total, box) => total + box.hosts, 0),
    },
  ]
}

/** Counts the sites of a tree that have a kind of source. A site with children counts only if it has one itself. */
export function countSitesWith(root: TreeSite, kind: 'captures' | 'inputs') {
  const sites = allSites(root).filter((site) => site.health[kind] > 0 || !site.children.length)
  const working = sites.filter((site) => site.health[kind] > 0 && (site.site === root.site || isOnline(site)))
  return { working: working.length, all: sites.length }
}
