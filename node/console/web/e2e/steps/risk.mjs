import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { answer, does, press, sees } from '../casework.mjs'
import { raise } from '../traffic.mjs'

export const pages = [
  { name: 'risk-posture', path: '/risk', role: 'analyst', site: 'city', ready: '.sites' },
  {
    name: 'risk-weaknesses',
    path: '/risk/weaknesses',
    role: 'analyst',
    site: 'county',
    ready: '.row',
    prepare: (page) => page.locator('.row').first().click(),
  },
]

const host = '127.0.6.49'
const packages = {
  httpd: {
    title: 'Apache httpd 路径穿越',
    flaws: [
      {
        id: 'CVE-2021-42013',
        title: 'Path traversal in Apache httpd',
        title_zh: 'Apache httpd 路径穿越',
        severity: 'critical',
        exploited: true,
        affects: [{ product: 'cpe:/a:apache:http_server', from: '2.4.49', before: '2.4.51' }],
      },
    ],
  },
  log4shell: { title: 'Log4j 漏洞利用', rules: ['9900049'], flaws: [{ id: 'CVE-2021-44228', exploited: true }] },
}

export default async function ({ step, person, demo, open, call, until, examine, check, clear }) {
  async function issue(name) {
    const body = Buffer.from(JSON.stringify(packages[name])).toString('base64')
    await call(await person('security', 'city'), 'POST', '/policies', { kind: 'catalog', name, body })
  }

  await step('an asset is found and claimed, its weakness ticketed, mended and retested, and its attack path is gone', async () => {
    let version = '2.4.49'
    const server = createServer((_, res) => res.setHeader('Server', `Apache/${version}`).end()).listen(0, host)
    await once(server.unref(), 'listening')
    await demo.cli('county', 'asset', 'authorise', host, '--reference', '天政数函49号', '--by', '何俊杰')
    await demo.cli('county', 'asset', 'scan', host, '--ports', String(server.address().port), '--wait')
    await issue('httpd')

    const analyst = await person('analyst', 'county')
    await until('the package has met the version', async () => (await call(analyst, 'GET', `/weaknesses?host=${host}`)).total)
    await open(analyst, `/assets?view=risk&only=unregistered&q=${host}`, '.row:has-text("危急")')
    const entry = {
      name: '办事预约网站',
      type: '服务器',
      system: '政务服务',
      place: '政务云机房',
      owner: '何俊杰',
      unit: '政务服务中心',
      importance: 'important',
    }
    await demo.cli('county', 'asset', 'claim', host, ...Object.entries(entry).flatMap(([name, value]) => [`--${name}`, value]))
    await demo.cli('county', 'directory', 'set', 'assets', `ip=${host}`, 'tags=internet')

    const machine = `.machine:has-text("${host}")`
    await open(analyst, '/risk/paths', machine)
    await analyst.click(machine)
    await sees(analyst, '.evidence', '2.4.49 is ≥ 2.4.49 and < 2.4.51')
    await press(analyst, '.weakness', '派工单')
    await analyst.getByRole('checkbox', { name: '已人工分析验证' }).check()
    await answer(analyst)
    await sees(analyst, '.weakness', '已派单')
    await examine(analyst, { name: 'risk-paths' })

    const unit = await person('unit', 'county')
    await open(unit, await analyst.getAttribute('.weakness a', 'href'), '.ticket:has-text("升级到 2.4.51")')
    await does(unit, '.ticket', '申请复测')
    await sees(unit, 'main', '复测仍然发现')
    version = '2.4.62'
    await does(unit, '.ticket', '申请复测')
    await sees(unit, '.tickets [aria-current]', '已办结')
    await sees(analyst, '.weakness', '已修复')
    await analyst.waitForSelector(machine, { state: 'detached' })
    server.close()
  })
  await clear()

  await step("a warning's package shows the city who is exposed, and a number of the posture opens its assets", async () => {
    await issue('log4shell')
    await raise({ demo, until }, 'county', { sid: 9900049, options: 'msg:"JNDI lookup"; classtype:web-application-attack; priority:2;' })
    const city = await person('analyst', 'city')
    await until('the package is in force', async () => (await call(city, 'GET', '/risk/packages')).some((p) => p.name === 'log4shell'))
    await open(city, '/risk/exposure?package=log4shell', '.sentence:has-text("2 台有漏洞，1 台被攻击")')
    await examine(city, { name: 'risk-exposure' })
    await city.press('.replay input', 'Home')
    await sees(city, '.sentence', '0 台有漏洞')

    await open(city, '/risk', '.looming:has-text("CVE-2021-44228")')
    const input = city.locator('[data-input=data_weak] a')
    const counted = parseInt(await input.textContent())
    await input.click()
    await city.locator('.row', { hasText: '10.106.8.11' }).click()
    assert.equal(await city.locator('.row').count(), counted)
    await sees(city, '.host-weaknesses', 'Log4j')
    await examine(city, { name: 'risk-assets' })
  })
  await clear()

  await step('a report is imported, its weakness called false, and a risk entered by hand', async () => {
    const page = await person('analyst', 'county')
    await open(page, '/risk/weaknesses?q=nuclei')
    const buffer = Buffer.from('[git-config] [http] [medium] http://10.106.8.12/.git/config\n')
    await page.setInputFiles('input[type=file]', { name: 'nuclei.txt', mimeType: 'text/plain', buffer })
    await sees(page, 'dialog', '1 条结果')
    await page.click('dialog .main')
    await sees(page, 'dialog', '新增 1 个漏洞')
    await answer(page)
    await press(page, '.bar', '按安全域')
    await press(page, '.groups', '互联网出口区')
    await press(page, '.list', 'git-config')
    await does(page, '.weakness', '处置结论', { state: 'false', reason: '任何路径都返回首页' })
    await sees(page, '.sentence', '0 个漏洞')

    await open(page, '/risk/entries')
    const factors = { 'factors.availability': '5', 'factors.threat': '1', 'factors.weakness': '4' }
    await does(page, 'main', '登记风险', { asset: '机房', threat: 'nature', weakness: '位于地下', kind: 'operational', plan: '迁入政务云', ...factors })
    await sees(page, '.row', '14 中')
    await check(page, 'entered risks')
  })
}
