// The dialog for false alarms, and the list of noisy rules that leads to it.
import assert from 'node:assert/strict'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { answer, press, sees } from '../casework.mjs'
import { capture, raise, replay } from '../traffic.mjs'
import { wordingFaults } from '../wording.mjs'

const sid = 9900401

export default async function (stage) {
  const { step, person, demo, open, check, call, until } = stage
  const groups = async (page) => (await call(page, 'GET', `/triage/groups?q=${sid}`)).groups
  const countFalse = async (page) => (await groups(page)).filter((g) => g.state === 'false').length
  const overrides = () => demo.cli('county', 'override', 'list')
  const undo = (page) => page.locator('.toast').getByRole('button', { name: '撤销' }).click()

  await step('a false alarm settles and suppresses its source, after showing what that hides', async () => {
    const options = 'msg:"a doubtful probe"; metadata:title_zh 可疑的探测报文, confidence Low; priority:1;'
    await raise(stage, 'county', { sid, options, sources: 6, target: '10.106.8.13' })
    await replay(demo, 'county', capture(`trial-${sid}`, 1, { target: '10.106.8.12' }), '--speed', '0')
    const page = await person('duty', 'county')
    await until('all groups are listed', async () => (await groups(page)).length === 7)
    const { id } = (await groups(page)).find((g) => g.target === '10.106.8.12')
    await open(page, `/alerts/${id}`, '.panel')
    await press(page, '.panel .actions', '标为误报')
    await sees(page, 'dialog .option', /该规则的全部告警\s*7 条告警，7 组，其中 7 组待处置/)
    await sees(page, 'dialog .rule-change', '请联系安全管理员')
    await page.check('dialog [name=match][value=source]')
    await page.check('dialog [name=suppress]')
    await sees(page, 'dialog .effects', /把 2 组标为误报.*近 7 天会少 2 条告警/s)
    assert.deepEqual(await wordingFaults(page), [])
    await check(page, 'the dialog for false alarms')
    await stage.shot(page, 'false-alarm')
    await answer(page, { reason: '本单位的巡检程序' })
    await sees(page, '.order.in_force', '同类抑制')
    assert.equal(await countFalse(page), 2)
    await undo(page)
    await until('both groups are open again', async () => (await countFalse(page)) === 0)
  })

  await step("a noisy rule's remedy is applied and undone; a lock from above is explained", async () => {
    const page = await person('security', 'county')
    const row = page.locator('.noisy-rules tr', { hasText: '可疑的探测报文' })
    await open(page, '/alerts', '.heading')
    await page.getByRole('button', { name: '高噪声规则' }).click()
    await row.waitFor()
    assert.deepEqual(await wordingFaults(page), [])
    await check(page, 'noisy rules')
    await stage.shot(page, 'noisy-rules')
    await row.getByRole('button', { name: '降低等级' }).click()
    await sees(page, 'dialog .effects', '7 条告警（7 组）降级')
    await answer(page, { reason: '正常流量也会命中' })
    await row.getByText('已降为低危').waitFor()
    assert.match(await overrides(), new RegExp(`level ${sid} low`))
    await undo(page)
    await row.getByRole('button', { name: '降低等级' }).waitFor()
    assert.doesNotMatch(await overrides(), new RegExp(sid))

    const dir = await mkdtemp(join(tmpdir(), 'overrides-'))
    try {
      await writeFile(join(dir, 'list'), 'enable 9900400-9900499\n')
      await demo.cli('province', 'policy', 'issue', 'overrides', 'baseline', join(dir, 'list'), '--mandatory')
    } finally {
      await rm(dir, { recursive: true })
    }
    await until('the lock has arrived', async () => (await overrides()).includes('9900400-9900499'))
    await row.getByRole('button', { name: '降低等级' }).click()
    await sees(page, 'dialog .rule-change', '已用强制策略“baseline”锁定该规则')
    assert.equal(await page.locator('dialog option:disabled').innerText(), '停用规则')
    await page.keyboard.press('Escape')
    // Other areas expect a site without overrides.
    await demo.cli('province', 'policy', 'withdraw', 'overrides', 'baseline', '--yes')
  })

  await step('the command refuses to hide an attack unless it is forced', async () => {
    const page = await person('duty', 'county')
    const [first, second] = await groups(page)
    await demo.cli('county', 'triage', 'act', 'close', first.id)
    const settle = (...flags) => demo.cli('county', 'triage', 'false', second.id, '--match', 'rule', '--reason', 'harmless', ...flags)
    await assert.rejects(settle(), /--force/)
    assert.equal(await countFalse(page), 0)
    await settle('--force', '--lower', 'low')
    assert.equal(await countFalse(page), 6)
    assert.match(await demo.cli('county', 'triage', 'noisy', '--limit', '200', '--lang', 'zh'), /85% \(6\/7\)\s+保留规则/)
  })
}
