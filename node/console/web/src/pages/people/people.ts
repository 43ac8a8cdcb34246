import { Problem, type Schemas } from '../../api/client'
import { toast } from '../../toast'
import { describeError } from '../../words/format'
import { i18n } from '../../words'
import { translateValue } from '../../words/node'
import './people.css'

export type User = Schemas['User']

/** The three administrative roles. One person may hold at most one of them. */
export const exclusiveRoles = ['system', 'security', 'auditor']

export const formatList = (items: string[]) => items.join(i18n.global.t('word.comma'))
export const formatRoles = (roles: string[] = []) => formatList(roles.map((r) => translateValue('users.role', r)))
export { displayName } from '../../words/node'
export const isPast = (at?: string) => !!at && Date.parse(at) < Date.now()

/** Converts the value of a datetime-local input, which is Beijing time like every time in the console. */
export const parseBeijingTime = (typed: string) => new Date(`${typed}+08:00`).toJSON()

/**
 * Shows a notice if the error only means that the call awaits a second person's approval, and rethrows any other error.
 * The calling form can then close, because the pending request is shown beside the list of users.
 */
export function handlePendingApproval(e: unknown): undefined {
  if (!(e instanceof Problem) || e.code !== 'second_person') throw e
  toast(describeError(e))
}

/**
 * Rethrows an error. If it is about a right, the English codes of rights in its Chinese text, such as "audit", are
 * first replaced by the labels that the form shows.
 */
export function rethrowWithRightLabels(e: unknown): never {
  if (!(e instanceof Problem) || !e.zh || !e.message.startsWith('the right ')) throw e
  const detail = e.zh.detail.replace(
    / ?\b([a-z]+)\b ?/g,
    (_, right: string) => `“${translateValue('users.right', right)}”`,
  )
  throw new Problem(e.code, e.message, e.hint, e.status, { ...e.zh, detail })
}
