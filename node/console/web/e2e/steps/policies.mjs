// Policies on their way down and back, and one rule on the desk.
import assert from 'node:assert/strict'
import { fileURLToPath } from 'node:url'

const capture = fileURLToPath(new URL('../../../../infra/sampledata/county.pcap.gz', import.meta.url))
const rule = (sid, uri, more = '') => `alert http any any -> $HOME_NET any (msg:"LOCAL ${uri}"; http.uri; content:"${uri}"; ${more}sid:${sid}; rev:1;)\n`
const first = '# 网页后门路径\n' + rule(1000101, '/behinder.jsp') + rule(1000102, '/godzilla.aspx') + rule(1000103, '/ant.php')
const second =
  '# 补上大小写变形\n' +
  rule(1000101, '/behinder.jsp', 'nocase; ') +
  rule(1000102, '/godzilla.aspx') +
  rule(1000104, '/chopper.asp') +
  rule(1000105, '/memshell')

const press = (within, name) => within.getByRole('button', { name, exact: true }).click()

async function draft(page, text) {
  await page.fill('dialog textarea', text)
  await press(page, '预览变更')
  await page.waitForSelector('dialog .changes')
}

async function inForce(page, version, sites) {
  await page.waitForSelector(`main h1:has-text("v${version}")`)
  await page.getByText(`已生效 ${sites} / 4`).waitFor()
}

async function edit(page, from, to) {
  await page.fill(
    'textarea',
    (await page.inputValue('textarea')).replace(from, () => to),
  )
}

/** Widens the Log4j rule, tries it, and then makes a slip of the pen. */
async function work(page) {
  await edit(page, '${jndi:', '${')
  await page.setInputFiles('input[type=file]', capture)
  await page.waitForSelector('.hits')
  await edit(page, 'nocase', 'nocsae')
  await page.waitForSelector('.mistake')
}

export const pages = [
  { name: 'policies', path: '/policies', role: 'security', ready: 'tr.row' },
  { name: 'policy', path: '/policies/ruleset/webshell', role: 'security', ready: '.changes' },
  { name: 'rules', path: '/policies/rules/sid/9000001', role: 'security', ready: 'textarea', prepare: work },
  { name: 'updates', path: '/policies/updates?source=et-open', role: 'security', ready: 'tr.row' },
]

export default async function ({ step, person, demo, open, shot, check, call }) {
  const atCounty = async (name) => (await demo.cli('county', 'policy', 'show', 'ruleset', name)).trim()

  await step('a block list that covers own assets names them, ends no other list, and is signed only when confirmed', async () => {
    const page = await person('security')
    await open(page, '/policies', 'tr.row')
    await press(page, '新建策略…')
    await page.selectOption('dialog [name=kind]', 'blocklist')
    await page.fill('dialog [name=name]', 'notice')
    await draft(page, '203.0.113.5，198.51.100.8-198.51.100.9\n10.106.0.0/16\n')
    await page.waitForSelector('.foresight:has-text("10.106.0.0/16")')
    assert.match(await page.innerText('.covers'), /不会因名单封禁自己的网络/)
    assert.match(await page.innerText('.covers'), /已登记资产[^]*10\.106\.0\.0\/16[^]*天河区政务服务网（10\.106\.8\.11/)
    assert.match(await page.innerText('.changes'), /198\.51\.100\.8\/31\s+新增，已由 demo 覆盖/)
    assert.doesNotMatch(await page.innerText('.foresight'), /198\.51\.100\.0\/24/)
    assert.ok(await page.isDisabled('dialog .buttons .main'))
    await check(page, 'covered assets')
    await shot(page, 'policy-covers')
    await page.check('.covers input')
    assert.ok(await page.isEnabled('dialog .buttons .main'))
    await press(page, '取消')
  })

  await step('a policy is issued, seen applied site by site, and replaced by its previous content', async () => {
    const page = await person('security')
    await open(page, '/policies', 'tr.row')
    await press(page, '新建策略…')
    await page.fill('dialog [name=name]', 'webshell')
    await draft(page, first)
    await press(page, '签发')
    await inForce(page, 1, 4)

    await demo.cut('county')
    try {
      await press(page, '签发新版本…')
      await draft(page, second)
      await check(page, 'the question before issuing')
      await press(page, '签发')
      await inForce(page, 2, 3)
      await page.locator('.lagging', { hasText: /天河区.*失联.*仍按 v1/s }).waitFor()
      await page.waitForSelector('.changed ins:has-text("nocase")')
      await check(page, 'a site is behind')
    } finally {
      await demo.mend('county')
    }
    await inForce(page, 2, 4)
    assert.equal(await atCounty('webshell'), second.trim())

    await press(page, '回到 v1…')
    await press(page, '回到 v1')
    await inForce(page, 3, 4)
    assert.equal(await atCounty('webshell'), first.trim())
  })

  await step('a withdrawn policy counts the sites at which it has ended', async () => {
    const page = await person('security')
    await open(page, '/policies', 'tr.row')
    await press(page, '新建策略…')
    await page.fill('dialog [name=name]', 'withdrawn')
    await draft(page, rule(1000191, '/withdrawn.jsp'))
    await press(page, '签发')
    await inForce(page, 1, 4)
    await press(page, '撤回…')
    await press(page, '撤回')
    await page.getByText('已撤回，已停用 4 / 4').waitFor()
    await open(page, '/policies', 'tr.row')
    await page.locator('tr.row', { hasText: /withdrawn.*已停用\s*4 \/ 4/s }).waitFor()
  })

  await step('a set does not shrink by half before somebody says so', async () => {
    const page = await person('security')
    await open(page, '/policies/ruleset/demo', '.changes')
    await press(page, '签发新版本…')
    await draft(page, rule(1000201, '/x'))
    const issue = page.getByRole('button', { name: '签发', exact: true })
    assert.ok(await issue.isDisabled())
    await page.getByLabel('少了至少一半').check()
    assert.ok(await issue.isEnabled())
  })

  await step(
    'a rule is found, tried on a capture, and mended at the place of its mistake',
    async () => {
      const page = await person('security')
      await call(page, 'POST', '/policies', { kind: 'suppress', name: 'scanner', body: btoa('site=440106 detector=signature rule=9000001 source=10.106.2.30') })
      await open(page, '/policies/rules?q=log4shell+jndi')
      await page.click('a:has-text("9000001")')
      await page.getByText('10.106.2.30 → *').waitFor()
      await work(page)
      assert.match(await page.innerText('.hits'), /新命中/)
      assert.match(await page.innerText('.mistake'), /第 5 行第 17 列/)
      await page.reload() // the draft is kept
      await press(page, '改成 nocase')
      assert.match(await page.inputValue('textarea'), /content:"\$\{"; nocase;/)
      await press(page, '放弃草稿')
    },
    { short: true },
  )

  await step('several files are taken, and what would be refused is not offered for signing', async () => {
    const page = await person('security')
    const file = (name, text) => ({ name, mimeType: 'text/plain', buffer: Buffer.from(text) })
    await open(page, '/policies', 'tr.row')
    await press(page, '新建策略…')
    await page.fill('dialog [name=name]', 'vendor')
    await page.setInputFiles('dialog input[type=file]', [file('a.rules', rule(1000301, '/a')), file('b.rules', rule(1000302, '/b', 'no_such_keyword; '))])
    await press(page, '预览变更')
    await page.getByText('无法签发').waitFor()
    assert.ok(await page.getByRole('button', { name: '签发', exact: true }).isDisabled())
    await press(page, '跳过有问题的规则，重新校验')
    await page.getByText('跳过 1 条').waitFor()
    await press(page, '签发')
    await inForce(page, 1, 4)
  })

  await step('a rule is disabled by an override, which leaves its set alone', async () => {
    const page = await person('security')
    await open(page, '/policies/rules/sid/1000301', 'textarea')
    await press(page, '停用…')
    await press(page, '停用')
    await page.getByRole('button', { name: '启用…' }).waitFor()
    assert.match(await atCounty('vendor'), /^alert .*sid:1000301/m)
    await open(page, '/policies/overrides', 'td:has-text("1000301")')
    await check(page, 'the overrides')
    await press(page, '撤销')
    await page.getByText('暂无规则调整').waitFor()
  })

  await step('a rule is written, and reaches the county', async () => {
    const page = await person('security')
    await open(page, '/policies/rules/sid/new', 'textarea')
    await edit(page, '/shell.jsp', '/tunnel.ashx')
    await press(page, '签发…')
    await press(page, '签发')
    await page.getByText('已生效 4 / 4').waitFor()
    assert.match(await atCounty('local'), /^alert .*tunnel\.ashx.*\)$/)
  })
}
