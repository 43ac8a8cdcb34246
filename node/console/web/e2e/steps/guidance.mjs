import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { answer, fill, press, sees } from '../casework.mjs'

// Where the console could stay silent, it says what is the matter.
export default async function ({ step, person, demo, open, shot, check, call }) {
  await step(
    'a page without the right names the roles, and an unknown address says so',
    async () => {
      const page = await person('duty', 'county')
      await open(page, '/audit')
      await sees(page, '.nowhere', /无权访问.*审计员.*值班员/)
      await check(page, 'no right')
      await open(page, '/no/such')
      await sees(page, '.nowhere', /页面不存在.*\/no\/such/)
      const { roles } = await call(page, 'GET', '/roles')
      const known = JSON.parse(readFileSync(new URL('../../src/frame/rights.json', import.meta.url)))
      assert.deepEqual(known, Object.fromEntries(roles.map((r) => [r.role, r.rights])))
    },
    { short: true },
  )

  await step('Esc keeps a note, Ctrl K opens a number and knows synonyms, and a call names the offices of the tier', async () => {
    const page = await person('duty')
    const { number } = await call(page, 'POST', '/cases', { kind: 'incident', title: '省政府门户被篡改' })
    async function find(text, address) {
      await page.keyboard.press('Control+k')
      await page.keyboard.type(text)
      await page.keyboard.press('Enter')
      await page.waitForURL(address)
    }
    await open(page, '/help')
    await find('漏洞', '/risk/weaknesses')
    await find('封禁', '/policies')
    await find('保存期限', '/sensors?view=stores')
    await find('值班表', '/duty')
    await find(number, `/incidents/${number}`)
    await sees(page, '[data-clock="report.first"]', '省委网信办')

    await press(page, '.object-head', '添加记录')
    await fill(page, 'dialog', { text: '写了一半' })
    await page.keyboard.press('Escape')
    await page.waitForSelector('dialog[open]', { state: 'detached' })
    await press(page, '.object-head', '添加记录')
    assert.equal(await page.inputValue('dialog [name=text]'), '写了一半')
    await answer(page)
    await press(page, '.object-head', '添加记录')
    assert.equal(await page.inputValue('dialog [name=text]'), '')
    await page.keyboard.press('Escape')

    await page.route('**/api/v1/directory', (route) => route.fulfill({ json: { roles: [], persons: [], units: [] } }))
    await press(page, '[data-clock="report.first"]', '记录通话')
    await page.waitForSelector('.no-phone a[href="/assets/contacts"]')
    await page.context().close()
  })

  await step('the English plan shows no identifiers', async () => {
    const page = await person('duty', 'county')
    await open(page, '/incidents/plans', '.verdict')
    await page.getByLabel('EN, switch to English').click()
    await sees(page, 'main', 'critical information infrastructure')
    assert.doesNotMatch(await page.textContent('main'), /[a-z]_[a-z]|data\.\w|\bcii\b|fairly major/)
    await page.context().close()
  })

  await step('a ticket names its recipients, and says when it has reached nobody', async () => {
    const page = await person('analyst', 'county')
    const system = await person('system', 'county')
    const { id } = await call(system, 'POST', '/directory/units', { name: '区卫健局' })
    async function send(unit, expected) {
      await open(page, '/tickets', '.ticket')
      await page.click('main .tools > .button')
      await answer(page, {
        title: '门户存在弱口令',
        text: '管理后台使用默认口令。',
        unit,
        address: '10.106.8.11',
        verified: true,
        class: 'network vulnerability',
        tasks: '修改口令',
      })
      await fill(page, 'main', { 影响程度: '后台可被登录' })
      await press(page, '.object-head', '发给单位')
      await sees(page, 'dialog .reach', expected)
      await answer(page)
    }
    await send('education', /将通知.*林楚珊/s)
    await sees(page, '.ticket .reach', /已通知到|尚无/)
    await send(id, '无人会收到通知')
    await sees(page, '.ticket .reach', '未通知到任何人')
    await sees(page, '.tickets [aria-current]', '未通知到任何人')
    await sees(page, '.stages .missed', '通知')
    await page.setViewportSize({ width: 1366, height: 768 })
    await shot(page, 'ticket-unreached')
    await check(page, 'a ticket that reached nobody')
    assert.match(await demo.cli('county', 'ticket', 'list'), /nobody notified/)
    await press(page, '.ticket', '记录电话通知')
    await answer(page, { text: '已电话告知', answered: '王芳' })
    await sees(page, '.ticket .reach', /已通知到.*王芳/s)
  })
}
