import { i18n } from '../../words'
import { translateServerText } from '../../words/node'

const { t, te } = i18n.global

/**
 * Translates a reason that the node gives in English. The translation key is the first clause of the reason, without
 * the prefix "held back: " and with underscores between the words.
 */
export function translateReason(why: string): string {
  const firstClause = why.replace(/^held back: |[:;"].*/g, '').trim()
  const translationKey = `intel.why.${firstClause.replace(/\W+/g, '_')}`
  return te(translationKey) ? t(translationKey, { why }) : translateServerText(why)
}
