import { allSites, childrenOf, nameOf, type TreeSite } from '../../tree'
import { i18n } from '../../words'

/** Counts the enrolled agents, whether or not an input takes their logs. */
export function countAgents({ hosts, silent, agentless = 0 }: { hosts: number; silent: number; agentless?: number }) {
  const all = hosts - agentless
  return { working: all - silent, all }
}

const isOnline = (site: TreeSite) => site.link === 'online'

/** Returns at most `limit` boxes for the children of a site. Those without a link come first. */
export function listChildBoxes(site: TreeSite, limit: number) {
  const boxes = childrenOf(site)
    .map((child) => ({ label: nameOf(child.site), isUp: isOnline(child) }))
    .sort((a, b) => Number(a.isUp) - Number(b.isUp))
  if (boxes.length <= limit) return boxes
  const others = boxes.splice(limit - 1)
  return [
    ...boxes,
    { label: i18n.global.t('wall.more_sites', { n: others.length }), isUp: others.every((box) => box.isUp) },
  ]
}

/** Counts the sites of a tree that have a kind of source. A site with children counts only if it has one itself. */
export function countSitesWith(root: TreeSite, kind: 'captures' | 'inputs') {
  const sites = allSites(root).filter((site) => site.health[kind] > 0 || !site.children.length)
  const working = sites.filter((site) => site.health[kind] > 0 && (site.site === root.site || isOnline(site)))
  return { working: working.length, all: sites.length }
}
