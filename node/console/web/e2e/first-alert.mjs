// From an empty folder to an alert on live traffic: one shell command, no edited file, no restart. The README's quick start is this path.
//
//   node first-alert.mjs PROGRAM [FOLDER FOR PICTURES]
//
// It runs on an empty install in namespaces of its own: see empty-install.mjs.
import assert from 'node:assert/strict'
import { createSocket } from 'node:dgram'
import { join } from 'node:path'
import { testAcceptance } from './acceptance.mjs'
import { until } from './browser.mjs'
import { attack, client, onEmptyInstall, server } from './empty-install.mjs'
import { testTakeover } from './takeover.mjs'

await onEmptyInstall(async ({ page, folder, step, logIn, visit, inServerNetwork, press, sees, done, picture }) => {
  await step('the link opens the one account, and leads to the checklist', async () => {
    await logIn()
    assert.equal(new URL(page.url()).pathname, '/setup')
    await done('account')
    await sees('#account', '三员分立')
    await picture('setup-new')
  })

  await step('an interface is chosen, and shows its packets', async () => {
    await press('#interface', '新增网卡')
    await page.check('dialog input[value=eth0]')
    await picture('setup-interface')
    await press('dialog', '开始采集')
    await done('interface')
    await visit('/')
    await sees('#interface .newest', `→ ${server}:80`)
  })

  await step('a request that looks like an attack is an alert on the page', async () => {
    await done('evidence')
    await page.getByRole('link', { name: '查看告警' }).click()
    await visit(attack)
    await sees('main', /SQL ?注入/)
    await sees('main', client)
    await picture('first-alert')
  })

  await step('the alert says what it means, and leads to its detection', async () => {
    await page.locator('main').getByText('SQL 注入攻击').first().click()
    await sees('.guidance', '参数化查询')
    await page.getByRole('link', { name: '打开规则' }).click()
    await sees('main', /条内置检测规则/)
    await sees('.guidance', 'T1190')
    await picture('builtin')
  })

  await step('the top bar leads back; home networks are read as typed', async () => {
    await page.getByRole('link', { name: '初始设置 3/8' }).click()
    for (const [typed, refusal] of [
      ['10.106.0.0/33', '“10.106.0.0/33”无法识别'],
      ['10.1.1.1-10.1.1.9，10.106.0.0/33', '第 2 项“10.106.0.0/33”无法识别'],
      ['10.1.1.1-10.1.1.9，0.0.0.0/0', '“0.0.0.0/0”包含所有地址'],
    ]) {
      await page.fill('#home_networks textarea', typed)
      await press('#home_networks', '保存')
      await sees('#home_networks', refusal)
    }
    await page.fill('#home_networks textarea', '10.106.8.0/26，192.168.1.1-192.168.1.1')
    await press('#home_networks', '保存')
    await done('home_networks')
    assert.equal(await page.inputValue('#home_networks textarea'), '10.106.8.0/26, 192.168.1.1/32')
  })

  await step("a taken port and the node's keys are refused; syslog arrives, masked", async () => {
    await press('#inputs', '新增日志接入')
    await page.selectOption('dialog [name=type]', 'file')
    await page.fill('dialog [name=paths]', join(folder, '*.key'))
    await press('dialog', '开始接收')
    await sees('dialog', '不在允许读取的目录')
    await page.selectOption('dialog [name=type]', 'syslog')
    await page.fill('dialog [name=listen]', '7400')
    await press('dialog', '开始接收')
    await sees('dialog', '0.0.0.0:7400 已被占用')
    await picture('setup-input')
    await page.fill('dialog [name=listen]', '514')
    await press('dialog', '开始接收')
    await done('inputs')
    const sender = createSocket('udp4')
    sender.send('<13>oa: <b>用户</b> 13812345678 登录', 514, server, () => sender.close())
    await sees('#inputs .newest', /<b>用户<\/b> 138\*+5678 登录/)
  })

  await step('blocking on this machine is tested, and the test leaves nothing in the firewall', async () => {
    await sees('#blocking', '镜像口')
    await page.check('#blocking input[value=machine]')
    await press('#blocking', '测试并启用')
    await done('blocking')
    await sees('#blocking .tested', '测试通过')
    assert.doesNotMatch(await inServerNetwork('nft', 'list', 'ruleset'), /fengsui_test|elements/)
  })

  await step('the top site is offered the community rules, and may skip them', async () => {
    await press('#community_rules', '使用离线包')
    await sees('#community_rules', 'fengsui updates pack sigmahq')
    await press('#community_rules', '暂不需要，跳过')
    await sees('#community_rules', '已跳过')
  })

  await step('notification completes the list, which leaves the top bar', async () => {
    await press('#notification', '由我接收告警')
    await page.fill('dialog [name=name]', '安全员')
    await press('dialog', '保存')
    await sees('#notification', '已排班')
    await press('#notification', '新增通道')
    await page.fill('dialog [name=id]', 'oa')
    await page.selectOption('dialog [name=kind]', 'webhook')
    await page.fill('dialog [name=address]', `https://${client}/hook`)
    await page.fill('dialog [name=secret]', 'a secret of this test')
    await press('dialog', '保存')
    await sees('main header', '已全部完成')
    assert.equal(await page.locator('a[href="/setup"]').count(), 0)
    await picture('setup-done')
  })

  await testTakeover({ page, step, visit, press, sees, picture, server, client })

  await testAcceptance({ page, step, press, sees, picture })

  await step('the Sensors page changes and removes them', async () => {
    await page.goto('/sensors?view=settings')
    await press('.collected.inputs', '修改')
    await page.selectOption('dialog [name=protocol]', 'tcp')
    await press('dialog', '保存')
    await sees('.collected.inputs', 'TCP')
    await picture('sensors-settings')
    for (const kind of ['inputs', 'sources']) {
      await press(`.collected.${kind}`, '删除')
      await press('dialog', '删除')
      await until(`the ${kind} are gone`, async () => !(await page.locator(`.collected.${kind} .one`).count()))
    }
    await sees('main', '本节点尚未采集流量和日志')
    await picture('sensors-empty')
  })
})
