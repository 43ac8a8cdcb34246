import type { Schemas } from '../../api/client'
import { now } from '../../clock'
import { nameOf } from '../../tree'
import { i18n } from '../../words'
import { formatAge, formatNames } from '../../words/format'
import { localizedWording } from '../../words/wording'
import type { ActionItem } from '../situation/action-items'

const { t } = i18n.global

/** Converts a row in the list of actions of the site `code` to an item. */
export function describeSiteAction(
  { id, level, title, remedy, since, sites }: Schemas['SiteAction'],
  code: string,
): ActionItem {
  const path = id === 'orders' ? '/incidents/linkage' : '/sites/health'
  return {
    key: id,
    urgent: level === 'stuck' || level === 'blind',
    amount: t('site_health.actions.sites', sites.length),
    state: since ? t('site_health.actions.age', { age: formatAge(since, now.value) }) : t(`site_health.state.${level}`),
    title: t('site_health.actions.cause_at', {
      cause: localizedWording(title),
      sites: formatNames(sites.map((s) => nameOf(s.site))),
    }),
    help: localizedWording(remedy),
    to: { path, query: { scope: sites.length === 1 ? sites[0]!.site : code } },
  }
}
