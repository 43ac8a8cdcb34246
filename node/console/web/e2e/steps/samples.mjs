// The demo as a visitor gets it: each role's link opens the console, and every page has content, in Chinese.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { addressOf, pages as everyPage, roles } from '../pages.mjs'
import { faultOf, wordingFaults } from '../wording.mjs'
import { findWallFaults } from './home.mjs'

export const samples = true

/** The addresses of the router's pages, as patterns. Logging in and redirections are not among them, nor a unit's hosts, which compromised.mjs reads at a county. */
function routes() {
  const source = readFileSync(new URL('../../src/router.ts', import.meta.url), 'utf8')
  const paths = [...source.matchAll(/path: '(\/[^']*)'/g)].map((m) => m[1]).filter((path) => !/^\/(login|welcome|cases\/|me\/compromised|:rest)/.test(path))
  return paths.map(
    (path) =>
      new RegExp(
        `^${path
          .replace(/:\w+(?=\()/g, '')
          .replace(/\/:\w+\?/g, '(/[^/]+)?')
          .replace(/:\w+/g, '[^/]+')}$`,
      ),
  )
}

export default async function ({ step, visitor, open, call, until, shot, check, examine, demo, clear }) {
  await step('English, identifiers and old words are told from names and addresses', async () => {
    const wrong = [
      '操作失败：the session was idle for too long',
      'check-policy',
      'fairly_large',
      'data.threat',
      'success',
      'host:vm',
      '已下令阻断',
      '没答',
      '扫描 queued',
    ]
    const right = [
      '反弹 Shell（root）',
      'CVE-2021-44228',
      '访问 https://www.example.gov.cn/a_b',
      '440106/n1',
      'Apache Log4j',
      '12 ms',
      '命令行',
      '扫描 ahtqwkitfmhh',
    ]
    assert.deepEqual([wrong.filter((text) => !faultOf(text)), right.filter(faultOf)], [[], []])
  })

  await step('every module with sample data is in use', async () => {
    const { in_use: inUse } = await call(await visitor('main'), 'GET', '/modules')
    assert.deepEqual(
      Object.keys(inUse).filter((name) => !inUse[name]),
      [],
    )
  })

  const seen = []
  for (const role of roles) {
    await step(`no page is empty or in English for ${role}`, async () => {
      const page = await visitor(role)
      const faults = []
      for (const entry of everyPage.filter((p) => p.role === role)) {
        const address = await addressOf(entry, page, call)
        const { pathname } = new URL(address, demo.origin())
        await open(page, address, 'main, .wall')
        assert.ok(new URL(page.url()).pathname.startsWith(pathname), `${role} is led away from ${address}`) // a list may open its first row
        // These two ask the user to choose a rule or a file.
        const gaps = page.locator('.empty, .trouble', { hasNotText: /请在左侧选择规则|上传可疑主机的日志/ })
        for (const text of await gaps.allInnerTexts()) faults.push(`${address}: empty: ${text}`)
        for (const fault of await wordingFaults(page)) faults.push(`${address}: ${fault}`)
        seen.push(pathname)
      }
      assert.ok(!faults.length, faults.join('\n'))
      await clear()
    })
  }

  await step('no page is empty: the list leaves no route out', async () => {
    assert.deepEqual(
      routes()
        .filter((route) => !seen.some((path) => route.test(path)))
        .map(String),
      [],
    )
  })

  await step("the home page leads to the demo's intrusion", async () => {
    const page = await visitor('duty')
    await open(page, '/situation', '.needs [data-kind=host]')
    await examine(page, { name: 'home', also: ['en'] })
    await page.locator('.needs [data-kind=host] .title').first().click()
    await page.locator('.story-steps', { hasText: '冰蝎' }).waitFor()
    await examine(page, { name: 'host', also: ['en'] })
    await clear()
  })

  await step('the wall is filled with and without a table of places, and gives no instructions', async () => {
    const page = await visitor('leader')
    await page.setViewportSize({ width: 1920, height: 1080 })
    const attackers = await call(page, 'GET', '/compromised/attackers')
    // These counts are all that the wall gets from a table of places.
    const tables = { 'without-places': { unknown: 9 }, 'with-places': { abroad: 4, other_province: 2, own_province: 1, government: 1, unknown: 1 } }
    for (const [name, origins] of Object.entries(tables)) {
      await page.route('**/api/v1/compromised/attackers*', (route) => route.fulfill({ json: { ...attackers, origins } }))
      await open(page, '/situation/wall', '.live-attacks .line')
      await shot(page, `wall-${name}`)
      const text = await page.innerText('main')
      assert.equal(text.includes('境外'), name === 'with-places')
      assert.doesNotMatch(text, /请|手册|帮助|导入/)
      assert.deepEqual(await page.evaluate(findWallFaults), [])
    }
    await clear()
  })

  await step('the main account issues a policy', async () => {
    const page = await visitor('main')
    await call(page, 'POST', '/policies', { kind: 'blocklist', name: 'visitor', body: btoa('203.0.113.200\n') })
    assert.match(await demo.cli('province', 'policy', 'list'), /visitor/)
    await clear()
  })

  const number = async (cell) => Number((await cell.innerText()).replaceAll(',', ''))

  await step('statistics follow the scope, add up, and agree with the list of vulnerabilities', async () => {
    const page = await visitor('leader')
    await open(page, '/reports/statistics', '.counts tfoot')
    await shot(page, 'statistics-province')
    const regions = page.locator('.counts .report-table').first()
    for (const [down, names] of [
      [undefined, ['广东省本级', '广州市']],
      ['广州市', ['天河区', '广州市本级', '白云区']],
      ['天河区', ['天河区']],
    ]) {
      if (down) await regions.getByRole('link', { name: down, exact: true }).click()
      await until(`the rows are ${names}`, async () => String((await regions.locator('tbody .words').allInnerTexts()).sort()) === String(names))
      for (const measure of ['alerts', 'findings', 'tickets', 'incidents']) {
        const rows = await Promise.all((await regions.locator(`tbody [data-measure=${measure}]`).all()).map(number))
        assert.equal(
          rows.reduce((a, b) => a + b),
          await number(regions.locator(`tfoot [data-measure=${measure}]`)),
          measure,
        )
      }
    }
    const findings = regions.locator('tfoot [data-measure=findings] a')
    const counted = await number(findings)
    await findings.click()
    await page.waitForURL(/risk\/weaknesses.*440106/)
    await until(`the list has ${counted} rows`, async () => (await page.locator('.list tbody tr').count()) === counted)
    await clear()
  })

  await step('the management view ranks the regions, leads to what it counts, names who is offline, and prints', async () => {
    const page = await visitor('leader')
    await open(page, '/situation')
    await page.getByRole('link', { name: '按统计期查看各地排名和趋势' }).click()
    // The leaders' view has a ranking too, and stays on screen until the next page has loaded.
    await page.locator('.report-table.ranking').getByRole('link', { name: '广州市', exact: true }).click()
    await page.getByRole('button', { name: '漏洞修复率' }).click()
    await page.locator('.ranking tbody tr:first-child', { hasText: '白云区' }).waitFor()
    await examine(page, { name: 'management' })

    const county = page.locator('.ranking tr', { hasText: '天河区' })
    for (const [figure, route, field] of [
      ['unassigned', '/triage/groups', 'total'],
      ['level3', '/statistics/cases', 'count'],
      ['score', '/risk/posture', 'score'],
    ]) {
      const link = county.locator(`[data-figure=${figure}] a`)
      await until(`${figure} equals what it leads to`, async () => {
        const { search } = new URL(await link.evaluate((a) => a.href))
        return (await call(page, 'GET', route + search))[field] === (await number(link)) || (await page.reload(), false)
      })
    }
    assert.match(await county.locator('[data-figure=wait]').innerText(), /\d/)

    await demo.cut('sibling')
    await page.reload()
    await page.getByText(/白云区离线或未完整应答/).waitFor()
    await page.locator('.ranking tr', { hasText: /白云区\s*离线/ }).waitFor()
    await check(page, 'management, a county offline')
    await page.emulateMedia({ media: 'print' })
    assert.deepEqual([await page.locator('.rail').isVisible(), await page.locator('.ranking').isVisible()], [false, true])
    await shot(page, 'management-print')
    assert.equal((await page.pdf({ preferCSSPageSize: true })).toString('latin1').match(/\/Type\s*\/Page\b/g).length, 1)
    await demo.mend('sibling')
  })
}
