/** The page on which the cause of an action is put right. */
export interface ActionPage {
  path: string
  hash?: string
  /** The right that the page needs. */
  right: string
  /** Selects the label of the link. */
  verb: string
  /** The page shows or changes only the site of this console. */
  isLocal?: boolean
}

const health = { path: '/sites/health', right: 'look', verb: 'health' }
const system = { path: '/admin/system', right: 'system', verb: 'system', isLocal: true }
const setup = { path: '/setup', right: 'system', verb: 'setup', isLocal: true }
const blocking = { ...setup, hash: '#blocking', verb: 'blocking' }
const sensors = { path: '/sensors', right: 'look', verb: 'sensors', isLocal: true }
const policies = { path: '/policies', right: 'policies', verb: 'policies' }
const sites = { path: '/sites', right: 'look', verb: 'sites' }

const pagesByCause: Record<string, ActionPage> = {
  administrator: { path: '/admin/users', right: 'people', verb: 'users', isLocal: true },
  alert_flood: { path: '/alerts', right: 'alerts', verb: 'alerts' },
  backlog: health,
  'block lists': blocking,
  calendar: { path: '/incidents/plans', right: 'alerts', verb: 'plan' },
  capture: sensors,
  direct_route: sites,
  enforcement: blocking,
  'host keys': { path: '/watch/hosts', right: 'alerts', verb: 'hosts', isLocal: true },
  inputs: sensors,
  key_refused: sites,
  no_contact: { path: '/assets/contacts', right: 'look', verb: 'contacts', isLocal: true },
  no_notification: { path: '/admin/notify', right: 'system', verb: 'channels', isLocal: true },
  no_rules: { ...policies, path: '/policies/builtin' },
  no_source: setup,
  no_traffic: sensors,
  nobody_on_duty: { path: '/duty', right: 'look', verb: 'duty', isLocal: true },
  offline: health,
  old_backup: { ...system, verb: 'backup' },
  old_rules: { ...policies, path: '/policies/updates', verb: 'updates' },
  orders: { path: '/incidents/linkage', right: 'alerts', verb: 'orders' },
  packet_drops: sensors,
  policies,
  policies_overdue: policies,
  'policy table': policies,
  tokens: { path: '/me', right: 'look', verb: 'tokens', isLocal: true },
}

/** Returns the page for a cause. That is the list of sites' health if the better page is of no use to this user. */
export function findActionPage(
  cause: string,
  affectsOwnSite: boolean,
  hasRight: (right: string) => boolean,
): ActionPage {
  const page = Object.hasOwn(pagesByCause, cause) ? pagesByCause[cause]! : system
  return hasRight(page.right) && (affectsOwnSite || !page.isLocal) ? page : health
}
