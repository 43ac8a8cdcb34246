import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'

const button = (page, name) => page.getByRole('button', { name, exact: true })
const total = async (page) => Number((await page.textContent('.total')).replace(/\D/g, ''))

export default async function ({ step, person, demo, open, check, examine, call, until }) {
  /** Opens a search once the stores have taken in what it looks for. */
  async function search(page, store, q) {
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
        assert.equal(await page.locator('td:text("白云区")').count(), 0)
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
    const value = page.locator('.facet label:has-text("8080")')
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
    await button(page, '保存这次检索…').click()
    await page.getByLabel('名称').fill('<b>扫描')
    await page.keyboard.press('Enter')
    await page.waitForSelector('.toast')
    await open(page, '/search?q=* | stats by (event.dataset) count() n', '.computed td:text-is("HTTP")')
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
    await page.waitForSelector('.raw:has-text("mobile=••••••")')
    assert.doesNotMatch(await page.content(), /13800138000/)
    await button(page, '查看原文…').click()
    await page.getByLabel('理由').fill('核实投诉')
    await page.keyboard.press('Enter')
    await page.waitForSelector('.raw:has-text("mobile=13800138000")')
  })
}
