import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { RouteLocationRaw } from 'vue-router'
import { useScope } from '../../address'
import { client, take } from '../../api/client'
import { blindSpots, remedyOf } from '../../blind'
import { addressOf, due, dutyOf, joined, momentsOf, presses, terms } from '../../cases'
import { now } from '../../clock'
import { read, type Moments } from '../../deadline'
import { sum, toAlerts } from '../../figures'
import { useLoad } from '../../load'
import { may } from '../../session'
import { cutSince, everySite, nameOf, silentBelow, siteOf, tree, unheard } from '../../tree'
import { waiting } from '../../watch'
import { translateServerText, word } from '../../words/node'
import { count, some } from '../../words/say'
import { worded } from '../../words/wording'
import { noticeOf, type Policy } from '../policies/policy'

/** Something that waits for a person. */
export interface Need {
  key: string
  urgent: boolean
  /** Since when it waits, where that is known. */
  since?: string
  /** Its deadline, where it has one. */
  clock?: Moments
  /** What its button says, if that does more than show it. */
  verb?: string
  state: string
  title: string
  help: string
  to?: RouteLocationRaw
}

const ends = (n: Need) => Date.parse(n.clock?.due ?? n.clock?.alarm ?? '') || Number.MAX_SAFE_INTEGER
const began = (n: Need) => (n.since ? Date.parse(n.since) : Number.MAX_SAFE_INTEGER)

/** What waits for a person within the scope: the urgent first, then by the time left, then by the time waited. */
export function useNeeds() {
  const { t } = useI18n()
  const { site, alone, covers } = useScope()
  const every = 10_000
  const { data: health } = useLoad((o) => take(client.GET('/api/v1/health', o)), { every })
  const { data: policies } = useLoad(async (o) => (may('policies') ? take(client.GET('/api/v1/policies', o)) : []), { every })
  const { data: register } = useLoad(async (o) => (may('sites') ? take(client.GET('/api/v1/sites', o)) : []), { every })

  function alerts(level: number): Need[] {
    const sites = (waiting.value?.sites ?? []).filter((w) => w.level === level && covers(w.site)).sort((a, b) => b.count - a.count)
    if (!sites.length) return []
    const n = sum(sites.map((w) => w.count))
    return [
      {
        key: `level ${level}`,
        urgent: level === 1,
        since: new Date(Math.min(...sites.map((w) => Date.parse(w.oldest)))).toISOString(),
        state: t('needs.untaken'),
        title: t(`needs.level.${level}`, { n: count(n) }, n),
        help: some(
          sites.map((w) => `${nameOf(w.site)} ${count(w.count)}`),
          2,
        ),
        to: toAlerts({ severity: String(level), state: 'open', span: '7d' }),
      },
    ]
  }

  /** Each pressing clock of this site's own cases, and the first of each case below. Tickets have a region of their own. */
  function clocks(): Need[] {
    const ours = (code: string) => code === tree.root?.site || !siteOf(code) // a warning from above is owed here
    return due.value
      .filter((d) => d.case.kind !== 'ticket' && covers(d.case.site) && presses(d.clock))
      .filter((d, i, all) => ours(d.case.site) || all.findIndex((other) => other.case.number === d.case.number) === i)
      .map(({ case: c, clock }) => {
        const { red, state } = read(momentsOf(clock), now.value)
        const way = ours(c.site) && c.kind === 'incident' ? clock.via?.en : undefined
        return {
          key: joined(c.number, clock.id, clock.from?.en, clock.period),
          urgent: red,
          clock: momentsOf(clock),
          state: t(`needs.clock.${state}`),
          title: clock.to ? t('cases.colon', [dutyOf(clock), terms(clock.to)]) : dutyOf(clock),
          help: joined(!ours(c.site) && nameOf(c.site), c.title),
          verb: way && t(way === 'written' ? 'cases.write' : 'cases.verb.called'),
          to: { path: addressOf(c), query: { clock: way && clock.id } },
        }
      })
  }

  const silent = computed(() => (site.value && unheard(site.value) ? [site.value] : alone.value ? [] : silentBelow(site.value)))
  const line = (code: string, since: string, help: string, to: string): Need => ({
    key: code,
    urgent: true,
    since,
    state: t('needs.offline'),
    title: t('needs.silent', { site: nameOf(code) }),
    help,
    to,
  })
  const below = () => silent.value.map((s) => line(s.site, s.since, t('needs.behind_it', everySite(s).length - 1), `/sites/${s.site}`))
  const above = () => (cutSince.value ? [line(tree.root?.parent ?? '', cutSince.value, t('needs.phone'), '/sites')] : [])

  const stopped = (p: Policy) => p.rollout?.state === 'paused' && p.issuer === tree.root?.site
  const refused = () =>
    (policies.value ?? [])
      .filter((p) => p.states?.['refused'] || stopped(p))
      .map<Need>((p) => ({
        key: `${p.issuer}/${p.kind}/${p.name}`,
        urgent: false,
        since: p.created,
        state: t(stopped(p) ? 'rollout.state.paused' : 'needs.refused'),
        title: t('needs.not_in_force', { kind: word('policies.kind', p.kind), version: p.version }),
        help: stopped(p) ? `${p.name} ${noticeOf(p)?.text}` : t('needs.refused_by', { name: p.name, n: p.states?.['refused'] }),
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
        title: worded(s.title),
        help: worded(s.detail),
        verb: remedy && t(`blind.verb.${remedy.verb}`),
        to: remedy?.to,
      }
    })
  const unwell = () =>
    (health.value?.checks ?? [])
      .filter((c) => c.status !== 'ok' && !(c.name === 'parent' && cutSince.value))
      .map<Need>((c) => ({
        key: c.name,
        urgent: c.status === 'failing',
        state: t('needs.node'),
        title: t('needs.check', { name: word('check', c.name) }),
        help: translateServerText(c.detail),
        to: may('system') ? '/admin/system' : undefined,
      }))

  const needs = computed(() => {
    const own = site.value === tree.root ? [...above(), ...blind(), ...refused(), ...joining(), ...unwell()] : []
    return [...clocks(), ...alerts(1), ...alerts(2), ...below(), ...own].sort(
      (a, b) => Number(b.urgent) - Number(a.urgent) || ends(a) - ends(b) || began(a) - began(b),
    )
  })
  return { needs, silent, health, policies }
}
