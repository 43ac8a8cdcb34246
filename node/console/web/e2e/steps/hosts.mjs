import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { resolve } from 'node:path'
import { press, sees, watched } from '../casework.mjs'
import { portal, startHost, write } from '../host.mjs'

export const pages = []

const configured = (root) => ({
  'etc/ssh/sshd_config': `PermitRootLogin ${root}\nMaxAuthTries 4\n`,
  'etc/passwd': 'root:x:0:0::/root:/bin/sh\n',
  'etc/login.defs': 'PASS_MAX_DAYS 90\nUMASK 027\n',
})

export default async function ({ step, person, open, demo, until, examine, shot, check }) {
  if (process.getuid() !== 0) return console.log('  – needs root: it makes namespaces')
  const dir = mkdtempSync(`${tmpdir()}/hosts-`)
  const hosts = []
  let page
  const submit = async () => {
    await page.locator('dialog .button.main').click()
    await page.locator('dialog[open]').waitFor({ state: 'detached' })
  }
  const picture = (name) => shot(page, name).then(() => check(page, name))

  await step('hosts enrol, and one is found with a weakness in use', async () => {
    page = await person('security', 'county')
    await open(page, '/watch/hosts?view=updates', '.empty')
    await press(page, 'main', '接入主机')
    await page.getByLabel('主机数').fill('3')
    await page.getByLabel('分组').fill('政务服务中心')
    await press(page, 'dialog', '生成令牌')
    const alike = { program: resolve(demo.program), dir, token: await page.locator('dialog textarea').inputValue(), deb: portal(dir, '2.4.1') }
    const patch = portal(dir, '2.4.2')
    write(dir, { pins: hash('sha256', readFileSync(patch)) })
    alike.pins = `${dir}/pins`
    await page.keyboard.press('Escape')
    hosts.push(await startHost({ ...alike, name: 'portal-01', address: '10.106.8.11', files: configured('yes'), allow: 'isolate,patch,library' }))
    hosts.push(await startHost({ ...alike, name: 'portal-spare', address: '10.106.8.12', files: configured('no'), allow: 'patch,library' }))
    hosts.push(await startHost({ ...alike, name: 'archive-01', address: '10.106.8.20', files: configured('no') }))
    hosts[0].serve()

    await press(page, '.bar', '发布更新')
    await page.locator('dialog input[type=file]').setInputFiles(patch)
    await page.getByLabel('级别').selectOption('critical')
    await page.getByLabel('说明').fill('未登录即可上传文件')
    await check(page, 'announcing')
    await submit()
    await press(page, '.choice', '主机')
    await page.locator('.row', { hasText: '运行中漏洞' }).click()
    await sees(page, '.missing', '正在使用：/usr/sbin/portal 8443/tcp')
    await until('its neighbour reaches it', hosts[0].reachable)
  })

  await step('it is isolated: its neighbour cannot reach it, and its site still hears of it', async () => {
    await press(page, '.side', '隔离')
    await page.getByLabel('原因').fill('补丁装好之前不对外')
    await submit()
    await sees(page, '.side [role=status]', '已隔离')
    assert.equal(await hosts[0].reachable(), false)
    await sees(page, '.row', '已隔离')
    await examine(page, { name: 'hosts' })
  })

  await step('it is mended by a patch that goes only to hosts whose owners allow that, and let back', async () => {
    write(dir, { 'county.hdb': '44d88612fea8a8f36de82e1278abb02f:68:Test\n' })
    const library = await demo.cli('county', 'host', 'announce', 'library', 'county.hdb', '2', '--severity', 'medium', '--file', `${dir}/county.hdb`)
    await demo.cli('county', 'host', 'push', library.trim(), '--soak', '0s')
    await press(page, '.missing', 'portal')
    await press(page, '.update:has-text("portal 2.4.2")', '下发')
    await page.getByLabel('观察期').fill('0')
    await submit()
    await sees(page, '.update', /portal 2.4.2.*全面下发.*完成 2，待装 0，属主自理 1/s)
    await sees(page, '.update', /county.hdb.*完成 2/s)
    assert.deepEqual(
      hosts.map((h) => /Version: (.*)/.exec(readFileSync(`${h.root}/var/lib/dpkg/status`))[1]),
      ['2.4.2', '2.4.2', '2.4.1'],
    )
    await picture('hosts-updates')

    await open(page, '/watch/hosts?host=portal-01&view=baseline', '.side')
    await sees(page, '.missing', '还需重启')
    await hosts[0].restart()
    await page.locator('.missing').waitFor({ state: 'detached' })
    await press(page, '.side', '解除隔离')
    await picture('hosts-baseline')
    await until('its neighbour reaches it again', hosts[0].reachable)
    await sees(page, '.side [role=status]', '在线')
  })

  await step('the province has the alert, and the score of the county', async () => {
    await until('the alert has climbed', async () => (await demo.cli('province', 'alert', 'list', '--json', '--limit', '1000')).includes('serves port 8443'))
    page = await person('security')
    await open(page, '/watch/hosts', '.below svg')
    await check(page, 'fleets below')
    await watched({ open, until }, await person('analyst'), 'endpoint')
  })

  hosts.forEach((h) => h.stop())
  rmSync(dir, { recursive: true, maxRetries: 5 })
}
