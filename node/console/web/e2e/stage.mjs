import { call, newPage, open, settled, until } from './browser.mjs'
import { barriers, cutOff, tour } from './inspect.mjs'
import { code } from './person.mjs'

const names = { system: '黄立新', security: '林晓彤', auditor: '何志明', duty: '陈志远', analyst: '周晓雯', leader: '许建国', unit: '李慧' }

/** By these groups the demo's directory knows who works in the duty room, and who at a unit. */
const groupOf = (roles) => (/duty|analyst|leader/.test(roles) ? ['--group', 'duty-room'] : roles === 'unit' ? ['--group', 'service-centre'] : [])

/** Everything that the files in steps/ are given: people at the consoles of one demo, and ways to look at what they see. */
export function setStage(browser, demo, options) {
  const faults = new Set()
  const fault = (text) => faults.add(text)
  const people = new Map()
  const pages = () => browser.contexts().flatMap((c) => c.pages())
  const pageAt = (site, more) => newPage(browser, demo.origin(site), { fault, dist: options.dist, ...more })

  async function step(what, does, { short = false } = {}) {
    if ((options.short && !short) || !new RegExp(options.only ?? '').test(what)) return
    const began = Date.now()
    await does().catch((e) => fault(e.stack))
    console.log(`  ${faults.size ? '✗' : '✓'} ${what}  ${((Date.now() - began) / 1000).toFixed(1)} s`)
    if (!faults.size) return
    process.exitCode = 1
    faults.forEach((f) => console.log(f.replace(/^/gm, '      ')))
    faults.clear()
    for (const [i, page] of pages().entries())
      await page.screenshot({ path: `${options.failures}/${what.replace(/\W+/g, '-').slice(0, 40)}-${i}.png` }).catch(() => undefined)
  }

  /** Somebody who has not logged in. */
  async function stranger(site = 'province') {
    const page = await pageAt(site)
    await page.goto('/login')
    return page
  }

  /** Somebody with a password and a second factor, logged in. The same name at the same site is the same person. */
  async function person(roles, site = 'province', { name = roles.replaceAll(',', '-'), full = names[roles.split(',')[0]] ?? name, link } = {}) {
    const known = people.get(`${name}@${site}`)
    if (known && !known.isClosed()) return known
    const page = await pageAt(site, { storageState: known && { cookies: known.cookies, origins: [] } })
    await page.goto('/icon.svg') // the cheapest address from which the API can be called
    page.account = known?.account ?? (await enrol(page, name, link ?? (await demo.invite(site, name, full, roles, ...groupOf(roles)))))
    await wake(page)
    page.cookies = await page.context().cookies()
    people.set(`${name}@${site}`, page)
    return page
  }

  /** Somebody who came by the link that a demo with samples prints for a role. */
  const visitor = (role) => person(role, 'province', { link: demo.links[role] })

  async function shot(page, name) {
    if (!options.screens) return
    await settled(page)
    const toasts = (opacity) => page.locator('.toasts').evaluateAll((all, to) => all.forEach((e) => (e.style.opacity = to)), opacity)
    await toasts('0') // they belong to the step before
    await page.screenshot({ path: `${options.screens}/${name}.png` })
    await toasts('')
  }

  async function check(page, name) {
    await settled(page)
    for (const found of [...(await barriers(page)), ...(await cutOff(page))]) fault(`${name}: ${found}`)
  }

  /** Takes the picture of an open page, and looks for what is wrong with it in every language, size and theme. */
  async function examine(page, entry) {
    await shot(page, entry.name)
    await check(page, entry.name)
    if (!options.glance && !options.short) await tour(page, entry, { shot, fault })
  }

  /** Opens a page as its entry in `pages` says, and examines it. */
  async function visit(entry) {
    const page = entry.role ? await person(entry.role, entry.site) : await stranger(entry.site)
    if (entry.sizes) await page.setViewportSize(entry.sizes.at(-1))
    await open(page, entry.path, entry.ready)
    await entry.prepare?.(page)
    await examine(page, entry)
    await page.context().close()
  }

  /** Closes all pages: an open one keeps the processor busy. People stay logged in. */
  async function clear() {
    for (const page of people.values()) if (!page.isClosed()) page.cookies = await page.context().cookies()
    await Promise.all(browser.contexts().map((c) => c.close()))
  }

  return { step, person, visitor, stranger, demo, open, shot, check, call, until, settled, examine, visit, clear }
}

async function enrol(page, name, address) {
  const password = 'Lan tai 7 Feng'
  await call(page, 'POST', '/login/link', { link: new URL(address).hash.slice(1) })
  await call(page, 'PUT', '/me/password', { old: '', new: password })
  const { secret } = await call(page, 'POST', '/me/factors/offer', { kind: 'totp' })
  const { codes } = await call(page, 'POST', '/me/factors', { kind: 'totp', secret, code: code(secret) })
  return { name, password, secret, codes, proven: Date.now() }
}

/** A whole run outlasts the ten idle minutes that lock a session, and the fifteen for which a password counts as recent. */
async function wake(page) {
  if (Date.now() - page.account.proven < 5 * 60_000) return
  await call(page, 'POST', '/me/wake', { proof: page.account.password })
  page.account.proven = Date.now()
}
