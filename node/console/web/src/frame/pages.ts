import { ArrowRight } from '@lucide/vue'
import { isPageOffered, navSections } from './menu'
import { synonyms } from './synonyms'
import { router } from '../router'
import { i18n } from '../words'

/** The i18n keys of the titles of pages that are neither a navigation section nor a tab, by path. */
const titles: Record<string, string> = {
  '/situation/wall': 'situation.view.wall',
  '/notice/new': 'notice.new',
  '/policies/rules': 'rules.title',
  '/policies/updates': 'updates.title',
  '/setup': 'setup.title',
  '/duty/notices': 'deliveries.title',
  '/inbox': 'inbox.title',
  '/me': 'top_bar.my_account',
  '/modules': 'modules.title',
  '/help': 'help.title',
}

/**
 * Returns the permitted pages that match a text: by title, then by their entry in the menu, then by synonym. For an
 * empty text it returns the sections of the menu.
 *
 * The menu has two levels: an entry holds sections, and a section groups pages. A route names its section in
 * `meta.rail`. The title of an entry or a section is the text `rail.NAME`. A section's `key` is its keyboard shortcut.
 */
export function findPagesByName(text: string) {
  const { t } = i18n.global
  const q = text.toLowerCase()
  const sectionLinks = navSections.value.map((section) => ({
    icon: section.icon,
    label: t(`rail.${section.name}`),
    note: section.key?.toUpperCase() ?? t(`rail.${section.entry}`),
    to: section.to,
    name: section.name,
    entryLabel: t(`rail.${section.entry}`),
  }))
  if (!q) return sectionLinks
  const pageLinks = router.options.routes.flatMap((route) => {
    const { path, meta } = route
    const to = path.replace(/\/:[^/]*\?$/, '') // without an optional last parameter
    const title = meta?.tab ?? meta?.detail?.title ?? titles[to]
    if (!title || !isPageOffered(route)) return []
    const icon = navSections.value.find((section) => section.name === meta?.rail)?.icon ?? ArrowRight
    return { icon, label: t(title), note: meta?.rail && t(`rail.${meta.rail}`), to, name: '' }
  })
  const sensors = sectionLinks.find((section) => section.to === '/sensors')
  const retention = sensors && {
    ...sensors,
    label: t('retention.title'),
    note: sensors.label,
    to: '/sensors?view=stores',
    name: '',
  }
  const all = [...sectionLinks, ...pageLinks, ...(retention ? [retention] : [])]
  const byTitle = all.filter((p) => p.label.toLowerCase().includes(q) || p.name.includes(q))
  const byEntry = sectionLinks.filter((p) => p.entryLabel.toLowerCase().includes(q))
  const bySynonym = all.filter((p) => synonyms[p.to]?.split(' ').some((s) => s.startsWith(q)))
  return [...byTitle, ...byEntry, ...bySynonym]
    .filter((p, i, list) => list.findIndex((other) => other.to === p.to) === i)
    .slice(0, 8)
}
