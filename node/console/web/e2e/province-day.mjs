// One intrusion in four counties, from the province's home page to each county's nftables: see empty-install.mjs and site-tree.mjs.
//
//   node province-day.mjs PROGRAM [FOLDER FOR PICTURES]
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { call, open, until } from './browser.mjs'
import { onEmptyInstall, server } from './empty-install.mjs'
import { connect, controller, desktop, digest, downloadServer, listPhishingEvents, portal, start, writeLogs } from './intrusion.mjs'
import { findWallFaults } from './steps/home.mjs'
import { createTree } from './site-tree.mjs'
import { checkBothWidths } from './standing-orders.mjs'
import { webShell } from './takeover.mjs'

const maxClicks = 6
const weekMs = 7 * 24 * 3600e3

async function startCounties(stage) {
  const tree = await createTree(stage)
  await stage.cli('enforce', 'method', 'machine', '--yes')
  await (await tree.addMachine(controller, portal)).serve('ok')
  const cities = { 4401: tree.addSite(stage, '440100', '广州市'), 4403: tree.addSite(stage, '440300', '深圳市') }
  async function startCounty([code, name], index) {
    const n = index + 1
    const host = `10.${n}.1.7`
    const county = { ...(await tree.addSite(await cities[code.slice(0, 4)], code, name, host)), host, pc: `cw-pc0${n}` }
    await county.cli('capture', 'home', `10.${n}.0.0/16`, ...(n === 3 ? ['198.51.100.0/28'] : []))
    writeLogs(county, [])
    await county.cli('input', 'add', 'file', 'name=sysmon', `paths=${join(county.folder, 'sysmon.jsonl')}`)
    return county
  }
  return Promise.all(Object.entries({ 440106: '天河区', 440111: '白云区', 440304: '福田区', 440305: '南山区' }).map(startCounty))
}

async function stageIntrusion([phished, visitor, attacked, offline]) {
  await attacked.cli('capture', 'add', 'eth0')
  await attacked.serve(webShell.answer)
  writeLogs(visitor, [connect({ ProcessId: 20, Image: 'C:\\Program Files\\Mozilla Firefox\\firefox.exe' }, visitor.host, controller)], weekMs)
  writeLogs(offline, [start(desktop, { ProcessId: 20, Image: 'C:\\Program Files\\Viewer\\viewer.exe', Hashes: `SHA256=${digest}` })])
  await offline.setConnected(false)
  for (const county of [phished, visitor, attacked]) assert.ok(await county.post(`http://${controller}`, county.host))
  await until('the visit is stored', async () => (await visitor.cli('query', '--in', 'logs', `"${controller}"`, '--json')).includes(visitor.host))
  // A private address is a county's only if that county has the flow too.
  const flow = connect({ ProcessId: 900, Image: 'C:\\Program Files\\Mozilla Firefox\\firefox.exe' }, phished.host, attacked.host)
  writeLogs(phished, [...listPhishingEvents(phished.host), flow])
  assert.ok(await phished.post(`http://${attacked.host}${webShell.path}`, phished.host, webShell.command))
}

async function expectProtected(county) {
  for (const address of [controller, downloadServer])
    await until(`the nftables of ${county.name} holds ${address}`, async () => (await county.run('nft', 'list', 'ruleset')).includes(address))
  assert.equal(await county.post(`http://${controller}`, county.host), false, `${county.name} reaches the controller`)
  assert.equal(await county.post(`http://${portal}`, county.host), true, `${county.name} has lost the spared portal`)
  await until(`${county.name} has the indicator`, async () => (await county.cli('intel', 'list', '--json')).includes(digest))
}

async function expectOwnTicket(county, counties) {
  const listCases = async (kind) => new Set((await county.cli(kind, 'list', '--json')).match(/(?<="number": ?")[^"]+/g))
  const [number] = await until(`${county.name} has a ticket`, () => listCases('ticket').then((found) => found.size && found))
  assert.deepEqual([(await listCases('ticket')).size, (await listCases('incident')).size], [1, 0])
  const ticket = await county.cli('ticket', 'show', number, '--json')
  assert.ok(JSON.parse(ticket).sent, `the ticket of ${county.name} is not sent`)
  assert.ok(ticket.includes(county.host) || ticket.includes(county.pc), `the ticket of ${county.name} lacks its host`)
  assert.match(ticket, /：\d{4}-\d\d-\d\d \d\d:\d\d 起，/)
  for (const other of counties) if (other !== county) assert.ok(!ticket.includes(other.pc), `${county.name} has learnt of ${other.pc}`)
}

/** The county's officer finds the ticket on the home page, and the sender gets the answer. */
async function testTicket(stage, county) {
  const { page, step, sees, cli } = stage
  await step("a ticket is a county's first work, and its answer is the province's", async () => {
    const [first] = JSON.parse(await county.cli('duty', 'list', '--json')).items
    assert.deepEqual([first.kind, first.action, first.waiting.zh], ['ticket', 'answer', '广东省'])
    assert.doesNotMatch(await county.cli('duty', 'list', '--lang', 'zh'), /请电话通知|复测|triage-\d/)
    await county.cli('ticket', 'enter', first.id, 'retest asked for', '--host', 'all=cleaned', '--text', '已断网并重装')
    await until('the province has the answer', async () => (await cli('duty', 'list', '--lang', 'zh')).includes(`${county.name}已反馈`))
    await page.goto('/situation')
    await page
      .locator('.needs li', { hasText: `${county.name}已反馈` })
      .getByRole('link', { name: '复测' })
      .click()
    await sees('.ticket-answers', '已断网并重装')
    await sees('.ticket-answers .host-outcome', '已清除')
  })
}

/** Visits the other pages that show the intrusion. It begins on the intrusion's own page. */
async function testFollowUp(stage, counties) {
  const { page, step, press, sees } = stage
  const [phished, visitor, , returned] = counties

  await step('the page of the first host has its facts, and names who else has them', async () => {
    await page.locator('.members').getByRole('link', { name: phished.pc }).click()
    await sees('.campaign-row', '4 个站点')
    await sees('.intrusion-facts', '补贴通知.docm')
    await sees('.intrusion-facts .who-else', visitor.pc)
    await page.locator('.intrusion-facts').scrollIntoViewIfNeeded()
    await checkBothWidths(stage, 'host-facts')
  })

  await step('a pasted notice names the hosts that have its indicators', async () => {
    const text = `木马回连 ${controller.replaceAll('.', '[.]')} 和 butie-gov[.]top，样本摘要：${digest}。`
    const { indicators } = await call(page, 'POST', '/intel/hunt-notice', { text })
    const hosts = indicators.map(({ prevalence }) => (prevalence.matches ?? []).map((match) => match.name))
    assert.deepEqual([hosts.length, hosts.filter((names) => names.length).length], [3, 2])
    for (const county of [phished, visitor, returned]) assert.ok(hosts.flat().includes(county.pc), county.pc)
  })

  await step('a compromised host is not declared as a scanner unawares, and a real scanner reaches every county', async () => {
    const scanner = '10.0.9.5'
    await open(page, '/assets/relays')
    await press('main header', '登记全网扫描器')
    await page.fill('dialog [name=address]', phished.host)
    await press('dialog', '预览影响')
    await sees('dialog', `该地址在${phished.name}的地址范围内`)
    assert.ok(await page.locator('dialog').getByRole('button', { name: '登记', exact: true }).isDisabled())
    await checkBothWidths(stage, 'scanner-preview')
    await page.fill('dialog [name=address]', scanner)
    await press('dialog', '预览影响')
    await press('dialog', '登记')
    await sees('main', '已生效')
    for (const county of counties) await until(`${county.name} has the scanner`, async () => (await county.cli('relay', 'list', '--json')).includes(scanner))
    await checkBothWidths(stage, 'scanners')
  })

  await step('the walls of the province and of a city draw their counties', async () => {
    await page.setViewportSize({ width: 1920, height: 1080 })
    for (const [scope, shown] of Object.entries({ 440000: counties, 440100: [phished, visitor] })) {
      await open(page, `/situation/wall?scope=${scope}`, '.site-spread')
      await stage.picture(`campaign-wall-${scope}`)
      assert.deepEqual(new Set(await page.locator('.site-spread b').allInnerTexts()), new Set(shown.map((county) => county.name)))
      assert.deepEqual(await page.evaluate(findWallFaults), [])
    }
  })
}

async function testProvinceDay(stage) {
  const { page, step, logIn, press, sees, cli } = stage
  let counties, id
  await step('two cities and four counties join', async () => {
    counties = await startCounties(stage)
    await logIn()
  })
  const reachable = counties.slice(0, 3)
  const offline = counties[3]
  const findCampaign = async (siteCount) => (await call(page, 'GET', '/compromised/campaigns')).campaigns.find((c) => c.sites.length === siteCount)

  await step('the province finds one intrusion in three counties', async () => {
    await stageIntrusion(counties)
    await until('the attack has joined two counties', async () => (await findCampaign(2)) ?? findCampaign(3))
    id = (await until('the search has found the third', () => findCampaign(3))).id
    await until('the file has been searched', async () =>
      (await call(page, 'GET', `/compromised/campaigns/${id}`)).indicators.some((i) => i.value === digest && !i.spared),
    )
  })

  await step('a request with a spared address blocks nothing', async () => {
    await assert.rejects(call(page, 'POST', `/compromised/campaigns/${id}/block`, { values: [controller, portal], for_ns: 3600e9 }), /: 409 /)
    assert.match(await cli('compromised', 'block', id, '--dry', '--lang', 'en'), /spared as an address of site 440304/)
    assert.equal((await call(page, 'GET', '/orders')).total, 0)
  })

  let clicks = 0
  await step('the home page leads to the intrusion', async () => {
    await page.goto('/situation')
    await page.exposeFunction('countClick', () => clicks++)
    await page.evaluate(() => document.addEventListener('click', () => window.countClick(), true))
    await sees('.needs [data-kind=intrusion]', '3 个站点')
    await checkBothWidths(stage, 'campaign-home')
    await page.getByRole('link', { name: '查看并处置' }).click()
    await sees('main header', `尚未回查：${offline.name}`)
    await sees('.members', `遭到 ${counties[0].pc} 攻击`)
    assert.equal(await page.locator('.spread-picture .box').count(), reachable.length)
    await checkBothWidths(stage, 'campaign')
  })

  await step('one previewed decision protects every reachable county', async () => {
    await press('main header', '全网封禁…')
    await sees('dialog .addresses', controller)
    await sees('dialog .spared', `${portal} · 福田区的地址`)
    await checkBothWidths(stage, 'campaign-block')
    await press('dialog', '封禁并下发')
    await Promise.all(reachable.map(expectProtected))
    for (const county of reachable) await sees('.indicator .in-force', county.name)
    await sees('.indicator .missing', offline.name)
  })

  await step('one incident sends each county a ticket about its own host', async () => {
    await press('main header', '建立事件并派单…')
    await press('dialog', '建立事件并派单')
    for (const county of reachable) await expectOwnTicket(county, counties)
    assert.ok(clicks > 0 && clicks <= maxClicks, `got ${clicks} clicks, want at most ${maxClicks}`)
    console.log(`    ${clicks} clicks`)
  })

  await step('the fourth county returns, and gets the block and its ticket', async () => {
    await offline.setConnected(true)
    await expectProtected(offline)
    await sees('.members', offline.pc)
    await expectOwnTicket(offline, counties)
    await sees('.campaign-cases', offline.name)
    assert.equal(JSON.parse(await cli('compromised', 'escalate', id, '--json')).tickets.length, counties.length)
    await checkBothWidths(stage, 'campaign-blocked')
  })

  await testFollowUp(stage, counties)
  await testTicket(stage, counties[0])
}

await onEmptyInstall(testProvinceDay, ['--site', '440000', '--name', '广东省', '--listen', `${server}:7946`])
