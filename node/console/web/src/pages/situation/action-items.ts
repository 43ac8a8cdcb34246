import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { RouteLocationRaw } from 'vue-router'
import { useScope } from '../../url-state'
import { client, unwrap } from '../../api/client'
import { blindSpots, remedyOf } from '../../blind-spots'
import { casePath, openClocks, formatObligation, joinParts, deadlineTimesOf, isUrgent, formatTerms } from '../../cases'
import { now } from '../../clock'
import { deadlineStatus, type DeadlineTimes } from '../../deadline'
import { sum, alertsLink } from '../../alert-stats'
import { useLoad } from '../../load'
import { hasRight } from '../../session'
import { disconnectedSince, allSites, nameOf, offlineSitesBelow, siteOf, tree, isUnreachable } from '../../tree'
import { unclaimedGroups } from '../../polling'
import { translateServerText, translateValue } from '../../words/node'
import { formatCount, formatNames } from '../../words/format'
import { localizedWording } from '../../words/wording'
import { noticeOf, type Policy } from '../policies/policy'

/** An item that needs a person's attention. */
export interface ActionItem {
  key: string
  urgent: boolean
  /** When it began to wait, if known. */
  since?: string
  /** Its deadline, where it has one. */
  clock?: DeadlineTimes
  /** The label of its button, if the button does more than show the item. */
  verb?: string
  /** A short status label, such as "Offline". */
  state: string
  title: string
  help: string
  to?: RouteLocationRaw
}

const deadlineOf = (item: ActionItem) =>
  Date.parse(item.clock?.due ?? item.clock?.alarm ?? '') || Number.MAX_SAFE_INTEGER
const waitStartOf = (item: ActionItem) => (item.since ? Date.parse(item.since) : Number.MAX_SAFE_INTEGER)

/** The items in scope that need a person: urgent ones first, then by time left, then by time waited. */
export function useActionItems() {
  const { t } = useI18n()
  // The scope is the site that the user has selected, with or without the sites below it.
  const { site, alone: excludesLowerSites, covers: isInScope } = useScope()
  const every = 10_000 // the polling interval, in milliseconds
  const { data: health } = useLoad((o) => unwrap(client.GET('/api/v1/health', o)), { every })
  const { data: policies } = useLoad(
    async (o) => (hasRight('policies') ? unwrap(client.GET('/api/v1/policies', o)) : []),
    { every },
  )
  const { data: registeredSites } = useLoad(
    async (o) => (hasRight('sites') ? unwrap(client.GET('/api/v1/sites', o)) : []),
    {
      every,
    },
  )

  /** Returns one item for all unclaimed alert groups of a level, or none. Level 1 is critical and 2 is high. */
  function unclaimedAlertItems(level: number): ActionItem[] {
    const siteCounts = (unclaimedGroups.value?.sites ?? [])
      .filter((entry) => entry.level === level && isInScope(entry.site))
      .sort((a, b) => b.count - a.count)
    if (!siteCounts.length) return []
    const n = sum(siteCounts.map((entry) => entry.count))
    return [
      {
        key: `level ${level}`,
        urgent: level === 1,
        since: new Date(Math.min(...siteCounts.map((entry) => Date.parse(entry.oldest)))).toISOString(),
        state: t('action_items.unassigned'),
        title: t(`action_items.unassigned_by_severity.${level}`, { n: formatCount(n) }, n),
        help: formatNames(
          siteCounts.map((entry) => `${nameOf(entry.site)} ${formatCount(entry.count)}`),
          2,
        ),
        to: alertsLink({ severity: String(level), state: 'open', span: '7d' }),
      },
    ]
  }

  /**
   * Returns an item for each urgent clock (deadline) of the cases that this site handles. A case of a site below gets
   * one item, for its first urgent clock. Tickets are left out, because they have their own section.
   */
  function deadlineItems(): ActionItem[] {
    // A code that is not in the tree belongs to a site above. This site has to handle the warnings from there.
    const isHandledHere = (code: string) => code === tree.root?.site || !siteOf(code)
    const deadlines = openClocks.value.filter(
      (deadline) => deadline.case.kind !== 'ticket' && isInScope(deadline.case.site) && isUrgent(deadline.clock),
    )
    const firstIndexOfCase = (number: string) => deadlines.findIndex((deadline) => deadline.case.number === number)
    return deadlines
      .filter((deadline, i) => isHandledHere(deadline.case.site) || firstIndexOfCase(deadline.case.number) === i)
      .map(({ case: c, clock }) => {
        const { red, state } = deadlineStatus(deadlineTimesOf(clock), now.value)
        // The clock of a report says who must report (`from`), to whom (`to`), and how (`via`): in writing or by phone.
        const reportingMethod = isHandledHere(c.site) && c.kind === 'incident' ? clock.via?.en : undefined
        return {
          key: joinParts(c.number, clock.id, clock.from?.en, clock.period),
          urgent: red,
          clock: deadlineTimesOf(clock),
          state: t(`action_items.deadline.${state}`),
          title: clock.to
            ? t('cases.label_value', [formatObligation(clock), formatTerms(clock.to)])
            : formatObligation(clock),
          help: joinParts(!isHandledHere(c.site) && nameOf(c.site), c.title),
          verb: reportingMethod && t(reportingMethod === 'written' ? 'cases.write' : 'cases.action.called'),
          to: { path: casePath(c), query: { clock: reportingMethod && clock.id } },
        }
      })
  }

  /** The sites in scope that cannot be reached. */
  const unreachableSites = computed(() => {
    if (site.value && isUnreachable(site.value)) return [site.value]
    return excludesLowerSites.value ? [] : offlineSitesBelow(site.value)
  })
  const offlineItem = (code: string, since: string, help: string, to: string): ActionItem => ({
    key: code,
    urgent: true,
    since,
    state: t('action_items.offline'),
    title: t('action_items.site_offline', { site: nameOf(code) }),
    help,
    to,
  })
  const offlineSiteItems = () =>
    unreachableSites.value.map((s) =>
      offlineItem(s.site, s.since, t('action_items.site_offline_detail', allSites(s).length - 1), `/sites/${s.site}`),
    )
  const parentLinkItems = () =>
    disconnectedSince.value
      ? [
          offlineItem(
            tree.root?.parent ?? '',
            disconnectedSince.value,
            t('action_items.parent_offline_detail'),
            '/sites',
          ),
        ]
      : []

  // A policy needs attention if a site has refused it, or if its rollout has paused. `states` counts the sites.
  const isOwnPausedRollout = (p: Policy) => p.rollout?.state === 'paused' && p.issuer === tree.root?.site
  const policyItems = () =>
    (policies.value ?? [])
      .filter((p) => p.states?.['refused'] || isOwnPausedRollout(p))
      .map<ActionItem>((p) => ({
        key: `${p.issuer}/${p.kind}/${p.name}`,
        urgent: false,
        since: p.created,
        state: t(isOwnPausedRollout(p) ? 'rollout.state.paused' : 'action_items.rejected'),
        title: t('action_items.policy_not_applied', {
          kind: translateValue('policies.kind', p.kind),
          version: p.version,
        }),
        help: isOwnPausedRollout(p)
          ? `${p.name} ${noticeOf(p)?.text}`
          : t('action_items.rejected_by', { name: p.name, n: p.states?.['refused'] }),
        to: `/policies/${p.kind}/${encodeURIComponent(p.name)}`,
      }))
  const enrolmentItems = () =>
    (registeredSites.value ?? [])
      .filter((s) => s.state === 'pending')
      .map<ActionItem>((s) => ({
        key: `join ${s.site}`,
        urgent: false,
        since: s.requested,
        state: t('action_items.pending'),
        title: t('action_items.join_request', { site: s.name || s.site }),
        help: t('action_items.verify_fingerprint'),
        to: '/sites',
      }))
  /** A blind spot is a reason why this node may miss attacks. */
  const blindSpotItems = () =>
    blindSpots.value.map<ActionItem>((s) => {
      const remedy = remedyOf(s)
      return {
        key: `${s.id} ${s.source}`,
        urgent: s.severity === 'blind',
        state: t(`blind_spots.state.${s.severity}`),
        title: localizedWording(s.title),
        help: localizedWording(s.detail),
        verb: remedy && t(`blind_spots.action.${remedy.verb}`),
        to: remedy?.to,
      }
    })
  const healthItems = () =>
    (health.value?.checks ?? [])
      .filter((c) => c.status !== 'ok' && !(c.name === 'parent' && disconnectedSince.value))
      .map<ActionItem>((c) => ({
        key: c.name,
        urgent: c.status === 'failing',
        state: t('action_items.this_node'),
        title: t('action_items.check_failed', { name: translateValue('check', c.name) }),
        help: translateServerText(c.detail),
        to: hasRight('system') ? '/admin/system' : undefined,
      }))

  const items = computed(() => {
    const ownSiteItems =
      site.value === tree.root
        ? [...parentLinkItems(), ...blindSpotItems(), ...policyItems(), ...enrolmentItems(), ...healthItems()]
        : []
    return [
      ...deadlineItems(),
      ...unclaimedAlertItems(1),
      ...unclaimedAlertItems(2),
      ...offlineSiteItems(),
      ...ownSiteItems,
    ].sort(
      (a, b) => Number(b.urgent) - Number(a.urgent) || deadlineOf(a) - deadlineOf(b) || waitStartOf(a) - waitStartOf(b),
    )
  })
  // `needs` holds the action items, and `silent` the unreachable sites.
  return { needs: items, silent: unreachableSites, health, policies }
}
