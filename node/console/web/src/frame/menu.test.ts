import { beforeEach, expect, test, vi } from 'vitest'
import { listDetails, listOfferedModules, listTabs, menuEntries, navSections } from './menu'
import { moduleUsage, optionalModules, withoutParams } from './modules'
import rightsByRole from './rights.json'
import type { Me } from '../api/client'
import { router } from '../router'
import { session } from '../session'
import words from '../words/pages/modules'

vi.mock('vue-router', async (original) => {
  const actual = await original<typeof import('vue-router')>()
  return { ...actual, createWebHistory: actual.createMemoryHistory }
})
vi.mock('../api/client', () => ({ onInterruption: () => undefined, wallToken: '' }))
vi.mock('../cases', () => ({}))
vi.mock('../compromised', () => ({}))
vi.mock('../load', () => ({}))
vi.mock('../polling', () => ({}))
vi.mock('../toast', () => ({}))
vi.mock('../work', () => ({}))
vi.mock('../pages/Clouds.vue', () => ({ default: {} }))
vi.mock('../pages/Situation.vue', () => ({ default: {} }))
vi.mock('../pages/Statistics.vue', () => ({ default: {} }))
vi.mock('../pages/Compliance.vue', () => ({ default: {} }))
vi.mock('../pages/AssetList.vue', () => ({ default: {} }))
vi.mock('../pages/compromised/HostList.vue', () => ({ default: {} }))
vi.mock('../pages/hunting/Hunts.vue', () => ({ default: {} }))
vi.mock('../pages/Help.vue', () => ({ default: {} }))

type Role = keyof typeof rightsByRole
function logIn(...roles: Role[]) {
  session.known = true
  session.me = { rights: roles.flatMap((role) => rightsByRole[role]), todo: [] } as unknown as Me
}
function use(...names: string[]) {
  moduleUsage.value = Object.fromEntries(optionalModules.map(({ name }) => [name, names.includes(name)]))
}
/** Returns the addresses of the menu's sections and of their tabs. */
function listMenuPages() {
  const sections = menuEntries.value.flatMap((entry) => entry.sections)
  return [...new Set(sections.flatMap((s) => [s.to, ...listTabs(s.name).map((tab) => withoutParams(tab.path))]))]
}

beforeEach(async () => {
  logIn('system', 'security', 'duty', 'analyst', 'leader')
  use()
  await router.push('/help')
})

test('the menu leads the only officer of a county at work to at most 26 pages', () => {
  // These come with alerts, assets, cases and indicators. The officer has set up no further module.
  use('warnings', 'tickets', 'statistics', 'risk', 'intel')
  // The menu also links to the page that offers the other modules.
  expect([...listMenuPages(), '/modules'].length).toBeLessThanOrEqual(26)
  expect(listMenuPages()).toEqual(expect.arrayContaining(['/compromised', '/alerts', '/incidents', '/sensors']))
})

test('each address of the menu is a page, whichever modules are in use', () => {
  for (const names of [[], ...optionalModules.map(({ name }) => [name])]) {
    use(...names)
    expect(listMenuPages().filter((page) => router.resolve(page).name === 'home')).toEqual([])
  }
})

test.each(optionalModules)('$name is offered until it is in use, and is then in the menu', ({ name, pages }) => {
  const before = listMenuPages()
  expect(listOfferedModules().find((module) => module.name === name)?.to).toBe(pages[0])
  use(name)
  const added = listMenuPages().filter((page) => !before.includes(page))
  expect(added.sort()).toEqual(pages.filter((page) => !router.resolve(page).meta.detail).sort())
  expect(listOfferedModules().map((module) => module.name)).not.toContain(name)
})

test('each detail page has a link on a page of the menu', () => {
  use(...optionalModules.map(({ name }) => name))
  const details = router.options.routes.filter((route) => route.meta?.detail)
  expect(listMenuPages().flatMap(listDetails)).toEqual(expect.arrayContaining(details))
})

test('each module says what it is for, and has a page of the manual in both languages', () => {
  const manual = Object.keys(import.meta.glob('../../../../../docs/{zh,en}/*.md')).map((path) => path.split('docs/')[1])
  for (const module of optionalModules) {
    for (const text of ['title', 'purpose', 'step']) expect(words.modules).toHaveProperty([module.name, text])
    expect(manual).toEqual(expect.arrayContaining([`zh/${module.manual}.md`, `en/${module.manual}.md`]))
  }
})

test('an unused module is found by its name, and is in the menu while its page is open', async () => {
  expect(navSections.value.map((section) => section.to)).toContain('/watch/websites')
  await router.push('/assets/clouds')
  expect(listMenuPages()).toEqual(expect.arrayContaining(['/assets/clouds', '/assets/tenants']))
  await router.push('/help')
  expect(listMenuPages()).not.toContain('/assets/clouds')
})

test('only the modules that the user may open are offered', () => {
  logIn('system')
  const offered = listOfferedModules().map((module) => module.name)
  expect(offered).toContain('clouds')
  expect(offered).not.toContain('honeypots')
})

test('nothing is hidden if the use of the modules cannot be known', () => {
  logIn('unit')
  moduleUsage.value = {}
  expect(listMenuPages()).toContain('/tickets')
})
