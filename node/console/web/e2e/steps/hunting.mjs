// An analyst at the province goes from a search to a rule that fires at a county.
import assert from 'node:assert/strict'
import { makeRule } from '../make-rule.mjs'
import { saveChart } from '../save-chart.mjs'
import { sendWindowsEvents } from '../windows-events.mjs'

const rareProgram = 'svcupd64.exe'
const ruleName = '少见程序 svcupd64 运行'

const programStart = (host, folder, program) => ({
  Hostname: host,
  Channel: 'Security',
  SourceName: 'Microsoft-Windows-Security-Auditing',
  EventID: 4688,
  SubjectUserName: 'liwei',
  SubjectDomainName: 'GOV',
  NewProcessName: `${folder}\\${program}`,
  CommandLine: program,
})

function officeDay() {
  const hosts = ['OA-01', 'OA-02', 'OA-03', 'CW-07']
  const runs = { 'wps.exe': 9, 'chrome.exe': 6, 'WeChat.exe': 4, 'notepad.exe': 2 }
  const usual = Object.entries(runs).flatMap(([program, times]) => Array(times).fill(program))
  return hosts.flatMap((host) => usual.map((program) => programStart(host, 'C:\\Program Files\\Office', program)))
}

export default async function ({ step, person, demo, open, call, until, check, shot }) {
  const starts = 'event.code:=4688 user.name:=liwei'
  const press = (page, name) => page.getByRole('button', { name, exact: true }).click()
  const choose = (page, text) => page.locator('.value-menu').locator('a, button').filter({ hasText: text }).click()
  const hasTotal = (page, n) => until(`${n} events match`, async () => (await page.textContent('.total')).replace(/\D/g, '') === String(n))

  async function findRareProgram(page) {
    const events = [...officeDay(), programStart('CW-07', 'C:\\Tools', rareProgram)]
    await sendWindowsEvents(demo, 'county', events)
    await sendWindowsEvents(demo, 'sibling', officeDay())
    const total = events.length + officeDay().length
    await until(
      'all are stored',
      async () => (await call(page, 'POST', '/query', { store: 'logs', expr: starts, scope: 'subtree', count: true })).matched === total,
    )
    await open(page, '/search', '#query')
    await page.fill('#query', starts)
    await press(page, '查询')
    await hasTotal(page, total)

    await page.click('th[data-field="process.executable"] button')
    await choose(page, '最少见的值')
    const rarest = page.locator('.values-dialog label').first()
    assert.match(await rarest.innerText(), new RegExp(`${rareProgram}\\s+1$`))
    await shot(page, 'hunt-rare')
    await rarest.click()
    await hasTotal(page, 1)
  }

  async function visitHost(page) {
    await page.locator('td[data-field="host.name"] .value').click()
    await choose(page, '查看主机')
    await page.waitForURL(/\/search\/host\/cw-07\?scope=440106/)
    await page.getByRole('region', { name: '最少运行的程序' }).getByText(rareProgram).waitFor()
    await page.locator('.dashboard-panel[aria-busy=true]').last().waitFor({ state: 'detached' })
    assert.deepEqual(await page.locator('.dashboard-panel .trouble').allInnerTexts(), [])
    assert.equal(await page.locator('.query-warning', { hasText: 'observer.hostname' }).count(), 0)
    await shot(page, 'hunt-host')
    await check(page, "a host's activity")
  }

  await step(
    'a search leads to a rare value, its host, a saved chart, and a rule that fires at a county',
    async () => {
      const page = await person('analyst,security')
      await findRareProgram(page)
      const rareEvent = page.url()
      await visitHost(page)

      await open(page, `/search?${new URLSearchParams({ q: starts })}`, '.found')
      await press(page, '生成图表')
      const panel = await saveChart(page, { field: 'process.executable', rare: true, title: '少见的程序', dashboard: '终端排查' })
      assert.match(await panel.locator('.rank').first().innerText(), new RegExp(rareProgram))
      await shot(page, 'hunt-chart')

      await open(page, rareEvent, '.found')
      await press(page, '生成规则')
      const tried = () => shot(page, 'hunt-rule').then(() => check(page, 'the trial of a rule'))
      const { trialHits } = await makeRule(page, { name: ruleName, tried })
      assert.equal(trialHits, 1)

      // The rule takes a moment to reach the county, so the program starts again until it is caught.
      const officer = await person('analyst', 'county')
      const alert = await until('the rule fires at the county', async () => {
        await sendWindowsEvents(demo, 'county', [programStart('OA-02', 'C:\\Tools', rareProgram), programStart('OA-03', 'C:\\Tools', 'wps.exe')])
        const { groups } = await call(officer, 'GET', `/triage/groups?q=${encodeURIComponent('svcupd64')}`)
        return groups.length && groups
      })
      assert.deepEqual(
        alert.map((group) => [group.msg, group.host.toLowerCase()]),
        [[ruleName, 'oa-02']],
      )
      await open(officer, `/alerts/${alert[0].id}`, '.panel')
      await shot(officer, 'hunt-alert')
    },
    { short: true },
  )
}
