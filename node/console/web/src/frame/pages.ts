import {
  Antenna,
  ArrowRight,
  ClipboardCheck,
  Eye,
  FileText,
  FingerprintPattern,
  FlagTriangleRight,
  Flame,
  Network,
  Radar,
  ScrollText,
  Search,
  Server,
  Settings2,
  ShieldAlert,
  Siren,
  Stamp,
} from '@lucide/vue'
import { computed } from 'vue'
import { synonyms } from './synonyms'
import { router } from '../router'
import { hasRight } from '../session'
import { i18n } from '../words'

/**
 * The sections of the navigation rail (the side bar), with their keyboard shortcuts. A route names its section in
 * `meta.rail`.
 */
const sections = [
  { name: 'situation', icon: Radar, group: 'watch', key: 'g s' },
  { name: 'alerts', icon: Siren, group: 'watch', key: 'g a' },
  { name: 'incidents', icon: Flame, group: 'watch', key: 'g i' },
  { name: 'warnings', icon: FlagTriangleRight, group: 'watch', key: 'g w' },
  { name: 'tickets', icon: ClipboardCheck, group: 'watch', key: 'g t' },
  { name: 'watch', icon: Eye, group: 'investigate' },
  { name: 'search', icon: Search, group: 'investigate', key: 'g f' },
  { name: 'assets', icon: Server, group: 'investigate' },
  { name: 'risk', icon: ShieldAlert, group: 'investigate' },
  { name: 'intel', icon: FingerprintPattern, group: 'investigate' },
  { name: 'sites', icon: Network, group: 'tree' },
  { name: 'policies', icon: ScrollText, group: 'tree' },
  { name: 'sensors', icon: Antenna, group: 'tree' },
  { name: 'reports', icon: FileText, group: 'account' },
  { name: 'audit', icon: Stamp, group: 'account' },
  { name: 'admin', icon: Settings2, group: 'account' },
]

/** The navigation sections that have a page the user may open. Each links to the page of the same name, or else to its first permitted page. */
export const navSections = computed(() =>
  sections.flatMap((section) => {
    const pages = router.options.routes.filter(
      (r) => r.meta?.rail === section.name && (!r.meta.right || hasRight(r.meta.right)),
    )
    const page = pages.find((r) => r.name === section.name) ?? pages[0]
    if (!page) return []
    const pathWithoutParams = page.path.replace(/\/:.*$/, '')
    return [{ ...section, to: pathWithoutParams }]
  }),
)

/** The titles of pages that are neither a navigation section nor a tab. */
const titles: Record<string, string> = {
  '/situation/wall': 'situation.view.wall',
  '/policies/rules': 'rules.title',
  '/policies/updates': 'updates.title',
  '/setup': 'setup.title',
  '/duty': 'duty.title',
  '/duty/notices': 'deliveries.title',
  '/inbox': 'inbox.title',
  '/me': 'top_bar.my_account',
  '/help': 'help.title',
}

/** Returns the permitted pages that match a text, by title first and then by synonym. For an empty text it returns the navigation sections. */
export function findPagesByName(text: string) {
  const { t } = i18n.global
  const q = text.toLowerCase()
  const sectionLinks = navSections.value.map((section) => ({
    icon: section.icon,
    label: t(`rail.${section.name}`),
    note: section.key?.toUpperCase(),
    to: section.to,
    name: section.name,
  }))
  if (!q) return sectionLinks
  const pageLinks = router.options.routes.flatMap(({ path, meta }) => {
    const to = path.replace(/\/:[^/]*\?$/, '') // without an optional last parameter
    const title = meta?.tab ?? titles[to]
    const lacksRight = meta?.right && !hasRight(meta.right)
    // The right "alerts" distinguishes the security centre's staff from the users of monitored organisations.
    const isHiddenFromNonStaff = meta?.staff && !hasRight('alerts')
    if (!title || lacksRight || isHiddenFromNonStaff) return []
    const icon = sections.find((section) => section.name === meta?.rail)?.icon ?? ArrowRight
    return { icon, label: t(title), note: meta?.rail && t(`rail.${meta.rail}`), to, name: '' }
  })
  const all = [...sectionLinks, ...pageLinks]
  const byTitle = all.filter((p) => p.label.toLowerCase().includes(q) || p.name.includes(q))
  const bySynonym = all.filter((p) => synonyms[p.to]?.split(' ').some((s) => s.startsWith(q)))
  return [...byTitle, ...bySynonym]
    .filter((p, i, list) => list.findIndex((other) => other.to === p.to) === i)
    .slice(0, 8)
}
