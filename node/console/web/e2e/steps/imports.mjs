// Tables are previewed, their columns corrected, and only then imported.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { answer, press, sees } from '../casework.mjs'

const pick = (page, name, text, within = 'main') =>
  page.setInputFiles(`${within} input[type=file]`, { name, mimeType: 'text/csv', buffer: Buffer.from(`\ufeff${text}`, 'utf16le') })
const map = (page, heading, field) => page.getByLabel(`“${heading}”导入为`).selectOption(field)

async function template(page, within) {
  await press(page, within, '模板')
  const [file] = await Promise.all([page.waitForEvent('download'), press(page, `${within} .items`, 'CSV')])
  return readFileSync(await file.path(), 'utf8')
}

export default async function ({ step, person, open, check, shot, call }) {
  await step('a column of assets is mapped, a conflict is overwritten, and both imports are undone', async () => {
    const page = await person('duty', 'sibling')
    const stored = async () => JSON.stringify(await call(page, 'GET', '/assets?q=10.111.40.8'))
    await open(page, '/assets', 'main .menu')
    assert.match(await template(page, 'main'), /名称/)
    await pick(page, '台账.csv', '信息资产台账\n叫法,类型,IP地址,业务系统,部署位置,责任人\n档案服务器,服务器,10.111.40.8,档案,机房,<b>霍志明</b>\n')
    await sees(page, 'dialog .mapping', '必填字段没有对应的列：名称')
    await sees(page, 'dialog .mapping', '<b>霍志明</b>')
    assert.ok(await page.isDisabled('dialog .main'))
    await map(page, '叫法', 'name')
    await sees(page, 'dialog', '将新增 1 条')
    assert.doesNotMatch(await stored(), /档案服务器/)
    await check(page, 'the mapping of assets')
    await answer(page)
    assert.match(await stored(), /档案服务器/)

    await pick(page, '另一份.csv', '名称,类型,IP地址,业务系统,部署位置,责任人\n前台打印机,打印机,10.111.40.8,办公,大厅,江晨\n')
    await sees(page, 'dialog .faults', '与已有记录冲突')
    assert.ok(await page.isDisabled('dialog .main'))
    await page.check('dialog [name=overwrite]')
    await sees(page, 'dialog li', '档案服务器 → 前台打印机')
    await shot(page, 'import')
    await answer(page)
    await press(page, '.toast', '撤销')
    await sees(page, '.toast', '恢复 1 条')
    assert.match(await stored(), /档案服务器/)
    await page.getByRole('button', { name: '撤销最近一次导入' }).click()
    await answer(page)
    assert.doesNotMatch(await stored(), /档案服务器/)
  })

  await step('a block list is a table, and what is signed follows the corrected mapping', async () => {
    const page = await person('security')
    await open(page, '/policies')
    await press(page, 'main', '新建策略')
    await page.selectOption('dialog [name=kind]', 'blocklist')
    await page.fill('dialog [name=name]', 'notice')
    assert.match(await template(page, 'dialog'), /IP|地址/)
    await pick(page, '封禁.csv', '封禁清单\nIP地址,对方,备注\n198.51.100.7,203.0.113.9,扫描\n', 'dialog')
    await press(page, 'dialog', '预览变更')
    await sees(page, 'dialog .trouble', '均含有地址')
    await press(page, 'dialog', '确认按上面的映射导入')
    await sees(page, 'dialog .changes', '198.51.100.7')
    await map(page, 'IP地址', '')
    await map(page, '对方', 'address')
    await sees(page, 'dialog .changes', '203.0.113.9')
    await check(page, 'the mapping of a block list')
    await answer(page)
    const signed = atob((await call(page, 'GET', '/policies/blocklist/notice')).body)
    assert.match(signed, /^203\.0\.113\.9/m)
    assert.doesNotMatch(signed, /^198\.51\.100\.7/m)
  })

  await step('tables of indicators and of vulnerabilities are previewed', async () => {
    const page = await person('analyst', 'sibling')
    await open(page, '/intel', 'main .menu')
    await pick(page, '通报.csv', '类型,指标\n域名,update.evil-sample.net\n')
    await sees(page, 'dialog .outcome', '新增 1')
    await sees(page, 'dialog .mapping', 'update.evil-sample.net')
    await check(page, 'the mapping of indicators')
    await press(page, 'dialog', '取消')
    await open(page, '/risk/weaknesses', 'main .menu')
    await pick(page, '漏洞.csv', 'IP地址,漏洞名称,风险等级\n10.111.40.9,弱口令,高危\n')
    await sees(page, 'dialog', '1 条结果')
    await check(page, 'the mapping of vulnerabilities')
    await page.click('dialog .main')
    await sees(page, 'dialog', '新增 1 个漏洞')
    await answer(page)
  })

  await step('a roster that names a stranger is not applied', async () => {
    const page = await person('duty', 'sibling')
    await open(page, '/duty', 'main .menu')
    await pick(page, '值班表.csv', '星期,值班员\n周一至周日,查无此人\n')
    await sees(page, 'dialog .faults', '通讯录中无')
    assert.ok(await page.isDisabled('dialog .main'))
    await check(page, 'the faults of a roster')
    await press(page, 'dialog', '取消')
  })
}
