import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { code, firstRun, knock } from '../person.mjs'

export const pages = [
  { name: 'login', path: '/login', ready: '.picture img' },
  { name: 'users', path: '/admin/users', role: 'security', site: 'city', ready: 'tr.row' },
  { name: 'me', path: '/me', role: 'system', site: 'city', ready: 'td' },
  { name: 'audit', path: '/audit', role: 'auditor', site: 'city', ready: 'tr.row', prepare: (page) => page.locator('tr.row').nth(2).click() },
]

const password = 'Lan tai 7 Feng'
const press = (within, name) => within.getByRole('button', { name, exact: true }).click()
const sees = (page, text) => page.getByText(text).filter({ visible: true }).first().waitFor()
const inside = (page) => page.waitForURL((u) => !/login|welcome/.test(u.pathname))
const dialog = (page) => page.getByRole('dialog')

export default async function (stage) {
  await comingIn(stage)
  await stage.clear()
  await managing(stage)
}

async function comingIn({ step, person, stranger, demo, open, shot, check, call, clear }) {
  const look = (page, name) => shot(page, name).then(() => check(page, name))

  await step(
    'first run by keyboard, with the tree alive beside it; then a login with two factors',
    async () => {
      const page = await stranger()
      const secret = await firstRun(page, demo.link, password, async () => {
        await demo.attack()
        await page.waitForSelector('.beacons .tier2 .fire')
        await sees(page, '条告警已到本级')
        await look(page, 'welcome')
      })
      await call(page, 'POST', '/logout')
      await page.goto('/login')
      await knock(page, 'admin', password)
      await page.waitForSelector('.digits input:focus')
      await look(page, 'login-code')
      await page.keyboard.type(code(secret, 1)) // the present one may have been used to bind
      await inside(page)
    },
    { short: true },
  )
  await clear()

  await step('a passkey is bound, logs in, and opens the lock', async () => {
    const page = await stranger('city')
    const devtools = await page.context().newCDPSession(page)
    await devtools.send('WebAuthn.enable')
    await devtools.send('WebAuthn.addVirtualAuthenticator', { options: { protocol: 'ctap2', transport: 'usb' } })
    const link = (await demo.invite('city', 'luo', '罗振宇', 'duty')).replace('127.0.0.1', 'localhost')
    await page.goto(link)
    for (const field of ['#fresh', '#again']) await page.fill(field, password)
    for (const name of ['设置口令', '通行密钥', '绑定通行密钥']) await press(page, name)
    await sees(page, '抄下恢复码')
    await call(page, 'POST', '/logout')
    await page.goto(new URL('/me', link).href)
    await knock(page, 'luo', password)
    for (const name of ['出示通行密钥', '锁屏', '通行密钥']) await press(page, name)
    await page.waitForSelector('.locked', { state: 'detached' })
    await sees(page, '口令、通行密钥')
  })
  await clear()

  await step('behind the lock typed text stays and alerts arrive', async () => {
    const page = await person('duty', 'city')
    await open(page, '/me')
    await press(page, '创建令牌…')
    await page.getByLabel('用途').fill('夜班脚本')
    await call(page, 'POST', '/me/lock')
    await page.waitForSelector('.locked input:focus')
    for (let i = 0; i < 3; i++) await page.keyboard.press('Escape')
    await demo.cli('county', 'user', 'add', 'lost', '--role', 'duty')
    await demo.cli('county', 'user', 'reset', 'lost') // which is told upward
    await sees(page, /锁屏后新增 \d+ 条告警/)
    await look(page, 'locked')
    await page.fill('.locked input', page.account.password)
    await page.keyboard.press('Enter')
    await page.getByLabel('查看告警、检索').check()
    await press(dialog(page), '创建令牌')
    await sees(page, /^fst_/)
    await sees(page, '夜班脚本')
  })
}

async function managing({ step, person, stranger, demo, open, check, call, clear }) {
  await step('five failures lock an account', async () => {
    const first = await demo.cli('city', 'user', 'add', 'fang', '--full', '方小敏', '--unit', '市委网信办', '--role', 'leader')
    const page = await stranger('city')
    for (let left = 4; left > 0; left--) {
      await knock(page, 'fang', 'not this one')
      await sees(page, `还可试 ${left} 次`)
    }
    await knock(page, 'fang', 'not this one')
    assert.equal(await knock(page, 'fang', first.trim()), 429)
    await sees(page, /锁定到 /)
  })
  await clear()

  await step('somebody of the province visits the city with a pass', async () => {
    const host = await person('system', 'city')
    await open(host, '/admin/users', 'tr.row')
    await press(host, '放行…')
    await host.getByLabel('在上级的用户名').fill('analyst')
    await host.getByLabel('分析员').check()
    await press(dialog(host), '放行')
    await host.getByRole('button', { name: '收回' }).waitFor()
    const home = await person('analyst')
    await open(home, '/me')
    await home.getByLabel('站点代码').fill('440100')
    await press(home, '领取通行证')
    const guest = await stranger('city')
    await press(guest, '凭上级通行证登录')
    await guest.fill('textarea', await home.textContent('.once li'))
    await press(guest, '登录')
    await inside(guest)
    assert.equal((await call(guest, 'GET', '/me')).name, 'analyst@440000')
  })
  await clear()

  await step('two users of one name are told apart', async () => {
    const page = await person('system')
    for (const name of ['wang1', 'wang2']) await demo.invite('province', name, '王伟', 'duty')
    await open(page, '/admin/users', 'tr.row')
    for (const name of ['wang1', 'wang2']) await page.locator('tr.row', { hasText: new RegExp(`王伟\\s*${name}`) }).waitFor()
  })

  await step('a new account waits for a second person', async () => {
    const [asker, second] = [await person('system', 'city'), await person('security', 'city')]
    await open(asker, '/admin/users', 'tr.row')
    await press(asker, '新建用户组…')
    await asker.getByLabel('组名').fill('夜班')
    await asker.getByLabel('值班员').check()
    await press(asker, '保存')
    await asker.getByRole('cell', { name: '夜班' }).waitFor()

    await open(second, '/admin/users', 'tr.row')
    await press(second, '修改…')
    await second.getByLabel('修改用户').check()
    await check(second, 'login rules')
    await press(second, '保存')
    await sees(second, '审批')

    await press(asker, '新增用户…')
    for (const [label, text] of Object.entries({ 用户名: 'xu', 姓名: '许文杰', 单位: '市网络安全支撑队' }))
      await dialog(asker).getByRole('textbox', { name: label }).fill(text)
    await asker.getByLabel('夜班').check()
    await press(dialog(asker), '新增用户')
    await sees(asker, '第 1 号申请')
    assert.doesNotMatch(await demo.cli('city', 'user', 'list'), /许文杰/)
    await sees(second, '许文杰')
    await press(second, '同意')
    await press(asker, '立即执行')
    await sees(asker, /^\w{4}-\w{4}-\w{4}-\w{4}$/)

    const { number } = (await call(asker, 'GET', '/users')).find((u) => u.name === 'xu')
    await assert.rejects(call(asker, 'PATCH', `/users/${number}`, { roles: ['analyst'] }), /second_person/)
    await call(asker, 'POST', '/requests/2/explain', { text: '要参加天河区网页后门事件的分析。' })
    await assert.rejects(call(asker, 'GET', '/audit'), /403/)
  })
  await clear()

  await step('the auditor sees it all, and takes it away as a table', async () => {
    const page = await person('auditor', 'city')
    await open(page, '/audit?day=', 'tr.row')
    await sees(page, '无缺失，无篡改')
    const told = [
      /方小敏.*连续失败 5 次/,
      /黄立新.*提出申请/,
      /林晓彤.*同意申请/,
      /黄立新.*新增用户.*许文杰/,
      /黄立新.*打开审计.*被拒绝/,
      /登录.*上级通行证/,
      /命令行.*重置账号.*天河区/,
    ]
    const rows = (await page.locator('tr.row').allTextContents()).join('\n')
    for (const line of told) assert.match(rows, line)
    await press(page, '导出…')
    await page.getByLabel('理由').fill('年度等保测评')
    const [file] = await Promise.all([page.waitForEvent('download'), press(dialog(page), '导出')])
    assert.match(await readFile(await file.path(), 'utf8'), /exported the audit as csv: 年度等保测评/)
  })
}
