import { computed, shallowReactive, shallowRef, watch } from 'vue'
import { client, take, type Schemas } from './api/client'
import { now } from './clock'
import { read, type Moments } from './deadline'
import { useLoad, type CallOptions } from './load'
import { may } from './session'
import { lastToast } from './toast'
import { i18n } from './words'
import { word } from './words/node'
import { planWord, readable } from './plan-labels'
import { beijing } from './words/say'

// What all pages know of incidents, warnings and tickets.

export type Row = Schemas['CaseRow']
export type Clock = Schemas['CaseClock']
export type Word = Schemas['CaseWord']
export type Kind = Schemas['CaseOpening']['kind']

// Each kind is asked for by itself: a hundred overdue tickets must not crowd out the call that an incident owes.
const rhythms = [
  { kind: 'incident', every: 5000 },
  { kind: 'warning', every: 15_000 },
  { kind: 'ticket', every: 15_000 },
  { kind: 'period', every: 60_000 },
] as const
const dueByKind = shallowReactive(new Map<Kind, Schemas['CaseDue'][]>())

/** Whether a ticket was sent and has reached nobody. */
export const missed = (c: Row) => c.reach?.state === 'nobody' || c.reach?.state === 'failed'

/** Open clocks of all cases that this person may see; of each kind the soonest first. */
export const due = computed(() => [...dueByKind.values()].flat())
/** Warnings in force, the gravest first. */
export const inForce = shallowRef<Row[]>([])

/** Keeps `due` and `inForce` current. */
export function watchCases() {
  dueByKind.clear()
  inForce.value = []
  if (!may('cases')) return
  const keep = (every: number, look: (o: CallOptions) => Promise<unknown>) => watch(lastToast, useLoad(look, { every }).refresh)
  for (const { kind, every } of rhythms)
    keep(every, async (o) => dueByKind.set(kind, await take(client.GET('/api/v1/cases/due', { ...o, params: { query: { kind, limit: 100 } } }))))
  keep(15_000, async (o) => {
    const { rows } = await take(client.GET('/api/v1/cases', { ...o, params: { query: { kind: 'warning', state: 'open' } } }))
    inForce.value = rows.filter((w) => w.active).sort((a, b) => (a.level?.rank ?? 0) - (b.level?.rank ?? 0))
  })
}

/** Whether the person works at the site's centre, and not for one unit. */
export const isStaff = () => may('alerts')

export const railOf = (kind: string) => (kind === 'period' ? 'warnings' : `${kind}s`)
export const addressOf = (c: Pick<Row, 'kind' | 'number'>) => `/${railOf(c.kind)}/${c.number}`

/** A word of the plan within a sentence, several of them, and one that begins a line. */
export const term = (w?: Word) => (w ? planWord(w) : '')
export const terms = (words: Word[] = []) => words.map(term).join(i18n.global.t('word.comma'))
/** The answers that decide a level. */
export const reasons = (words: Word[] = []) => words.map((w) => readable(w)).join(i18n.global.t('word.comma'))
export const capital = (text: string) => text.charAt(0).toUpperCase() + text.slice(1)
export const heading = (w?: Word) => capital(term(w))
export const joined = (...parts: unknown[]) => parts.filter(Boolean).join(' · ')

export const levelOf = (l?: Schemas['CaseLevel']) =>
  l ? i18n.global.t('cases.level', { key: l.key, name: readable(l.name, 'level') }) : i18n.global.t('flag.none')
/** Of a key period or exercise: which it is, and its days. */
export const daysOf = (c: Row) =>
  c.mode ? `${word('warnings.mode', c.mode)} ${[c.from, c.until].map((day) => beijing(day ?? '').slice(5, 10)).join(' – ')}` : ''

/** What a clock asks for: 电话报告. */
export const dutyOf = (c: Clock) => capital(c.via ? i18n.global.t('cases.by_way', { via: term(c.via), what: term(c.what) }) : term(c.what))
export const partiesOf = (c: Clock) => [heading(c.from), terms(c.to)].filter(Boolean).join(' → ')

export function momentsOf(c: Clock): Moments {
  return { start: c.start ?? '', due: c.due, alarm: c.alarm ?? c.again, done: c.done, paused: c.state === 'paused' }
}

const soon = 4 * 3_600_000 // what ends later is for the next shift

/** Whether a clock needs a person now. */
export function presses(c: Clock): boolean {
  const r = read(momentsOf(c), now.value)
  return r.red || (r.state === 'running' && r.ms < soon) || (r.state === 'counting' && !!c.alarm)
}

/** How many cases wait for this person under a word of the rail. A ticket waits for its unit while its clock runs, and for the centre while it does not. */
export function waitingUnder(rail: string): number {
  if (rail === 'tickets' && isStaff() && !may('triage')) return 0
  const waits = (c: Clock) => (rail !== 'tickets' ? presses(c) : c.state !== (isStaff() ? 'running' : 'paused'))
  return new Set(due.value.filter((d) => railOf(d.case.kind) === rail && waits(d.clock)).map((d) => d.case.number)).size
}
