// An officer excepts the one parameter in which a reporting tool takes SQL. It runs on an empty install, with real traffic.
import assert from 'node:assert/strict'
import { setTimeout } from 'node:timers/promises'
import { call } from './browser.mjs'
import { onEmptyInstall } from './empty-install.mjs'

const sql = '1 union select name,total from budget--'

async function until(what, isMet) {
  const deadline = Date.now() + 120_000
  while (!(await isMet())) {
    assert.ok(Date.now() < deadline, `timed out: ${what}`)
    await setTimeout(500)
  }
}

await onEmptyInstall(async ({ page, step, cli, logIn, visit, press, sees, picture }) => {
  const listGroups = async () => (await call(page, 'GET', '/triage/groups')).groups
  const findGroup = async (rule) => (await listGroups()).find((g) => g.rule === rule)
  const untilBothAre = (state) =>
    until(`the alert and the derived one are ${state}`, async () => {
      const groups = await Promise.all(['web-sql-injection', 'exploit-answered'].map(findGroup))
      return groups.every((g) => g?.state === state)
    })

  await step("a report's query raises an alert and a derived one", async () => {
    await logIn()
    await cli('capture', 'add', 'eth0')
    await visit(`/bi/query?sql=${sql}`)
    await untilBothAre('open')
  })

  await step('the dialog previews an exception, which closes both', async () => {
    const { id } = await findGroup('web-sql-injection')
    await page.goto(new URL(`/alerts/${id}`, page.url()).href)
    await press('.panel .actions', '标为误报…')
    await page.check('dialog [name=except-url]')
    await page.check('dialog [name=except-parameter]')
    await page.fill('dialog [name=url]', '/other')
    await page.press('dialog [name=url]', 'Enter')
    await sees('dialog .effects', '均不满足这些条件')
    await page.fill('dialog [name=url]', '/bi/*')
    await page.fill('dialog [name=reason]', '报表工具的查询')
    await sees('dialog .effects', /1 组派生告警.*会少 1 条告警/s)
    await picture('exception')
    await press('dialog', '标为误报')
    await sees('.panel', '仅限：URL 路径 /bi/* · 参数 sql')
    await page.waitForSelector('.order.in_force')
    await untilBothAre('false')
  })

  await step('the next query raises nothing, and an attack beside it reopens both', async () => {
    await visit(`/bi/export?sql=${sql}`)
    await visit(`/bi/query?sql=${sql}&id=${sql}`)
    await untilBothAre('open')
    assert.equal((await findGroup('web-sql-injection')).count, 2)
  })
})
