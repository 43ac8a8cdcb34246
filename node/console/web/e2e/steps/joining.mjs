import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'

const table = `行政区划代码,名称,接入地址,网段,联系人
445200,揭阳市,127.0.0.152,10.152.0.0/16,
445202,榕城区,,10.152.2.0/24,
445203,<b>揭东区,,,
445222,揭西县,,10.152.300.0/24,
`

export default async function ({ step, person, open, check, shot, examine }) {
  await step('a table of sites is imported past a faulty row, and an invitation is withdrawn', async () => {
    const page = await person('system', 'province')
    const button = (name) => page.getByRole('button', { name, exact: true })
    await open(page, '/sites/joining')
    await page.setInputFiles('main input[type=file]', { name: '站点表.csv', mimeType: 'text/csv', buffer: Buffer.from(table) })
    await page.locator('.remarks p', { hasText: '第 5 行' }).getByText('"网段" 列').waitFor()
    await page.getByText('请安全管理员也导入一次该表').waitFor()
    await shot(page, 'joining-preview')
    await check(page, 'the preview of a table of sites')
    await button('导入并邀请').click()

    await button('下载全部命令').waitFor()
    await shot(page, 'joining-commands')
    await check(page, 'the commands of a table of sites')
    const [download] = await Promise.all([page.waitForEvent('download'), button('下载全部命令').click()])
    const commands = readFileSync(await download.path(), 'utf8').match(/fengsui setup --invite - <<END\sfs1\.[\w+-]+\sEND/g)
    assert.equal(new Set(commands).size, 3)
    await button('关闭').click()

    const row = page.locator('tr', { hasText: '<b>揭东区' })
    await row.getByText('等待 445200 加入').waitFor()
    await row.getByRole('button').click()
    await button('撤回邀请').click()
    await row.getByText('邀请已撤回').waitFor()
    await examine(page, { name: 'joining', path: '/sites/joining' })
  })

  await step('a single invitation teaches setup, and its site is missed by name', async () => {
    const page = await person('system', 'city')
    await open(page, '/sites?invite=1', 'dialog[open]')
    await page.getByLabel('站点代码').fill('440118')
    await page.getByLabel('站点名称').fill('增城区')
    await page.getByRole('button', { name: '生成邀请' }).click()
    await page.getByText('fengsui setup --invite 440118.token').waitFor()
    await page.keyboard.press('Escape')
    await page.getByRole('link', { name: '1 个受邀站点尚未接入' }).waitFor()
    await shot(page, 'joining-missing')
    await page.getByRole('link', { name: '1 个受邀站点尚未接入' }).click()
    await page.locator('tr', { hasText: '增城区' }).waitFor()
  })
}
