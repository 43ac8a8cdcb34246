// Compares everything that states a block or an isolation with real connections: see blocks.mjs.
//
// A subject is { address, action, sites, says }. `sites` are those that are to stop the address, and `says` is the state that the pages must show.
import assert from 'node:assert/strict'
import { setTimeout as pause } from 'node:timers/promises'
import { call } from './browser.mjs'

const patienceMs = 90_000
const chinese = { in_force: '已生效', partial: '部分生效', pending: '下发中', declined: '不执行', failed: '执行失败', unconfirmed: '未确认' }
const english = { in_force: 'in force', partial: 'in part', pending: 'on its way', declined: 'declined', failed: 'failed', unconfirmed: 'not confirmed' }

const formatChinese = (o) => o && (o.state === 'partial' && o.in_force ? `${chinese.partial} ${o.in_force}/${o.wanted}` : chinese[o.state])
const formatEnglish = (o) => (o.state === 'partial' && o.in_force ? `in part (${o.in_force} of ${o.wanted} ${o.counts})` : english[o.state])
const labelBlock = (says) => (says === chinese.in_force ? '已封禁' : `封禁：${says}`)
const nameNode = (machine) => `${machine.code}/${machine.node}`

/** Repeats a check until it passes, because reports take a moment to arrive. */
async function eventually(check) {
  for (const end = Date.now() + patienceMs; ; await pause(500)) {
    try {
      return await check()
    } catch (e) {
      if (Date.now() > end) throw e
    }
  }
}

/** Returns the addresses that a machine cannot connect to. Only a timeout shows a block. */
export async function listStopped(machine, addresses) {
  const script = `Promise.all(process.argv.slice(1).map((host) => new Promise((done) =>
    net.connect({ host, port: 80, timeout: 2000 }).on('connect', () => done()).on('timeout', () => done(console.log(host)))))).then(() => process.exit())`
  return (await machine.run(process.execPath, '-e', script, ...addresses)).split('\n').filter(Boolean)
}

/** Checks that the places in force are exactly the nodes that stop the address and can say so, and that all others which stop it are named. */
function comparePlaces(what, stoppers, effects, remains = []) {
  const listNodes = (list, test) => list.flatMap((e) => e.places.filter(test).map((p) => `${e.site}/${p.name}`))
  const confirmed = stoppers.filter((m) => !m.isSilent).map(nameNode)
  assert.deepEqual(listNodes(effects, (p) => p.state === 'in_force').sort(), confirmed.sort(), `${what}: the nodes in force`)
  const doubted = listNodes([...effects, ...remains], (p) => p.state === 'unconfirmed')
  for (const machine of stoppers.filter((m) => m.isSilent)) assert.ok(doubted.includes(nameNode(machine)), `${what}: ${nameNode(machine)} is not named`)
}

/** Derives the state from the kernels alone. It returns nothing if no site is to stop the address. */
function countKernels({ sites }, machines, stoppers) {
  const holds = (m) => stoppers.includes(m) && !m.isSilent
  const listNodes = (site) => machines.filter((m) => m.code === site)
  const parts = sites.length > 1 ? sites.map((site) => listNodes(site).every(holds)) : listNodes(sites[0]).map(holds)
  const n = parts.filter(Boolean).length
  if (n) return formatChinese({ state: n === parts.length ? 'in_force' : 'partial', in_force: n, wanted: parts.length })
  if (sites.length) return stoppers.length ? chinese.unconfirmed : chinese.pending
}

async function compareRoutes({ page }, subject, machines, stoppers) {
  const { address, action, sites, says } = subject
  const what = `${action} ${address}`
  assert.equal(countKernels(subject, machines, stoppers), says, `${what}: the kernels`)
  const answer = await call(page, 'GET', `/orders?target=${address}`)
  const covering = [...answer.orders, ...(answer.lists ?? [])]
  const active = covering.filter((c) => c.outcome.state !== 'ended')
  const remains = covering.flatMap((c) => (c.state === 'lifted' ? c.effects : c.state ? [] : (c.lifting ?? [])))
  remains.push(...(answer.address.lifting ?? []))
  assert.deepEqual(
    active.map((c) => formatChinese(c.outcome)),
    says ? [says] : [],
    `${what}: its order or list`,
  )
  const effects = active[0]?.effects ?? []
  assert.deepEqual(
    effects.map((e) => e.site),
    sites,
    `${what}: the sites`,
  )
  comparePlaces(what, stoppers, effects, remains)
  const members = machines.map(nameNode)
  for (const e of [...effects, ...remains]) for (const p of e.places) assert.ok(members.includes(`${e.site}/${p.name}`), `${what}: ${p.name} has left`)
  comparePlaces(`${what} by place`, stoppers, await call(page, 'GET', `/blocking/orders?target=${address}`), remains)
  if (action === 'block') {
    assert.equal(formatChinese(answer.address.outcome), says, `${what}: the address`)
    comparePlaces(`${what} by address`, stoppers, answer.address.effects, remains)
  }
  if (says) assert.ok(active[0].reason || active[0].group, `${what}: no reason`)
  if (says && stoppers.some((m) => !m.isSilent)) assert.ok(answer.address.not_stopped.length, `${what}: nothing is said to pass`)
  return active[0]?.outcome
}

async function compareCommands({ cli }, subjects, outcomes) {
  const attackers = await cli('compromised', 'attackers', '--lang', 'en')
  const overview = await cli('enforce', 'list', '--lang', 'en')
  for (const [i, { address, action, isAttacker }] of subjects.entries()) {
    const words = outcomes[i] && formatEnglish(outcomes[i])
    const text = await cli('enforce', 'list', address, '--lang', 'en')
    const answer = action === 'block' && words ? words : 'no order or block list is to block it'
    assert.equal(text.split('\n')[0], `block of ${address}: ${answer}`)
    if (words) for (const output of [text, overview]) assert.ok(output.includes(`  ${words}\n`), `no order is ${words} in:\n${output}`)
    const json = JSON.parse(await cli('enforce', 'list', address, '--json'))
    assert.deepEqual(json.address.outcome, action === 'block' ? outcomes[i] : undefined)
    if (isAttacker)
      assert.ok(
        attackers
          .split('\n')
          .find((line) => line.startsWith(`${address} `))
          .includes(`  ${words ?? '-'}  `),
        attackers,
      )
  }
}

async function compareSummaries({ page }, subjects) {
  const { attackers } = await call(page, 'GET', '/compromised/attackers')
  const { hosts } = await call(page, 'GET', '/compromised/hosts')
  const draft = await call(page, 'POST', '/reports', { period: 'month' })
  const { attacks } = (await call(page, 'POST', `/reports/${draft.id}/actions`, { action: 'recount' })).figures
  for (const { address, says, isAttacker, isListedHost } of subjects) {
    if (isListedHost) assert.equal(formatChinese(hosts.find((h) => h.address === address).isolation), says, `the host ${address}`)
    if (!isAttacker) continue
    assert.equal(formatChinese(attackers.find((a) => a.address === address).block), says, `the attacker ${address}`)
    assert.equal(formatChinese(attacks.attackers.find((a) => a.address === address).outcome), says, `${address} in the report`)
  }
  return attackers
}

/** Opens a page, and waits for the answers that state blocks. Its other requests may wait long for a node that is cut off. */
async function show(page, path, routes, ready = 'main h1') {
  const answers = routes.map((route) => page.waitForResponse((answer) => answer.url().includes(`/api/v1${route}`)).then((answer) => answer.finished()))
  await Promise.all([page.goto(path), ...answers])
  await page.waitForSelector(ready)
  await page.evaluate(() => new Promise((resolve) => window.requestAnimationFrame(resolve)))
}

async function comparePages({ page }, subjects, attackers) {
  const readLabels = (within) => within.locator('.block-outcome').allInnerTexts()
  const wantLabel = async (within, { address, says }) => assert.deepEqual(await readLabels(within), says ? [labelBlock(says)] : [], `${page.url()}: ${address}`)
  const attacking = subjects.filter((s) => s.isAttacker)
  const count = (state) => attackers.filter((a) => a.block?.state === state).length
  const counts = [count('in_force') && `已封禁 ${count('in_force')}`, count('partial') && `部分生效 ${count('partial')}`].filter(Boolean)
  const wantCounts = async () => assert.deepEqual((await page.innerText('body')).match(/(已封禁|部分生效) \d+(?![\d/])/g) ?? [], counts, page.url())

  await show(page, '/situation', ['/compromised/attackers', '/work'], 'main:has(.needs [data-kind=host]) a.attacker')
  for (const s of attacking) await wantLabel(page.locator('.attackers .attacker', { hasText: s.address }), s)
  for (const s of subjects.filter((s) => s.isListedHost)) {
    const row = page.locator('.needs [data-kind=host]', { hasText: s.address })
    assert.deepEqual(await readLabels(row), s.says ? [`隔离：${s.says} · 仅拦截经过节点的流量`] : [])
    assert.equal(await row.getByRole('link', { name: '隔离', exact: true }).count(), s.says ? 0 : 1)
  }
  await show(page, '/situation/wall', ['/compromised/attackers'], 'text=24 小时攻击源')
  await wantCounts()
  await show(page, '/compromised/attackers', ['/compromised/attackers'], 'main tbody tr')
  await wantCounts()
  for (const s of attacking) await wantLabel(page.locator('main tbody tr', { hasText: s.address }), s)
  await show(page, '/incidents/linkage', ['/orders'], '.standing-orders')
  const listed = await page.locator('.standing-orders :is(.order-state, .list-summary) b').allInnerTexts()
  for (const s of subjects) if (s.says) assert.ok(listed.includes(s.says), `the orders are ${listed}, want ${s.says} for ${s.address}`)

  for (const s of subjects.filter((s) => s.action === 'block')) {
    await show(page, `/assets?ip=${s.address}`, ['/orders'], '.side h2')
    await wantLabel(page.locator('.side'), s)
    if (!s.isAttacker) continue
    await show(page, `/compromised/attackers/${s.address}`, ['/orders'], '.victim')
    await wantLabel(page.locator('main header'), s)
    await show(page, `/alerts/${attackers.find((a) => a.address === s.address).group}`, ['/orders'], '.panel')
    await wantLabel(page.locator('.panel'), s)
  }
  for (const s of subjects.filter((s) => s.page)) {
    await show(page, s.page.path, [], s.page.ready)
    const states = await page.locator(s.page.selector).allInnerTexts()
    assert.deepEqual(
      states.filter((text) => !/^已解除|解除中|已到期/.test(text)),
      s.says ? [s.says] : [],
      page.url(),
    )
  }
}

/** Waits until the kernels of the tree's present nodes do what the subjects say, and everything that states it agrees. */
export async function expectAgreement(stage, machines, subjects) {
  const addresses = subjects.map((s) => s.address)
  const { outcomes, attackers } = await eventually(async () => {
    const stopped = await Promise.all(machines.map((machine) => listStopped(machine, addresses)))
    const outcomes = []
    for (const subject of subjects) {
      const stoppers = machines.filter((_, i) => stopped[i].includes(subject.address))
      outcomes.push(await compareRoutes(stage, subject, machines, stoppers))
    }
    return { outcomes, attackers: await compareSummaries(stage, subjects) }
  })
  await eventually(() => compareCommands(stage, subjects, outcomes))
  await eventually(() => comparePages(stage, subjects, attackers))
}
