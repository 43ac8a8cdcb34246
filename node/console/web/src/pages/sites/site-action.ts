import type { Schemas } from '../../api/client'
import { now } from '../../clock'
import { hasRight } from '../../session'
import { nameOf, tree } from '../../tree'
import { i18n } from '../../words'
import { formatAge, formatNames } from '../../words/format'
import { localizedWording } from '../../words/wording'
import type { ActionItem } from '../situation/action-items'
import { findActionPage } from './action-pages'

const { t, te } = i18n.global

/** Converts a row in the list of actions of the site `code` to an item. */
export function describeSiteAction(
  { id, level, title, since, sites }: Schemas['SiteAction'],
  code: string,
): ActionItem {
  const ownSite = tree.root?.site
  const affectsOwnSite = sites.some((s) => s.site === ownSite)
  const { path, hash, verb, isLocal } = findActionPage(id, affectsOwnSite, hasRight)
  const scope = sites.length === 1 ? sites[0]!.site : code
  // The server's remedy is written for the command line, so the console has its own.
  const adviceKey = `site_health.actions.advice.${id.replaceAll(' ', '_')}`
  return {
    key: id,
    urgent: level === 'stuck' || level === 'blind',
    amount: t('site_health.actions.sites', sites.length),
    state: since ? t('site_health.actions.age', { age: formatAge(since, now.value) }) : t(`site_health.state.${level}`),
    title: t('site_health.actions.cause_at', {
      cause: localizedWording(title),
      sites: formatNames(sites.map((s) => nameOf(s.site))),
    }),
    help: t(te(adviceKey) ? adviceKey : 'site_health.actions.advice.other'),
    verb: t(`site_health.actions.verb.${verb}`),
    to: { path, hash, query: { scope: isLocal ? ownSite : scope } },
  }
}
