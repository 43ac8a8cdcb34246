// Compromised hosts as the province sees them. takeover.mjs tests a single site with live traffic.
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { answer, press } from '../casework.mjs'
import { wordingFaults } from '../wording.mjs'

const openFirstRow = async (page) => {
  await page.locator('main tbody a').first().click()
  await page.waitForSelector('.story-steps')
}

/** A log in which a password is guessed. */
function guessedLogin() {
  const line = (i, outcome) => `2026-03-02T10:00:${10 + i}+08:00 web1 sshd[7]: ${outcome} password for root from 203.0.113.9 port ${4000 + i} ssh2\n`
  return Buffer.from(Array.from({ length: 31 }, (_, i) => line(i, i < 30 ? 'Failed' : 'Accepted')).join(''))
}

/** Unpacks program.zip and runs it on a website with a web shell. Returns the path of the evidence file. */
function collectEvidence(stick) {
  execFileSync('python3', ['-m', 'zipfile', '-e', 'program.zip', '.'], { cwd: stick })
  execFileSync('chmod', ['+x', 'fengsui-check'], { cwd: stick })
  const website = join(stick, 'website', '<b>')
  mkdirSync(website, { recursive: true })
  writeFileSync(join(website, 'upload.php'), '<?php @eval($_POST["c"]); ?>')
  // In namespaces of its own, it sees none of this machine's processes, connections and logs.
  const script = 'mount -t tmpfs tmpfs /var/log && exec ./fengsui-check --web-root website'
  const run = spawnSync('unshare', ['-rmnpf', '--mount-proc', 'sh', '-c', script], { cwd: stick, encoding: 'utf8' })
  const name = readdirSync(stick).find((name) => name.endsWith('.evidence.enc'))
  assert.ok(name, run.stderr)
  return join(stick, name)
}

export const pages = [
  { name: 'compromised', path: '/compromised', role: 'duty', ready: '.host-rows' },
  { name: 'compromised-host', path: '/compromised', role: 'duty', ready: '.host-rows', prepare: openFirstRow },
  { name: 'attackers', path: '/compromised/attackers', role: 'duty', ready: '.recent' },
]

export default async function ({ step, person, open, check, call, until, settled }) {
  const sees = (page, within, text) => page.locator(within, { hasText: text }).first().waitFor()

  const findHost = (page) =>
    until(
      "the demo's intrusion has reached the province",
      async () => (await call(page, 'GET', '/compromised/hosts?scope=440106&certainty=compromised')).hosts[0],
    )

  await step(
    "a county's host, its story and its attacker are shown in Chinese, also on a phone",
    async () => {
      const page = await person('duty')
      const host = await findHost(page)
      const readPage = async () => {
        await settled(page)
        assert.deepEqual(await wordingFaults(page), [], page.url())
      }
      await open(page, '/compromised', '.ranking a')
      await readPage()
      await page.locator('.host-rows tr', { hasText: '天河区' }).locator(`.host a[href$="${host.id}"]`).click()
      await sees(page, 'main header', host.threat_zh)
      await readPage()
      const desk = page.viewportSize()
      await page.setViewportSize({ width: 390, height: 844 })
      await check(page, 'a host on a phone')
      await page.setViewportSize(desk)
      await page.locator('.story-steps a[href^="/compromised/attackers/"]').first().click()
      await page.locator(`.side .victim a[href$="${host.id}"]`).waitFor()
      await readPage()
      for (const list of ['attackers', 'accounts']) {
        await open(page, `/compromised/${list}`, '.sentence')
        await readPage()
      }
    },
    { short: true },
  )

  await step('the old list leads to the new one, whose filter is in the address', async () => {
    const page = await person('duty')
    await findHost(page)
    await open(page, '/compromised?certainty=compromised', '.host-rows')
    await page.getByRole('searchbox').fill('no such host')
    await page.keyboard.press('Enter')
    await page.waitForURL(/q=no/)
    await sees(page, '.empty', '没有符合条件')
  })

  await step('the province isolates a host of the county, and undoes that', async () => {
    const page = await person('duty')
    const host = await findHost(page)
    await open(page, `/compromised/${host.id}`)
    await page.getByRole('button', { name: '隔离…', exact: true }).click()
    await page.getByRole('button', { name: `隔离 ${host.address}` }).click()
    await sees(page, '.isolation', '下令')
    await page.keyboard.press('z')
    await sees(page, '.host-actions .main', '隔离…')
  })

  await step('the province blocks an address at all sites, sees the state of each, and lifts the block', async () => {
    const page = await person('duty')
    await open(page, '/incidents/linkage', '.standing-orders')
    await press(page, 'main header', '下达指令')
    await page.fill('dialog [name=target]', '203.0.113.77')
    await page.fill('dialog [name=reason]', '上级通报')
    await check(page, 'the dialog for an order')
    await answer(page)
    await sees(page, '.side', '203.0.113.77')
    await sees(page, '.side .order-state', /应生效 \d+ 个站点 =/)
    // The line above the equation may have numbers too.
    const [equation] = (await page.innerText('.side .order-state')).match(/应生效.*/)
    const [wanted, ...parts] = equation.match(/\d+/g).map(Number)
    assert.equal(
      parts.reduce((sum, n) => sum + n),
      wanted,
    )
    assert.equal(await page.locator('.side .effect').count(), wanted)
    await check(page, 'an order at many sites')
    await press(page, '.side', '解除…')
    await answer(page)
    await sees(page, '.side .order-state', '已解除')
  })

  await step("a log check is kept from a host's page, shown there and on an incident, and deleted", async () => {
    const page = await person('duty')
    const host = await findHost(page)
    const { number } = await call(page, 'POST', '/cases', { kind: 'incident', title: '服务器口令被猜中' })
    await open(page, `/compromised/${host.id}`)
    await press(page, '.kept-checks', '上传日志排查')
    await page.waitForSelector('.empty')
    await page.setInputFiles('main input[type=file]', { name: 'auth.log', mimeType: 'text/plain', buffer: guessedLogin() })
    await page.getByRole('button', { name: '保存结果' }).click({ timeout: 60_000 })
    await answer(page, { incident: number })
    await sees(page, '.check-source', number)
    await settled(page)
    assert.deepEqual(await wordingFaults(page), [])
    await check(page, 'a kept check')

    await page.click(`.attachments a[href$="${host.id}"]`)
    await sees(page, '.kept-checks', 'auth.log')
    await open(page, `/incidents/${number}`, '.kept-checks')
    await page.click('.kept-checks a[href*="id="]')
    await sees(page, '.timeline', '203.0.113.9')
    await press(page, '.check-source', '已保存的排查')
    await check(page, 'the kept checks')
    await press(page, '.checks', 'auth.log')
    await press(page, 'main header', '删除')
    await answer(page)
    await page.waitForSelector('.empty')
    await open(page, `/incidents/${number}`, '.files')
    await sees(page, '.files', '日志排查报告')
  })

  await step("the program from a host's page writes evidence, which reaches that page and an incident", async () => {
    const page = await person('duty')
    const host = await findHost(page)
    const { number } = await call(page, 'POST', '/cases', { kind: 'incident', title: '网站目录中有后门' })
    await open(page, `/compromised/${host.id}`)
    await press(page, '.kept-checks', '下载排查工具')
    await page.waitForSelector('dialog select')
    await check(page, 'the offer of the program')
    const downloading = page.waitForEvent('download')
    await answer(page, { target: `linux-${process.arch === 'arm64' ? 'arm64' : 'amd64'}` })
    const stick = mkdtempSync(join(tmpdir(), 'stick-'))
    try {
      await (await downloading).saveAs(join(stick, 'program.zip'))
      await press(page, '.kept-checks', '上传日志排查')
      await page.waitForSelector('.empty')
      await page.setInputFiles('main input[type=file]', collectEvidence(stick))
      await page.getByRole('button', { name: '保存结果' }).click({ timeout: 120_000 })
    } finally {
      rmSync(stick, { recursive: true })
    }
    await answer(page, { incident: number })
    await sees(page, '.check-source', number)
    await sees(page, '.timeline', 'upload.php')
    await sees(page, '.machine-state', '内容与摘要一致')
    await page.locator('.machine-state summary', { hasText: '可疑脚本' }).click()
    await sees(page, '.machine-state td', '<b>')
    await check(page, 'a checked machine')

    await page.click(`.attachments a[href$="${host.id}"]`)
    await page.waitForSelector('.story-steps')
    await sees(page, '.kept-checks', '.evidence.enc')
    await open(page, `/incidents/${number}`, '.kept-checks')
    await sees(page, '.kept-checks', '.evidence.enc')
    await sees(page, '.files', '日志排查报告')
  })

  await step("a unit's user sees the unit's host, but no button and no link to the centre's pages", async () => {
    const host = await findHost(await person('duty'))
    const page = await person('unit', 'county')
    await open(page, '/tickets')
    await page.locator('.rail').getByRole('link', { name: '失陷' }).click()
    await page.waitForSelector('.host-rows')
    assert.deepEqual(await wordingFaults(page), [])
    await page.click(`.host-rows .host a[href="/me/compromised/${host.id}"]`)
    await sees(page, 'main header', host.threat_zh)
    assert.equal(await page.locator('main :is(.button, a:not([href^="/me/"], [href^="/tickets/"], [href^="/incidents/"]))').count(), 0)
    assert.deepEqual(await wordingFaults(page), [])
    await check(page, "a unit's host")
  })
}
