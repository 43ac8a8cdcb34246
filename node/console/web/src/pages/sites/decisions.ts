import { client, unwrap, type Schemas } from '../../api/client'
import { totalCounts } from '../../reconciliation'
import { reconciliationOf, allSites, nameOf, type TreeSite } from '../../tree'
import { i18n } from '../../words'
import { translateValue } from '../../words/node'
import { formatCount } from '../../words/format'
import { translateServerText } from '../../words/server-text'

/** An irreversible change to the tree. Its texts are under `sites.<kind>`. */
export interface SiteDecision {
  kind: 'approve' | 'reject' | 'revoke' | 'remove' | 'resume'
  name: string
  consequences: string[]
  /** The text that the user must type to confirm, when a site or a key would be lost. */
  confirm?: string
  carryOut: (reason: string) => Promise<unknown>
  /** Returns what the result of `carryOut` still waits for, or '' if the decision has taken effect. */
  describePending?: (result: unknown) => string
}

const { t } = i18n.global
const requestOptions = (site: string, reason: string) => ({ params: { path: { site } }, body: { reason } })

export const approveSiteDecision = (s: Schemas['Site']): SiteDecision => ({
  kind: 'approve',
  name: s.name || s.site,
  consequences: [
    t('sites.approve.verify_fingerprint', { print: s.fingerprint.replace(/.{8}/g, '$& ') }),
    t('sites.approve.then'),
  ],
  carryOut: (reason) => unwrap(client.POST('/api/v1/sites/{site}/approve', requestOptions(s.site, reason))),
})

export const rejectSiteDecision = (s: Schemas['Site']): SiteDecision => ({
  kind: 'reject',
  name: s.name || s.site,
  consequences: [t('sites.reject.then')],
  carryOut: (reason) => unwrap(client.POST('/api/v1/sites/{site}/reject', requestOptions(s.site, reason))),
})

export const revokeSiteDecision = (s: TreeSite): SiteDecision => ({
  kind: 'revoke',
  name: nameOf(s.site),
  consequences: [
    t('sites.revoke.alerts', allSites(s).length),
    // This counts the records that the site and the sites below it have produced but not yet delivered.
    t('sites.revoke.pending', { n: formatCount(totalCounts(reconciliationOf(s)).pending) }),
    t('sites.revoke.then'),
  ],
  confirm: s.site,
  carryOut: (reason) => unwrap(client.POST('/api/v1/sites/{site}/revoke', requestOptions(s.site, reason))),
  describePending: (result) => describeRevocationWait(result as Schemas['Site']),
})

/** Says for which parent a revocation waits, and why. It returns '' if none waits. */
export function describeRevocationWait({ site, waiting_for: parent }: Schemas['Site']): string {
  if (!parent) return ''
  const command = `fengsui site revoke ${site}`
  return t(`sites.revoking.${parent.cause}`, { parent: parent.name || parent.site, command })
}

export const removeNodeDecision = (s: TreeSite, node: string): SiteDecision => ({
  kind: 'remove',
  name: node,
  consequences: [t('sites.remove.then'), t('sites.remove.nodes_left', s.nodes.length - 1)],
  confirm: `${s.site}/${node}`,
  carryOut: (reason) =>
    unwrap(client.DELETE('/api/v1/nodes/{node}', { params: { path: { node }, query: { reason } } })),
})

/**
 * Resumes a halted stream, which carries one class of records from one origin site in one epoch. A site begins a new
 * epoch when it cannot continue its streams, such as after a recovery.
 *
 * A `Balance` holds a stream's record counts. `disputed` is the number of the record at which the origin's signed
 * history differs from the copy here. The request identifies the stream by its origin, epoch and class.
 */
export const resumeStreamDecision = (stream: Schemas['Balance']): SiteDecision => ({
  kind: 'resume',
  name: `${nameOf(stream.origin)} · ${translateValue('class', stream.class)}`,
  consequences: [t('sites.resume.then', { n: formatCount(stream.disputed) })],
  carryOut: (why) =>
    unwrap(
      client.POST('/api/v1/ledger/resume', { body: { lane: `${stream.origin}/${stream.epoch}/${stream.class}`, why } }),
    ),
})

/** Returns the reason of a decision on a site. The node's own reason is translated, and a user's is not. */
export function describeReason({ state, reason = '' }: { state: string; reason?: string }): string {
  if (state === 'moved') return ''
  return reason === 'approved with the invite' ? translateServerText(reason) : reason
}
