import { i18n } from '.'
import type { Schemas } from '../api/client'
import { translateValue } from './node'
import { toBeijingTime } from './format'

type Line = Schemas['AuditLine']

const t = (key: string, values: Record<string, unknown> = {}) => i18n.global.t(key, values)

/** Translates the factors with which a user logged in. */
export const describeFactors = (text: string) =>
  text
    .replace('recovery code', 'recovery')
    .replace(/^pass of .*/, 'pass')
    .split(/, | and /)
    .map((name) => translateValue('factor', name))
    .join(t('word.comma'))

const kinds = { issue: 301, disclosure: 530, search: 531, event: 532 }

/** Splits the stored English text into an action and its detail. */
function inEnglish({ kind, what = '', object, name, refused }: Line): Schemas['AuditText'] {
  const [, head = '', rest = ''] =
    /^(searched for|traced|logged in|session unlocked|[^:,;]*)[:,;]? ?(.*)$/s.exec(what) ?? []
  const line = { object, name, refused: refused?.replace(/^\w+$/, (code) => code.replaceAll('_', ' ')) }
  if (kind === kinds.issue) return { ...line, action: translateValue('call', 'issue-policy'), detail: what }
  if (kind === kinds.event && head === 'call')
    return { ...line, action: rest.replace(/^\S+/, (call) => translateValue('call', call)) }
  return { ...line, action: head, detail: rest }
}

/** Formats an audit entry in the user's language. The node sends the Chinese text with the entry. */
export function describeAuditEntry(l: Line) {
  const text = (i18n.global.locale.value === 'zh' && l.zh) || inEnglish(l)
  const object = l.object === l.actor ? '' : (l.whom?.replace(/^\S+ /, '') ?? text.object) // omitted for the actor's own account
  const quotesUser = l.kind === kinds.disclosure || l.kind === kinds.search
  const detail = quotesUser
    ? text.detail
    : text.detail?.replace(/\d{4}-\d\d-\d\dT[\d:]{8}Z/g, (at) => toBeijingTime(at).slice(0, 16).replace('T', ' ') || at)
  return {
    name: text.name,
    verb: text.action || t('deed.command', { n: l.kind }),
    about: [object, detail, text.refused].filter(Boolean).join(t('deed.pause')),
    result: l.actor === 'stranger' ? 'failed' : l.refused ? 'refused' : 'ok',
  }
}
