import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { RouteLocationRaw } from 'vue-router'
import { useScope } from '../../address'
import { client, unwrap } from '../../api/client'
import { blindSpots, remedyOf } from '../../blind-spots'
import { casePath, openClocks, obligationOf, joinParts, deadlineTimesOf, isUrgent, terms } from '../../cases'
import { now } from '../../clock'
import { deadlineStatus, type DeadlineTimes } from '../../deadline'
import { sum, toAlerts } from '../../alert-stats'
import { useLoad } from '../../load'
import { hasRight } from '../../session'
import { disconnectedSince, allSites, nameOf, offlineSitesBelow, siteOf, tree, isUnreachable } from '../../tree'
import { unclaimedGroups } from '../../watch'
import { translateServerText, translateValue } from '../../words/node'
import { formatCount, formatNames } from '../../words/format'
import { localizedWording } from '../../words/wording'
import { noticeOf, type Policy } from '../policies/policy'

/** An item that needs a person's attention. */
export interface Need {
  key: string
  urgent: boolean
  /** When it began to wait, if known. */
  since?: string
  /** Its deadline, where it has one. */
  clock?: DeadlineTimes
  /** The label of its button, if the button does more than show the item. */
  verb?: string
  state: string
  title: string
  help: string
  to?: RouteLocationRaw
}

const ends = (n: Need) => Date.parse(n.clock?.due ?? n.clock?.alarm ?? '') || Number.MAX_SAFE_INTEGER
const began = (n: Need) => (n.since ? Date.parse(n.since) : Number.MAX_SAFE_INTEGER)

/** The items in scope that need a person: urgent ones first, then by time left, then by time waited. */
export function useNeeds() {
  const { t } = useI18n()
  const { site, alone, covers } = useScope()
  const every = 10_000
  const { data: health } = useLoad((o) => unwrap(client.GET('/api/v1/health', o)), { every })
  const { data: policies } = useLoad(
    async (o) => (hasRight('policies') ? unwrap(client.GET('/api/v1/policies', o)) : []),
    { every },
  )
  const { data: register } = useLoad(async (o) => (hasRight('sites') ? unwrap(client.GET('/api/v1/sites', o)) : []), {
    every,
  })

  function alerts(level: number): Need[] {
    const sites = (unclaimedGroups.value?.sites ?? [])
      .filter((w) => w.level === level && covers(w.site))
      .sort((a, b) => b.count - a.count)
    if (!sites.length) return []
    const n = sum(sites.map((w) => w.count))
    return [
      {
        key: `level ${level}`,
        urgent: level === 1,
        since: new Date(Math.min(...sites.map((w) => Date.parse(w.oldest)))).toISOString(),
        state: t('needs.untaken'),
        title: t(`needs.level.${level}`, { n: formatCount(n) }, n),
        help: formatNames(
          sites.map((w) => `${nameOf(w.site)} ${formatCount(w.count)}`),
          2,
        ),
        to: toAlerts({ severity: String(level), state: 'open', span: '7d' }),
      },
    ]
  }

  /** Returns each urgent clock of this site's own cases, and the first of each case below. Tickets have their own section. */
  function clocks(): Need[] {
    const ours = (code: string) => code === tree.root?.site || !siteOf(code) // a warning from above is this site's to handle
    return openClocks.value
      .filter((d) => d.case.kind !== 'ticket' && covers(d.case.site) && isUrgent(d.clock))
      .filter((d, i, all) => ours(d.case.site) || all.findIndex((other) => other.case.number === d.case.number) === i)
      .map(({ case: c, clock }) => {
        const { red, state } = deadlineStatus(deadlineTimesOf(clock), now.value)
        const way = ours(c.site) && c.kind === 'incident' ? clock.via?.en : undefined
        return {
          key: joinParts(c.number, clock.id, clock.from?.en, clock.period),
          urgent: red,
          clock: deadlineTimesOf(clock),
          state: t(`needs.clock.${state}`),
          title: clock.to ? t('cases.colon', [obligationOf(clock), terms(clock.to)]) : obligationOf(clock),
          help: joinParts(!ours(c.site) && nameOf(c.site), c.title),
          verb: way && t(way === 'written' ? 'cases.write' : 'cases.verb.called'),
          to: { path: casePath(c), query: { clock: way && clock.id } },
        }
      })
  }

  const silent = computed(() =>
    site.value && isUnreachable(site.value) ? [site.value] : alone.value ? [] : offlineSitesBelow(site.value),
  )
  const line = (code: string, since: string, help: string, to: string): Need => ({
    key: code,
    urgent: true,
    since,
    state: t('needs.offline'),
    title: t('needs.silent', { site: nameOf(code) }),
    help,
    to,
  })
  const below = () =>
    silent.value.map((s) => line(s.site, s.since, t('needs.behind_it', allSites(s).length - 1), `/sites/${s.site}`))
  const above = () =>
    disconnectedSince.value ? [line(tree.root?.parent ?? '', disconnectedSince.value, t('needs.phone'), '/sites')] : []

  const stopped = (p: Policy) => p.rollout?.state === 'paused' && p.issuer === tree.root?.site
  const refused = () =>
    (policies.value ?? [])
      .filter((p) => p.states?.['refused'] || stopped(p))
      .map<Need>((p) => ({
        key: `${p.issuer}/${p.kind}/${p.name}`,
        urgent: false,
        since: p.created,
        state: t(stopped(p) ? 'rollout.state.paused' : 'needs.refused'),
        title: t('needs.not_in_force', { kind: translateValue('policies.kind', p.kind), version: p.version }),
        help: stopped(p)
          ? `${p.name} ${noticeOf(p)?.text}`
          : t('needs.refused_by', { name: p.name, n: p.states?.['refused'] }),
        to: `/policies/${p.kind}/${encodeURIComponent(p.name)}`,
      }))
  const joining = () =>
    (register.value ?? [])
      .filter((s) => s.state === 'pending')
      .map<Need>((s) => ({
        key: `join ${s.site}`,
        urgent: false,
        since: s.requested,
        state: t('needs.pending'),
        title: t('needs.joins', { site: s.name || s.site }),
        help: t('needs.compare'),
        to: '/sites',
      }))
  const blind = () =>
    blindSpots.value.map<Need>((s) => {
      const remedy = remedyOf(s)
      return {
        key: `${s.id} ${s.source}`,
        urgent: s.severity === 'blind',
        state: t(`blind.state.${s.severity}`),
        title: localizedWording(s.title),
        help: localizedWording(s.detail),
        verb: remedy && t(`blind.verb.${remedy.verb}`),
        to: remedy?.to,
      }
    })
  const unwell = () =>
    (health.value?.checks ?? [])
      .filter((c) => c.status !== 'ok' && !(c.name === 'parent' && disconnectedSince.value))
      .map<Need>((c) => ({
        key: c.name,
        urgent: c.status === 'failing',
        state: t('needs.node'),
        title: t('needs.check', { name: translateValue('check', c.name) }),
        help: translateServerText(c.detail),
        to: hasRight('system') ? '/admin/system' : undefined,
      }))

  const needs = computed(() => {
    const own = site.value === tree.root ? [...above(), ...blind(), ...refused(), ...joining(), ...unwell()] : []
    return [...clocks(), ...alerts(1), ...alerts(2), ...below(), ...own].sort(
      (a, b) => Number(b.urgent) - Number(a.urgent) || ends(a) - ends(b) || began(a) - began(b),
    )
  })
  return { needs, silent, health, policies }
}
