import { createRouter, createWebHistory, type RouteRecordRaw } from 'vue-router'
import { client, unwrap, wallToken } from './api/client'
import { casePath } from './cases'
import { refreshSession, hasRight, session } from './session'

declare module 'vue-router' {
  interface RouteMeta {
    /** The page can be opened without logging in. */
    open?: boolean
    /** The right that a user needs to open the page. "look" is the right to view the site without alert details. */
    right?: string
    /** The section that the page belongs to. `frame/menu.ts` puts each section under an entry of the menu. */
    rail?: string
    /** The translation key of the page's tab within its navigation section (`rail`). */
    tab?: string
    /** The page is no tab, but a detail of the page at `of`, which links to it. `title` is a translation key. */
    detail?: { of: string; title: string }
    /** The page fills the screen, without the frame. */
    fullScreen?: boolean
  }
}

const Cases = () => import('./pages/Cases.vue')
const NotFound = () => import('./pages/NotFound.vue')
const CompromisedHosts = () => import('./pages/compromised/HostList.vue')
const CompromisedHost = () => import('./pages/compromised/HostPage.vue')
const CaseDocument = () => import('./pages/CaseDocument.vue')

/**
 * Every page has a route. A user who lacks the page's `right` does not see the page in the navigation. If that user
 * opens its URL, the console shows which role is needed.
 */
const routes: RouteRecordRaw[] = [
  { path: '/login', name: 'login', component: () => import('./pages/Login.vue'), meta: { open: true } },
  { path: '/welcome', name: 'welcome', component: () => import('./pages/Welcome.vue'), meta: { open: true } },
  {
    path: '/situation',
    name: 'situation',
    component: () => import('./pages/Situation.vue'),
    meta: { right: 'look', rail: 'situation' },
  },
  {
    path: '/situation/wall',
    name: 'wall',
    component: () => import('./pages/WallDisplay.vue'),
    meta: { right: 'look', fullScreen: true },
  },
  { path: '/help', name: 'help', component: () => import('./pages/Help.vue') },
  { path: '/modules', component: () => import('./pages/Modules.vue'), meta: { right: 'look' } },
  {
    path: '/compromised',
    name: 'compromised',
    component: CompromisedHosts,
    meta: { right: 'alerts', rail: 'compromised', tab: 'compromised.tab.hosts' },
  },
  {
    path: '/compromised/attackers',
    name: 'compromised-attackers',
    component: () => import('./pages/compromised/AttackerList.vue'),
    meta: { right: 'alerts', rail: 'compromised', tab: 'compromised.tab.attackers' },
  },
  {
    path: '/compromised/attackers/:address',
    name: 'compromised-attacker',
    props: true,
    component: () => import('./pages/compromised/AttackerPage.vue'),
    meta: { right: 'alerts', rail: 'compromised' },
  },
  {
    path: '/compromised/campaigns/:id',
    name: 'compromised-campaign',
    props: true,
    component: () => import('./pages/campaigns/CampaignPage.vue'),
    meta: { right: 'alerts', rail: 'compromised' },
  },
  {
    path: '/compromised/accounts',
    component: () => import('./pages/compromised/AccountList.vue'),
    meta: { right: 'alerts', rail: 'compromised', tab: 'compromised.tab.accounts' },
  },
  {
    path: '/compromised/check',
    component: () => import('./pages/compromised/FileCheck.vue'),
    meta: { right: 'triage', rail: 'compromised', detail: { of: '/compromised', title: 'compromised.tab.check' } },
  },
  {
    path: '/compromised/account',
    name: 'compromised-account',
    component: () => import('./pages/compromised/AccountPage.vue'),
    meta: { right: 'alerts', rail: 'compromised' },
  },
  {
    path: '/compromised/:id',
    name: 'compromised-host',
    props: true,
    component: CompromisedHost,
    meta: { right: 'alerts', rail: 'compromised' },
  },
  {
    path: '/alerts/:id?',
    name: 'alerts',
    component: () => import('./pages/Alerts.vue'),
    meta: { right: 'alerts', rail: 'alerts' },
  },
  {
    path: '/alerts/:id/evidence',
    props: true,
    component: () => import('./pages/evidence/EvidencePage.vue'),
    meta: { right: 'alerts', rail: 'alerts' },
  },
  {
    path: '/tickets/:number?',
    name: 'tickets',
    props: true,
    component: () => import('./pages/Tickets.vue'),
    meta: { right: 'cases', rail: 'tickets' },
  },
  {
    path: '/incidents',
    name: 'incidents',
    props: { kind: 'incident' },
    component: Cases,
    meta: { right: 'cases', rail: 'incidents', tab: 'class.incident' },
  },
  {
    path: '/incidents/linkage',
    component: () => import('./pages/ResponseActions.vue'),
    meta: { right: 'alerts', rail: 'incidents', tab: 'response_actions.title' },
  },
  {
    path: '/incidents/:number',
    props: true,
    component: () => import('./pages/Incident.vue'),
    meta: { right: 'cases', rail: 'incidents' },
  },
  {
    path: '/warnings',
    name: 'warnings',
    props: { kind: 'warning' },
    component: Cases,
    meta: { right: 'cases', rail: 'warnings', tab: 'rail.warnings' },
  },
  {
    path: '/warnings/periods',
    props: { kind: 'period' },
    component: Cases,
    meta: { right: 'cases', rail: 'warnings', tab: 'warnings.periods' },
  },
  {
    path: '/warnings/:number',
    props: true,
    component: () => import('./pages/Warning.vue'),
    meta: { right: 'cases', rail: 'warnings' },
  },
  { path: '/notice/new', component: () => import('./pages/notice/NewNotice.vue'), meta: { right: 'triage' } },
  {
    path: '/notice/:number',
    props: true,
    component: () => import('./pages/notice/NoticePage.vue'),
    meta: { right: 'cases', rail: 'warnings' },
  },
  ...['incidents', 'warnings', 'tickets'].map((rail) => ({
    path: `/${rail}/:number/report`,
    props: true,
    component: CaseDocument,
    meta: { right: 'cases', rail },
  })),
  {
    path: '/cases/:number',
    component: NotFound, // never shown, because `beforeEnter` always redirects
    beforeEnter: (to) => pageOfCase(String(to.params['number'])),
    meta: { right: 'cases' },
  },
  {
    path: '/watch/websites',
    name: 'watch',
    component: () => import('./pages/Websites.vue'),
    meta: { right: 'look', rail: 'websites' },
  },
  {
    path: '/watch/business',
    component: () => import('./pages/BusinessSystems.vue'),
    meta: { right: 'alerts', rail: 'business' },
  },
  {
    path: '/search',
    name: 'search',
    component: () => import('./pages/Search.vue'),
    meta: { right: 'alerts', rail: 'search', tab: 'search.tab' },
  },
  {
    path: '/search/hunts',
    component: () => import('./pages/hunting/Hunts.vue'),
    meta: { right: 'alerts', rail: 'search', tab: 'hunts.title' },
  },
  {
    path: '/search/:subject(host|account)/:name',
    name: 'activity',
    props: true,
    component: () => import('./pages/hunting/Activity.vue'),
    meta: { right: 'alerts', rail: 'search' },
  },
  {
    path: '/intel',
    name: 'intel',
    component: () => import('./pages/Intel.vue'),
    meta: { right: 'alerts', rail: 'intel', tab: 'intel.indicators' },
  },
  {
    path: '/intel/sources',
    component: () => import('./pages/IntelSources.vue'),
    meta: { right: 'alerts', rail: 'intel', detail: { of: '/intel', title: 'intel.sources' } },
  },
  {
    path: '/intel/candidates',
    component: () => import('./pages/IntelCandidates.vue'),
    meta: { right: 'alerts', rail: 'intel', tab: 'sharing.candidates' },
  },
  {
    path: '/intel/lessons',
    component: () => import('./pages/IntelLessons.vue'),
    meta: { right: 'alerts', rail: 'intel', tab: 'sharing.lessons' },
  },
  {
    path: '/sites/:code?',
    name: 'sites',
    component: () => import('./pages/Sites.vue'),
    meta: { right: 'look', rail: 'sites', tab: 'site_health.topology' },
  },
  {
    path: '/sites/health',
    component: () => import('./pages/SiteHealth.vue'),
    meta: { right: 'look', rail: 'sites', tab: 'site_health.title' },
  },
  {
    path: '/sites/joining',
    component: () => import('./pages/SiteTable.vue'),
    meta: { right: 'look', rail: 'sites', detail: { of: '/sites', title: 'site_table.title' } },
  },
  {
    path: '/risk',
    name: 'risk',
    component: () => import('./pages/risk/Posture.vue'),
    meta: { right: 'look', rail: 'risk', tab: 'posture.title' },
  },
  {
    path: '/risk/weaknesses',
    component: () => import('./pages/risk/Vulnerabilities.vue'),
    meta: { right: 'alerts', rail: 'vulnerabilities' },
  },
  {
    path: '/risk/paths',
    component: () => import('./pages/risk/Paths.vue'),
    meta: { right: 'alerts', rail: 'risk', detail: { of: '/risk', title: 'paths.title' } },
  },
  {
    path: '/risk/exposure',
    component: () => import('./pages/risk/Exposure.vue'),
    meta: { right: 'alerts', rail: 'risk', tab: 'exposure.title' },
  },
  {
    path: '/risk/entries',
    component: () => import('./pages/risk/ManualRisks.vue'),
    meta: { right: 'alerts', rail: 'risk', tab: 'assessment.title' },
  },
  {
    path: '/policies',
    name: 'policies',
    component: () => import('./pages/Policies.vue'),
    meta: { right: 'policies', rail: 'policies' },
  },
  {
    path: '/policies/:kind/:name',
    name: 'policy',
    props: true,
    component: () => import('./pages/Policy.vue'),
    meta: { right: 'policies', rail: 'policies' },
  },
  {
    path: '/policies/builtin',
    component: () => import('./pages/BuiltinDetections.vue'),
    meta: { right: 'policies', rail: 'policies' },
  },
  {
    path: '/policies/devices',
    component: () => import('./pages/DeviceAlerts.vue'),
    meta: { right: 'policies', rail: 'policies' },
  },
  {
    path: '/policies/updates',
    name: 'updates',
    component: () => import('./pages/Updates.vue'),
    meta: { right: 'policies', rail: 'policies' },
  },
  {
    path: '/policies/overrides',
    name: 'overrides',
    component: () => import('./pages/Overrides.vue'),
    meta: { right: 'policies', rail: 'policies' },
  },
  {
    path: '/policies/rules',
    name: 'rules',
    component: () => import('./pages/Rules.vue'),
    meta: { right: 'policies', rail: 'policies' },
  },
  {
    path: '/policies/rules/sid/:sid',
    name: 'rule',
    props: true,
    component: () => import('./pages/Rules.vue'),
    meta: { right: 'policies', rail: 'policies' },
  },
  {
    path: '/sensors',
    name: 'sensors',
    component: () => import('./pages/Sensors.vue'),
    meta: { right: 'look', rail: 'sensors' },
  },
  {
    path: '/setup',
    name: 'setup',
    component: () => import('./pages/Setup.vue'),
    meta: { right: 'system', rail: 'sensors' },
  },
  {
    path: '/reports',
    name: 'reports',
    component: () => import('./pages/Reports.vue'),
    meta: { right: 'cases', rail: 'reports', tab: 'periodic.reports' },
  },
  {
    path: '/reports/statistics',
    component: () => import('./pages/Statistics.vue'),
    meta: { right: 'cases', rail: 'reports', tab: 'periodic.statistics' },
  },
  {
    path: '/reports/registers/:id?',
    props: true,
    component: () => import('./pages/Registers.vue'),
    meta: { right: 'cases', rail: 'reports', tab: 'register.title' },
  },
  {
    path: '/reports/cases',
    component: () => import('./pages/CountedCases.vue'),
    meta: { right: 'cases', rail: 'reports' },
  },
  {
    path: '/reports/:id',
    props: true,
    component: () => import('./pages/Report.vue'),
    meta: { right: 'cases', rail: 'reports' },
  },
  {
    path: '/incidents/plans',
    component: () => import('./pages/Plan.vue'),
    meta: { right: 'alerts', rail: 'incidents', detail: { of: '/incidents', title: 'plan.title' } },
  },
  {
    path: '/audit/:seq?',
    name: 'audit',
    component: () => import('./pages/Audit.vue'),
    meta: { right: 'audit', rail: 'audit' },
  },
  {
    path: '/admin/users/:number?',
    name: 'users',
    component: () => import('./pages/Users.vue'),
    meta: { right: 'people', rail: 'users' },
  },
  {
    path: '/admin/system',
    name: 'system',
    component: () => import('./pages/System.vue'),
    meta: { right: 'system', rail: 'status' },
  },
  {
    path: '/admin/notify',
    name: 'channels',
    component: () => import('./pages/Channels.vue'),
    meta: { right: 'system', rail: 'channels' },
  },
  {
    path: '/admin/compliance',
    name: 'compliance',
    component: () => import('./pages/Compliance.vue'),
    meta: { right: 'system', rail: 'compliance' },
  },
  {
    path: '/assets',
    name: 'assets',
    component: () => import('./pages/AssetList.vue'),
    meta: { right: 'look', rail: 'assets', tab: 'assets.title' },
  },
  {
    path: '/assets/relations',
    component: () => import('./pages/assets/Relations.vue'),
    meta: { right: 'alerts', rail: 'assets', tab: 'relations.title' },
  },
  {
    path: '/assets/scans',
    name: 'scans',
    component: () => import('./pages/Scans.vue'),
    meta: { right: 'look', rail: 'assets', tab: 'scans.title' },
  },
  {
    path: '/assets/relays',
    component: () => import('./pages/Relays.vue'),
    meta: { right: 'alerts', rail: 'assets', tab: 'relays.title' },
  },
  {
    path: '/assets/clouds',
    name: 'clouds',
    component: () => import('./pages/Clouds.vue'),
    meta: { right: 'alerts', rail: 'assets', tab: 'clouds.title' },
  },
  {
    path: '/assets/tenants',
    name: 'tenants',
    component: () => import('./pages/Tenants.vue'),
    meta: { right: 'look', rail: 'assets', tab: 'tenants.title' },
  },
  {
    path: '/assets/contacts',
    name: 'contacts',
    component: () => import('./pages/Contacts.vue'),
    meta: { right: 'look', rail: 'assets', tab: 'contacts.title' },
  },
  {
    path: '/watch/data',
    component: () => import('./pages/Data.vue'),
    meta: { right: 'alerts', rail: 'data' },
  },
  {
    path: '/watch/hosts',
    component: () => import('./pages/Hosts.vue'),
    meta: { right: 'alerts', rail: 'hosts' },
  },
  {
    path: '/watch/decoys',
    component: () => import('./pages/honeypots/Honeypots.vue'),
    meta: { right: 'alerts', rail: 'honeypots' },
  },
  {
    path: '/watch/files',
    component: () => import('./pages/FileSamples.vue'),
    meta: { right: 'alerts', rail: 'files' },
  },
  { path: '/duty', name: 'duty', component: () => import('./pages/Duty.vue'), meta: { right: 'look', rail: 'duty' } },
  {
    path: '/duty/notices',
    name: 'notices',
    component: () => import('./pages/Notices.vue'),
    meta: { right: 'look', rail: 'duty' },
  },
  { path: '/inbox', name: 'inbox', component: () => import('./pages/Inbox.vue') },
  { path: '/me', name: 'me', component: () => import('./pages/MyAccount.vue') },
  // The right "own" lets the users of a monitored unit see the assets and cloud tenants of that unit.
  { path: '/me/clouds', name: 'own-clouds', component: () => import('./pages/Clouds.vue'), meta: { right: 'own' } },
  { path: '/me/compromised', component: CompromisedHosts, meta: { right: 'own', rail: 'compromised' } },
  {
    path: '/me/compromised/:id',
    name: 'own-compromised-host',
    props: true,
    component: CompromisedHost,
    meta: { right: 'own', rail: 'compromised' },
  },
  // This matches unknown paths, and also '/', which a guard below redirects to the user's home page.
  { path: '/:rest(.*)*', name: 'home', component: NotFound },
]

/**
 * Looks up the page of a case, since a number does not reveal its kind. If the case cannot be read, the incident page
 * shows the error.
 */
async function pageOfCase(number: string): Promise<string> {
  const fallback = `/incidents/${encodeURIComponent(number)}`
  return unwrap(client.GET('/api/v1/cases/{number}', { params: { path: { number } } })).then(casePath, () => fallback)
}

export const router = createRouter({ history: createWebHistory(), routes })

/** Returns the first page that the user may open. */
export function homePath(): string {
  const first = routes.find((r) => r.meta?.right && hasRight(r.meta.right))
  if (!first) return '/me'
  return first.path.replace(/\/:.*$/, '') // without its parameters, such as '/:id?'
}

// Send the user to the login page if needed, and then to the welcome page. `todo` lists the steps that an account must
// complete first: setting a password and binding a second factor.
router.beforeEach(async (to) => {
  if (!session.known) await refreshSession()
  const isAccountReady = !!session.me && !session.me.todo.length
  if (wallToken && session.me) return to.name === 'wall'
  if (to.meta.open) return to.name === 'login' && isAccountReady ? homePath() : true
  if (!session.me) return { name: 'login', query: { back: to.fullPath } }
  if (session.me.todo.length) return { name: 'welcome' }
  return to.path === '/' ? homePath() : true
})

// Carry the scope (the selected site) over to the next page, except on back navigation.
// On back navigation, the browser's URL has already changed when this guard runs.
router.beforeEach((to, from) => {
  const { scope } = from.query
  const isBackNavigation = router.options.history.location === to.fullPath
  if (!scope || isBackNavigation || to.path === from.path || to.meta.open || 'scope' in to.query) return true
  return { path: to.path, hash: to.hash, query: { ...to.query, scope } }
})
