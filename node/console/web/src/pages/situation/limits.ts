import { detectionGaps } from '../../blind-spots'
import type { Land } from '../../land'
import { findArea } from '../../map-sites'
import {
  allSites,
  childrenOf,
  isUnreachable,
  nameOf,
  offlineSitesBelow,
  stateOf,
  tree,
  type TreeSite,
} from '../../tree'
import { i18n } from '../../words'
import { formatNames } from '../../words/format'
import { formatMinute } from '../../words/time'
import { localizedWording } from '../../words/wording'

const { t } = i18n.global
const namesOf = (sites: TreeSite[]) => formatNames(sites.map((s) => nameOf(s.site)))

/**
 * Returns sentences that describe the data missing from a site's statistics, the most serious first. `land` is the map
 * of the site's region, and `land.places` are its administrative areas.
 *
 * `tree.root` is the site of this console, and `detectionGaps` lists its blind spots. The health state 'blind' means
 * that a site has blind spots. `health.captures` and `health.inputs` count its traffic sources and its log inputs.
 * `health.reported` is false if the site sends no such metrics.
 */
export function describeLimits(site: TreeSite, withSitesBelow: boolean, land?: Land | null): string[] {
  if (isUnreachable(site)) return [describeOutage([site])]
  const gaps = site === tree.root ? detectionGaps.value.map((gap) => localizedWording(gap.title)) : []
  const limits = gaps.length ? [t('limits.gaps', { gaps: formatNames(gaps) })] : []
  if (withSitesBelow) return [...limits, ...describeSitesBelow(site, land)]
  if (limits.length || !site.health.reported) return limits
  if (site.health.state === 'blind') return [t('limits.blind', { sites: namesOf([site]) })]
  if (site.health.captures && !site.health.inputs) return [t('limits.no_logs')]
  if (site.health.inputs && !site.health.captures) return [t('limits.no_traffic')]
  return []
}

function describeOutage(sites: TreeSite[]) {
  const earliest = Math.min(...sites.map((s) => Date.parse(s.since)))
  return t('limits.offline', { sites: namesOf(sites), at: formatMinute(earliest) }, sites.length)
}

function describeSitesBelow(site: TreeSite, land?: Land | null): string[] {
  const children = childrenOf(site)
  const below = children.flatMap((child) => allSites(child))
  const offline = offlineSitesBelow(site)
  // A site is 'behind' if it has a backlog of records to upload. The link 'never' means that it has never connected.
  const behind = children.filter((s) => stateOf(s) === 'behind')
  const blind = below.filter((s) => s.link === 'online' && s.health.state === 'blind')
  const areas = land?.places ?? []
  const areasWithSite = children.map((s) => findArea(areas, s.site))
  const areasWithoutSite = areas.filter((area) => !areasWithSite.includes(area))
  const absentCount = areasWithoutSite.length + below.filter((s) => s.link === 'never').length

  const limits: string[] = []
  if (offline.length) limits.push(describeOutage(offline))
  if (behind.length) limits.push(t('limits.behind', { sites: namesOf(behind) }))
  if (blind.length) limits.push(t('limits.blind', { sites: namesOf(blind) }))
  if (absentCount) limits.push(t('limits.not_connected', absentCount))
  return limits
}
