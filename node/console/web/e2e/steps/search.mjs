import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { sendWindowsEvents } from '../windows-events.mjs'

const button = (page, name) => page.getByRole('button', { name, exact: true })
const total = async (page) => Number((await page.textContent('.total')).replace(/\D/g, ''))
const cell = (page, field) => page.locator(`td[data-field="${field}"] .value`).first()
const choose = (page, text) => page.locator('.value-menu').locator('a, button').filter({ hasText: text }).click()
const counts = async (list) => (await list.locator('label .note').allTextContents()).map((text) => Number(text.replace(/\D/g, '')))

export default async function ({ step, person, demo, open, check, examine, call, until, settled, shot }) {
  /** Opens a search once the stores have taken in what it looks for. */
  async function search(page, store, q) {
    await settled(page) // a user may run only two queries at once
    await until(`${store} hold ${q}`, async () => (await call(page, 'POST', '/query', { store, expr: q, scope: 'subtree', limit: 1 })).matched)
    await open(page, `/search?${new URLSearchParams({ q, in: store, span: '24h' })}`, '.facet')
  }

  await step(
    'a search over the subtree with one site cut says so, and completes when it is back',
    async () => {
      const page = await person('analyst')
      await demo.cut('sibling')
      try {
        await search(page, 'events', 'event.dataset:=http source.ip:ipv4_range(198.51.100.0/24)')
        await page.waitForSelector(':text("白云区响应不完整")')
        assert.equal(await page.locator('td:has-text("白云区")').count(), 0)
        await page.keyboard.type('jjj')
        await page.waitForSelector('.detail')
        await examine(page, { name: 'search' })
        const half = { store: 'events', expr: 'event.dataset:=http', scope: 'subtree', format: 'csv' }
        await assert.rejects(call(page, 'POST', '/events/export', half), /TypeError/, 'half a file must not arrive as a whole one')
      } finally {
        await demo.mend('sibling')
      }
      await page.waitForSelector(':text("来自 4 个站点")')
      await page.click('.answered a:has-text("白云区")')
      await page.waitForSelector(':text("来自 1 个站点")')
    },
    { short: true },
  )

  await step('an empty result shows how its query was read', async () => {
    const page = await person('analyst')
    await open(page, '/search?q=192.0.2.250 目的端口＝1', '.query-reading')
    assert.equal(await page.textContent('.query-reading'), '192.0.2.250 AND destination.port=1')
  })

  await step('a mistake in a query is shown with its place', async () => {
    const page = await person('analyst')
    await open(page, '/search?q=root (admin', '.mistake u')
    assert.match(await page.textContent('.mistake'), /第 1 行第 \d+ 列/)
    await check(page, 'mistake')
  })

  await step('a range is dragged, a value ticked, and just that is exported', async () => {
    const page = await person('analyst')
    await search(page, 'events', 'event.dataset:=http')
    await page.locator('.bar').nth(10).dragTo(page.locator('.bar').nth(60))
    await page.waitForURL(/from=.*to=/)
    await open(page, page.url(), '.facet:has-text("目的端口")')
    const value = page.locator('.facet[data-field="destination.port"] label').last()
    const promised = Number(await value.locator('.note').textContent())
    await value.click()
    await until('the total is what the facet said', async () => (await total(page)) === promised)
    await button(page, '导出…').click()
    await button(page, 'JSON Lines').click()
    const [file] = await Promise.all([page.waitForEvent('download'), button(page, '导出').click()])
    assert.equal(
      readFileSync(await file.path(), 'utf8')
        .trim()
        .split('\n').length,
      promised,
    )
  })

  await step('alerts that were found are exported for a spreadsheet', async () => {
    const page = await person('analyst')
    await search(page, 'alerts', 'ZGrab')
    await button(page, '导出…').click()
    const [file] = await Promise.all([page.waitForEvent('download'), button(page, '导出').click()])
    assert.match(readFileSync(await file.path(), 'utf8'), /^\ufeff.*rule\.id.*\r?\n.*ZGrab/)
  })

  await step('a search is saved, deleted, brought back by Z, and run', async () => {
    const page = await person('analyst', 'county')
    await open(page, '/search?in=alerts&q=ZGrab&span=24h', '.found')
    await button(page, '保存的检索').click()
    await button(page, '保存当前检索…').click()
    await page.getByLabel('名称').fill('<b>扫描')
    await page.keyboard.press('Enter')
    await page.waitForSelector('.toast')
    await open(page, '/search?in=events&q=* | stats by (event.dataset) count() n', '.computed td :text-is("HTTP")')
    await button(page, '保存的检索').click()
    await button(page, '删除“<b>扫描”').click()
    await page.waitForSelector('.toast :text("已删除")')
    await page.keyboard.press('z')
    await page.getByRole('link', { name: '<b>扫描' }).click()
    await page.waitForSelector('td:has-text("ZGrab 批量扫描")')
  })

  await step('a telephone number in a raw line is masked until somebody says why', async () => {
    const page = await person('analyst', 'county')
    await search(page, 'logs', 'booking')
    await page.keyboard.press('j')
    await page.getByText('原始记录').click()
    await page.waitForSelector('.raw:has-text("mobile=••••••")')
    assert.doesNotMatch(await page.content(), /13800138000/)
    await button(page, '查看原文…').click()
    await page.getByLabel('理由').fill('核实投诉')
    await page.keyboard.press('Enter')
    await page.waitForSelector('.raw:has-text("mobile=13800138000")')
  })

  await step('a login is told in a sentence, and its account has a page at its site', async () => {
    const page = await person('analyst', 'county')
    await search(page, 'logs', 'event.category:authentication event.outcome:=failure jump-1')
    assert.match(await page.textContent('.row-summary'), /从 [\d.]+ 通过 SSH 登录 jump-1 失败/)
    await cell(page, 'user.name').click()
    await choose(page, '查看账号')
    await page.waitForURL((url) => url.pathname === '/compromised/account')
    assert.deepEqual(Object.fromEntries(new URL(page.url()).searchParams), { name: 'jump-1\\root', site: '440106' })
  })

  await step('Windows events have their own columns and sentences', async () => {
    const page = await person('analyst', 'county')
    const security = { Channel: 'Security', SourceName: 'Microsoft-Windows-Security-Auditing', TargetUserName: '张三', TargetDomainName: 'GOV' }
    await sendWindowsEvents(demo, 'county', [
      { ...security, EventID: 4688, NewProcessName: 'C:\\Windows\\System32\\cmd.exe', CommandLine: 'cmd /c dir' },
      { ...security, EventID: 4625, LogonType: 10, IpAddress: '10.0.0.7', IpPort: 50123, SubStatus: '0xc000006a' },
    ])
    await until('both are stored', async () => (await call(page, 'POST', '/query', { store: 'logs', expr: 'host.name:=WS5', limit: 2 })).matched === 2)
    await search(page, 'logs', 'host.name:=WS5')
    await page.waitForSelector('.row-summary:has-text("张三 从 10.0.0.7 远程登录 WS5 失败（密码错误）")')
    assert.deepEqual(await page.locator('.found th').allInnerTexts(), ['时间', '主机名称', '事件 ID', '用户名', '进程', '进程命令行', '摘要'])
    await page.keyboard.press('j')
    await cell(page, 'host.name').click()
    await examine(page, { name: 'search-windows' })
    await page.keyboard.press('Escape')
  })

  await step('fields and values are completed by keyboard and by mouse, and an input method is left alone', async () => {
    const page = await person('analyst')
    await search(page, 'events', 'event.dataset:=http')
    const option = (text) => page.getByRole('option').filter({ hasText: text }).first()
    await page.fill('#query', '')
    await page.keyboard.type('destination.po')
    await option('目的端口').waitFor()
    await page.keyboard.press('ArrowDown')
    await page.waitForSelector('#query-suggestions [aria-selected=true]')
    await check(page, 'suggested fields')
    await page.keyboard.press('Enter')
    await page.keyboard.type('8')
    await option(/^80$/).click()
    assert.equal(await page.inputValue('#query'), 'destination.port:=80 ')

    const inputMethod = await page.context().newCDPSession(page)
    await inputMethod.send('Input.imeSetComposition', { text: 'sh', selectionStart: 2, selectionEnd: 2 })
    await page.locator('#query').dispatchEvent('keydown', { key: 'ArrowDown', isComposing: true })
    assert.equal(await page.getAttribute('#query', 'aria-expanded'), 'false')
    await inputMethod.send('Input.insertText', { text: '数据类型' })
    await option('event.dataset').click()
    await option('HTTP').waitFor()
    await shot(page, 'search-suggestions')
    await page.keyboard.press('Escape')
    assert.equal(await page.getAttribute('#query', 'aria-expanded'), 'false')
    await page.keyboard.type('http')
    await page.keyboard.press('Enter')
    await page.waitForURL((url) => url.searchParams.get('q') === 'destination.port:=80 数据类型:http')
    await settled(page)
    const found = await total(page)
    assert.ok(found > 0)
    await search(page, 'events', 'destination.port:=80 event.dataset:http')
    assert.ok((await total(page)) >= found)
  })

  await step('a field that no record has is named in the search, in a chart and in the trial of a rule', async () => {
    const page = await person('analyst', 'county')
    await search(page, 'events', '数据类型：http or 注册表项：x')
    await page.waitForSelector('.overview .query-warning:has-text("registry.key（注册表项）")')
    await button(page, '生成图表').click()
    await page.selectOption('dialog [name=field]', 'cloud.region')
    await button(page, '最少').click()
    await page.waitForSelector('dialog .query-warning:has-text("cloud.region")')
    await page.keyboard.press('Escape')
    await button(page, '生成规则').click()
    await page.waitForSelector('dialog .trial .query-warning:has-text("registry.key")')
    await page.keyboard.press('Escape')
  })

  await step('at 1366 px hosts, users and commands are told apart, and most of the height shows rows', async () => {
    const page = await person('analyst', 'county')
    const desk = page.viewportSize()
    const start = (n) => ({
      Channel: 'Microsoft-Windows-Sysmon/Operational',
      SourceName: 'Microsoft-Windows-Sysmon',
      EventID: 1,
      Hostname: `WORKSTATION${n}.office.example`,
      User: 'NT AUTHORITY\\NETWORK SERVICE',
      Image: `C:\\Windows\\System32\\WindowsPowerShell\\v1.0\\report${n}.exe`,
      CommandLine: `"C:\\Windows\\System32\\WindowsPowerShell\\v1.0\\report${n}.exe" -week ${n}`,
    })
    await sendWindowsEvents(demo, 'county', [start(5), start(6)])
    await search(page, 'logs', '进程名：report6.exe')
    await page.setViewportSize({ width: 1366, height: 680 })
    await search(page, 'logs', '进程名：report*')
    const textsOf = async (field) => (await page.locator(`td[data-field="${field}"]`).allInnerTexts()).map((text) => text.trim()).sort()
    assert.deepEqual(await textsOf('host.name'), ['WORKSTATION5', 'WORKSTATION6'])
    assert.deepEqual(await textsOf('process.command_line'), ['report5.exe -week 5', 'report6.exe -week 6'])
    const overflowing = await page
      .locator('.answer, .found .clip')
      .evaluateAll((all) => all.filter((e) => e.scrollWidth > e.clientWidth).map((e) => e.textContent))
    assert.deepEqual(overflowing, [])
    assert.ok((await page.locator('.answer').boundingBox()).y < 680 * 0.42)
    await page.setViewportSize(desk)
  })

  await step('a rare value filters the search, and leads to its host at its site', async () => {
    const page = await person('analyst')
    await search(page, 'events', 'event.dataset:=http fengsui.destination.asset:*')
    await page.click('th[data-field="destination.ip"] button')
    await choose(page, '最少见的值')
    const dialog = page.locator('.values-dialog')
    await dialog.locator('label').first().waitFor()
    const listed = await counts(dialog)
    assert.ok(listed.length > 1)
    assert.deepEqual(
      listed,
      listed.toSorted((a, b) => a - b),
    )
    await shot(page, 'search-rare')
    await check(page, 'rare values')
    const address = await dialog.locator('label .clip').first().textContent()
    await dialog.locator('label').first().click()
    await until('the total is what the list said', async () => (await total(page)) === listed[0])
    assert.match(await page.textContent('.ticked'), new RegExp(address))
    await cell(page, 'destination.ip').click()
    await check(page, 'menu of a value')
    await choose(page, '查看主机')
    await page.waitForURL((url) => url.pathname !== '/search')
    assert.match(page.url(), /(at|scope)=4401(06|11)/)
    await page.locator('main').getByText(address).first().waitFor()
  })

  await step('any field is found by its label, and becomes a column', async () => {
    const page = await person('analyst')
    await search(page, 'events', 'event.dataset:=http')
    await page.getByLabel('查找字段').fill('客户端标识')
    const field = page.locator('.field-list [data-field="user_agent.original"]')
    await field.locator('.name').click()
    await field.locator('label:has-text("Mozilla")').first().waitFor()
    await field.locator('.head .tool').click()
    await choose(page, '添加为列')
    await cell(page, 'user_agent.original').waitFor()
    await cell(page, 'http.response.status_code').click()
    const status = await page.textContent('.value-menu header b')
    await choose(page, '排除此值')
    await page.waitForURL(/status_code/)
    await settled(page)
    assert.ok(!(await page.locator('td[data-field="http.response.status_code"]').allTextContents()).some((text) => text.trim() === status))
  })

  await step('an alert leads to its session in all stores, and the traffic there to the packets', async () => {
    const page = await person('analyst', 'county')
    await search(page, 'alerts', 'rule.metadata.evidence:* network.protocol:=http')
    await page.keyboard.press('j')
    await page.locator('.detail').getByRole('link', { name: '查看会话' }).click()
    await page.waitForSelector('.question [aria-pressed=true]:text-is("全部")')
    await page.waitForSelector('td[data-field="event.dataset"]:has-text("告警")')
    await page.locator('.row:has(td[data-field="event.dataset"]:has-text("HTTP")) .time').first().click()
    await button(page, '查看报文').click()
    await page.waitForURL(/\/alerts\/\w+\/evidence/)

    await search(page, 'events', 'event.dataset:=http url.path:="/notice/list"')
    await page.keyboard.press('j')
    await button(page, '查看报文').click()
    await page.waitForSelector('.no-packets:has-text("只为告警留存报文")')
  })

  await step('statistics cover the sites below', async () => {
    const page = await person('analyst')
    await open(page, '/search?in=events&span=24h&q=* | stats by (event.dataset) count() n', '.computed td :text-is("HTTP")')
    await page.waitForSelector(':text("来自 4 个站点")')
    await open(page, '/search?q=* | field_names', '.one-site')
    await button(page, '仅在本级的日志中查询').click()
    await page.waitForSelector(':text("来自 1 个站点")')
  })

  await step('on a phone a query is typed, and a row and a field are opened', async () => {
    const page = await person('analyst')
    const desk = page.viewportSize()
    await page.setViewportSize({ width: 390, height: 844 })
    await open(page, '/search?span=24h', '.found')
    assert.ok((await page.locator('#query').boundingBox()).width > 240)
    await page.fill('#query', 'event.dataset:=http')
    await button(page, '查询').click()
    await page.waitForURL(/q=/)
    await settled(page)
    await page.locator('.row-summary').first().click()
    await page.click('.detail [data-field="source.ip"] .value')
    await shot(page, 'search-phone-menu')
    await check(page, 'menu on a phone')
    await choose(page, '只看此值')
    await page.waitForURL(/source\.ip/)
    await shot(page, 'search-phone')
    await check(page, 'rows on a phone')
    await button(page, '字段与站点').click()
    await page.waitForSelector('.facet label')
    await shot(page, 'search-phone-fields')
    await check(page, 'fields on a phone')
    await page.setViewportSize(desk)
  })
}
