import { computed, shallowReactive, shallowRef, watch } from 'vue'
import { client, unwrap, type Schemas } from './api/client'
import { now } from './clock'
import { deadlineStatus, type DeadlineTimes } from './deadline'
import { useLoad, type CallOptions } from './load'
import { hasRight } from './session'
import { lastToast } from './toast'
import { nameOf, tree } from './tree'
import { i18n } from './words'
import { translateValue } from './words/node'
import { planWord, readablePlanText } from './plan-labels'
import { toBeijingTime } from './words/format'

// State and helpers for cases, shared by all pages.
//
// A case is an incident, a warning, a ticket, or a period (a time of heightened protection, or an exercise).
// The plan is the emergency response plan. It defines the terms and the clocks (deadlines) of cases.
// A unit is an organization that the site's security centre monitors.

export type CaseRow = Schemas['CaseRow']
export type Clock = Schemas['CaseClock']
export type PlanTerm = Schemas['CaseWord']
export type CaseKind = Schemas['CaseOpening']['kind']

// Each kind is polled separately, so that a hundred overdue tickets cannot push an incident's deadline, such as a due
// phone call, out of the limited result.
const pollSchedules = [
  { kind: 'incident', every: 5000 },
  { kind: 'warning', every: 15_000 },
  { kind: 'ticket', every: 15_000 },
  { kind: 'period', every: 60_000 },
] as const
const dueByKind = shallowReactive(new Map<CaseKind, Schemas['CaseDue'][]>())

/**
 * Reports whether a ticket was sent but reached no recipient. Either the unit has `nobody` who can be reached, or every
 * notification channel has `failed`.
 */
export const isUndelivered = (c: CaseRow) =>
  !isReceivedTicket(c) && (c.reach?.state === 'nobody' || c.reach?.state === 'failed')

/** Reports whether a ticket goes to a whole site, and not to one of its units. */
export const isSiteTicket = (c: CaseRow) => c.kind === 'ticket' && c.unit?.id === `site:${c.site}`
/** Reports whether this site has to carry a ticket out itself, and to answer its sender. */
export const isReceivedTicket = (c: CaseRow) =>
  isSiteTicket(c) && c.site === tree.root?.site && !c.number.startsWith(`${c.site}-`)
/** Names the site that has opened a case. Its number begins with that site's code. */
export const nameOpener = (c: CaseRow) => nameOf(c.number.split('-')[0]!)

/** The open clocks (deadlines) of all cases that the user may see. Within each kind, the soonest is first. */
export const openClocks = computed(() => [...dueByKind.values()].flat())
/** Whether `openClocks` is known for every kind of case. */
export const hasLoadedClocks = computed(() => dueByKind.size === pollSchedules.length)
/** The warnings in force, most severe first. */
export const warningsInForce = shallowRef<CaseRow[]>([])

// A toast reports that the user has completed an action, so each toast triggers an immediate reload.
const poll = (every: number, load: (o: CallOptions) => Promise<unknown>) =>
  watch(lastToast, useLoad(load, { every }).refresh)

/** Keeps `openClocks` and `warningsInForce` current. */
export function watchCases() {
  watchWarnings()
  dueByKind.clear()
  if (!hasRight('cases')) return
  for (const { kind, every } of pollSchedules)
    poll(every, async (o) =>
      dueByKind.set(
        kind,
        await unwrap(client.GET('/api/v1/cases/due', { ...o, params: { query: { kind, limit: 100 } } })),
      ),
    )
}

/** Keeps `warningsInForce` current. */
export function watchWarnings() {
  warningsInForce.value = []
  if (!hasRight('cases')) return
  poll(15_000, async (o) => {
    const { rows } = await unwrap(
      client.GET('/api/v1/cases', { ...o, params: { query: { kind: 'warning', state: 'open' } } }),
    )
    // An open warning is `active` only once it has been sent.
    warningsInForce.value = rows.filter((w) => w.active).sort((a, b) => (a.level?.rank ?? 0) - (b.level?.rank ?? 0))
  })
}

/** Reports whether the user works at the site's security centre rather than for one unit. */
export const isStaff = () => hasRight('alerts')

/** Returns the navigation section that lists the cases of a kind. */
export const sectionOf = (kind: string) => (kind === 'period' ? 'warnings' : `${kind}s`)
export const casePath = (c: Pick<CaseRow, 'kind' | 'number'>) => `/${sectionOf(c.kind)}/${c.number}`

/** The most alert groups that can be put into a case at once. */
export const maxCaseGroups = 50

/** Formats a term of the plan for use within a sentence. */
export const formatTerm = (w?: PlanTerm) => (w ? planWord(w) : '')
export const formatTerms = (words: PlanTerm[] = []) => words.map(formatTerm).join(i18n.global.t('word.comma'))
/** Formats the facts about an incident that determine its suggested severity level, or that could raise it. */
export const formatGradingReasons = (words: PlanTerm[] = []) =>
  words.map((w) => readablePlanText(w)).join(i18n.global.t('word.comma'))
export const capitalize = (text: string) => text.charAt(0).toUpperCase() + text.slice(1)
export const formatTermHeading = (w?: PlanTerm) => capitalize(formatTerm(w))
export const joinParts = (...parts: unknown[]) => parts.filter(Boolean).join(' · ')

export const formatCaseLevel = (l?: Schemas['CaseLevel']) =>
  l
    ? i18n.global.t('cases.level', { key: l.key, name: readablePlanText(l.name, 'level') })
    : i18n.global.t('level_flag.none')
/** Formats the type (`mode`) and the dates of a period. */
export const formatPeriodDates = (c: CaseRow) =>
  c.mode
    ? `${translateValue('warnings.mode', c.mode)} ${[c.from, c.until].map((day) => toBeijingTime(day ?? '').slice(5, 10)).join(' – ')}`
    : ''

/** Formats the action that a clock requires, such as 电话报告 (report by phone). */
export const formatObligation = (c: Clock) =>
  capitalize(
    c.via
      ? i18n.global.t('cases.action_via', { via: formatTerm(c.via), what: formatTerm(c.what) })
      : formatTerm(c.what),
  )
/** Formats who has to act and towards whom, as "from → to". */
export const formatClockParties = (c: Clock) =>
  [formatTermHeading(c.from), formatTerms(c.to)].filter(Boolean).join(' → ')

/** Reports whether a clock without a printed time has passed the period that the site has set for it. */
export const isLateByOwnMeasure = (c: Clock) => !!c.alarm && (c.state === 'overdue' || c.state === 'late')

/** `alarm` is when a clock without a due time is late. `again` is when the next progress report is expected. */
export function deadlineTimesOf(c: Clock): DeadlineTimes {
  // A gap between progress reports makes a clock late although its first report was in time.
  const isPastAlarm = !c.done || Date.parse(c.done) > Date.parse(c.alarm ?? '')
  const due = c.due ?? (isLateByOwnMeasure(c) && isPastAlarm ? c.alarm : undefined)
  return {
    start: c.start ?? '',
    due,
    alarm: c.alarm ?? c.again,
    done: c.done,
    paused: c.state === 'paused',
    provisional: c.provisional,
  }
}

const urgentWithinMs = 4 * 3_600_000 // later deadlines are left to the next shift

/** Reports whether a clock needs attention now. */
export function isUrgent(c: Clock): boolean {
  // The state "running" counts down to a due time, with `ms` left. The state "counting" has no due time.
  const status = deadlineStatus(deadlineTimesOf(c), now.value)
  return (
    status.red ||
    (status.state === 'running' && status.ms < urgentWithinMs) ||
    (status.state === 'counting' && !!c.alarm)
  )
}

/**
 * Counts the cases that wait for the user in a navigation section. While a ticket's clock runs, the ticket waits for
 * its unit. While the clock is paused, it waits for the security centre. A site that has received a ticket
 * stands in the place of the unit.
 */
export function countWaitingCases(section: string): number {
  if (section === 'tickets' && isStaff() && !hasRight('triage')) return 0
  function waitsForUser({ case: c, clock }: Schemas['CaseDue']) {
    if (section !== 'tickets') return isUrgent(clock)
    return clock.state !== (isStaff() && !isReceivedTicket(c) ? 'running' : 'paused')
  }
  return new Set(
    openClocks.value.filter((d) => sectionOf(d.case.kind) === section && waitsForUser(d)).map((d) => d.case.number),
  ).size
}
