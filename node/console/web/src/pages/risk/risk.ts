import { useScope } from '../../url-state'
import { client, unwrap, type Schemas } from '../../api/client'
import { useLoad } from '../../load'
import { siteOnly } from '../../scope'
import { nameOf, tree } from '../../tree'
import { i18n } from '../../words'

export type Vulnerability = Schemas['WeaknessRow']
export type Overview = Schemas['PostureOverview']
type Asset = { site: string; host: string }

export const pageSize = 100

/** Returns the text in the user's language, or the other if it is missing. */
export const pickLocalized = (zh?: string, en?: string) => (i18n.global.locale.value === 'zh' ? zh || en : en || zh)
/** Returns the title in the user's language, but prefers the Chinese one if the English is only an ID such as a CVE. */
export function vulnerabilityTitle({ title, title_zh, number }: Vulnerability) {
  if (title === number && title_zh) return title_zh
  return pickLocalized(title_zh, title)
}
/** Converts a severity to a level from 1 (critical) to 4 (low or unknown). */
export function vulnerabilityLevel({ severity }: Vulnerability) {
  const index = ['critical', 'high', 'medium'].indexOf(severity)
  return index < 0 ? 4 : index + 1
}
export function endpointOf({ host, port }: { host: string; port?: number }) {
  if (!port) return host
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`
}
export const assetKey = (a: Asset) => `${a.site}-${a.host}`

/** Returns the name of a site, or false for the site that this console belongs to. */
export const remoteSiteName = (site: string) => site !== tree.root?.site && nameOf(site)

/** Links to the vulnerabilities of an asset, and optionally selects one. */
export const vulnerabilitiesLink = (a: Asset, vulnerabilityId?: string) => ({
  path: '/risk/weaknesses',
  query: { scope: siteOnly(a.site), host: a.host, weakness: vulnerabilityId },
})

/** Returns the colour for a score from 0 (worst) to 100. A healthy score gets 'low', which is grey. */
export function scoreTone(score = 100) {
  if (score < 50) return 'critical'
  return score < 70 ? 'high' : 'low'
}

/** Returns the URL of a download, without empty parameters. */
export function downloadUrl(path: string, query: Record<string, string | undefined>): string {
  const params = Object.entries(query).filter((pair): pair is [string, string] => !!pair[1])
  return `/api/v1${path}?${new URLSearchParams(params)}`
}

/** Polls the security score and its breakdown for the sites that are selected in the URL. */
export function usePosture(by?: () => 'type' | 'place' | 'system' | undefined) {
  const { scope } = useScope()
  return useLoad(
    (o) => unwrap(client.GET('/api/v1/risk/posture', { ...o, params: { query: { scope: scope.value, by: by?.() } } })),
    {
      every: 30_000,
      watch: () => `${scope.value} ${by?.() ?? ''}`,
    },
  )
}
