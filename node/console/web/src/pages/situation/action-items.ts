import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { RouteLocationRaw } from 'vue-router'
import { findBlockingFailure, isBlockingCheck } from './blocking-items'
import { useScopedLoad } from './scoped-load'
import { useScope } from '../../url-state'
import { client, unwrap } from '../../api/client'
import { blindSpots, remedyOf } from '../../blind-spots'
import { blockingStep } from '../../blocking'
import {
  casePath,
  hasLoadedClocks,
  formatTerm,
  openClocks,
  formatObligation,
  joinParts,
  deadlineTimesOf,
  isUrgent,
  formatTerms,
} from '../../cases'
import { now } from '../../clock'
import { formatHostName } from '../../compromised'
import { deadlineStatus, type DeadlineTimes } from '../../deadline'
import { sum, alertsLink } from '../../alert-stats'
import { useLoad } from '../../load'
import { hasRight } from '../../session'
import { disconnectedSince, allSites, nameOf, offlineSitesBelow, siteOf, tree, isUnreachable } from '../../tree'
import { unclaimedGroups } from '../../polling'
import { translateServerText, translateValue } from '../../words/node'
import { formatAge, formatCount, formatNames } from '../../words/format'
import { localizedWording } from '../../words/wording'
import { noticeOf, type Policy } from '../policies/policy'
import { describeSiteAction } from '../sites/site-action'

/** An item that needs a person's attention. */
export interface ActionItem {
  key: string
  urgent: boolean
  /** When it began to wait, if known. */
  since?: string
  /** Its deadline, where it has one. */
  clock?: DeadlineTimes
  /** A formatted count of the things that the item covers, such as "3 hosts". */
  amount?: string
  /** The label of its button, if the button does more than show the item. */
  verb?: string
  /** A short status label, such as "Offline". */
  state: string
  title: string
  help: string
  to?: RouteLocationRaw
}

/** The causes in the list of actions which say that a decision is not in force. */
const differenceCauses = ['orders', 'policies', 'policies_overdue']

// `alarm` is the time at which a deadline without a fixed `due` time turns red.
const deadlineOf = (item: ActionItem) =>
  Date.parse(item.clock?.due ?? item.clock?.alarm ?? '') || Number.MAX_SAFE_INTEGER
const waitStartOf = (item: ActionItem) => (item.since ? Date.parse(item.since) : Number.MAX_SAFE_INTEGER)
/** Orders urgent items first, then by time left, then by time waited. */
const compareUrgency = (a: ActionItem, b: ActionItem) =>
  Number(b.urgent) - Number(a.urgent) || deadlineOf(a) - deadlineOf(b) || waitStartOf(a) - waitStartOf(b)

/** The items in scope that need a person. Those about the network's security come before those about the platform. */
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
  const { data: siteActions } = useLoad((o) => unwrap(client.GET('/api/v1/topology/actions', o)), { every })
  const { data: registeredSites } = useLoad(
    async (o) => (hasRight('sites') ? unwrap(client.GET('/api/v1/sites', o)) : []),
    {
      every,
    },
  )
  const { data: reports } = useLoad(async (o) => (hasRight('cases') ? unwrap(client.GET('/api/v1/reports', o)) : []), {
    every: 60_000,
  })
  const { data: suspects } = useScopedLoad(every, async (scope, o) => {
    if (!hasRight('alerts')) return undefined
    return unwrap(
      client.GET('/api/v1/compromised/hosts', {
        ...o,
        params: { query: { scope, certainty: ['highly_suspect'], state: ['open'], limit: 3 } },
      }),
    )
  })

  /** Returns one item for all highly suspect hosts that nobody has verified, or none. */
  function suspectHostItems(): ActionItem[] {
    if (!suspects.value?.total) return []
    const { hosts, total } = suspects.value
    return [
      {
        key: 'suspects',
        urgent: false,
        since: hosts[0]?.first,
        amount: t('action_items.hosts', { n: formatCount(total) }),
        state: t('latest_hosts.unverified'),
        title: t('key_numbers.highly_suspect'),
        help: [...new Set(hosts.map(formatHostName))].join(t('word.comma')),
        verb: hasRight('triage') ? t('compromised.row_action.verify') : undefined,
        to: { name: 'compromised', query: { certainty: 'highly_suspect', state: 'open' } },
      },
    ]
  }

  /** Returns one item for all unclaimed alert groups of a level, or none. Level 1 is critical and 2 is high. */
  function unclaimedAlertItems(level: number): ActionItem[] {
    const siteCounts = (unclaimedGroups.value?.sites ?? [])
      .filter((entry) => entry.level === level && isInScope(entry.site))
      .sort((a, b) => b.count - a.count)
    if (!siteCounts.length) return []
    const n = sum(siteCounts.map((entry) => entry.count))
    const oldest = Math.min(...siteCounts.map((entry) => Date.parse(entry.oldest)))
    const isFromSitesBelow = siteCounts.some((entry) => entry.site !== site.value?.site)
    const sites = siteCounts.map((entry) => `${nameOf(entry.site)} ${formatCount(entry.count)}`)
    return [
      {
        key: `level ${level}`,
        urgent: level === 1,
        since: new Date(oldest).toISOString(),
        amount: t('action_items.groups', { n: formatCount(n) }),
        state: t('action_items.unassigned'),
        title: t(`action_items.unassigned_by_severity.${level}`),
        help: joinParts(
          t('action_items.longest_wait', { time: formatAge(oldest, now.value) }),
          isFromSitesBelow && formatNames(sites, 2),
        ),
        to: alertsLink({ severity: String(level), state: 'open', span: '7d' }),
      },
    ]
  }

  /**
   * Returns an item for each urgent clock (deadline) of the cases that this site handles. A case of a site below gets
   * one item, for its first urgent clock. Tickets are left out, because the organisations (units) to which they are
   * addressed must act on them.
   */
  function deadlineItems(): ActionItem[] {
    // A code that is not in the tree belongs to a site above. This site must handle the early warnings from there.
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

  /** Returns one item for all overdue tickets, or none. */
  function overdueTicketItems(): ActionItem[] {
    const overdue = openClocks.value.filter(
      (d) => d.case.kind === 'ticket' && d.clock.state === 'overdue' && isInScope(d.case.site),
    )
    if (!overdue.length) return []
    const units = new Set(overdue.map((d) => d.case.unit?.name || nameOf(d.case.site)))
    return [
      {
        key: 'tickets',
        urgent: false,
        since: overdue[0]!.clock.due,
        amount: t('action_items.tickets', { n: new Set(overdue.map((d) => d.case.number)).size }),
        state: t('action_items.deadline.over'),
        title: t('action_items.overdue_tickets'),
        help: formatNames([...units], 2),
        to: '/tickets',
      },
    ]
  }

  /** Returns an item for each of this site's reports that has been submitted but not yet issued. */
  const reportItems = () =>
    (reports.value ?? [])
      .filter((r) => r.site === tree.root?.site && (r.state === 'submitted' || r.state === 'reviewed'))
      .map<ActionItem>((r) => ({
        key: `report ${r.id}`,
        urgent: false,
        amount: t('action_items.one_report'),
        state: t(`action_items.report_state.${r.state}`),
        title: t('action_items.report'),
        help: formatTerm(r.title),
        to: `/reports/${r.id}`,
      }))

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

  const blockingFailure = computed(() => findBlockingFailure(health.value?.checks ?? []))
  /** Returns one item for this node's failure to block, however many checks and block lists it affects. */
  function blockingItems(): ActionItem[] {
    const failure = blockingFailure.value
    if (!failure) return []
    // If blocking itself works, the fault is in a list.
    const isOfSetup = failure.name === 'enforcement' || tree.root?.health.enforcement !== 'on'
    const offersSetup = isOfSetup && hasRight('system')
    const listsPage = hasRight('policies') ? '/policies' : undefined
    return [
      {
        key: 'blocking',
        urgent: failure.status === 'failing',
        state: t('action_items.this_node'),
        title: t('blocking.not_working'),
        help: translateServerText(failure.detail),
        verb: offersSetup ? t('blocking.set_up') : undefined,
        to: offersSetup ? blockingStep : listsPage,
      },
    ]
  }
  /** Reports whether the item of `blockingItems` covers a policy's refusals, because no site below fails to block. */
  function isRefusedOnlyHere(p: Policy) {
    const sitesBelow = allSites().slice(1)
    const failsBelow = sitesBelow.some((s) => s.health.problems.some((problem) => isBlockingCheck(problem.id)))
    return p.kind === 'blocklist' && !!blockingFailure.value && !failsBelow
  }

  // A policy needs attention if a site has refused it, or if its rollout has paused.
  const isOwnPausedRollout = (p: Policy) => p.rollout?.state === 'paused' && p.issuer === tree.root?.site
  const policyItems = () =>
    (policies.value ?? [])
      .filter((p) => (p.tally?.refused && !isRefusedOnlyHere(p)) || isOwnPausedRollout(p))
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
          : t('action_items.rejected_by', { name: p.name, n: p.tally?.refused }),
        to: `/policies/${p.kind}/${encodeURIComponent(p.name)}`,
      }))
  /** Returns an item for each kind of decision that is not in force at some sites in scope. */
  function differenceItems(): ActionItem[] {
    const hasPolicyItem = (siteCount: number) =>
      isOwnSite() && policies.value?.some((p) => p.kind !== 'blocklist' && (p.tally?.refused ?? 0) >= siteCount)
    return (siteActions.value ?? [])
      .filter((action) => differenceCauses.includes(action.id))
      .map((action) => ({ ...action, sites: action.sites.filter((s) => isInScope(s.site)) }))
      .filter(({ id, sites }) => sites.length && !(id === 'policies' && hasPolicyItem(sites.length)))
      .map((action) => describeSiteAction(action, site.value?.site ?? ''))
  }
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
      .filter((c) => !differenceCauses.includes(c.name))
      // A lost link to the parent and a failure to block already have their own items.
      .filter((c) => c.status !== 'ok' && !isBlockingCheck(c.name) && !(c.name === 'parent' && disconnectedSince.value))
      .map<ActionItem>((c) => ({
        key: c.name,
        urgent: c.status === 'failing',
        state: t('action_items.this_node'),
        title: t('action_items.check_failed', { name: translateValue('check', c.name) }),
        help: translateServerText(c.detail),
        to: hasRight('system') ? '/admin/system' : undefined,
      }))

  const isOwnSite = () => site.value === tree.root
  /** The items about the platform itself. */
  const faults = computed(() => [
    ...offlineSiteItems(),
    ...differenceItems(),
    ...(isOwnSite()
      ? [...parentLinkItems(), ...blindSpotItems(), ...blockingItems(), ...policyItems(), ...healthItems()]
      : []),
  ])
  const items = computed(() => {
    const securityItems = [
      ...deadlineItems(),
      ...suspectHostItems(),
      ...unclaimedAlertItems(1),
      ...unclaimedAlertItems(2),
      ...overdueTicketItems(),
    ]
    const otherItems = [...faults.value, ...(isOwnSite() ? [...reportItems(), ...enrolmentItems()] : [])]
    return [...securityItems.sort(compareUrgency), ...otherItems.sort(compareUrgency)]
  })
  /** Whether an empty list means that nothing needs attention. */
  const isLoaded = computed(
    () => !!unclaimedGroups.value && !!health.value && (hasLoadedClocks.value || !hasRight('cases')),
  )
  return { items, faults, isLoaded }
}
