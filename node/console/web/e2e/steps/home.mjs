// The home page, the leaders' view and the wall display give the same answer.
import assert from 'node:assert/strict'
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

const wallSize = { width: 1920, height: 1080 }
const firstNumberIn = async (page, selector) => Number(/[\d,]+/.exec(await page.innerText(selector))?.[0].replaceAll(',', ''))

/** Returns the page's text without the cases that the leaders' view lists. A case's title may name a host. */
async function readWithoutCases(page) {
  const cases = await page.locator('.brief a.incident, .brief a.due').allInnerTexts()
  return cases.reduce((text, row) => text.replace(row, ''), await page.innerText('main'))
}

export default async function ({ step, person, stranger, demo, open, shot, check, call, until }) {
  async function compromiseHost(page) {
    const find = async () => (await call(page, 'GET', '/compromised/hosts?certainty=compromised')).hosts[0]
    if (!(await find())) await demo.attack('county')
    return until('a host is compromised', find)
  }

  await step(
    'the home page names a compromised host, and the other views count it without its name',
    async () => {
      const page = await person('leader')
      const host = await compromiseHost(page)
      /** Alerts keep arriving, so a number only has to catch up with its source. */
      const agrees = (selector, count) => until(`${selector} agrees`, async () => (await firstNumberIn(page, selector)) === (await count()))
      const countHosts = async () => (await call(page, 'GET', '/compromised/hosts?certainty=compromised')).total

      await open(page, '/situation?view=desk', '.needs [data-kind=host]')
      await agrees('h1', countHosts)
      assert.match(await page.innerText('.needs'), new RegExp(host.address))
      await agrees('.place:has-text("广州") .sign', countHosts)
      await check(page, 'home with a compromised host')

      await page.setViewportSize(wallSize)
      for (const path of ['/situation?view=brief', '/situation/wall']) {
        await open(page, path, '.latest')
        await agrees('[data-number=compromised] b', countHosts)
        await agrees('.ranking tr:has-text("广州市") b', countHosts)
        const text = await readWithoutCases(page)
        assert.ok(text.includes(host.threat_zh), `${path} names the threat`)
        assert.ok(!host.name || !text.includes(host.name), `${path} names no host`)
        assert.doesNotMatch(text, /\d+\.\d+\.\d+\.\d+|\b44\d{4}\b|\d ms|\bn1\b/, `${path} shows no address, site code, latency or node`)
        await check(page, path)
      }
      assert.deepEqual(await page.evaluate(findWallFaults), [])
      await page.context().close()
    },
    { short: true },
  )

  for (const site of ['province', 'county'])
    await step(`a display's token draws the same wall as a session at the ${site}, and reads no address`, async () => {
      const page = await person('leader', site)
      await compromiseHost(page)
      const { token } = await call(page, 'POST', '/me/tokens', { name: '大厅', rights: ['wall'], days: 1 })
      const display = await stranger(site)
      const answers = []
      display.on(
        'response',
        (r) =>
          r.request().headers().authorization &&
          answers.push(
            r
              .text()
              .then((text) => [r.status(), r.url(), text])
              .catch(() => [200, '', '']),
          ),
      )
      for (const each of [page, display]) await each.setViewportSize(wallSize)
      await open(display, `/situation/wall#${token}`, '.live-attacks .line')
      await open(page, '/situation/wall', '.live-attacks .line')
      await until('both walls read the same', async () => (await display.innerText('main')) === (await page.innerText('main')))
      await shot(display, `wall-by-token-${site}`)
      for (const [status, url, text] of await Promise.all(answers)) {
        assert.ok(status < 400, `${url}: ${status}`)
        assert.doesNotMatch(text, /\d+\.\d+\.\d+\.\d+/, url)
      }
      const refused = await display.request.get('/api/v1/triage/groups', { headers: { Authorization: `Bearer ${token}` } })
      assert.equal(refused.status(), 403)
      await Promise.all([page, display].map((each) => each.context().close()))
    })

  await step('the wall draws an intrusion across sites, with and without a map', async () => {
    const page = await person('leader')
    const first = new Date().toISOString()
    const spread = [
      { site: '440111', first, hosts: 1, from: '440106' },
      { site: '440106', first, hosts: 2 },
      { site: '440100', first, hosts: 1, from: '440106', attacked: true },
    ]
    const campaign = { threat: { zh: '远控木马', en: 'Trojan' }, sites: spread.map((s) => s.site), hosts: 4, spread }
    const summary = await call(page, 'GET', '/compromised/summary')
    await page.route('**/api/v1/compromised/summary*', (route) => route.fulfill({ json: { ...summary, campaigns: [campaign] } }))
    await page.setViewportSize(wallSize)
    for (const path of ['/situation/wall', '/situation/wall?scope=440100']) {
      await open(page, path, '.site-spread')
      assert.deepEqual(await page.locator('.site-spread b').allInnerTexts(), ['白云区', '天河区', '广州市'])
      assert.equal(await page.locator('.site-spread .arc.shared').count(), 1)
      assert.equal(await page.locator('.site-spread .arc[marker-end]').count(), 1)
      assert.deepEqual(await page.evaluate(findWallFaults), [])
    }
    await page.context().close()
  })

  await step('the home page counts the groups that the alert list has', async () => {
    const page = await person('duty')
    // A period without an end also counts older alerts that arrived in it, such as those of the demo's past day. So the
    // list is reached by the link, without an end of its own. A new alert between the two visits needs another try.
    await until('the alert list has the number of the home page', async () => {
      const answer = page.waitForResponse((r) => r.url().includes('/triage/groups?') && /[?&]limit=1(&|$)/.test(r.url()))
      await open(page, '/situation?scope=440106', '.limits .figure')
      const { total } = await (await answer).json()
      assert.equal(await firstNumberIn(page, '.limits .figure'), total)
      await page.click('.limits .figure')
      await page.waitForURL(/\/alerts\?.*scope=440106/)
      return (await firstNumberIn(page, '.total b')) === total
    })
  })

  await step('no view shows a zero or an all-clear while it loads', async () => {
    const page = await person('leader')
    await page.route(/\/api\/v1\/(compromised|triage|cases|weaknesses|risk|work)/, () => undefined) // never answered
    for (const path of ['/situation?view=desk', '/situation?view=brief', '/situation/wall']) {
      await page.goto(path)
      await page.waitForSelector('.coverage .line')
      const text = (await page.innerText('main')).replace(await page.innerText('.coverage'), '')
      assert.match(text, /正在加载/)
      assert.doesNotMatch(text, /(?<![\d:])0(?![\d:])|未发现|暂无|没有/, path)
    }
    await page.context().close()
  })

  await step('a role that may not read alerts gets the count, but no host', async () => {
    const host = await compromiseHost(await person('duty'))
    const page = await person('system')
    await open(page, '/situation', '.latest')
    assert.match(await page.innerText('h1'), /\d 台主机已失陷/)
    assert.ok(!(await page.innerText('main')).includes(host.address))
    assert.equal(await page.locator('main [role=alert]:not(:empty)').count(), 0)
  })

  await step('a backup is made and scheduled', async () => {
    const page = await person('system')
    await page.setViewportSize({ width: 1366, height: 768 })
    const dir = mkdtempSync(join(tmpdir(), 'fengsui-backups-'))
    await open(page, '/admin/system', '.backups .schedule')
    await page.getByRole('button', { name: '设置定时备份' }).click()
    await page.getByLabel('间隔（小时）').fill('12')
    await page.getByLabel('节点上另一块磁盘的目录').fill(dir)
    await shot(page, 'backup-schedule')
    await page.getByRole('button', { name: '保存', exact: true }).click()
    await page.waitForSelector(`.backups .schedule:has-text("每 12 小时备份到 ${dir}")`)
    await page.getByRole('button', { name: '立即备份…' }).click()
    await page.getByRole('button', { name: '立即备份', exact: true }).click()
    await page.waitForSelector(`.backups dl[title^="${dir}"]`)
    assert.ok(readdirSync(dir).some((name) => name.endsWith('.backup')))
    const { y, height } = await page.locator('.backups').boundingBox()
    assert.ok(y > 0 && y + height < 768, 'the backups are in sight')
    await shot(page, 'backup-made')
    await check(page, 'a backup is made')
    await call(page, 'PUT', '/backups/schedule', { hours: 24 })
    rmSync(dir, { recursive: true })
    await page.context().close()
  })

  await step('a county is backed up to its parent, after a relative directory was refused', async () => {
    const page = await person('system', 'county')
    await page.setViewportSize({ width: 1366, height: 768 })
    await open(page, '/admin/system', '.backups .schedule:has-text("备份到 广州市")')
    await page.getByRole('button', { name: '立即备份…' }).click()
    await page.getByLabel('节点上另一块磁盘的目录').fill('backups')
    await page.getByRole('button', { name: '立即备份', exact: true }).click()
    await page.waitForSelector('dialog [role=alert]:has-text("绝对路径")')
    await page.getByLabel('节点上另一块磁盘的目录').fill('')
    await page.getByRole('button', { name: '立即备份', exact: true }).click()
    await page.waitForSelector('.toast')
    await page.waitForSelector('.backups dl')
    await shot(page, 'backup-county')
    await page.context().close()
  })

  await step('with few hosts, the wall gives their room to the alerts, and names each kind in one way', async () => {
    const page = await person('leader')
    await compromiseHost(page)
    await page.setViewportSize(wallSize)
    const summary = await call(page, 'GET', '/compromised/summary')
    for (const count of [0, 1, 2]) {
      const latest = Array.from({ length: count }, (_, i) => ({ ...summary.latest[0], id: `host-${i}` }))
      await page.route('**/api/v1/compromised/summary*', (route) => route.fulfill({ json: { ...summary, latest, campaigns: [] } }))
      await open(page, '/situation/wall', '.alert-sites .rank')
      const widths = await page.locator('.bottom > :not(section)').evaluateAll((charts) => charts.map((chart) => chart.getBoundingClientRect().width))
      assert.ok(widths[0] + widths[1] > wallSize.width * (count ? 0.65 : 0.9), `with ${count} hosts, the trends are ${widths} px wide`)
      assert.deepEqual(await page.evaluate(findWallFaults), [])
    }
    const names = JSON.parse(readFileSync(new URL('../../../../infra/alertkind/names.json', import.meta.url)))
    await page.waitForSelector('.live-attacks .what')
    const shown = await page.locator('.live-attacks .what').allInnerTexts()
    const counted = (await call(page, 'GET', '/triage/groups')).facets.kind.map(({ value }) => names[value]?.[0] ?? value)
    assert.deepEqual(
      shown.filter((kind) => !counted.includes(kind)),
      [],
    )
    await page.context().close()
  })

  await step("a county's wall has room for its sources under a full ranking", async () => {
    const page = await person('leader', 'county')
    await page.setViewportSize(wallSize)
    const summary = await call(page, 'GET', '/compromised/summary')
    for (const count of [2, 4]) {
      const units = Array.from({ length: count }, (_, i) => ({ site: '440106', unit: `单位${i}`, counts: { ...summary.counts, compromised: 1 } }))
      await page.route('**/api/v1/compromised/summary*', (route) => route.fulfill({ json: { ...summary, units } }))
      await open(page, '/situation/wall', '.coverage .line:nth-child(5)')
      assert.equal(await page.locator('.ranking tbody tr').count(), count)
      assert.deepEqual(await page.evaluate(findWallFaults), [])
    }
    await page.context().close()
  })
}

/** Runs in the page. It lists the wall's controls, its text below 18 px, and its columns that overflow. */
export function findWallFaults() {
  const visible = [...document.querySelectorAll('.wall *')].filter((e) => e.checkVisibility())
  const hasText = (e) => [...e.childNodes].some((n) => n.nodeType === n.TEXT_NODE && n.data.trim())
  const isSmall = (e) => hasText(e) && parseFloat(getComputedStyle(e).fontSize) * e.currentCSSZoom < 18
  const isControl = (e) => e.matches('a, button, input, select') && !e.closest('header')
  const overflows = (e) => e.matches('.column') && e.scrollHeight > e.clientHeight + 1
  return visible.filter((e) => isSmall(e) || isControl(e) || overflows(e)).map((e) => e.outerHTML.slice(0, 120))
}
