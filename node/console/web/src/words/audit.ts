import { i18n } from '.'
import type { Schemas } from '../api/client'
import { phrase, told, word } from './node'
import { clock } from './say'

// The audit is written in fixed English words. Here a line becomes a verb and what it was about, in the reader's language. What is not in these
// tables stays as the node said it.

const t = (key: string, values: Record<string, unknown> = {}) => i18n.global.t(key, values)
const each = (group: string, list: string) =>
  list
    .split(/, | and /)
    .map((name) => word(group, name))
    .join(t('word.comma'))

/** How somebody logged in. */
export const proofs = (text: string) => each('factor', text.replace('recovery code', 'recovery').replace(/^pass of .*/, 'pass'))

const role = '(?:system|security|auditor|duty|analyst|leader|unit|none)'
const terms = (text: string) =>
  text
    .replace(new RegExp(`roles (${role}(?:, ${role})*)`), (_, list: string) => each('users.role', list))
    .replace(/until (\S+Z)/, (_, at: string) => t('users.ends', { at: clock(at) }))
    .replace(/(?<=^|[,;] )(groups|networks|members of|one person of|delegated to|from above|another end|name or unit changed)/g, (term) =>
      word('deed.term', term.replaceAll(' ', '_')),
    )
const rules = (numbers: string, second: string) =>
  `${t('users.bound.second')}: ${each('users.matter', second)}; ${numbers.replace(/[a-z]+/g, (name) => word('users.bound', name))}`

/** The command's kind (0: any), what its line says, the key of the verb, and how the rest is told. */
const deeds: [kind: number, said: RegExp, verb: string, rest?: (...found: string[]) => string][] = [
  [0, /^logged in with (.+)/, 'login', proofs],
  [0, /^login$/, 'login'],
  [0, /^logged out$/, 'logout'],
  [0, /^session unlocked with (.+)/, 'wake', proofs],
  [0, /^pass made$/, 'pass'],
  [532, /^signed ([0-9a-f]{64})$/, 'sign_paper'],
  [501, /^signing key made/, 'signing_key'],
  [660, /(.*)/, 'report', (action) => word('periodic.action', action)],
  [110, /(.*)/, 'chart', (notes) => notes.split('; ').map(told).join('; ')],
  [301, /^version (\d+)/, 'issue', (n) => t('deed.version', { n })],
  [500, /^account made, (.*)/, 'add', terms],
  [500, /^stopped: (.*)/, 'stop'],
  [500, /^goes on$/, 'resume'],
  [500, /(.*)/, 'change', terms],
  [501, /^reset$/, 'reset'],
  [501, /^first password/, 'first'],
  [501, /^password changed/, 'password'],
  [501, /added: (.+)/, 'bind', proofs],
  [501, /removed$/, 'unbind'],
  [501, /^new recovery/, 'renew'],
  [501, /^recovery code used/, 'recovery'],
  [501, /used$/, 'proof'],
  [502, /renewed$/, 'renewed'],
  [502, /^all/, 'out'],
  [503, /^locked until (\S+) after (\d+)/, 'lock', (at, n) => t('deed.locked', { at: clock(at!), n })],
  [503, /^unlocked/, 'unlock'],
  [504, /^token (.+) made for (.+)/, 'token', (name, rights) => `${name}: ${each('users.right', rights!)}`],
  [504, /ended$/, 'end_token'],
  [505, /^login rules: (.+); second person: (.+)/, 'rules', rules],
  [506, /^removed$/, 'remove_group'],
  [506, /(.*)/, 'group', terms],
  [507, /^ended$/, 'end_admission'],
  [507, /(.*)/, 'admit', terms],
  [508, /: (.*)/, 'directories'],
  [530, /^exported the audit as (.*)/s, 'export_audit'],
  [530, /^evidence given out: (.*)/s, 'give_evidence'],
  [530, /^evidence package of (.*)/s, 'seal_evidence'],
  [530, /^evidence from (.*)/s, 'evidence'],
  [530, /(.*)/s, 'disclose', told],
  [531, /^traced(.*)/s, 'trace'],
  [531, /^taken as (.*)/s, 'export'],
  [531, /^read the last lines of(.*)/s, 'last_lines'],
  [531, /^(?:searched for)?(.*)/s, 'search'],
  [571, /./, 'platform'],
  [630, /^saved[:;]? ?(.*)/, 'card.saved'],
  [630, /^removed$/, 'card.removed'],
  [630, /^imported: (.*)/, 'card.imported'],
  [630, /^given to person (.*)/, 'card.swapped'],
  [630, /^(?:written|done)/, 'card.noted'],
  [630, /^sent/, 'card.sent'],
  [630, /^read$/, 'card.read'],
  [630, /^confirmed$/, 'card.confirmed'],
]

function split(kind: number, what: string): [verb: string, rest: string] {
  const [head = '', call = ''] = what.split(': ')
  if (kind === 532 && head === 'call') return [word('call', call), '']
  if (head === 'triage') return [word('deed.triage', call), '']
  if (kind === 510) return [word('deed.request', head.replace(' ', '_')), word('call', call)]
  for (const [only, said, verb, rest = (text = '') => text] of deeds) {
    const found = (!only || only === kind) && said.exec(what)
    if (found) return [t(`deed.${verb}`), rest(...(found.slice(1) as [string]))]
  }
  return [told(what) || t('deed.command', { n: kind }), '']
}

function objectOf(l: Schemas['AuditLine']): string {
  if (l.object === l.actor) return '' // their own account
  const [, kind, name] = /^(group|request|admission|platform) (.+)/.exec(l.object ?? '') ?? []
  return l.whom?.replace(/^\S+ /, '') ?? (kind ? t(`deed.object.${kind}`, { name }) : phrase('deed.object', l.object))
}

export function deed(l: Schemas['AuditLine']) {
  const [, what = '', more] = /^(.*?)(?: \((\d+) times more\))?$/s.exec(l.what ?? '')!
  const [verb, rest] = split(l.kind, what)
  const about = [objectOf(l), rest, phrase('failure', l.refused), more && t('deed.more', { n: more })].filter(Boolean).join(t('deed.pause'))
  return { verb, about, result: l.actor === 'stranger' ? 'failed' : l.refused ? 'refused' : 'ok' }
}
