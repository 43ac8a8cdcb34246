// Who and what belongs to a site, who is on duty there, and how they are reached.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'

const press = (page, name) => page.getByRole('button', { name }).first().click()
const openRow = (ready) => async (page) => {
  await page.click('tr.row')
  await page.waitForSelector(ready)
}

async function submit(page, fields = {}) {
  for (const [name, value] of Object.entries(fields)) await page.fill(`dialog[open] [name=${name}]`, value)
  await page.click('dialog[open] .buttons .main')
  await page.waitForSelector('dialog[open]', { state: 'detached' })
}

export const pages = [
  { name: 'contacts', path: '/assets/contacts', role: 'system', site: 'county', ready: 'tr.row' },
  { name: 'duty', path: '/duty', role: 'duty', site: 'sibling', ready: '.week' },
  { name: 'notices', path: '/duty/notices', role: 'duty', site: 'sibling', ready: 'tr.row', prepare: openRow('.rounds') },
  { name: 'channels', path: '/admin/notify', role: 'system', site: 'sibling', ready: '.ways' },
]

export default async function ({ step, person, demo, open, check, examine, until, clear }) {
  await step('a table of assets is tried, its bad row is told, and the good one reaches the province with its owner masked', async () => {
    const page = await person('duty', 'sibling')
    await open(page, '/assets', 'tr.row')
    const table =
      '名称,类型,IP地址,业务系统,部署位置,责任人\n视频专网摄像机,摄像机,10.111.30.8,视频监控,路口,霍志明\n坏行,摄像机,10.111.30,视频监控,路口,霍志明\n'
    await page.setInputFiles('input[type=file]', { name: '资产.csv', mimeType: 'text/csv', buffer: Buffer.from(table) })
    assert.match(await page.innerText('.faults'), /第 3 行\s*IP 地址“10\.111\.30”格式错误/)
    await check(page, 'import')
    await submit(page)
    await open(page, '/assets?q=10.111.30.8', 'tr.row')
    await page.locator('tr.row', { hasText: '视频专网摄像机' }).getByRole('button', { name: '10.111.30.8' }).click()
    await press(page, '修改登记信息')
    await page.getByLabel('数据标记').selectOption('key_data')
    await check(page, 'asset form')
    await submit(page, { tags: '待整改，=外包' })
    await press(page, '导出')
    const [file] = await Promise.all([page.waitForEvent('download'), press(page, 'CSV')])
    assert.match(readFileSync(await file.path(), 'utf8'), /霍志明.*关键数据,待整改; =外包/)
    await until('the asset at the province', async () => /霍\*\*\*.*key_data/.test(await demo.cli('province', 'directory', 'list', 'assets', '摄像机')))
  })

  await step('a gap in the roster is filled, and a matter is handed over and done', async () => {
    const page = await person('duty', 'sibling')
    await open(page, '/duty', '.week')
    const before = await page.innerText('.week')
    await press(page, '排班')
    await check(page, 'roster form')
    await submit(page)
    await open(page, '/duty', '.week')
    assert.equal(await page.innerText('.week'), before)
    await press(page, '新增')
    await submit(page, { text: '主线 11 点起可能割接，看着积压' })
    await page.locator('.halves .line', { hasText: '割接' }).getByRole('button').click()
    await submit(page, { text: '11:20 恢复，积压已送完' })
    await page.waitForSelector('.halves s')
    await press(page, '签收接班')
    await submit(page)
    await page.getByText('陈志远已签收').waitFor()

    await open(page, `/duty?week=${new Date(Date.now() + 15 * 86_400_000).toISOString().slice(0, 10)}`, '.gap')
    await page.click('.gap button')
    await page.selectOption('[name=person]', { label: '韩雪 网络安全应急办' })
    await submit(page)
    await page.waitForSelector('.gap', { state: 'detached' })
  })

  await step('a drill is started from the duty page, and stands there', async () => {
    const page = await person('duty', 'sibling')
    await open(page, '/duty', '.modes')
    await press(page, '开始演练')
    await submit(page, { title: '勒索软件应急演练' })
    await open(page, '/duty', '.modes')
    await page.locator('.modes a', { hasText: '勒索软件应急演练' }).waitFor()
  })

  await step('a call reaches the officer by SMS and inbox, the receipt names the channel that failed, and the officer confirms', async () => {
    const received = []
    const gateway = createServer(async (request, answer) => answer.end(String(received.push(await text(request))))).unref()
    await once(gateway.listen(0, '127.0.0.1'), 'listening')
    const address = `http://127.0.0.1:${gateway.address().port}`
    await demo.cli('sibling', 'channel', 'set', '政务短信', 'sms', address, '--body', '{"to":"{phone}","text":"{text}"}', '--expect', 'HTTP 2xx', '--local')
    await demo.cli('sibling', 'duty', 'swap', 'now', 'officer', '陈志远')
    const [page, admin] = [await person('duty', 'sibling'), await person('system', 'sibling')]

    await open(admin, '/assets/contacts', 'tr.row')
    await press(admin, '陈志远')
    await submit(admin, { account: 'duty' })
    await open(admin, '/admin/notify', '.ways')
    await press(admin, '新增通道')
    await admin.selectOption('[name=kind]', 'wecom')
    await check(admin, 'channel form')
    const refuses = async (fields, reason) => {
      for (const [name, value] of Object.entries(fields)) await admin.fill(`dialog[open] [name=${name}]`, value)
      await admin.click('dialog[open] .buttons .main')
      await admin.locator('dialog[open] [role=alert]', { hasText: reason }).waitFor()
    }
    await refuses({ id: '备用群', address: `${address}/send?key=robotkey` }, '本机')
    await admin.locator('dialog[open] [type=checkbox]').last().check() // switched off
    await refuses({ id: '政务短信', address: 'https://robot.example/send?key=robotkey' }, '该名称已存在')
    await submit(admin, { id: '备用群' })
    await admin.getByText('/send?••••••').waitFor()
    await demo.cli('sibling', 'channel', 'set', '值班群', 'wecom', `${address}/send?key=robotkey`, '--local') // the gateway's answer is no robot's
    await press(admin, '修改规则')
    await submit(admin, { cap: '20' }) // earlier steps may have used up the five

    await open(page, '/duty', '.week')
    await press(page, '试呼')
    await submit(page)
    await demo.attack('sibling')
    await until('the SMS', () => received.some((sms) => /10000000103.*试呼/.test(sms)))
    await until('the SMS of the alert', () => received.some((sms) => /10000000103.*(危急|高危)告警/.test(sms)))
    await open(page, '/duty/notices?only=test', 'tr.row')
    await page.locator('tr.row', { hasText: /陈志远.*政务短信.*值班群发送失败/ }).waitFor()
    await open(page, '/inbox', '.inbox li')
    await page.locator('.inbox li', { hasText: '试呼' }).getByRole('button').click()
    await page.getByText(/陈志远 .* 确认/).waitFor()
    await examine(page, { name: 'inbox' })
    await clear()
  })
}
