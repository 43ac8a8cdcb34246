import { client, unwrap, type Schemas } from '../../api/client'
import { serverTime } from '../../clock'
import { nameOf } from '../../tree'
import { i18n } from '../../words'
import { toBeijingTime } from '../../words/format'

export type IntelEntry = Schemas['IntelEntry']
export type IndicatorDetails = Schemas['IntelDossier']
export type IntelSource = Schemas['IntelSourceState']

const { t, te } = i18n.global
export const dayMs = 86_400_000
export const threatTypes = [
  'rat',
  'apt',
  'ransomware',
  'hacktool',
  'rogueware',
  'stealer',
  'worm',
  'botnet',
  'malware',
] as const

export const submitDecision = (body: Schemas['IntelDecision']) => unwrap(client.POST('/api/v1/intel', { body }))
export const indicatorLink = (key: string) => ({ path: '/intel', query: { key } })
/** Returns an indicator's value: its key without the prefix that names its kind, such as "ip:" or "ip:port:". */
export const indicatorValue = (key: string) => key.replace(/^\w+:(port:)?/, '')
export const trimmed = (texts: string[] = []) => texts.map((text) => text.trim()).filter(Boolean)
export const shareIndicator = (body: Schemas['IntelShare']) => unwrap(client.POST('/api/v1/intel/shared', { body }))

/**
 * Returns the display name of an intelligence source of a site. Three names are reserved: "hand" for indicators entered
 * by hand, and two for indicators that the site has accepted from the sites below it. Those in "@adopted" were accepted
 * by an analyst or reported by independent sites. Those in "@unconfirmed" were reported by only one site, so they may
 * raise alerts but must not trigger a block.
 */
export function sourceName(site: string, name: string): string {
  if (name === '@adopted' || name === '@unconfirmed')
    return t(`sharing.source.${name.slice(1)}`, { site: nameOf(site) })
  return name === 'hand' ? t('intel.entered_manually', { site: nameOf(site) }) : name
}

export function formatIndicatorKind({ kind = '' }: Pick<IntelEntry, 'kind'>): string {
  const translationKey = `intel.kind.${kind.replace(':', '_')}`
  return te(translationKey) ? t(translationKey) : kind.toUpperCase()
}

/** Summarizes an indicator in a few words. */
export function summarizeIndicator(e: IntelEntry) {
  const isNamedMalware = e.name && e.type === 'malware'
  const parts = [e.name || e.description, e.family, !isNamedMalware && t(`intel.type.${e.type}`)]
  return [...new Set(parts)].filter(Boolean).join(t('intel.comma'))
}

export const daysLeft = (e: IntelEntry) => (e.expires ? (Date.parse(e.expires) - serverTime()) / dayMs : Infinity)

/** Formats the expiry date, without the year when that is unambiguous. */
export function formatExpiry(e: IntelEntry) {
  if (!e.expires) return t('intel.never')
  const date = toBeijingTime(e.expires).slice(0, 10)
  const isWithinHalfYear = Math.abs(daysLeft(e)) < 183
  return isWithinHalfYear ? date.slice('YYYY-'.length) : date
}
