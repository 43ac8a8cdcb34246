// Machines found by scans and in traffic, the page of an address, and clouds.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:net'
import { claim, fill, press, scan, submit } from '../assets.mjs'
import { watched } from '../casework.mjs'
import { raise } from '../traffic.mjs'

export const pages = [
  { name: 'assets', path: '/assets?ip=10.106.8.11&at=440106', role: 'duty', ready: '.peers .line' },
  { name: 'scans', path: '/assets/scans', role: 'security', site: 'sibling', ready: '.side' },
]

async function serve(ip, port, greeting) {
  const server = createServer((socket) => socket.on('error', () => undefined).end(greeting))
  await once(server.listen(port, ip).unref(), 'listening')
  return server
}

export default async function (stage) {
  const { step, person, demo, open, check, examine, until, call, clear } = stage

  await step('a scan is refused until it is authorised; the shadow asset it finds is claimed, and a port opened later alarms', async () => {
    const ip = '127.111.8.77'
    const ssh = await serve(ip, 2222, 'SSH-2.0-OpenSSH_9.9\r\n')
    const duty = await person('duty', 'sibling')
    await assert.rejects(demo.cli('sibling', 'asset', 'scan', ip), /no authorisation on file/)
    const security = await person('security', 'sibling')
    await open(security, '/assets/scans', '.side')
    await press(security, '备案授权')
    await check(security, 'authorisation form')
    const nextWeek = new Date(Date.now() + 7 * 86_400_000).toISOString().slice(0, 10)
    await submit(security, { reference: '云政数函 12 号', granted_by: '唐雅琴', targets: '127.111.8.0/24', exclude: '127.111.8.9', until: nextWeek })
    await scan(stage, duty, 'sibling', ip, '2222-2223')
    await open(duty, `/assets?only=shadow&ip=${ip}&at=440111`, '.services .line')
    assert.match(await duty.innerText('.side'), /影子资产[^]*2222\s*OpenSSH 9\.9/)
    await check(duty, 'shadow asset')
    await claim(stage, duty, ip, { name: '考勤服务器', system: '考勤', unit: '政务服务中心' })

    const ftp = await serve(ip, 2223, '220 (vsFTPd 3.0.5)\r\n')
    await scan(stage, duty, 'sibling', ip, '2222-2223')
    await until('the change at the province', async () => /known[^]*port_opened[^]*Port opened: 2223/.test(await demo.cli('province', 'asset', 'show', ip)))
    await until('its event', async () => /2223/.test(await demo.cli('sibling', 'query', 'event.action:=port_opened', '--in', 'logs', '--json')))
    await watched(stage, duty, 'entity')
    for (const server of [ssh, ftp]) server.close()
    await clear()
  })

  await step('the page of a server leads to that of the address it has called', async () => {
    const page = await person('duty', 'county')
    await open(page, '/assets?ip=10.106.8.11', '.peers .line')
    await page.waitForSelector('.host-weaknesses .fires')
    assert.match(await page.innerText('.services'), /互联网可访问/)
    await page.locator('.peers .line', { hasNotText: '10.106.' }).first().click()
    await page.locator('.side').getByText('外部地址', { exact: true }).waitFor()
    await page.waitForSelector('.side .alerts .fires')
    await page.locator('.first', { hasText: /有 [1-9] 天.*\d\d:\d\d/ }).waitFor()
    await examine(page, { name: 'address-outside' })
    await clear()
  })

  await step("an asset's panel says which alerts were marked false", async () => {
    const page = await person('duty', 'county')
    const profile = await call(page, 'GET', '/inventory/10.106.8.11')
    const alerts = profile.alerts.slice(0, 2).map((group, i) => ({ ...group, state: i ? 'open' : 'false' }))
    await page.route('**/api/v1/inventory/10.106.8.11?*', (route) => route.fulfill({ json: { ...profile, alerts } }))
    await open(page, '/assets?ip=10.106.8.11', '.side .alerts .line')
    assert.deepEqual(await page.locator('.side .alerts .line .tag').allInnerTexts(), ['误报'])
    await clear()
  })

  // The demo's attack is of this kind only by a scenario, which keeps quiet for an hour once a site has seen it. So the step brings its own.
  await step('an exploited weakness shows under its kind of monitoring', async () => {
    const options = 'msg:"Exploit of a portal"; classtype:web-application-attack; priority:1; metadata:mitre_technique_id T1190;'
    await raise(stage, 'sibling', { sid: 9900190, options })
    const duty = await person('duty')
    await until('the exploit under its kind', async () => {
      await open(duty, '/situation?span=1h&view=manage', '.five section')
      return duty.locator('.five .weakness .newest', { hasText: 'Exploit of a portal' }).count()
    })
    await watched(stage, duty, 'weakness')
    await clear()
  })

  // The demo's attack has the county's addresses wherever it is played.
  await step('an attack on a tenant shows in the views of its cloud, and to its unit without its neighbour', async () => {
    const admin = await person('system', 'sibling')
    await open(admin, '/assets/tenants', '.empty')
    await press(admin, '接入租户')
    await press(admin, '新增 VPC')
    await admin.selectOption('[name=unit]', { label: '政务服务中心' })
    await fill(admin, { id: 'portal', name: '政务服务中心', platform: '白云区政务云', vpc: 'portal-web', networks: '10.106.8.16' })
    await check(admin, 'tenant form')
    await submit(admin)
    const vpcs = [
      { id: 'web', name: '教育网站', networks: ['10.106.8.12/30'] },
      { id: 'data', name: '学籍', networks: ['10.106.9.0/25', '10.106.10.0/25'] },
    ]
    await call(admin, 'POST', '/clouds/tenants', { id: 'school', name: '教育局', platform: '白云区政务云', vpcs })
    try {
      await until('both tenants', async () => /school\/data/.test(await demo.cli('sibling', 'cloud', 'posture')))
      await demo.attack('sibling')
      await until('its alerts at the province', async () => {
        const [boundary] = JSON.parse(await demo.cli('province', 'cloud', 'posture', '440111/portal', '--json')).views
        return boundary.alerts.some(Boolean)
      })
      const duty = await person('duty')
      await open(duty, '/assets/clouds', 'tr.row:has-text("教育局")')
      await examine(duty, { name: 'clouds' })
      await watched(stage, duty, 'event')
      const unit = await person('unit', 'sibling')
      await open(unit, '/tickets', 'a[href="/me/clouds"]')
      await unit.click('a[href="/me/clouds"]')
      await unit.waitForSelector('.views .fires')
      assert.doesNotMatch(await unit.innerText('main'), /教育局/)
      await check(unit, 'own clouds')
    } finally {
      for (const id of ['portal', 'school']) await demo.cli('sibling', 'cloud', 'remove', id) // other areas know the zones as they were
    }
  })
}
