// A notice from the home page of a province to its signed reply. Below the province are a city and three counties: one has a hit, one has none, and
// one is offline and has a hit. After the signature a second host hits, the offline county returns, and the block is lifted. Blocks are tried with real
// connections through nftables.
//
//   node notice.mjs PROGRAM [FOLDER FOR PICTURES]
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { call, newPage, open, until } from './browser.mjs'
import { onEmptyInstall, password, server } from './empty-install.mjs'
import { connect, controller, portal, writeLogs } from './intrusion.mjs'
import { code, firstRun } from './person.mjs'
import { createTree } from './site-tree.mjs'
import { checkBothWidths } from './standing-orders.mjs'

const province = '440000'
const inRange = '192.0.2.203'
const victim = '198.51.100.10'
const markup = '<img src=x onerror=alert(1)>'
const secondPC = 'cw-pc09'
const maxClicks = 5
const dayMs = 86_400e3
const browser = { ProcessId: 20, Image: 'C:\\Program Files\\Mozilla Firefox\\firefox.exe' }
const text = `关于防范仿冒补贴申领钓鱼攻击的通报
网安通〔2027〕3号
各有关单位：
近期有攻击者利用 WebLogic 漏洞（CVE-2023-21839）投放木马，受影响版本为 12.2.1.3.0、12.1.3.0。
木马回连 ${controller.replaceAll('.', '[.]')}:8443 和 butie-gov[.]top。
恶意IP段：192.0.2.200-205
受害单位IP：${victim}
请于3个工作日内反馈排查结果。
`

async function startTree(stage) {
  const tree = await createTree(stage)
  await stage.inServerNetwork('ip', 'route', 'add', 'default', 'dev', 'tree')
  await stage.cli('enforce', 'method', 'machine', '--yes')
  const outside = await tree.addMachine(controller, inRange, victim)
  await outside.serve('ok')
  const city = await tree.addSite(stage, '440100', '广州市')
  const names = { 440106: '天河区', 440111: '白云区', 440112: '黄埔区' }
  const counties = await Promise.all(Object.entries(names).map(([site, name]) => tree.addSite(city, site, name)))
  for (const [i, county] of counties.entries()) {
    Object.assign(county, { pc: `cw-pc0${i + 1}`, host: `10.${i + 1}.1.7` })
    const visited = [controller, portal, inRange][i]
    await county.cli('capture', 'home', `10.${i + 1}.0.0/16`)
    writeLogs(county, [connect(browser, county.host, visited)], 3 * dayMs)
    await county.cli('input', 'add', 'file', 'name=sysmon', `paths=${join(county.folder, 'sysmon.jsonl')}`)
    const search = () => county.cli('query', '--in', 'logs', `"${visited}"`, '--since', '7d', '--json')
    await until(`${county.name} has stored its visit`, async () => (await search()).includes(county.host))
  }
  return { outside, city, counties }
}

/** Counts the clicks of a person from now on, also across pages. */
async function countClicks(page) {
  await page.evaluate(() => {
    globalThis.clicks = 0
    // A label or a key makes the browser send a second click, which has no pointer.
    globalThis.addEventListener('pointerdown', () => globalThis.clicks++, true)
  })
  return () => page.evaluate(() => globalThis.clicks)
}

/** Logs in at a county's console, in a browser window of its own. */
async function logInAt({ page, picture }, county) {
  const link = Object.assign(new URL(county.link), { hostname: county.address })
  const faults = []
  const fault = (what) => what.startsWith(`a request to outside: ${link.origin}/`) || faults.push(what)
  const options = { viewport: page.viewportSize(), ignoreHTTPSErrors: true, fault }
  const own = await newPage(page.context().browser(), link.origin, options)
  await firstRun(own, link.href, password)
  return { page: own, faults, picture: (name) => picture(name, own) }
}

/** Clicks a link to a Word file, and returns the text of the file's table rows and paragraphs. */
async function readReply({ page, folder }, label) {
  const [download] = await Promise.all([page.waitForEvent('download'), page.getByRole('link', { name: label }).click()])
  const file = join(folder, 'reply.docx')
  await download.saveAs(file)
  return readWordFile(file)
}

function readWordFile(file) {
  const xml = execFileSync('unzip', ['-p', file, 'word/document.xml'], { encoding: 'utf8' })
  const rows = xml.replace(/<\/w:p><\/w:tc>/g, '|').replace(/<\/w:tr>|<\/w:p>/g, '\n')
  return rows.replace(/<[^>]*>/g, '')
}

const findRow = (page, site) => page.locator('.notice-sites tbody tr').filter({ hasText: site.name })
const reaches = (machine, address) => machine.post(`http://${address}/`, machine.address)

/** Submits the open dialog of the signature, and returns the text of the signed file. */
async function signReply(stage, secret) {
  const { page, press } = stage
  await press('dialog', '签发')
  await page.locator('dialog [autocomplete=one-time-code], .notice-reply a.main[href$="draft=false"]').waitFor()
  if (await page.locator('dialog [autocomplete=one-time-code]').count()) {
    await page.fill('dialog [autocomplete=one-time-code]', code(secret, 1))
    await press('dialog', '签发')
  }
  await page.locator('dialog[open]').waitFor({ state: 'detached' })
  return readReply(stage, '下载反馈')
}

/** Lets things happen after the first signature. Each outdates the reply, which stays as it was until it is signed again. */
async function testLaterEvents(stage, { counties: [hit, clean, offline], county, secret, firstReply }) {
  const { page, step, press, sees } = stage
  const rowOf = (site) => findRow(page, site)
  const outcomeOf = (name) => page.locator('.notice-sites .host-outcome').filter({ hasText: name })
  const noticePath = new URL(page.url()).pathname
  let signed = firstReply
  async function signAgain(...openPoints) {
    await sees('.notice-reply', '签发之后结果已有变化')
    assert.equal(await readReply(stage, '下载反馈'), signed)
    await press('.notice-reply', '重新签发…')
    for (const point of openPoints) await sees('dialog', point)
    if (signed === firstReply) await checkBothWidths(stage, 'notice-sign-again')
    signed = await signReply(stage, secret)
    for (const words of ['省委网信办：', ...openPoints]) assert.ok(signed.includes(words), `the reply lacks ${words}:\n${signed}`)
    assert.doesNotMatch(await page.innerText('.notice-reply'), /已有变化/)
  }

  await step('a second host hits: it is open in the reply, and the first stays cleaned', async () => {
    writeLogs({ ...hit, pc: secondPC }, [connect(browser, '10.1.1.9', controller)])
    await outcomeOf(secondPC).getByText('尚未反馈').waitFor()
    await outcomeOf(hit.pc).getByText('已清除').waitFor()
    assert.match(await rowOf(hit).innerText(), /2 台主机命中/)
    assert.doesNotMatch(await rowOf(hit).innerText(), /已处置/)
    await checkBothWidths(stage, 'notice-second-host')
    await signAgain('天河区的命中主机中，1 台尚未反馈')
    assert.match(signed, /天河区\|日志 [^|]+\|2 台主机命中/)
    assert.match(signed, /天河区\|已生效\|1 台已清除，1 台尚未反馈/)
    assert.match(signed, /天河区\|cw-pc09（10.1.1.9）\|尚未反馈/)
  })

  await step('the ticket is back with the county, whose words do not make "not found" done', async () => {
    await open(county.page, '/situation')
    await county.page.locator('.needs [data-kind=ticket]').getByText('还有 1 台主机须核实').waitFor()
    await county.page.locator('.needs [data-kind=ticket]').getByRole('link', { name: '办理' }).click()
    await county.page.locator('.ticket .reading').getByText(secondPC).waitFor()
    await checkBothWidths(county, 'notice-county-returned')
    await county.page.getByRole('button', { name: '办结并反馈' }).click()
    const choiceOf = (name) => county.page.locator('dialog label').filter({ hasText: name }).locator('select')
    assert.deepEqual([await choiceOf(hit.pc).inputValue(), await choiceOf(secondPC).inputValue()], ['cleaned', ''])
    await choiceOf(secondPC).selectOption('not_found')
    await county.page.fill('dialog textarea', '已处置完毕')
    await checkBothWidths(county, 'notice-county-answer')
    await county.page.locator('dialog .button.main').click()
    await outcomeOf(secondPC).getByText('未找到').waitFor()
    await rowOf(hit).getByRole('link', { name: '已反馈' }).click()
    await sees('.ticket-answers', '已处置完毕')
    assert.doesNotMatch(await page.innerText('.ticket'), /未通知到任何人/)
    await checkBothWidths(stage, 'notice-answered-ticket')
    await open(page, noticePath, '.notice-reply')
    await signAgain('天河区的命中主机中，1 台未找到')
    assert.match(signed, /天河区\|已生效\|1 台已清除，1 台未找到\|已处置完毕/)
  })

  await step('the offline county returns, blocks, and gets a ticket; its siblings learn nothing of it', async () => {
    await offline.setSilenced(false)
    await rowOf(offline).getByRole('link', { name: '尚未反馈' }).waitFor()
    await rowOf(offline).getByText('已生效').waitFor()
    assert.ok(!(await reaches(offline, inRange)))
    await checkBothWidths(stage, 'notice-returned')
    assert.doesNotMatch((await clean.cli('ticket', 'list')) + (await clean.cli('warning', 'list')), /440000-/)
    await open(page, '/situation')
    await sees('.needs [data-kind=warning]', '反馈签发后，结果已有变化')
    await stage.picture('notice-home')
    await open(page, noticePath, '.notice-reply')
    await signAgain('黄埔区的命中主机中，1 台尚未反馈')
    assert.match(signed, /黄埔区\|日志 [\d-]+\|1 台主机命中/)
    assert.match(signed, /黄埔区\|已生效\|1 台尚未反馈/)
    assert.doesNotMatch(signed, /未应答|下发中|部分生效/)
  })

  await step('the command line repeats the act, and nothing happens twice', async () => {
    writeFileSync(join(stage.folder, 'notice.txt'), text)
    const number = noticePath.split('/').at(-1)
    assert.match(await stage.cli('warning', 'handle', 'notice.txt', '--dry-run'), /nothing was changed/)
    assert.ok((await stage.cli('warning', 'handle', 'notice.txt', '--yes')).startsWith(number))
    assert.equal((await call(page, 'GET', '/cases?kind=ticket')).rows.length, 2)
    assert.equal((await call(page, 'GET', '/orders')).total, 1)
    await stage.cli('warning', 'reply', number, 'second.docx', '--stated', '值班领导', '--reference', '批 2027-1')
    signed = readWordFile(join(stage.folder, 'second.docx'))
    assert.match(signed, /签发：值班领导（纸质审批） 批 2027-1/)
  })

  await step('the block is lifted, and neither the page nor the reply calls it in force', async () => {
    await stage.cli('enforce', 'lift', (await call(page, 'GET', `/received-notices/${noticePath.split('/').at(-1)}`)).orders[0].id, '--yes')
    await until('the county reaches the controller', () => reaches(hit, controller))
    await until('the page shows no block', async () => !/生效|解除中/.test(await page.innerText('main')))
    await checkBothWidths(stage, 'notice-lifted')
    await signAgain()
    assert.match(signed, /封禁指令已结束/)
    assert.doesNotMatch(signed, /生效/)
    assert.match(signed, /天河区\|—\|1 台已清除，1 台未找到/)
  })
}

async function testNotice(stage) {
  const { page, step, cli, press, sees } = stage
  const rowOf = (site) => findRow(page, site)
  let tree, secret, number, county, firstReply

  await step('five sites join, and three counties store a visit; one goes offline', async () => {
    tree = await startTree(stage)
    secret = await stage.logIn()
    await tree.counties[2].setSilenced(true)
    const findLink = async () => (await call(page, 'GET', '/topology')).children[0].children.find((site) => site.site === '440112').link
    await until('the province knows that the county is offline', async () => (await findLink()) === 'offline')
    assert.ok(await reaches(tree.counties[0], controller))
  })
  const [hit, clean, offline] = tree.counties

  await step('Ctrl K finds the page, which names the cause for a notice without values and reads a file', async () => {
    await open(page, '/situation')
    await page.keyboard.press('Control+k')
    await page.keyboard.type('通报')
    await page.getByRole('option', { name: '处理通报' }).click()
    await page.fill('[name=notice]', '请各单位加强防范。')
    await sees('main', '通报中没有地址、域名、网址、文件哈希或漏洞编号')
    await page.setInputFiles('main [type=file]', { name: `通报${markup}.txt`, mimeType: 'text/plain', buffer: Buffer.from(text) })
    await sees('.notice-values', '192.0.2.200-192.0.2.205')
    await sees('main', markup)
    await checkBothWidths(stage, 'notice-preview')
    assert.equal((await call(page, 'GET', '/cases')).rows.length, 0)
  })

  await step('from the home page, a pasted notice is searched, blocked and sent out', async () => {
    await open(page, '/situation')
    const clicks = await countClicks(page)
    await page.getByRole('link', { name: '处理通报' }).click()
    await page.waitForSelector('[name=notice]:focus')
    await page.keyboard.insertText(text)
    const tickOf = (value) => page.locator(`.notice-values input[value="${value}"]`)
    assert.ok(await tickOf(`${controller}:8443`).isChecked())
    for (const doubtful of ['12.1.3.0', victim]) assert.ok(!(await tickOf(doubtful).isChecked()), doubtful)
    await sees('.notice-values', '版本号')
    await press('.notice-act', '确认执行')
    await rowOf(hit).getByRole('link', { name: '尚未反馈' }).waitFor()
    assert.ok((await clicks()) <= maxClicks)
    console.log(`    clicks at the province: ${await clicks()}`)
    number = page.url().split('/').at(-1)

    await rowOf(hit).getByRole('link', { name: hit.pc }).waitFor()
    await rowOf(clean).getByText('所存 1 天记录中未发现').waitFor()
    await rowOf(offline).getByText('未应答').waitFor()
    await sees('.notice-measures', '4/5')
    for (const site of [hit, clean]) {
      assert.deepEqual(await Promise.all([controller, inRange, victim].map((address) => reaches(site, address))), [false, false, true])
    }
    assert.ok(await reaches(offline, controller))
  })

  await step("the ticket's host leads to the visit of three days ago", async () => {
    county = await logInAt(stage, hit)
    await open(county.page, '/situation')
    await county.page.locator('.needs [data-kind=ticket]').getByRole('link', { name: hit.pc }).click()
    await county.page.locator('main td').filter({ hasText: controller }).first().waitFor()
    await county.picture('notice-county-host')
  })

  await step('the county finishes its ticket from its own home page', async () => {
    await open(county.page, '/situation')
    await checkBothWidths(county, 'notice-county-home')
    const clicks = await countClicks(county.page)
    await county.page.locator('li, tr').filter({ hasText: '排查命中通报 网安通〔2027〕3号 的主机' }).getByRole('link', { name: '办理' }).click()
    await county.page.getByText(hit.pc).first().waitFor()
    await checkBothWidths(county, 'notice-county-ticket')
    await county.page.getByRole('button', { name: '办结并反馈' }).click()
    await county.page.locator('dialog select[name=outcome]').selectOption('cleaned')
    await county.page.locator('dialog textarea').click()
    await county.page.keyboard.insertText(`已断网并重装系统${markup}`)
    await county.page.locator('dialog .button.main').click()
    await county.page.getByText('已反馈，等').waitFor()
    assert.ok((await clicks()) <= maxClicks)
    console.log(`    clicks at the county: ${await clicks()}`)
    assert.deepEqual(county.faults, [])
    await rowOf(hit).getByText(`已断网并重装系统${markup}`).waitFor()
    await checkBothWidths(stage, 'notice-record')
  })

  await step('the signed reply is right about all three counties', async () => {
    await press('.notice-reply', '签发反馈…')
    await page.fill('dialog [name=to]', '省委网信办')
    const reply = await signReply(stage, secret)
    firstReply = reply
    assert.match(reply, /天河区\|日志 [\d-]+\|1 台主机命中/)
    assert.match(reply, /天河区\|已生效\|1 台已清除\|已断网并重装系统&lt;img/)
    assert.match(reply, /天河区\|[^|]*cw-pc01[^|]*\|已清除/)
    assert.match(reply, /白云区\|日志 [\d-]+\|所存 1 天记录中未发现/)
    assert.match(reply, /黄埔区\|—\|未应答，尚未排查/)
    assert.match(reply, /广州市\|—\|没有记录，无法排查/)
    assert.match(reply, /签发：.*SM2 签名/)
    assert.doesNotMatch(reply, /(黄埔区|广州市|广东省)\|.*未发现/)
  })

  await testLaterEvents(stage, { counties: tree.counties, county, secret, firstReply })

  await step('the notice opens from the list of warnings, and is closed', async () => {
    await open(page, `/warnings/${number}`, '.notice-reply')
    await press('.notice-reply', '办结…')
    await sees('dialog', '黄埔区的命中主机中，1 台尚未反馈')
    await checkBothWidths(stage, 'notice-closing')
    await press('dialog', '办结')
    await sees('main header', '已办结')
  })

  await step('a county handles a notice of its own, and the province sees only its title', async () => {
    const own = county.page
    await open(own, '/notice/new')
    await own.fill('[name=notice]', `关于挖矿木马的通报\n矿池地址：${controller}`)
    await own.getByRole('button', { name: '确认执行' }).click()
    await own.getByRole('link', { name: '尚未反馈' }).waitFor()
    const ownNumber = own.url().split('/').at(-1)
    await open(own, '/situation')
    await own.locator('li, tr').filter({ hasText: '尚未处置' }).getByRole('link', { name: '办理' }).click()
    await own.locator('main .button.main').filter({ hasText: '记录主机的处置结果' }).click()
    await own.locator('dialog select[name=all_outcomes]').selectOption('isolated')
    await own.fill('dialog textarea', '已断网')
    await own.locator('dialog .button.main').click()
    await own.locator('main .button.main').filter({ hasText: '复测' }).waitFor()
    assert.deepEqual(county.faults, [])
    await until('the province lists the notice', async () => (await cli('warning', 'list')).includes(ownNumber))
    await open(page, `/warnings/${ownNumber}`)
    await sees('main', '关于挖矿木马的通报')
    await sees('main', '这份通报由天河区收到并办理')
    assert.doesNotMatch(await page.innerText('main'), /待填写|未定级/)
    await stage.picture('notice-from-below')
    await assert.rejects(call(page, 'GET', `/received-notices/${ownNumber}`), /404/)
  })
}

await onEmptyInstall(testNotice, ['--site', province, '--name', '广东省', '--node', 'n1', '--listen', `${server}:7946`])
