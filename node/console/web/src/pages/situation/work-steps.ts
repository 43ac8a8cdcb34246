import type { RouteLocationRaw } from 'vue-router'
import { alertsLink } from '../../alert-stats'
import { casePath } from '../../cases'
import { campaignLink, hostLink } from '../../compromised'
import { hasRight } from '../../session'
import { tree } from '../../tree'
import { i18n } from '../../words'
import { localizedWording } from '../../words/wording'
import type { WorkItem } from '../../work'
import { describeRemedy } from '../sites/site-action'

const { t } = i18n.global

/** The next step of an item: its words, and the label and the target of its button. */
export interface WorkStep {
  text: string
  verb: string
  to: RouteLocationRaw
}

/** Returns the page that shows an item. */
export function findItemPage({ kind, id, sites = [] }: WorkItem): RouteLocationRaw {
  switch (kind) {
    case 'host':
    case 'undo':
      return hostLink(id)
    case 'isolation':
      return { path: '/incidents/linkage', query: { action: 'isolate', target: id } }
    case 'intrusion':
      return campaignLink(id)
    case 'alerts':
      return alertsLink({ severity: id, state: 'open', span: '7d' }) ?? '/alerts'
    case 'report':
      return `/reports/${id}`
    case 'joining':
      return '/sites'
    case 'rollout':
      return `/policies/${id.replace(/\/(.*)/, (_, name: string) => `/${encodeURIComponent(name)}`)}`
    case 'fault':
      return sites.length === 1 ? `/sites/${sites[0]}` : '/sites/health'
  }
  return id ? casePath({ kind, number: id }) : '/tickets'
}

/** Returns the next step. Where a page has a dialog for it, the link opens that dialog. */
export function findNextStep(item: WorkItem, scope: string): WorkStep {
  const { kind, id, action, clock, sites = [] } = item
  if (kind === 'fault' && id !== 'parent_link') return describeRemedy(id, sites, scope || (tree.root?.site ?? ''))
  const isAllowed = (kind !== 'host' && kind !== 'undo') || hasRight('triage')
  const step = { text: localizedWording(item.next), verb: t('work.view'), to: findItemPage(item) }
  if (!action || !isAllowed) return step
  if (action === 'isolate' || action === 'clean') step.to = hostLink(id, { act: action })
  if (action === 'undo') step.to = hostLink(id, { act: 'false' })
  if (clock) step.to = { path: casePath({ kind: 'incident', number: id }), query: { clock } }
  return { ...step, verb: t(`work.action.${action}`) }
}
