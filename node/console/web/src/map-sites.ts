import type { Place } from './alert-stats'

/** The sites that lie in one area of a map, and the place that its marker shows. */
export interface MarkedArea<A> {
  area: A
  sites: Place[]
  marker?: Place
}

/** Returns a division code without its trailing pairs of zeros. The codes of all that lies within it begin so. */
const prefixOf = (code: string) => code.replace(/(00)+$/, '')

/** Returns the smallest of the areas that a site's code belongs to. */
export function findArea<A extends { code: string }>(areas: A[], siteCode: string): A | undefined {
  const around = areas.filter((area) => prefixOf(siteCode).startsWith(prefixOf(area.code)))
  return around.sort((a, b) => prefixOf(b.code).length - prefixOf(a.code).length)[0]
}

/** Reports whether a site is that of the whole area, and not of a part of it. */
export const isSiteOfArea = (site: Place, area: { code: string }) => prefixOf(site.key) === prefixOf(area.code)

/**
 * Puts each site into the area that its code belongs to. An area can hold several, such as the counties of a city that
 * report directly to the province. Its marker then counts the compromised hosts of all, and otherwise stands for the
 * area's own site, or else for the reachable site with the most of them.
 */
export function placeSitesOnMap<A extends { code: string }>(areas: A[], sites: Place[]) {
  const isReachable = (site: Place) => site.state !== 'offline'
  const areaOfSite = new Map(sites.map((site) => [site, findArea(areas, site.key)]))
  const marked = areas.map((area): MarkedArea<A> => {
    const within = sites.filter((site) => areaOfSite.get(site) === area)
    within.sort((a, b) => (b.compromised ?? 0) - (a.compromised ?? 0))
    const main = within.find((site) => isSiteOfArea(site, area)) ?? within.find(isReachable) ?? within[0]
    const compromised = within.reduce((total, site) => total + (site.compromised ?? 0), 0)
    return { area, sites: within, marker: main && { ...main, compromised } }
  })
  return { marked, unmapped: sites.filter((site) => !areaOfSite.get(site)) }
}
