import { client, unwrap, type Schemas } from '../../api/client'
import type { CallOptions } from '../../load'
import { hasRight } from '../../session'
import { toast } from '../../toast'
import { nameOf, tree } from '../../tree'
import { i18n } from '../../words'
import { translateValue } from '../../words/node'
import { formatTime, formatNames } from '../../words/format'

/** A versioned document, such as a rule set or a block list, that one site (the issuer) distributes to other sites. */
export type Policy = Schemas['Policy']
/** The state of a policy at one site. */
export type PolicySiteStatus = Schemas['PolicySite']
export type Rollout = Schemas['Rollout']
export type PolicyRef = Pick<Policy, 'issuer' | 'kind' | 'name'>

export const policyStates = [
  'applied',
  'issued',
  'received',
  'waiting',
  'held',
  'ended',
  'declined',
  'refused',
  'unknown',
] as const

/**
 * Returns a label with a policy's kind and name. Names that the server generates are not shown as they are: "site" and
 * "traces" are omitted, and "triage-CODE" is shown as the orders for the site CODE.
 */
export function policyLabel(p: PolicyRef): string {
  const kind = translateValue('policies.kind', p.kind)
  if (p.kind === 'builtin' && p.name === 'site') return kind
  if (p.kind === 'watch' && p.name === 'traces') return kind
  const [, site] = /^triage-(\d{6,12})$/.exec(p.name) ?? []
  if (!site) return `${kind} ${p.name}`
  return t('policies.from_orders', { kind, site: nameOf(site) })
}
export const policyLink = (p: PolicyRef) => ({
  name: 'policy',
  params: { kind: p.kind, name: p.name },
  query: { issuer: p.issuer },
})
export const policyParams = (p: PolicyRef) => ({ path: { kind: p.kind, name: p.name }, query: { issuer: p.issuer } })
export const statusOf = (p: PolicyRef, o: CallOptions) =>
  unwrap(client.GET('/api/v1/policies/{kind}/{name}/status', { ...o, params: policyParams(p) }))
/** Returns the sites that are in one of the wanted states, in the order of those states. */
export const sitesInStates = (sites: PolicySiteStatus[], ...wanted: PolicySiteStatus['state'][]) =>
  wanted.flatMap((state) => sites.filter((s) => s.state === state))
/**
 * Reports whether a gate reading is over its limit. The gate is the health check that each wave of a rollout must
 * pass.
 */
export const exceedsLimit = (r: Schemas['GateReading']) => r.value > r.limit

const { t } = i18n.global

/** One minute in nanoseconds. */
export const minuteNs = 60e9
/**
 * Returns the default plan of a rollout. `canaries` are the sites that get a version first. `shares` are the
 * percentages of all sites that the next waves reach, and `watch_ns` is how long each wave must stay healthy.
 */
export const defaultRolloutPlan = (): Schemas['RolloutPlan'] => ({
  canaries: [],
  shares: [25],
  watch_ns: 5 * minuteNs,
  on_failure: 'pause',
})

/** Formats a duration in the largest unit that divides it evenly. */
export function formatExactDuration(ns: number) {
  const seconds = Math.round(ns / 1e9)
  if (seconds % 60) return t('rollout.unit.seconds', { n: seconds })
  if (seconds % 3600) return t('rollout.unit.minutes', { n: seconds / 60 })
  return t('rollout.unit.hours', { n: seconds / 3600 })
}

/**
 * Describes the conditions under which a policy is in force. `tiers` and `labels` select sites, and `needs` names
 * policies that must be in force first. `binding` indicates whether a site must apply the policy or may replace it.
 */
export const describeTerms = ({ tiers = [], labels = [], needs = [], binding, from, until }: Policy['terms']) =>
  [
    ...tiers.map((tier) => t(`rollout.tier.${tier}`)),
    ...labels,
    binding && t(`rollout.binding.${binding}`),
    from && t('rollout.from', { at: formatTime(from) }),
    until && t('rollout.until', { at: formatTime(until) }),
    ...needs.map((name) => t('rollout.requires', { name })),
  ].filter(Boolean)

/**
 * Returns a notice if a policy is held, withdrawn or has a rollout. A hold keeps this site on one version of the
 * policy.
 */
export function noticeOf(p: Policy): { text: string; tone?: 'bad' | 'warn' } | undefined {
  // The API omits a hold's version if it is 0.
  if (p.hold) return { text: t('rollout.held', { version: 0, ...p.hold }), tone: 'warn' }
  if (!p.rollout) return p.withdrawn ? { text: t('rollout.action_done.withdraw') } : undefined
  const state = t(`rollout.state.${p.rollout.state}`, p.rollout)
  const failure = p.rollout.gate.find(exceedsLimit)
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

/** Asks sites to try again to apply their policies. */
export async function repairPolicies(sites: string[]) {
  await unwrap(client.POST('/api/v1/policy-repair', { body: { sites } }))
  toast(t('rollout.retried'))
}

/**
 * Reports whether the user may change a policy. Only the site that issued a policy can issue its next version, and
 * `tree.root` is this site. The program issues the catalogue of threat intelligence, the watch and the lists of orders.
 */
export function mayChangePolicy(p: { issuer: string; kind?: string; name?: string }) {
  const mirrorsOrders = p.name?.startsWith('triage-')
  const isDerived = p.kind === 'library' || p.kind === 'watch' || mirrorsOrders
  return hasRight('issue') && !isDerived && p.issuer === tree.root?.site
}

export async function encodeBase64(content: Blob): Promise<string> {
  const bytes = new Uint8Array(await content.arrayBuffer())
  let text = ''
  // Convert in chunks, because the number of arguments of a call is limited.
  for (let i = 0; i < bytes.length; i += 8192) text += String.fromCharCode(...bytes.subarray(i, i + 8192))
  return btoa(text)
}

export const encodeFiles = (files: File[]) =>
  Promise.all(files.map(async (f) => ({ name: f.name, content: await encodeBase64(f) })))

export async function fetchPolicyContent(p: PolicyRef) {
  const { body = '' } = await unwrap(client.GET('/api/v1/policies/{kind}/{name}', { params: policyParams(p) }))
  return Uint8Array.from(atob(body), (c) => c.charCodeAt(0))
}
