import assert from 'node:assert/strict'
import { saveChart } from '../save-chart.mjs'
import { wordingFaults } from '../wording.mjs'

const button = (page, name) => page.getByRole('button', { name, exact: true })
const titles = (page) => page.locator('.dashboard-panel h3').allTextContents()
const allDrawn = (page) => page.locator('.dashboard-panel[aria-busy=true]').last().waitFor({ state: 'detached' })

export default async function ({ step, person, demo, open, check, examine, call, until }) {
  const http = 'event.dataset:=http'
  async function openBuilder(page, q) {
    await until('requests are stored', async () => (await call(page, 'POST', '/query', { store: 'events', expr: http, scope: 'subtree', limit: 1 })).matched)
    await open(page, `/search?${new URLSearchParams({ q, in: 'events', span: '24h' })}`, 'button:has-text("生成图表")')
    await button(page, '生成图表').click()
    await page.waitForSelector('.chart-builder .chart-view')
  }

  await step(
    'a search becomes a chart on a dashboard, and a bar leads back to its events',
    async () => {
      const page = await person('analyst')
      await openBuilder(page, http)
      await examine(page, { name: 'chart-builder', sizes: [page.viewportSize()] })
      const panel = await saveChart(page, { field: 'destination.port', dashboard: '网站访问' })
      const dashboard = page.url()
      // The demo's traffic goes on, so a request may arrive between the two counts.
      await until('a bar and its search count the same events', async () => {
        await open(page, dashboard, '.dashboard-panel .rank')
        const promised = await panel.locator('.rank b').first().textContent()
        await panel.locator('.rank').first().click()
        await page.waitForURL(/\/search\?.*destination\.port/)
        return (await page.textContent('.total')).replace(/\D/g, '') === promised.replace(/\D/g, '')
      })

      await openBuilder(page, http)
      await saveChart(page, { kind: '趋势图' })
      assert.deepEqual(await titles(page), ['记录数最高的目的端口', '记录数趋势'])
      assert.match(await demo.cli('province', 'dashboard', 'show', 'http', '--scope', 'subtree', '--lang', 'zh'), /响应状态码/)
    },
    { short: true },
  )

  await step('a ready dashboard is copied, and its charts are renamed, moved and removed', async () => {
    const page = await person('analyst')
    await open(page, '/search/hunts', '.cards a')
    await page.locator('.cards a', { has: page.getByText('HTTP 访问', { exact: true }) }).click()
    await page.waitForSelector('.dashboard-panel .bar')
    await allDrawn(page)
    await examine(page, { name: 'dashboard' })
    assert.deepEqual(await wordingFaults(page), [])
    await button(page, '复制…').click()
    await button(page, '保存').click()
    await page.waitForSelector('h2:text("HTTP 访问（副本）")')
    async function choose(title, action) {
      await button(page, `“${title}”的操作`).click()
      await button(page, action).click()
    }
    await choose('请求量趋势', '重命名…')
    await page.getByLabel('图表标题').fill('<b>总量</b>')
    await button(page, '保存').click()
    await choose('<b>总量</b>', '后移')
    await until('the chart has moved', async () => (await titles(page))[1] === '<b>总量</b>')
    await choose('访问最多的网站', '删除图表')
    await until('the chart is gone', async () => (await titles(page)).length === 5)
    await open(page, page.url(), '.dashboard-panel')
    assert.deepEqual((await titles(page)).slice(0, 2), ['<b>总量</b>', '响应状态码'])
    await button(page, '删除').click()
    await until('the copy is gone', async () => !(await call(page, 'GET', '/dashboards')).some((d) => d.name.includes('副本')))
  })

  await step('a chart names the site that is cut off', async () => {
    const page = await person('analyst')
    await demo.cut('sibling')
    try {
      await open(page, '/search/hunts?dashboard=http', '.result-notes:has-text("白云区")')
    } finally {
      await demo.mend('sibling')
    }
  })

  await step('a hunt explains itself, says when its data is missing, and leads to the search', async () => {
    const page = await person('analyst')
    await open(page, '/search/hunts', '.cards a')
    await check(page, 'hunts')
    assert.deepEqual(await wordingFaults(page), [])
    await open(page, '/search/hunts?id=new-services&scope=440000!', '.without-data')
    assert.equal(await page.textContent('.outcome h3'), '缺少所需数据，无法判断')
    await examine(page, { name: 'hunt' })
    await page.getByRole('link', { name: '在检索中打开' }).click()
    await page.waitForURL(/\/search\?.*7045/)
    assert.match(await demo.cli('province', 'hunt', 'list'), /rare-programs/)
  })
}
