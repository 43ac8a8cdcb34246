import type { Schemas } from '../../api/client'
import { formatCount } from '../../words/format'

export type Website = Schemas['WebsiteRow']

/** Formats the availability, rounded down so that 100% means no failure. */
export const formatAvailability = ({ rounds, failed }: { rounds: number; failed: number }) =>
  rounds ? `${Math.floor((10_000 * (rounds - failed)) / rounds) / 100}%` : '—'
export const formatMilliseconds = (ns: number) => formatCount(Math.round(ns / 1e6))
export const jpeg = (base64: string) => `data:image/jpeg;base64,${base64}`
export const stateTone = { up: 'second', paused: 'second', unknown: 'warn', partly: 'warn', down: 'bad' }

/** Returns each finding once, with the probe sites that report it. */
export function findingsOf(website: Website) {
  const all = new Map<string, Schemas['WebsiteFinding'] & { sites: Set<string>; ids: string[] }>()
  for (const { site, sighting } of website.vantages)
    for (const f of sighting?.findings ?? []) {
      const mark = `${f.kind} ${f.subject}`
      const same = all.get(mark) ?? { ...f, sites: new Set<string>(), ids: [] as string[] }
      same.sites.add(site)
      same.ids.push(f.id)
      all.set(mark, same)
    }
  return [...all.values()]
}
