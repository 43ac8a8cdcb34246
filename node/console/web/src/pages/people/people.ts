import { Problem, type Schemas } from '../../api/client'
import { toast } from '../../toast'
import { describeError } from '../../words/format'
import { i18n } from '../../words'
import { translateValue } from '../../words/node'
import './people.css'

export type User = Schemas['User']

/** The three offices, of which one person holds at most one. */
export const exclusiveRoles = ['system', 'security', 'auditor']

export const listOf = (items: string[]) => items.join(i18n.global.t('word.comma'))
export const rolesOf = (roles: string[] = []) => listOf(roles.map((r) => translateValue('users.role', r)))
export { displayName } from '../../words/node'
export const past = (at?: string) => !!at && Date.parse(at) < Date.now()

/** What an input of the type datetime-local holds is Beijing time, like every time on a page. */
export const fromBeijing = (typed: string) => new Date(`${typed}+08:00`).toJSON()

/** Catches a call that waits for a second person. Its form is done with: the request stands beside the list. */
export function filed(e: unknown): undefined {
  if (!(e instanceof Problem) || e.code !== 'second_person') throw e
  toast(describeError(e))
}

/** The node names rights by their codes, and a form by their words. */
export function withRightsInWords(e: unknown): never {
  if (!(e instanceof Problem) || !e.zh || !e.message.startsWith('the right ')) throw e
  const detail = e.zh.detail.replace(/ ?\b([a-z]+)\b ?/g, (_, right: string) => `“${translateValue('users.right', right)}”`)
  throw new Problem(e.code, e.message, e.hint, e.status, { ...e.zh, detail })
}
