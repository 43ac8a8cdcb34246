import type { Schemas } from '../../api/client'
import { i18n } from '../../words'
import { formatCount } from '../../words/format'
import { translateValue } from '../../words/node'

const { t } = i18n.global

/** Summarizes the result of an update. */
export function describeUpdateResult(r: Schemas['UpdateResult']): string {
  if (r.state === 'failed') return t(`updates.failure.${r.failure}`)
  const result = t(`updates.result.${r.state}`, { n: formatCount(r.entries) })
  return r.skipped ? `${result} · ${t('updates.skipped', { n: formatCount(r.skipped.count) })}` : result
}

type Source = Schemas['UpdateSource']

/** Translates a text about a source. `translateValue` returns the name itself if there is no translation. */
function translatedOrUndefined(group: string, s: Source) {
  const text = translateValue(group, s.name)
  return text === s.name ? undefined : text
}
export const titleOf = (s: Source) => translatedOrUndefined('updates.titles', s) ?? s.title ?? s.name
export const licenceOf = (s: Source) => translatedOrUndefined('updates.terms', s) ?? s.licence
