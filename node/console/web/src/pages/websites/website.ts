import type { Schemas } from '../../api/client'
import { formatCount } from '../../words/format'

export type Website = Schemas['WebsiteRow']

/** Formats the share of probe rounds that succeeded, rounded down so that 100% means no failure. */
export const formatAvailability = ({ rounds, failed }: { rounds: number; failed: number }) =>
  rounds ? `${Math.floor((10_000 * (rounds - failed)) / rounds) / 100}%` : '—'
export const formatMilliseconds = (ns: number) => formatCount(Math.round(ns / 1e6))
export const jpeg = (base64: string) => `data:image/jpeg;base64,${base64}`
/** The CSS class for each state of reachability. 'second' is the secondary text colour. */
export const stateTone = { up: 'second', paused: 'second', unknown: 'warn', partly: 'warn', down: 'bad' }

/**
 * Returns each finding once, with the sites that report it. `vantages` are the sites that probe the website, and
 * `sighting` is the result of one of them.
 */
export function findingsOf(website: Website) {
  const all = new Map<string, Schemas['WebsiteFinding'] & { sites: Set<string>; ids: string[] }>()
  for (const { site, sighting } of website.vantages)
    for (const f of sighting?.findings ?? []) {
      const key = `${f.kind} ${f.subject}`
      const merged = all.get(key) ?? { ...f, sites: new Set<string>(), ids: [] as string[] }
      merged.sites.add(site)
      merged.ids.push(f.id)
      all.set(key, merged)
    }
  return [...all.values()]
}
