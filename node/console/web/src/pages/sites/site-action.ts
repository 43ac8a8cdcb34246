import type { RouteLocationRaw } from 'vue-router'
import type { Schemas } from '../../api/client'
import { now } from '../../clock'
import { hasRight } from '../../session'
import { nameOf, tree } from '../../tree'
import { i18n } from '../../words'
import { formatAge, formatNames } from '../../words/format'
import { localizedWording } from '../../words/wording'
import { findActionPage } from './action-pages'

const { t, te } = i18n.global

/** Returns the advice for a cause at some sites below the site `code`, and the link to where it is put right. */
export function describeRemedy(id: string, sites: string[], code: string) {
  const ownSite = tree.root?.site
  // A site that has channels and still notifies nobody lacks the numbers of those on duty.
  const hasChannels = tree.status?.blind_spots?.some((spot) => spot.id === 'no_notification' && spot.count)
  const cause = id === 'no_notification' && hasChannels && sites.includes(ownSite ?? '') ? 'no_contact' : id
  const { path, hash, verb, isLocal } = findActionPage(cause, sites.includes(ownSite ?? ''), hasRight)
  const scope = sites.length === 1 ? sites[0] : code
  // The server's remedy is written for the command line, so the console has its own.
  const adviceKey = `site_health.actions.advice.${cause.replaceAll(' ', '_')}`
  return {
    text: t(te(adviceKey) ? adviceKey : 'site_health.actions.advice.other'),
    verb: t(`site_health.actions.verb.${verb}`),
    to: { path, hash, query: { scope: isLocal ? ownSite : scope } } as RouteLocationRaw,
  }
}

/** Puts a row in the list of actions of the site `code` into words. */
export function describeSiteAction({ id, level, title, since, sites }: Schemas['SiteAction'], code: string) {
  const codes = sites.map((s) => s.site)
  const { text: help, verb, to } = describeRemedy(id, codes, code)
  return {
    key: id,
    urgent: level === 'stuck' || level === 'blind',
    amount: t('site_health.actions.sites', sites.length),
    state: since ? t('site_health.actions.age', { age: formatAge(since, now.value) }) : t(`site_health.state.${level}`),
    title: t('site_health.actions.cause_at', {
      cause: localizedWording(title),
      sites: formatNames(codes.map((site) => nameOf(site))),
    }),
    help,
    verb,
    to,
  }
}
