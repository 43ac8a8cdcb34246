import { useScope } from '../../url-state'
import { client, unwrap, type Schemas } from '../../api/client'
import { useLoad } from '../../load'
import { nameOf, tree } from '../../tree'
import { i18n } from '../../words'

export type Vulnerability = Schemas['WeaknessRow']
export type Overview = Schemas['PostureOverview']
type Asset = { site: string; host: string }

export const pageSize = 100

/** Returns the text in the user's language, or the other if it is missing. */
export const pickLocalized = (zh?: string, en?: string) => (i18n.global.locale.value === 'zh' ? zh || en : en || zh)
export const vulnerabilityTitle = (w: Vulnerability) =>
  (w.title === w.number && w.title_zh) || pickLocalized(w.title_zh, w.title)
/** Converts a severity to a level from 1 (critical) to 4 (low or unknown). */
export const vulnerabilityLevel = (w: Vulnerability) => ['critical', 'high', 'medium'].indexOf(w.severity) + 1 || 4
export function endpointOf({ host, port }: { host: string; port?: number }) {
  if (!port) return host
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`
}
export const assetKey = (a: Asset) => `${a.site}-${a.host}`

/** The name of a site, unless it is this one. */
export const remoteSiteName = (site: string) => site !== tree.root?.site && nameOf(site)

export const vulnerabilitiesLink = (a: Asset, weakness?: string) => ({
  path: '/risk/weaknesses',
  query: { scope: `${a.site}!`, host: a.host, weakness },
})

/** Returns the colour for a score. Grey means healthy. */
export const scoreTone = (score = 100) => (score < 50 ? 'critical' : score < 70 ? 'high' : 'low')

/** Returns the URL of a download, without empty parameters. */
export function downloadUrl(path: string, query: Record<string, string | undefined>): string {
  return `/api/v1${path}?${new URLSearchParams(Object.entries(query).filter((pair): pair is [string, string] => !!pair[1]))}`
}

export function usePosture() {
  const { scope } = useScope()
  return useLoad(
    (o) => unwrap(client.GET('/api/v1/risk/posture', { ...o, params: { query: { scope: scope.value } } })),
    {
      every: 30_000,
      watch: () => scope.value,
    },
  )
}
