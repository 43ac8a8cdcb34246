// Each way of blocking in a tree with a city of three nodes, a county behind NAT, one that declines and one that is offline. After each change,
// block-statements.mjs compares the commands, routes and pages with real connections through every node's nftables.
//
//   node blocks.mjs PROGRAM [FOLDER FOR PICTURES]
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { expectAgreement, listStopped } from './block-statements.mjs'
import { call, open, until } from './browser.mjs'
import { attack, onEmptyInstall, server } from './empty-install.mjs'
import { connect, controller, downloadServer, listPhishingEvents, portal, writeLogs } from './intrusion.mjs'
import { createTree } from './site-tree.mjs'
import { checkBothWidths } from './standing-orders.mjs'

const [province, city, behindNAT, declining, offline] = ['440000', '440100', '440106', '440111', '440112']
const allSites = [province, city, behindNAT, declining, offline]
const inForce = '已生效'
const inPart = (n, m) => `部分生效 ${n}/${m}`

const block = (address, more) => ({ address, action: 'block', sites: [], ...more })
const byOrder = block('198.51.100.77', { isAttacker: true })
const byNetwork = block('192.0.2.130')
const onAlert = block('198.51.100.88', { isAttacker: true })
const byList = block('198.51.100.199', { isAttacker: true })
const whileCutOff = block('198.51.100.99')
const byIntrusion = block(controller)
const phishedPC = { address: '10.1.1.7', action: 'isolate', sites: [], isListedHost: true }
const cityHost = { address: '10.9.1.7', action: 'isolate', sites: [] }
const subjects = [byOrder, byNetwork, onAlert, byList, whileCutOff, byIntrusion, phishedPC, cityHost]
const everywhere = [byOrder, byNetwork, byList, byIntrusion]
const inCity = [onAlert, cityHost]
// These are for one county, and meet a second event while it is offline.
const [extended, liftedAlone, kept, listedRow] = ['198.51.100.11', '198.51.100.21', '198.51.100.22', '198.51.100.31'].map((address) => block(address))
const rows = [extended, liftedAlone, kept, listedRow]

function expectState(list, says, sites) {
  for (const subject of list) Object.assign(subject, { says, sites: says ? (sites ?? subject.sites) : [] })
}

async function startTree(stage) {
  const tree = await createTree(stage)
  await stage.inServerNetwork('ip', 'route', 'add', 'default', 'dev', 'tree')
  await stage.cli('enforce', 'method', 'machine', '--yes')
  const outside = await tree.addMachine(...[...subjects, ...rows].map((s) => s.address), downloadServer, portal)
  await outside.serve('ok')
  const first = await tree.addSite(stage, city, '广州市')
  const cityNodes = [first, await tree.addNode(first, 'n2'), await tree.addNode(first, 'n3')]
  await until('the city has three nodes and a leader', async () => {
    const { nodes } = JSON.parse(await first.cli('topology', 'show', '--json').catch(() => '{}'))
    return nodes?.filter((node) => node.alive).length === 3 && nodes.some((node) => node.leader)
  })
  const counties = await Promise.all([
    tree.setUpSite(await tree.addMachineBehindNAT(), first, behindNAT, '天河区'),
    tree.addSite(first, declining, '白云区'),
    tree.addSite(first, offline, '黄埔区'),
  ])
  await counties[1].cli('enforce', 'method', 'none', '--yes')
  await first.cli('capture', 'home', '10.9.0.0/16', '172.31.0.0/24')
  await first.cli('capture', 'add', 'eth0')
  await first.serve('ok')
  for (const [i, county] of counties.slice(0, 2).entries()) {
    Object.assign(county, { pc: `cw-pc0${i + 1}`, host: `10.${i + 1}.1.7` })
    await county.cli('capture', 'home', `10.${i + 1}.0.0/16`)
    writeLogs(county, [])
    await county.cli('input', 'add', 'file', 'name=sysmon', `paths=${join(county.folder, 'sysmon.jsonl')}`)
  }
  const top = { code: province, node: 'n1', run: stage.inServerNetwork }
  return { outside, cityNodes, counties, restoreSite: tree.restoreSite, machines: [top, ...cityNodes, ...counties] }
}

/** Lets the attackers attack the city, and two counties meet one controller. It returns the intrusion. */
async function stageAttacks({ page }, { outside, cityNodes, counties: [phished, visitor] }) {
  const attackers = subjects.filter((s) => s.isAttacker).map((s) => s.address)
  await until('the province lists the attackers', async () => {
    for (const address of attackers) await outside.post(`http://${cityNodes[0].address}${attack}`, address)
    const listed = (await call(page, 'GET', '/compromised/attackers')).attackers.map((a) => a.address)
    return attackers.every((address) => listed.includes(address))
  })
  writeLogs(visitor, [connect({ ProcessId: 20, Image: 'C:\\Program Files\\Mozilla Firefox\\firefox.exe' }, visitor.host, controller)], 3600e3)
  await until('the visit is stored', async () => (await visitor.cli('query', '--in', 'logs', `"${controller}"`, '--json')).includes(visitor.host))
  writeLogs(phished, listPhishingEvents(phished.host))
  return until('the province has joined the two counties', async () => (await call(page, 'GET', '/compromised/campaigns')).campaigns[0])
}

async function setSilenced(machine, isSilent) {
  await machine.setSilenced(isSilent)
  machine.isSilent = isSilent
}

async function issueList({ cli, folder }, ...flags) {
  writeFileSync(join(folder, 'notice.txt'), '# 省网信办通报 2027-3\n198.51.100.192/28\n')
  await cli('policy', 'issue', 'blocklist', 'notice', 'notice.txt', '--yes', ...flags)
}

async function blockInEveryWay(stage, intrusion) {
  const { page, cli, press, sees } = stage
  await open(page, '/incidents/linkage')
  await press('main header', '下达指令')
  await page.fill('dialog [name=target]', `${byOrder.address}\n192.0.2.128/25, nonsense`)
  await page.fill('dialog [name=reason]', '通报 2027-2')
  await press('dialog', '预览')
  await sees('dialog .order-preview', '将封禁 2 项')
  await sees('dialog .order-preview', 'nonsense')
  await sees('dialog .order-preview', '白云区可执行 0 项')
  await checkBothWidths(stage, 'block-preview')
  assert.equal((await call(page, 'GET', '/orders')).total, 0)
  await press('dialog', '下达指令')
  await page.waitForSelector('.side .order-state')

  const { group } = (await call(page, 'GET', `/compromised/attackers/${onAlert.address}`)).attacker
  await cli('triage', 'act', 'block', group, '--yes')
  await issueList(stage)
  await call(page, 'POST', `/compromised/campaigns/${intrusion.id}/block`, { values: [controller], for_ns: 3600e9 })
  await cli('response', 'isolate', phishedPC.address, '--duration', '1h', '--reason', '木马', '--yes')
  await cli('response', 'isolate', cityHost.address, '--site', city, '--duration', '1h', '--reason', '勒索', '--yes')
  const { hosts } = await call(page, 'GET', '/compromised/hosts')
  byIntrusion.page = { path: `/compromised/campaigns/${intrusion.id}`, ready: '.indicator', selector: '.indicator .order-state b' }
  phishedPC.page = { path: `/compromised/${hosts.find((h) => h.address === phishedPC.address).id}`, ready: '.next-steps', selector: '.isolation .effect > b' }
}

async function takePictures(stage) {
  const pages = {
    'blocks-home': '/situation',
    'blocks-attackers': '/compromised/attackers',
    'blocks-attacker': `/compromised/attackers/${byOrder.address}`,
    'blocks-address': `/assets?ip=${byList.address}`,
    'blocks-orders': '/incidents/linkage',
    'blocks-host': phishedPC.page.path,
  }
  for (const [name, path] of Object.entries(pages)) {
    await open(stage.page, path)
    await checkBothWidths(stage, name)
  }
}

/** Blocks two tables at a county, in each of which a row ends at `end`. */
async function blockRows({ cli, folder }, end) {
  const inBeijing = end.toLocaleString('sv', { timeZone: 'Asia/Shanghai' })
  const writeTable = (name, ...lines) => writeFileSync(join(folder, name), ['封禁IP,解封时间,备注', ...lines].join('\n'))
  writeTable('order.csv', `${extended.address},${inBeijing},`, `${liftedAlone.address},1天,`, `${kept.address},1天,`, '198.51.100.12,02.01.2030,')
  await assert.rejects(cli('block', '--file', 'order.csv', '--site', offline, '--reason', '通报 2027-5', '--yes'), /198\.51\.100\.12/)
  writeTable('list.csv', `${listedRow.address},${inBeijing},扫描`, '198.51.100.32,永久,')
  await cli('policy', 'issue', 'blocklist', 'rows', 'list.csv', '--site', offline, '--yes')
}

/** Extends or lifts one address on its page. */
async function changeInConsole(stage, { address }, verb) {
  await open(stage.page, `/assets?ip=${address}`)
  await stage.press('.side .order-summary', `${verb}…`)
  await stage.sees('dialog h2', `${verb}对 ${address} 的封禁`)
  await checkBothWidths(stage, `blocks-dialog-${address}`)
  await stage.press('dialog', `${verb}封禁`)
  await stage.page.waitForSelector('dialog[open]', { state: 'detached' })
}

async function expectOverview(stage, name, printed, shown) {
  const text = await stage.cli('enforce', 'list', '--lang', 'en')
  for (const pattern of printed) assert.match(text, pattern)
  await open(stage.page, '/incidents/linkage')
  for (const words of shown) await stage.sees('.standing-orders', words)
  await checkBothWidths(stage, name)
}

/** Changes orders while their county is offline, and then restores it from an older backup. It returns the new machine. */
async function testSecondEvents(stage, tree, county) {
  const { page, cli, sees } = stage
  const check = (what, change, afterwards) =>
    stage.step(what, async () => {
      await change()
      await expectAgreement(stage, tree.machines, rows)
      await afterwards?.()
    })
  const end = new Date(Date.now() + 240_000)
  const backups = join(county.folder, 'backups')
  await check('each row of two tables is blocked until its own end', async () => {
    await blockRows(stage, end)
    await county.cli('node', 'backup', '--to', backups)
    expectState(rows, inForce, [offline])
  })

  const remains = new RegExp(`${offline}  ${liftedAlone.address}  has not reported the end yet \\(n1\\)`)
  const changeWhileOffline = async () => {
    await setSilenced(county, true)
    await changeInConsole(stage, extended, '延长')
    await changeInConsole(stage, liftedAlone, '解除')
    expectState(rows, '未确认')
    expectState([liftedAlone])
  }
  await check('an extension and the lift of one address do not reach the county', changeWhileOffline, () =>
    expectOverview(stage, 'blocks-unconfirmed', [/node n1  not confirmed  it holds until/, remains], ['只生效至', `黄埔区尚未确认解除 ${liftedAlone.address}`]),
  )

  const awaitEnd = async () => {
    await pause(end - Date.now())
    expectState([extended], '下发中')
    expectState([listedRow])
  }
  await check('the old end passes, and the county no longer counts as blocking', awaitEnd, () =>
    expectOverview(stage, 'blocks-run-out', [/node n1  under way  it held until/, remains], ['到期，尚未确认更晚的到期时间']),
  )

  const restored = await tree.restoreSite(county, backups, 'n2')
  await check('the county is restored from before both changes, and catches up', async () => {
    await county.setConnected(false)
    await setSilenced(restored, true)
    restored.runNode()
    await until('the restored county blocks by its backup', async () => (await listStopped(restored, [liftedAlone.address])).length)
    assert.match(await cli('enforce', 'list', '--lang', 'en'), remains)
    await setSilenced(restored, false)
    tree.machines = tree.machines.map((machine) => (machine === county ? restored : machine))
    expectState([extended, kept], inForce)
  })

  await stage.step("a lift names the county's own list, which an indicator's panel shows too", async () => {
    assert.doesNotMatch(await cli('enforce', 'list', '--lang', 'en'), /has not/)
    await cli('intel', 'add', kept.address)
    await open(page, `/intel?key=ip:${kept.address}`)
    await sees('.side .order-summary', `封禁 ${kept.address}`)
    await checkBothWidths(stage, 'blocks-indicator')
    writeFileSync(join(restored.folder, 'own.txt'), '198.51.100.16/29\n')
    await restored.cli('policy', 'issue', 'blocklist', 'hp2027', 'own.txt', '--yes')
    await until('the list is in force', async () => (await listStopped(restored, [liftedAlone.address])).length)
    // The list also covers the address that was lifted earlier, which the order's line names too.
    const stays = new RegExp(`${offline}  (\\S+, )?${kept.address} stays blocked by the block list hp2027 of ${offline}`)
    assert.match(await cli('enforce', 'lift', kept.address, '--yes', '--lang', 'en'), stays)
    assert.match(await cli('enforce', 'list', kept.address, '--lang', 'en'), stays)
    assert.deepEqual(await listStopped(restored, [kept.address]), [kept.address])
    await sees('.side .still-listed', `黄埔区仍按黄埔区的封禁名单 hp2027 封禁 ${kept.address}`)
    await checkBothWidths(stage, 'blocks-still-listed')
    await restored.cli('policy', 'withdraw', 'blocklist', 'hp2027', '--yes')
    await cli('policy', 'withdraw', 'blocklist', 'rows', '--yes')
    await cli('enforce', 'lift', extended.address, '--yes')
  })
  return restored
}

async function testBlocks(stage) {
  const { page, step, cli } = stage
  let tree, intrusion
  const check = (what, change) =>
    step(what, async () => {
      await change()
      await expectAgreement(stage, tree.machines, subjects)
    })
  const findCityLeader = async () => {
    const { name } = (await call(page, 'GET', '/topology')).children[0].nodes.find((node) => node.leader)
    return tree.cityNodes.find((machine) => machine.node === name)
  }

  await check('five sites join and are attacked; nothing is blocked', async () => {
    tree = await startTree(stage)
    await stage.logIn()
    intrusion = await stageAttacks(stage, tree)
    await setSilenced(tree.counties[2], true)
  })
  let absent = tree.counties[2]

  await check('an order, an alert, a list, an intrusion and two isolations', async () => {
    await blockInEveryWay(stage, intrusion)
    expectState(everywhere, inPart(3, 5), allSites)
    expectState(inCity, inForce, [city])
    expectState([phishedPC], inForce, [behindNAT])
  })

  await check('the offline county returns', async () => {
    await setSilenced(absent, false)
    expectState(everywhere, inPart(4, 5))
  })

  absent = await testSecondEvents(stage, tree, absent)

  let lostLeader
  await check("the city's leader is cut off, and the county is offline again", async () => {
    lostLeader = await findCityLeader()
    await setSilenced(lostLeader, true)
    await setSilenced(absent, true)
    expectState(everywhere, inPart(2, 5))
    expectState(inCity, inPart(2, 3))
  })
  await step('the pages have no fault at either width', () => takePictures(stage))

  await check('the block on the alert is lifted; the silent node keeps it', async () => {
    await cli('enforce', 'lift', onAlert.address, '--yes')
    assert.match(await cli('enforce', 'list', onAlert.address, '--lang', 'en'), new RegExp(`has not reported the end yet \\(${lostLeader.node}\\)`))
    expectState([onAlert])
  })

  await check('a new block names the node that lacks it', async () => {
    const text = await cli('block', whileCutOff.address, '--site', `${city}!`, '--duration', '1h', '--reason', '再次攻击', '--yes', '--lang', 'en')
    assert.match(text, new RegExp(`in part \\(2 of 3 places\\)[^]*node ${lostLeader.node}  not confirmed`))
    expectState([whileCutOff], inPart(2, 3), [city])
  })

  await check('the lost node is revoked', async () => {
    await tree.cityNodes.find((machine) => machine !== lostLeader).cli('node', 'remove', lostLeader.node, '--yes')
    tree.machines = tree.machines.filter((machine) => machine !== lostLeader)
    expectState(everywhere, inPart(3, 5))
    expectState([whileCutOff, cityHost], inForce)
  })

  await check('everything is lifted or withdrawn; the offline county keeps it', async () => {
    for (const { address } of subjects.filter((s) => s.says && s !== byList)) await cli('enforce', 'lift', address, '--yes')
    await cli('policy', 'withdraw', 'blocklist', 'notice', '--yes')
    expectState(subjects)
  })

  await check('the offline county is revoked', async () => {
    await tree.cityNodes.find((machine) => machine !== lostLeader).cli('site', 'revoke', offline, '--yes')
    tree.machines = tree.machines.filter((machine) => machine !== absent)
  })

  const end = new Date(Date.now() + 120_000)
  await check('a block, a list and an isolation get an end', async () => {
    const seconds = () => `${Math.round((end - Date.now()) / 1000)}s`
    await cli('block', byOrder.address, '192.0.2.128-192.0.2.140', '--site', 'all', '--until', end.toJSON(), '--reason', '通报 2027-4', '--yes')
    await issueList(stage, '--until', end.toJSON())
    await call(page, 'POST', `/compromised/campaigns/${intrusion.id}/block`, { values: [controller], for_ns: (end - Date.now()) * 1e6 })
    await cli('response', 'isolate', phishedPC.address, '--duration', seconds(), '--reason', '木马', '--yes')
    expectState(everywhere, inPart(3, 4), allSites.slice(0, 4))
    expectState([phishedPC], inForce, [behindNAT])
  })

  await check('they expire', async () => {
    await pause(end - Date.now())
    expectState(subjects)
  })
}

await onEmptyInstall(testBlocks, ['--site', province, '--name', '广东省', '--node', 'n1', '--listen', `${server}:7946`])
