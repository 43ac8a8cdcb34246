import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'

export const wide = true // it changes the tree, which the other areas count on

export default async function ({ step, person, demo, open, check, call }) {
  await step('a site is invited, asks, is approved, and revoked by typing its code', async () => {
    const page = await person('system', 'city')
    const button = (name) => page.getByRole('button', { name, exact: true })
    const name = '<img src=x>海珠区'
    await open(page, '/sites')
    await button('邀请').click()
    await page.getByLabel('站点代码').fill('440105')
    await page.getByLabel('站点名称').fill(name)
    await button('生成邀请').click()
    const token = await page.inputValue('dialog textarea')
    await page.keyboard.press('Escape')

    const approve = () =>
      button('同意加入…')
        .click()
        .then(() => button('同意加入').click())
    await Promise.all([enrol(demo.program, '440105', name, token), approve()])
    await page.locator('.tree').getByRole('link', { name }).click()
    await button('更多操作').click()
    await button('退出级联…').click()
    await page.getByLabel('理由').fill('演练')
    assert.ok(await button('退出级联').isDisabled())
    await page.getByLabel('输入 440105').fill('440105')
    await check(page, 'revoking')
    await button('退出级联').click()
    await page.waitForSelector('.toast :text("已退出级联")')
    assert.equal((await call(page, 'GET', '/sites')).find((s) => s.site === '440105').state, 'revoked')
  })

  await step('a county is moved to another city and back, and gets a backup parent', async () => {
    const page = await person('system', 'province')
    const other = (await call(page, 'GET', '/topology')).children.find((s) => s.site !== '440100' && s.link === 'online' && !s.foreign)
    async function order(verb, to) {
      await page.getByRole('button', { name: '更多操作' }).click()
      await page.getByRole('button', { name: `${verb}…` }).click()
      await page.selectOption('dialog select', to)
      await check(page, verb)
      await page.getByRole('button', { name: verb, exact: true }).click()
    }
    await open(page, '/sites/440106')
    await order('改接上级', other.site)
    await page.getByText(`已连接${other.name}`).waitFor({ timeout: 90_000 })
    await order('改接上级', '440100')
    await page.getByText('已连接广州市').waitFor({ timeout: 90_000 })
    await order('设置备用上级', other.site)
    await page.locator('.facts dd').getByText(other.name).waitFor()
  })
}

/** Makes the first node of a site, which ends when the site has been approved. */
function enrol(program, site, name, token) {
  const dir = mkdtempSync(join(tmpdir(), 'fengsui-'))
  const args = ['node', 'init', '--site', site, '--name', name, '--node', 'n1', '--data', join(dir, 'n1'), '--listen', '127.0.0.105:7400', '--invite', '-']
  const running = promisify(execFile)(program, args, { timeout: 120_000 })
  running.child.stdin.end(token)
  return running.finally(() => rmSync(dir, { recursive: true }))
}
