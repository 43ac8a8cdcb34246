import type { Schemas } from '../../api/client'
import { i18n } from '../../words'
import { formatCount } from '../../words/format'

const { t } = i18n.global

/** Summarizes the result of an update. */
export function describeUpdateResult(r: Schemas['UpdateResult']): string {
  if (r.state === 'failed') return t(`updates.failure.${r.failure}`)
  const result = t(`updates.result.${r.state}`, { n: formatCount(r.entries) })
  return r.skipped ? `${result} · ${t('updates.skipped', { n: formatCount(r.skipped.count) })}` : result
}
