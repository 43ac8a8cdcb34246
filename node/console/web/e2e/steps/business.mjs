import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { description, startBenefits } from '../benefits.mjs'

const citizen = '11010519491231002X'
const button = (within, name) => within.getByRole('button', { name, exact: true })

/** Eight colleagues do their work, and one clerk takes the whole register. Returns her session. */
async function workingDay(listens) {
  const line = connect(...listens.split(':').reverse())
  const syslog = (program, text) => line.write(`<30>${new Date().toJSON()} shebao ${program}: ${text}\n`)
  const benefits = await startBenefits((text) => syslog('benefits', text))
  try {
    syslog('dhcpd[7]', 'DHCPACK on 127.6.3.27 to 00:e0:4c:68:1a:27 (HALL-07) via eth0')
    for (const [i, account] of ['wu.hao', 'he.min', 'ma.jun', 'lin.fang', 'xu.lei', 'zhao.qian', 'sun.li', 'bank-sync'].entries()) {
      const { ask } = await benefits.login(account, `127.6.3.${i + 11}`)
      const pages = i < 5 ? ['/citizens/#?n=1', '/payments/#?n=24'] : ['/accounts/#?n=1', '/claims/#?n=40']
      for (let k = 0; k < 8 + i * 2; k++) await ask(pages[k % 2].replace('#', 100 * i + k))
    }
    const { ask, session } = await benefits.login('li.na', '127.6.3.27')
    for (const path of [`/citizens/${citizen}?n=1`, '/citizens/77?n=1', '/payments/77?n=24', '/citizens/export?n=12000', '/logout']) await ask(path)
    return session
  } finally {
    benefits.stop()
    line.end()
  }
}

export default async function ({ step, person, demo, open, check, examine, call, until }) {
  const folder = mkdtempSync(`${tmpdir()}/fengsui-business-`)
  const status = async () => JSON.parse(await demo.cli('county', 'node', 'status', '--json'))

  await step("a clerk's bulk export is traced to session and machine, and the evidence package verifies offline", async () => {
    writeFileSync(`${folder}/benefits.yaml`, description)
    await demo.cli('county', 'policy', 'issue', 'business', 'benefits', `${folder}/benefits.yaml`)
    await until('the system is watched', async () => (await status()).detection.documents.some((d) => d.kind === 'business' && d.state === 'applied'))
    await call(await person('system', 'county'), 'POST', '/directory/persons', { name: '李小娜', logins: ['benefits:li.na'] })
    const session = await workingDay((await status()).inputs.find((i) => i.type === 'syslog').listens[0])
    const page = await person('analyst', 'county')
    const stored = async (store, expr) => (await call(page, 'POST', '/query', { store, expr, limit: 1 })).matched
    await until(
      'all is stored',
      async () => (await stored('logs', `${session} logout`)) && (await stored('logs', 'HALL-07')) && stored('alerts', 'rule.id:=bulk-export'),
    )

    await open(page, '/watch/business?system=440106/benefits', '.graph')
    assert.match((await page.locator('.readers .alarmed').allTextContents()).join(), /^li\.na\D*12,026$/)
    await check(page, 'business')
    await button(page.locator('.alert', { hasText: '批量导出' }), '溯源').click()
    await page.waitForSelector('h2:text("li.na 在 HALL-07 上读取了 12,026 条")')
    assert.match(await page.textContent('.chain'), new RegExp(`${session.slice(0, 8)}.*李\\*.*127.6.3.27.*00:e0:4c:68:1a:27`))
    assert.doesNotMatch(await page.content(), new RegExp(`李小娜|${citizen}|${session}`))
    await examine(page, { name: 'business' })

    await button(page, '生成证据包…').click()
    await page.getByLabel('理由').fill('名册外泄调查')
    const [file] = await Promise.all([page.waitForEvent('download'), page.keyboard.press('Enter')])
    const archive = readFileSync(await file.path())
    const proven = JSON.parse(execFileSync(demo.program, ['business', 'verify', '-', '--json'], { input: archive, env: {} }))
    assert.deepEqual([proven.site, proven.why], ['440106', '名册外泄调查'])
    archive[archive.indexOf('events.jsonl') + 200] ^= 0xff
    assert.match(String(spawnSync(demo.program, ['business', 'verify', '-'], { input: archive }).stderr), /failed verification: events\.jsonl/)

    await button(page.locator('.side'), '关闭').click()
    await page.getByLabel('泄露记录里').fill(citizen)
    await page.keyboard.press('Enter')
    await page.click('.asked:has-text("参保人档案") a')
    await page.waitForSelector('.facet')

    const above = await person('analyst')
    await until('the province has heard', async () => (await call(above, 'GET', '/business/systems')).some((s) => s.name === 'benefits' && s.alerts))
    await open(above, '/watch/business?system=440106/benefits', '.readers .alarmed:has-text("窗口")')
    assert.doesNotMatch(await above.textContent('.graph'), /li\.na/)
    await check(above, 'business above')
  })
  rmSync(folder, { recursive: true })
}
