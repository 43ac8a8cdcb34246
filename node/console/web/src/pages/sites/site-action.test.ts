import { expect, test, vi } from 'vitest'
import type { Schemas } from '../../api/client'
import words from '../../words/pages/site-health'
import { findActionPage } from './action-pages'
import { describeSiteAction } from './site-action'

vi.mock('../../clock', () => ({}))
vi.mock('../../session', () => ({ hasRight: () => true }))
vi.mock('../../tree', () => ({
  nameOf: String,
  tree: { root: { site: '440100' }, status: { blind_spots: [{ id: 'no_notification', count: 1 }] } },
}))
vi.mock('../../words/format', () => ({ formatNames: String }))
vi.mock('../../words', () => ({
  i18n: {
    global: {
      t: String,
      te: (key: string) => key.split('.').at(-1)! in words.site_health.actions.advice,
      locale: { value: 'en' },
    },
  },
}))

function describeAt(site: string, id: string) {
  const remedy = { zh: 'fengsui capture add', en: 'fengsui capture add' }
  const action: Schemas['SiteAction'] = { id, level: 'warning', title: { zh: id, en: id }, remedy, sites: [{ site }] }
  return describeSiteAction(action, '440100')
}

test.each([
  ['440100', 'no_source', '/setup', 'no_source'],
  ['440100', 'old_backup', '/admin/system', 'old_backup'],
  ['440100', 'block lists', '/setup', 'block_lists'],
  ['440100', 'no_notification', '/assets/contacts', 'no_contact'],
  ['440106', 'no_notification', '/sites/health', 'no_notification'],
  ['440106', 'no_source', '/sites/health', 'no_source'],
  ['440106', 'alert_flood', '/alerts', 'alert_flood'],
  ['440106', 'of a later release', '/sites/health', 'other'],
])('at %s, %s links to %s', (site, id, path, advice) => {
  expect(describeAt(site, id)).toMatchObject({
    to: { path, query: { scope: site } },
    help: `site_health.actions.advice.${advice}`,
  })
})

test('nobody is sent to a page that they may not open', () => {
  expect(findActionPage('no_source', true, (right) => right === 'look').path).toBe('/sites/health')
})

test('no advice names a command or a configuration key', () => {
  expect(JSON.stringify(words.site_health.actions.advice)).not.toMatch(/fengsui|[a-z]\.[a-z]/)
})
