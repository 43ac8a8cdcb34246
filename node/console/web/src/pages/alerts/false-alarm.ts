import { maxBulkGroups } from './triage-actions'
import { formatPerson, type Decision } from './group'
import { client, Problem, unwrap, type Schemas } from '../../api/client'
import { i18n } from '../../words'
import { describeError, formatCount } from '../../words/format'
import { translateServerText } from '../../words/server-text'

export type MatchImpact = Schemas['TriageMatchImpact']
export type Match = MatchImpact['match']
export type RuleChange = Schemas['RuleChange']
export type Remedy = Schemas['TriageNoisyRule']['remedy']
type Receipt = Schemas['TriageReceipt']
type Refusal = Schemas['TriageRefusal']

/** What the user has chosen in the dialog. Each part is optional. */
export interface FalseAlarmPlan {
  reason: string
  /** The alert groups to mark as false positives. */
  mark: string[]
  /** The suppression, which is ordered on each of `groups` and also marks them. */
  suppress?: { match: Decision['suppress']; hours: number; groups: string[] }
  /** The conditions to which the marks and the suppression are limited. */
  except?: Decision['except']
  change?: RuleChange
  /** Whether to act on groups that another user holds. */
  overrule?: boolean
}

/** What has been done so far. A second attempt with the same progress repeats only the steps that failed. */
export interface FalseAlarmProgress {
  receipts: Receipt[]
  suppressedGroups: string[]
  /** How many derived groups the node has marked. It reopens them itself after an undo. */
  derived: number
  change?: RuleChange
  /** The messages about the steps that wait for a second person's approval. */
  pending: { suppress?: string; rule?: string }
  /** The messages about the steps that failed in the last attempt. */
  failures: string[]
  /** Whether groups were refused because another user holds them. */
  contested: boolean
}

export const newProgress = (): FalseAlarmProgress => ({
  receipts: [],
  suppressedGroups: [],
  derived: 0,
  pending: {},
  failures: [],
  contested: false,
})

const t = (key: string, values: Record<string, unknown> = {}) => i18n.global.t(key, values)
const awaitsApproval = (e: unknown) => e instanceof Problem && e.code === 'second_person'
const describeRefusal = (r: Refusal) =>
  t(`alerts.refused.${r.code}`, { who: formatPerson(r.holder), text: translateServerText(r.text), address: r.address })

function recordError(progress: FalseAlarmProgress, step: 'suppress' | 'rule', e: unknown) {
  const reason = describeError(e)
  if (awaitsApproval(e)) progress.pending[step] = t(`false_alarm.awaits_approval.${step}`, { reason })
  else progress.failures.push(t(`false_alarm.failed.${step}`, { reason }))
}

async function orderSuppression({ suppress, except, reason, overrule }: FalseAlarmPlan, progress: FalseAlarmProgress) {
  const groups = suppress?.groups.filter((id) => !progress.suppressedGroups.includes(id))
  if (!suppress || !groups?.length || progress.pending.suppress) return
  const body: Decision = {
    verb: 'false',
    text: reason,
    groups,
    suppress: suppress.match,
    hours: suppress.hours,
    except,
    over: overrule,
  }
  try {
    const { done, refused, derived = [] } = await unwrap(client.POST('/api/v1/triage/acts', { body }))
    progress.receipts.push(...done)
    progress.derived += derived.length
    progress.suppressedGroups.push(...done.map((receipt) => receipt.group))
    progress.contested ||= refused.some((r) => r.code === 'held')
    if (refused[0]) progress.failures.push(t('false_alarm.failed.suppress', { reason: describeRefusal(refused[0]) }))
  } catch (e) {
    recordError(progress, 'suppress', e)
  }
}

async function markGroups({ mark, except, reason, overrule }: FalseAlarmPlan, progress: FalseAlarmProgress) {
  const marked = new Set(progress.receipts.map((receipt) => receipt.group))
  const remaining = mark.filter((id) => !marked.has(id))
  const refusals: Refusal[] = []
  const fail = (n: number, why: string) =>
    progress.failures.push(t('false_alarm.failed.mark', { n: formatCount(n), reason: why }))
  for (let start = 0; start < remaining.length; start += maxBulkGroups) {
    const groups = remaining.slice(start, start + maxBulkGroups)
    try {
      const body: Decision = { verb: 'false', text: reason, groups, except, over: overrule }
      const { done, refused, derived = [] } = await unwrap(client.POST('/api/v1/triage/acts', { body }))
      progress.receipts.push(...done)
      progress.derived += derived.length
      refusals.push(...refused)
    } catch (e) {
      fail(remaining.length - start, describeError(e))
      break
    }
  }
  progress.contested ||= refusals.some((r) => r.code === 'held')
  if (refusals[0]) fail(refusals.length, describeRefusal(refusals[0]))
}

const changeOverrides = (body: Schemas['OverrideRequest']) => unwrap(client.POST('/api/v1/rule-overrides', { body }))

async function changeRule({ change, reason }: FalseAlarmPlan, progress: FalseAlarmProgress) {
  if (!change || progress.change || progress.pending.rule) return
  try {
    // An override is one line, with its note behind the #.
    await changeOverrides({ name: change.list, add: [`${change.line} # ${reason.replace(/\s+/g, ' ')}`] })
    progress.change = change
  } catch (e) {
    recordError(progress, 'rule', e)
  }
}

/** Carries out a plan. The steps have different rights and approvals, so each is tried even if another fails. */
export async function applyPlan(plan: FalseAlarmPlan, progress: FalseAlarmProgress) {
  progress.failures = []
  progress.contested = false
  await orderSuppression(plan, progress)
  await markGroups(plan, progress)
  await changeRule(plan, progress)
}

/** Returns a sentence for each step that was done or waits for approval. */
export function describeProgress({
  receipts,
  suppressedGroups,
  derived,
  change,
  pending,
}: FalseAlarmProgress): string[] {
  const countGroups = (isMixed: boolean) =>
    new Set(receipts.filter((r) => !!r.mixed === isMixed).map((r) => r.group)).size
  const marked = countGroups(false)
  const mixed = countGroups(true)
  return [
    marked > 0 && t('alerts.action_done.false', { n: formatCount(marked) }),
    derived > 0 && t('false_alarm.done.derived', { n: formatCount(derived) }),
    mixed > 0 && t('false_alarm.done.mixed', { n: formatCount(mixed) }),
    suppressedGroups.length > 0 && t('false_alarm.done.suppress'),
    change && t(`false_alarm.done.${change.action}`),
    pending.suppress,
    pending.rule,
  ].filter((text): text is string => !!text)
}

/** Takes back all that was done: the verdicts with their suppression, and the change to the rule. */
export async function undoProgress({ receipts, change }: FalseAlarmProgress) {
  const refusals: Refusal[] = []
  // A retried suppression gives a group a second act, and one request may name a group only once.
  let remaining = receipts
  while (remaining.length) {
    const acts = [...new Map(remaining.map((receipt) => [receipt.group, receipt])).values()].slice(0, maxBulkGroups)
    refusals.push(...(await unwrap(client.POST('/api/v1/triage/undo', { body: { acts } }))).refused)
    remaining = remaining.filter((receipt) => !acts.includes(receipt))
  }
  if (change?.replaces) await changeOverrides({ name: change.list, add: [change.replaces] })
  else if (change) await changeOverrides({ name: change.list, remove: [change.line] })
  if (refusals[0]) throw new Problem('refused', refusals[0].text)
}
