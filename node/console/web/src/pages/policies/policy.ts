import { client, unwrap, type Schemas } from '../../api/client'
import type { CallOptions } from '../../load'
import { hasRight } from '../../session'
import { toast } from '../../toast'
import { nameOf, tree } from '../../tree'
import { i18n } from '../../words'
import { translateValue } from '../../words/node'
import { formatTime, formatNames } from '../../words/format'

export type Policy = Schemas['Policy']
/** The state of a policy at one site. */
export type Reached = Schemas['PolicySite']
export type Rollout = Schemas['Rollout']
export type Named = Pick<Policy, 'issuer' | 'kind' | 'name'>

export const states = ['applied', 'issued', 'received', 'waiting', 'held', 'ended', 'refused', 'unknown'] as const

export const labelOf = (p: Named) => `${translateValue('policies.kind', p.kind)} ${p.name}`
export const addressOf = (p: Named) => ({
  name: 'policy',
  params: { kind: p.kind, name: p.name },
  query: { issuer: p.issuer },
})
export const paramsOf = (p: Named) => ({ path: { kind: p.kind, name: p.name }, query: { issuer: p.issuer } })
export const statusOf = (p: Named, o: CallOptions) =>
  unwrap(client.GET('/api/v1/policies/{kind}/{name}/status', { ...o, params: paramsOf(p) }))
/** Returns the sites that are in one of the wanted states, in the order of those states. */
export const those = (sites: Reached[], ...wanted: Reached['state'][]) =>
  wanted.flatMap((state) => sites.filter((s) => s.state === state))
export const fails = (r: Schemas['GateReading']) => r.value > r.limit

const { t } = i18n.global

/** One minute in nanoseconds. */
export const minute = 60e9
export const usualPlan = (): Schemas['RolloutPlan'] => ({
  canaries: [],
  shares: [25],
  watch_ns: 5 * minute,
  on_failure: 'pause',
})

/** Formats a duration in the largest unit that divides it evenly. */
export function lasting(ns: number) {
  const seconds = Math.round(ns / 1e9)
  if (seconds % 60) return t('rollout.unit.seconds', { n: seconds })
  if (seconds % 3600) return t('rollout.unit.minutes', { n: seconds / 60 })
  return t('rollout.unit.hours', { n: seconds / 3600 })
}

/** Describes where and when a policy is in force, apart from its targets. */
export const termsOf = ({ tiers = [], labels = [], needs = [], binding, from, until }: Policy['terms']) =>
  [
    ...tiers.map((tier) => t(`rollout.tier.${tier}`)),
    ...labels,
    binding && t(`rollout.binding.${binding}`),
    from && t('rollout.from', { at: formatTime(from) }),
    until && t('rollout.until', { at: formatTime(until) }),
    ...needs.map((name) => t('rollout.needs', { name })),
  ].filter(Boolean)

/** Returns a notice about a policy, if it needs one. */
export function noticeOf(p: Policy): { text: string; tone?: 'bad' | 'warn' } | undefined {
  if (p.hold) return { text: t('rollout.held', { version: 0, ...p.hold }), tone: 'warn' }
  if (!p.rollout) return p.withdrawn ? { text: t('rollout.done.withdraw') } : undefined
  const [state, failure] = [t(`rollout.state.${p.rollout.state}`, p.rollout), p.rollout.gate.find(fails)]
  if (!failure) return { text: state, tone: p.rollout.state === 'paused' ? 'warn' : undefined }
  return {
    text: t('rollout.failed', {
      state,
      measure: t(`rollout.measure.${failure.measure}`),
      names: formatNames((failure.sites ?? []).map(nameOf)),
    }),
    tone: 'bad',
  }
}

export async function repair(sites: string[]) {
  await unwrap(client.POST('/api/v1/policy-repair', { body: { sites } }))
  toast(t('rollout.retried'))
}

/** Only the site that issued a policy can issue its next version. */
export const mayChange = (p: { issuer: string; kind?: string }) =>
  hasRight('issue') && p.kind !== 'library' && p.issuer === tree.root?.site

export async function base64(content: Blob): Promise<string> {
  const bytes = new Uint8Array(await content.arrayBuffer())
  let text = ''
  for (let i = 0; i < bytes.length; i += 8192) text += String.fromCharCode(...bytes.subarray(i, i + 8192))
  return btoa(text)
}

export const filesOf = (files: File[]) =>
  Promise.all(files.map(async (f) => ({ name: f.name, content: await base64(f) })))

export async function contentOf(p: Named) {
  const { body = '' } = await unwrap(client.GET('/api/v1/policies/{kind}/{name}', { params: paramsOf(p) }))
  return Uint8Array.from(atob(body), (c) => c.charCodeAt(0))
}
