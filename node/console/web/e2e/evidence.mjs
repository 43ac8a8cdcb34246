// "Did it work?" on an empty node with ET Open: real captures, and live traffic of our own whose page has markup, in GBK and gzip.
//
//   node evidence.mjs PROGRAM DATA [FOLDER FOR PICTURES]
//
// DATA holds rules/ and pcaps/. It runs in namespaces of its own: a web server on one end of a veth pair, a client on the other.
import assert from 'node:assert/strict'
import { execFile, execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { promisify } from 'node:util'
import { gzipSync } from 'node:zlib'
import { call, launch, newPage, open, settled, until } from './browser.mjs'
import { firstRun } from './person.mjs'

const [program, data, pictures] = process.argv.slice(2).map((path) => resolve(path))
const server = '10.106.8.11'
const client = '198.51.100.66'

const captures = [
  {
    file: 'malcolm-CVE-2021-41773-apache_exploit_success.pcap',
    rule: /^ET .*(41773|42013|bin\/sh|Traversal)/i,
    url: '/cgi-bin/',
    status: '200',
    response: 'uid=1(daemon)',
  },
  { file: 'ndpi-WebattackSQLinj.pcap', rule: /^ET .*SQL/, url: '/dv/vulnerabilities/sqli/', status: '200', response: 'HTTP/1.1 200 OK' },
  { file: 'malcolm-cve-2021-44228-log4j-webapp.pcap', rule: /^ET .*log4j RCE/, url: '/log4shell/login', status: '200', response: 'HTTP/1.1 200' },
]

if (!process.env.EVIDENCE_FOLDER) {
  const folder = mkdtempSync(join(tmpdir(), 'evidence-'))
  const own = ['--net', '--pid', '--mount-proc', '--kill-child', ...(process.getuid() ? ['--map-root-user'] : [])]
  const { status } = spawnSync('unshare', [...own, process.execPath, ...process.argv.slice(1)], {
    stdio: 'inherit',
    env: { ...process.env, EVIDENCE_FOLDER: folder },
  })
  rmSync(folder, { recursive: true })
  process.exit(status ?? 1)
}
const folder = process.env.EVIDENCE_FOLDER
const run = async (...words) => (await promisify(execFile)(words[0], words.slice(1), { cwd: folder, env: { PATH: process.env.PATH } })).stdout
const cli = (...words) => run(program, ...words, '--data', '.')

/** A text in GB 18030, by the decoder's own table. */
function gbk(text) {
  const [decoder, table] = [new TextDecoder('gb18030'), new Map([['\u202e', [0x81, 0x36, 0xa7, 0x31]]])]
  for (let a = 0xa1; a < 0xf8; a++) for (let b = 0xa1; b < 0xff; b++) table.set(decoder.decode(Uint8Array.of(a, b)), [a, b])
  return Buffer.from([...text].flatMap((c) => table.get(c) ?? c.charCodeAt(0)))
}

const markup = '<img src=x onerror="window.ran=1"><script>window.ran=1</script><a href="http://198.51.100.66/">下载</a>'
const leaked = `<html><head><title>通知公告 - 政务服务网</title></head>
<body>
<table>
  <tr><th>标题</th><th>发布单位</th></tr>
  <tr><td>admin</td><td>系统管理员 5f4dcc3b5aa765d61d8327deb882cf99</td></tr>
  <tr><td>shenpi01</td><td>行政审批科 e10adc3949ba59abbe56e057f20f883e</td></tr>
</table>
<p>You have an error in your SQL syntax; check the manual that corresponds to your MySQL server version</p>
${markup}
<p>附件：通知\u202ecod.exe</p>
</body></html>`
const attack = '/notice.jsp?dept=%B0%EC%B9%AB%CA%D2&id=1%27%20UNION%20SELECT%20name,password%20FROM%20users--%20'

/** Lays the cable and starts the web server. Returns what asks it for paths from the other end, in one connection. */
async function network() {
  const other = spawn('unshare', ['--net', 'sh', '-c', 'echo; exec cat'])
  await once(other.stdout, 'data')
  const there = ['nsenter', `--net=/proc/${other.pid}/ns/net`]
  const ip = (words, ...before) => (([first, ...rest]) => execFileSync(first, rest))([...before, 'ip', ...words.split(' ')])
  const here = ['link set lo up', `link add eth0 type veth peer name eth1 netns ${other.pid}`, `addr add ${server} peer ${client} dev eth0`, 'link set eth0 up']
  for (const words of here) ip(words)
  for (const words of [`addr add ${client} peer ${server} dev eth1`, 'link set eth1 up']) ip(words, ...there)
  const answer = (request, response) => {
    response.writeHead(200, { 'Content-Type': 'text/html; charset=GBK', 'Content-Encoding': 'gzip' }) // without a length it goes in chunks
    response.end(gzipSync(gbk(request.url === attack ? leaked : '<h1>政务服务网</h1>')))
  }
  await once(createServer(answer).listen(80, server), 'listening')
  const get = `for (const path of process.argv.slice(1)) await new Promise((done) =>
    http.get({ host: '${server}', path, headers: { Host: 'zwfw.example.cn', 'User-Agent': 'Mozilla/5.0', 'Accept-Encoding': 'gzip' } }, (r) => r.resume().on('close', done)))`
  return (...paths) => run(...there, process.execPath, '--input-type=module', '-e', `import http from 'node:http'; ${get}`, ...paths)
}

const began = Date.now()
async function step(what, does) {
  await does()
  console.log(`ok  ${((Date.now() - began) / 1000).toFixed(1).padStart(5)} s  ${what}`)
}

const visit = await network()
const link = /https:\S+/.exec(await cli('setup', '--site', '440106', '--name', '天河区'))[0]
const { origin } = new URL(link)

const faults = []
const browser = await launch()
const person = () =>
  newPage(browser, origin, {
    viewport: { width: 1366, height: 768 },
    ignoreHTTPSErrors: true,
    fault: (text) => text.startsWith(`a request to outside: ${origin}/`) || faults.push(text),
  })
let page = await person()
const press = (name) => page.locator('.viewer').getByRole('button', { name }).click()
const sees = (within, text) => page.locator(within, { hasText: text }).first().waitFor()
const picture = (name) => pictures && settled(page).then(() => page.screenshot({ path: join(pictures, `${name}.png`) }))
const groups = async () => (await call(page, 'GET', '/triage/groups?limit=500')).groups
const audited = async (why) => (await cli('audit', 'list', '--json', '--limit', '1000')).split(`evidence from 440106: ${why}`).length - 1

/** Whether an element, or the first line of it that has a text, is on the screen as it is, with nothing over it. */
const onScreen = (selector, text = '') =>
  until(`${selector} shows "${text}" without scrolling`, () =>
    page.evaluate(
      ([selector, text]) => {
        const within = document.querySelector(selector)
        const nodes = within && document.createTreeWalker(within, window.NodeFilter.SHOW_TEXT)
        while (nodes?.nextNode()) {
          const at = nodes.currentNode.data.trim() ? nodes.currentNode.data.indexOf(text) : -1
          if (at < 0) continue
          const range = document.createRange()
          range.setStart(nodes.currentNode, at)
          range.setEnd(nodes.currentNode, text ? at + text.length : nodes.currentNode.length)
          const { x, y, height } = range.getClientRects()[0]
          if (within.contains(document.elementFromPoint(x + 2, y + height / 2))) return true
        }
        return false
      },
      [selector, text],
    ),
  )

/** The first click: a group's row in the list. */
async function clickRow(g) {
  await open(page, `/alerts?q=${g.rule}`, '.group')
  await page.locator(`.group[id="${g.id}"]`).click()
}

/** The second click. */
async function give(why) {
  await page.fill('.ask-reason [name=why]', why)
  await press('查看证据')
}

try {
  await step('an empty node keeps packets, and takes ET Open', async () => {
    await firstRun(page, link, 'Qiu-feng 7 guo yan')
    await call(page, 'PUT', '/settings/evidence', { keep: true })
    await call(page, 'PUT', '/settings/home-networks', { networks: ['10.106.0.0/16, 192.168.10.0/24, 172.16.238.10/32, 127.0.0.1/32'] })
    await call(page, 'POST', '/settings/sources', { settings: { interface: 'eth0' } })
    await cli('policy', 'issue', 'ruleset', 'et-open', join(data, 'rules/etopen-suricata5-2025-08.tar.gz'))
    const applied = async () => JSON.parse(await cli('node', 'status', '--json')).detection.documents.some((d) => d.name === 'et-open' && d.state === 'applied')
    await until('the rules are in force', applied).catch(() => until('the rules are in force', applied)) // 23 000 rules on a busy machine
  })

  let own
  await step('right after a live attack its response appears by itself, as text', async () => {
    await visit('/', attack, '/help.jsp')
    own = await until('the attack is listed', async () => (await groups()).find((g) => g.rule === 'web-sql-injection'))
    await clickRow(own)
    await give('核实是否得手')
    await sees('.own .response', '系统管理员')
    await sees('.own .response .caption', '已解压 gzip · GBK')
    const shown = await page.textContent('.own .response .body')
    assert.equal(shown, leaked.replace('\u202e', '\\u202e'))
    assert.equal(await page.locator('.captured :not(span, mark, p), .request-line a').count(), 0)
    assert.equal(await page.evaluate(() => window.ran), undefined)
    assert.match((await page.locator('.own .request mark').allTextContents()).join(), /UNION.*SELECT/)
    assert.equal(await page.locator('.viewer .other').count(), 2)
  })

  await step('after a reload, in the wide view and after Back it is there without asking, and each fetch is audited', async () => {
    for (const go of [
      () => page.reload(),
      () =>
        page
          .getByRole('link', { name: '宽屏查看' })
          .click()
          .then(() => page.waitForSelector('.evidence-page')),
      () => page.goBack().then(() => page.waitForSelector('.panel')),
    ]) {
      await go()
      await sees('.own .response', '系统管理员')
    }
    assert.equal(await audited('核实是否得手'), 4)
  })

  await step('a selection is decoded twice; packets and events are those of the session', async () => {
    await page.goForward()
    await sees('.evidence-page .own .response', '系统管理员')
    await page.locator('.own .request .captured').first().selectText()
    await press('URL')
    await press('GBK')
    await sees('.decoder output', "dept=办公室&id=1' UNION SELECT name,password")
    await page.evaluate(() => window.getSelection().removeAllRanges()) // it would hide the marked match
    await picture('alert-evidence')
    await press('报文列表')
    await sees('.packets', 'SYN ACK')
    await page.locator('.packets button').first().click()
    await sees('.packet-layers', '目的端口')
    await press('本会话日志')
    await sees('.session-events', '/help.jsp')
  })

  await step('one click puts capture and transcript into the incident', async () => {
    const { number } = await call(page, 'POST', '/cases', { kind: 'incident', title: '政务服务网遭 SQL 注入', groups: [own.id] })
    await page.reload()
    await press(`存入安全事件 ${number}`)
    await sees('.viewer a', `已存入安全事件 ${number}`)
    const { files } = await call(page, 'GET', `/cases/${number}`)
    const [capture, text] = ['.pcapng', '.txt'].map((end) => files.find((f) => f.name.endsWith(end)))
    await sees('.digest', capture.sm3)
    const transcript = Buffer.from((await call(page, 'GET', `/cases/${number}/files/${text.sm3}`)).content, 'base64').toString()
    for (const part of [capture.sm3, attack, markup]) assert.ok(transcript.includes(part), part)
  })

  await step('at 390 px nothing scrolls sideways', async () => {
    await page.setViewportSize({ width: 390, height: 844 })
    await open(page, `/alerts/${own.id}`, '.panel .own .response')
    for (const view of ['数据流', '报文列表', '本会话日志', '请求与响应']) {
      await press(view)
      for (const box of ['.panel', 'html']) assert.equal(await page.locator(box).evaluate((e) => e.scrollWidth - e.clientWidth), 0, `${view}: ${box}`)
    }
    await page.setViewportSize({ width: 1366, height: 768 })
  })

  const replayed = []
  for (const { file, rule, url, status, response } of captures)
    await step(`${file}: response and outcome within two clicks`, async () => {
      const before = new Set((await groups()).map((g) => g.id))
      await cli('capture', 'replay', join(data, 'pcaps', file), '--speed', '0', '--wait')
      const g = await until(`${rule} is listed`, async () => (await groups()).find((g) => !before.has(g.id) && rule.test(g.msg) && g.outcome))
      replayed.push(g)
      await clickRow(g)
      await give(`核实 ${g.rule}`)
      await onScreen('.own .response', response)
      await onScreen('.roles .outcome dd')
      assert.match(await page.innerText('.roles .outcome dd'), /攻击尝试|攻击失败|疑似成功/)
      await sees('.request-line .url', url)
      assert.equal(await page.innerText('.request-line .status'), status)
      assert.ok(await page.locator('.own mark').count())
    })

  await step("a shift's reason opens any alert without a click", async () => {
    await press('停用此理由')
    await page.check('.ask-reason [type=checkbox]')
    await give('夜班研判')
    await page.waitForSelector('.own .response')
    await clickRow((await groups()).find((g) => g.source === server && /^ET /.test(g.msg)))
    await sees('.own .response', '系统管理员')
    assert.equal(await audited('夜班研判'), 2)
  })

  await step('with two-person approval it waits for a click, and then for the approver', async () => {
    await cli('user', 'rules', '--second', 'raw')
    await page.reload()
    assert.equal(await page.inputValue('.ask-reason [name=why]'), '夜班研判')
    assert.deepEqual(await call(page, 'GET', '/requests'), [])
    await press('查看证据')
    await page.waitForSelector('.viewer .trouble')
    assert.equal(await audited('夜班研判'), 2)
    await cli('request', 'approve', String((await call(page, 'GET', '/requests'))[0].number))
    await press('查看证据')
    await sees('.own .response', '系统管理员')
  })

  await step('the reasons are gone after logout', async () => {
    await call(page, 'POST', '/logout')
    await page.waitForURL(/\/login/)
    assert.doesNotMatch(await page.evaluate(() => JSON.stringify(localStorage)), /夜班|核实/)
  })

  await step('a duty officer sees method, URL, host and status, and no raw evidence', async () => {
    await page.context().close()
    page = await person()
    const { pathname, search, hash } = new URL(/https:\S+/.exec(await cli('user', 'add', 'chen', '--role', 'duty', '--link'))[0])
    await firstRun(page, pathname + search + hash, 'Dong-xue 9 man shan')
    await clickRow(own)
    await sees('.request-line', /GET \/notice.jsp.*UNION.*zwfw.example.cn.*200/s)
    await sees('.viewer', '需分析员角色')
    await clickRow(replayed[0])
    await sees('.request-line', /POST \/cgi-bin\/.*200/s)
    assert.deepEqual(faults, [])
  })
} catch (e) {
  console.error(e, faults, `\n${await page.innerText('body')}\n${readFileSync(join(folder, 'fengsui.log'), 'utf8')}`)
  process.exitCode = 1
}
await browser.close()
process.exit()
