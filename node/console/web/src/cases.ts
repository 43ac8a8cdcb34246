import { computed, shallowReactive, shallowRef, watch } from 'vue'
import { client, unwrap, type Schemas } from './api/client'
import { now } from './clock'
import { deadlineStatus, type DeadlineTimes } from './deadline'
import { useLoad, type CallOptions } from './load'
import { hasRight } from './session'
import { lastToast } from './toast'
import { i18n } from './words'
import { translateValue } from './words/node'
import { planWord, readablePlanText } from './plan-labels'
import { toBeijingTime } from './words/format'

// What all pages know of incidents, warnings and tickets.

export type Row = Schemas['CaseRow']
export type Clock = Schemas['CaseClock']
export type Word = Schemas['CaseWord']
export type Kind = Schemas['CaseOpening']['kind']

// Each kind is asked for by itself: a hundred overdue tickets must not crowd out the call that an incident owes.
const pollSchedules = [
  { kind: 'incident', every: 5000 },
  { kind: 'warning', every: 15_000 },
  { kind: 'ticket', every: 15_000 },
  { kind: 'period', every: 60_000 },
] as const
const dueByKind = shallowReactive(new Map<Kind, Schemas['CaseDue'][]>())

/** Whether a ticket was sent and has reached nobody. */
export const isUndelivered = (c: Row) => c.reach?.state === 'nobody' || c.reach?.state === 'failed'

/** Open clocks of all cases that this person may see; of each kind the soonest first. */
export const openClocks = computed(() => [...dueByKind.values()].flat())
/** Warnings in force, the gravest first. */
export const warningsInForce = shallowRef<Row[]>([])

/** Keeps `due` and `inForce` current. */
export function watchCases() {
  dueByKind.clear()
  warningsInForce.value = []
  if (!hasRight('cases')) return
  const poll = (every: number, load: (o: CallOptions) => Promise<unknown>) => watch(lastToast, useLoad(load, { every }).refresh)
  for (const { kind, every } of pollSchedules)
    poll(every, async (o) => dueByKind.set(kind, await unwrap(client.GET('/api/v1/cases/due', { ...o, params: { query: { kind, limit: 100 } } }))))
  poll(15_000, async (o) => {
    const { rows } = await unwrap(client.GET('/api/v1/cases', { ...o, params: { query: { kind: 'warning', state: 'open' } } }))
    warningsInForce.value = rows.filter((w) => w.active).sort((a, b) => (a.level?.rank ?? 0) - (b.level?.rank ?? 0))
  })
}

/** Whether the person works at the site's centre, and not for one unit. */
export const isStaff = () => hasRight('alerts')

export const sectionOf = (kind: string) => (kind === 'period' ? 'warnings' : `${kind}s`)
export const casePath = (c: Pick<Row, 'kind' | 'number'>) => `/${sectionOf(c.kind)}/${c.number}`

/** A word of the plan within a sentence, several of them, and one that begins a line. */
export const term = (w?: Word) => (w ? planWord(w) : '')
export const terms = (words: Word[] = []) => words.map(term).join(i18n.global.t('word.comma'))
/** The answers that decide a level. */
export const reasons = (words: Word[] = []) => words.map((w) => readablePlanText(w)).join(i18n.global.t('word.comma'))
export const capitalize = (text: string) => text.charAt(0).toUpperCase() + text.slice(1)
export const heading = (w?: Word) => capitalize(term(w))
export const joinParts = (...parts: unknown[]) => parts.filter(Boolean).join(' · ')

export const levelOf = (l?: Schemas['CaseLevel']) =>
  l ? i18n.global.t('cases.level', { key: l.key, name: readablePlanText(l.name, 'level') }) : i18n.global.t('flag.none')
/** Of a key period or exercise: which it is, and its days. */
export const daysOf = (c: Row) =>
  c.mode ? `${translateValue('warnings.mode', c.mode)} ${[c.from, c.until].map((day) => toBeijingTime(day ?? '').slice(5, 10)).join(' – ')}` : ''

/** What a clock asks for: 电话报告. */
export const obligationOf = (c: Clock) => capitalize(c.via ? i18n.global.t('cases.by_way', { via: term(c.via), what: term(c.what) }) : term(c.what))
export const partiesOf = (c: Clock) => [heading(c.from), terms(c.to)].filter(Boolean).join(' → ')

export function deadlineTimesOf(c: Clock): DeadlineTimes {
  return { start: c.start ?? '', due: c.due, alarm: c.alarm ?? c.again, done: c.done, paused: c.state === 'paused' }
}

const urgentWithinMs = 4 * 3_600_000 // what ends later is for the next shift

/** Whether a clock needs a person now. */
export function isUrgent(c: Clock): boolean {
  const r = deadlineStatus(deadlineTimesOf(c), now.value)
  return r.red || (r.state === 'running' && r.ms < urgentWithinMs) || (r.state === 'counting' && !!c.alarm)
}

/** How many cases wait for this person under a word of the rail. A ticket waits for its unit while its clock runs, and for the centre while it does not. */
export function countWaitingCases(rail: string): number {
  if (rail === 'tickets' && isStaff() && !hasRight('triage')) return 0
  const waits = (c: Clock) => (rail !== 'tickets' ? isUrgent(c) : c.state !== (isStaff() ? 'running' : 'paused'))
  return new Set(openClocks.value.filter((d) => sectionOf(d.case.kind) === rail && waits(d.clock)).map((d) => d.case.number)).size
}
