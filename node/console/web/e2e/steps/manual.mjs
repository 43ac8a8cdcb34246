import assert from 'node:assert/strict'
import { cutOff } from '../inspect.mjs'

export default async function ({ step, person, open, shot, check, until }) {
  await step(
    'the help carries the manual: index, links, anchors, pictures and both languages',
    async () => {
      const page = await person('duty', 'county')
      const title = (text) => page.locator('article h2', { hasText: text }).waitFor()
      const follow = (href) => page.locator(`article a[href*="${href}"]`).first().click()
      const atTop = (heading) => until('the heading is at the top', async () => Math.abs((await heading.boundingBox()).y - top) < 30)
      await open(page, '/help')
      const top = (await page.locator('main').boundingBox()).y
      await page.getByRole('button', { name: '手册', exact: true }).click()
      await follow('docs/zh/first-hour.md')
      await page.waitForFunction(() => document.querySelector('article img')?.naturalWidth > 0)
      await check(page, 'manual')
      await shot(page, 'manual')

      await page.getByRole('link', { name: '手册目录' }).click()
      await follow('docs/zh/setup.md')
      await follow('commands.zh-CN.md#setup')
      await atTop(page.locator('#manual-setup'))
      await page.reload()
      await atTop(page.locator('#manual-setup'))

      await page.goBack()
      await page.locator('header button[lang=en]').click()
      await title('Setting up a site')
      assert.equal(new URL(page.url()).searchParams.get('page'), 'docs/en/setup.md')
      await page.locator('header button[lang^=zh]').click()

      await open(page, '/help?topic=manual&page=no.md')
      await page.getByRole('alert').getByText('手册中没有此页').waitFor()

      await page.setViewportSize({ width: 390, height: 800 })
      await open(page, '/help?topic=manual&page=docs/zh/logs.md', 'article table')
      assert.deepEqual(await cutOff(page), [])
    },
    { short: true },
  )
}
