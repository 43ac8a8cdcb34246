// An acceptance tester's walk through GB/T 42583-2023, on the empty install of first-alert.mjs.
import assert from 'node:assert/strict'
import { settled } from './browser.mjs'

export async function testAcceptance({ page, step, press, sees, picture }) {
  await step("the tester's page shows the settings, and each of its 38 tests opens a page", async () => {
    await page.goto('/admin/compliance#acceptance')
    for (const check of ['retention', 'volume', 'channel', 'ntp', 'console', 'clients']) await page.waitForSelector(`[data-check=${check}]`)
    await picture('acceptance')
    const addresses = await page.locator('.acceptance tbody a').evaluateAll((links) => links.map((a) => a.getAttribute('href')))
    assert.equal(addresses.length, 38)
    for (const address of new Set(addresses)) {
      await page.goto(address)
      await page.waitForSelector('main h1, main h2, main .title')
      await settled(page)
      const text = await page.innerText('main')
      // The one account is no auditor.
      if (address === '/audit') assert.match(text, /审计员/)
      else assert.doesNotMatch(text, /页面不存在|需要.*角色/, address)
      assert.deepEqual(await page.locator('main [role=alert]:not(:empty)').allInnerTexts(), [], address)
    }
  })

  await step("a county's wall has a radar chart and a topology, and its link needs no login", async () => {
    await page.goto('/me')
    await press('main', '生成大屏链接…')
    await page.getByLabel('用途').fill('大厅')
    await press('dialog', '创建令牌')
    await sees('.side', '/situation/wall#fst_')
    const link = /https:\S+/.exec(await page.innerText('.side'))[0]
    const context = await page
      .context()
      .browser()
      .newContext({ ignoreHTTPSErrors: true, viewport: { width: 1920, height: 1080 } })
    const display = await context.newPage()
    const refused = []
    display.on('response', (response) => response.status() >= 400 && refused.push(response.url()))
    await display.goto(link)
    for (const drawing of ['.radar .scores', '.topology rect', '.coverage .line']) await display.waitForSelector(drawing, { state: 'attached' })
    assert.equal(await display.locator('.radar text').count(), 5)
    assert.deepEqual(refused, [])
    const headers = { Authorization: `Bearer ${new URL(link).hash.slice(1)}` }
    assert.equal((await context.request.get(new URL('/api/v1/alerts', link).href, { headers })).status(), 403)
    await context.close()
    await page.goto('/situation/wall')
    await page.waitForSelector('.radar')
    await picture('wall-county')
  })
}
