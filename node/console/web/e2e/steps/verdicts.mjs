// What the province decides about a county's host, and the relays that stand in for hosts.
import assert from 'node:assert/strict'
import { answer, does, fill, press, sees } from '../casework.mjs'
import { captureForwarder, raise, replay } from '../traffic.mjs'
import { wordingFaults } from '../wording.mjs'

export default async function (stage) {
  await testDecisions(stage)
  await testTickets(stage)
  await testRelays(stage)
}

/** Makes a host of the county suspect, and opens its page at the province. */
async function openSuspect(stage, address, sid) {
  const { person, open, call, until } = stage
  const options = 'msg:"a suspicious answer"; metadata:title_zh 疑似木马通信, proves trojan victim:suspicious;'
  await raise(stage, 'county', { sid, options, target: address })
  const page = await person('duty')
  const find = async () => (await call(page, 'GET', `/compromised/hosts?scope=440106&q=${address}`)).hosts.find((h) => h.address === address)
  const { id } = await until(`${address} is listed at the province`, find)
  await open(page, `/compromised/${id}`, '.story-steps')
  return { page, id }
}

async function testDecisions(stage) {
  const { step, person, check, call, until } = stage
  let page, id

  const click = (name) => page.locator('.host-actions').getByRole('button', { name, exact: true }).click()
  const undo = () => page.locator('.toast').getByRole('button', { name: '撤销' }).click()
  /** Waits until the page shows these marks, and the county has the same verdict. */
  async function shows(marks, verdict) {
    const county = await person('duty', 'county')
    await until(`the page shows ${marks}`, async () => (await page.locator('main header :is(.certainty, .tag)').allInnerTexts()).join(' ') === marks)
    await until(`the county has ${verdict}`, async () => {
      const { host } = await call(county, 'GET', `/compromised/hosts/${id}`)
      return `${host.certainty} ${host.state}` === verdict
    })
  }
  async function groupBecomes(state) {
    const read = async () => (await call(page, 'GET', '/triage/groups?q=9900301')).groups[0].state
    await until(`the host's alert group is ${state}`, async () => (await read()) === state)
  }

  await step('a suspect host is confirmed and contained from above, and each is undone alone', async () => {
    ;({ page, id } = await openSuspect(stage, '10.106.8.201', 9900301))
    await shows('低可疑', 'suspect open')
    await click('确认失陷')
    await shows('已失陷', 'compromised open')
    await undo()
    await shows('低可疑', 'suspect open')

    await click('确认失陷')
    await shows('已失陷', 'compromised open')
    await click('标记为已隔离')
    await shows('已失陷 已隔离', 'compromised contained')
    await undo()
    await shows('已失陷', 'compromised open')
  })

  await step('a false positive needs a reason, and takes its alerts with it; so do its undo, a reopening and the undo of that', async () => {
    async function markFalse() {
      await click('误报…')
      assert.equal(await page.locator('dialog textarea:invalid').count(), 1)
      await page.fill('dialog textarea', '是厂商的巡检程序')
      await answer(page)
      await sees(page, 'main header .certainty', '误报')
      await groupBecomes('false')
    }
    await markFalse()
    await undo()
    await shows('已失陷', 'compromised open')
    await groupBecomes('open')

    await markFalse()
    await click('重新打开')
    await shows('低可疑', 'suspect open')
    await groupBecomes('open')
    await undo()
    await shows('误报', 'suspect false')
    await groupBecomes('false')

    await press(page, '.views', '处置记录')
    await sees(page, '.history', /标记为误报.*陈志远.*是厂商的巡检程序/)
    assert.deepEqual(await wordingFaults(page), [])
    await check(page, "a host's decisions")
  })
}

async function testTickets(stage) {
  const { step, person, open, call, until } = stage
  const ticket = { class: 'compromised host', text: '主机有木马通信的迹象', verified: true, tasks: '断网后查杀' }

  /** Completes the notice that the dialog leads to, and sends it. The county must then have it for the unit. */
  async function send(page, id, unit) {
    await sees(page, '.object-head', /还缺\s*影响程度。/)
    await fill(page, 'main', { 影响程度: '主机可能已被控制' })
    await does(page, '.object-head', '发给单位')
    await open(page, `/compromised/${id}`, '.side dt:text("已派单")')
    const { host } = await call(page, 'GET', `/compromised/hosts/${id}`)
    const county = await person('duty', 'county')
    await until('the county has the ticket', async () =>
      (await call(county, 'GET', `/cases?kind=ticket&unit=${unit}`)).rows.some((r) => r.number === host.case),
    )
    assert.ok((await call(county, 'GET', `/cases/${host.case}`)).sent)
  }

  await step("a ticket from the province goes to the unit that owns the county's host", async () => {
    const { page, id } = await openSuspect(stage, '10.106.11.5', 9900302)
    await does(page, '.host-actions', '派工单', ticket)
    await send(page, id, 'finance')
  })

  await step('a ticket for a host without an owner asks for the unit', async () => {
    const { page, id } = await openSuspect(stage, '10.106.8.202', 9900303)
    await assert.rejects(does(page, '.host-actions', '派工单', ticket), /未登记该地址的所属单位：请选择/)
    await answer(page, { unit: 'archives' })
    await send(page, id, 'archives')
  })
}

async function testRelays({ step, person, demo, open, check, until }) {
  const forwarder = '10.106.11.54'
  async function declared() {
    const lines = (await demo.cli('county', 'relay', 'list', '--json')).split('\n').filter(Boolean)
    const rows = lines.map((line) => JSON.parse(line))
    return rows.filter((r) => r.state === 'declared').map((r) => `${r.address} ${r.kind}`)
  }

  await step('a suggested relay is declared, changed and removed; a wrong address is refused', async () => {
    await replay(demo, 'county', captureForwarder(forwarder), '--speed', '0')
    const page = await person('security', 'county')
    await open(page, '/assets')
    await press(page, 'main header nav', '中转设备')
    await sees(page, '.empty', '尚未登记中转设备')
    const suggestion = page.locator('section', { hasText: forwarder }).filter({ hasText: '为内网主机解析域名' })
    await suggestion.getByRole('button', { name: '登记' }).click()
    await answer(page, { note: '办公网' })
    await sees(page, '.list tr', /10\.106\.11\.54.*DNS 转发器.*办公网/)
    await suggestion.waitFor({ state: 'detached' })
    assert.deepEqual(await declared(), [`${forwarder} dns_forwarder`])
    assert.deepEqual(await wordingFaults(page), [])
    await check(page, 'relays')

    for (const address of ['10.106.11.300', '0.0.0.0/0']) {
      await assert.rejects(does(page, 'main header', '登记中转设备', { address, kind: 'proxy' }), (e) => e.message.includes(address))
      assert.deepEqual(await wordingFaults(page), [])
      await page.keyboard.press('Escape')
    }

    const duty = await person('duty', 'county')
    await open(duty, '/assets/relays', `.list :text("${forwarder}")`)
    assert.equal(await duty.locator('main button', { hasText: new RegExp(`登记|${forwarder}`) }).count(), 0)

    await does(page, '.list', forwarder, { kind: 'nat' })
    await sees(page, '.list tr', 'NAT 网关')
    assert.deepEqual(await declared(), [`${forwarder} nat`])
    await press(page, '.list', forwarder)
    await page.click('dialog .remove')
    await page.click('dialog .remove')
    await sees(page, '.empty', '尚未登记中转设备')
    assert.deepEqual(await declared(), [])
  })

  await step('the province previews a scanner, declares it for all sites, and withdraws it', async () => {
    const scanner = '10.0.9.5'
    const page = await person('security')
    await open(page, '/assets/relays')
    await press(page, 'main header', '登记全网扫描器')
    await page.fill('dialog [name=address]', scanner)
    await press(page, 'dialog', '预览影响')
    await sees(page, 'dialog', '最近 7 天没有它的告警')
    await press(page, 'dialog', '登记')
    await until('the county has it', async () => (await declared()).includes(`${scanner} scanner`))
    await press(page, '.list', '撤销')
    await press(page, 'dialog', '撤销')
    await until('the county has dropped it', async () => !(await declared()).includes(`${scanner} scanner`))
  })
}
