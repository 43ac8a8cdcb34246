import assert from 'node:assert/strict'
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { capture, raise } from '../traffic.mjs'

const sources = 100_000

/** Scrolls on from the middle by so many pixels a frame, and returns the frames a second. */
async function scroll(list, pixels) {
  const frames = 240
  list.scrollTop = list.scrollHeight / 2
  const began = await new Promise(requestAnimationFrame)
  for (let i = 0; i < frames; i++) {
    list.scrollTop += pixels
    await new Promise(requestAnimationFrame)
  }
  return Math.round((1000 * frames) / (performance.now() - began))
}

const sees = (page, where, text) => page.locator(where, { hasText: text }).first().waitFor()
const press = (page, within, name) => page.locator(within).getByRole('button', { name }).first().click()

/** Gives the province a device that keeps a file for each blocked address. Returns the folder of those files. */
async function addScriptDevice(demo) {
  const folder = await mkdtemp(join(tmpdir(), 'device-'))
  const script = join(import.meta.dirname, '../../../../feature/response/testdata/script.sh')
  await demo.cli('province', 'response', 'set', 'script', '--profile', 'script', '--at', script, '--login', folder)
  return folder
}

/** Has one datagram from each of 210 sources trip three rules of a vendor. */
async function raiseThree({ demo, until }) {
  const dir = await mkdtemp(join(tmpdir(), 'traffic-'))
  const rules = ['ET HUNTING Possible triplet', 'ET EXPLOIT Triplet lookup (CVE-2021-44228)', 'ET EXPLOIT Possible triplet bypass'].map(
    (msg, i) =>
      `alert udp any any -> any 9 (msg:"${msg}"; content:"triplet"; classtype:attempted-admin; priority:4; target:dest_ip; ` +
      `reference:url,example.org/triplet; reference:url,javascript:alert(1); sid:${9900010 + i};)\n`,
  )
  try {
    await writeFile(join(dir, 'rules'), rules.join(''))
    // Other areas raise alerts from 198.18.0.0/24, which would form attacks with these.
    await writeFile(join(dir, 'pcap'), capture('triplet', 210, { first: 257 }))
    await demo.cli('province', 'policy', 'issue', 'ruleset', 'triplet', join(dir, 'rules'))
    await until('the rules are in force', async () => {
      const { detection } = JSON.parse(await demo.cli('province', 'node', 'status', '--json'))
      return detection.documents.some((d) => d.name === 'triplet' && d.state === 'applied')
    })
    await demo.cli('province', 'capture', 'replay', join(dir, 'pcap'), '--speed', '0', '--wait')
  } finally {
    await rm(dir, { recursive: true })
  }
}

async function workThroughAList(stage) {
  const { step, person, open, call, until, check } = stage
  const total = async (page, query) => (await call(page, 'GET', `/triage/groups?q=triplet&limit=1&${query}`)).total

  await step('list: the rules of one request are one row, which is sorted, explained and taken as one', async () => {
    await raiseThree(stage)
    const page = await person('duty')
    await open(page, '/alerts?q=triplet', '.groups[aria-rowcount="211"]')
    await until('all have arrived', async () => (await total(page, '')) === 630)
    await sees(page, '.attacks .sum', '攻击链 0')
    assert.equal(await page.getByRole('columnheader', { name: '站点' }).count(), 0)
    await press(page, '.head', '攻击源')
    await press(page, '.head', '攻击源')
    await sees(page, '.group:first-child', '198.18.1.210')
    await page.reload()
    await sees(page, '.group:first-child', /Triplet lookup.*ET EXPLOIT.*另 2 条规则.*198\.18\.1\.210/s)
    await press(page, '.group', '另 2 条规则')
    await sees(page, '.group.inner', 'Possible triplet bypass')
    await check(page, 'an unfolded row')

    await page.locator('.group .what').first().click()
    await sees(page, '.by-class', '漏洞利用')
    const links = await page.locator('.by-class a').evaluateAll((all) => all.map((a) => `${a.href} ${a.rel}`))
    assert.deepEqual(links, ['https://www.cve.org/CVERecord?id=CVE-2021-44228 noopener noreferrer', 'http://example.org/triplet noopener noreferrer'])
    await page.keyboard.press('a')
    await sees(page, '.toast', '已认领 3 组')
    await page.keyboard.press('z')
    await until('none is taken', async () => !(await total(page, 'state=taken')))
  })

  await step('list: a bucket opens into its groups, which are exported with rule, ports and id', async () => {
    const page = await person('duty')
    await open(page, '/alerts?q=triplet', '.group')
    await press(page, '.heading', '分组')
    await press(page, '.items', '按规则')
    await sees(page, '.bucket', /Triplet lookup.*210/s)
    await check(page, 'buckets')
    await press(page, '.buckets', 'Triplet lookup')
    await sees(page, '.total', /^210 组/)
    const [file] = await Promise.all([page.waitForEvent('download'), press(page, '.heading', '导出')])
    assert.match(await readFile(await file.path(), 'utf8'), /"9900011","40000","9","440000-\d{8}-\w{20}"/)
    await press(page, '.open-bucket', '按规则')
    await page.waitForSelector('.bucket')
  })

  await step('list: all that match are closed after a question that counts them, and undone', async () => {
    const page = await person('duty')
    await open(page, '/alerts?q=triplet', '.group')
    await press(page, '.heading', '批量处置')
    assert.doesNotMatch(await page.textContent('.items'), /封禁|隔离/)
    await press(page, '.items', '办结')
    await sees(page, 'dialog', /630 组.*5,000/s)
    assert.equal(await total(page, 'state=done'), 0)
    await press(page, 'dialog', '办结')
    await sees(page, '.toast', '已办结 630 组')
    await page.hover('.toast')
    assert.equal(await total(page, 'state=done'), 630)
    await press(page, '.toast', '撤销')
    await until('all are open', async () => (await total(page, 'state=open')) === 630)
  })

  await step('list: a block of several is stopped until the site blocks, names them first, and is audited by address', async () => {
    const page = await person('duty')
    await open(page, '/alerts?q=triplet&sort=attacker', '.group')
    await page.keyboard.type('jxjx')
    await press(page, '.bulk', '封禁 2 个地址')
    await sees(page, 'dialog', /未执行.*198\.18\.1\.1.*系统管理员/s)
    await press(page, 'dialog', '知道了')

    const device = await addScriptDevice(stage.demo)
    await stage.demo.cli('province', 'enforce', 'method', 'device', 'script')
    await press(page, '.bulk', '封禁 2 个地址')
    await sees(page, 'dialog', /198\.18\.1\.1.*198\.18\.1\.2/s)
    await press(page, 'dialog', '封禁')
    await sees(page, '.toast', /已下令封禁 198\.18\.1\./)
    // The device also gets the block lists that other areas have issued.
    const countBlocks = async () => (await readdir(device)).filter((address) => address.startsWith('198.18.1.')).length
    await until('the device blocks both', async () => (await countBlocks()) === 2)
    await page.keyboard.press('z')
    await until('the device blocks neither', async () => (await countBlocks()) === 0)
    await stage.demo.cli('province', 'enforce', 'method', 'none', '--yes')
    await rm(device, { recursive: true })
    await until('it is audited', async () =>
      /triage: block\W+198\.18\.1\.[12] 198\.18\.1\.[12]/.test(await stage.demo.cli('province', 'audit', 'list', '--json')),
    )
  })

  await step('list: at 390 px nothing scrolls sideways, the panel fills the screen, and an alert is taken', async () => {
    const page = await person('duty')
    await page.setViewportSize({ width: 390, height: 844 })
    await open(page, '/alerts?q=triplet&state=open', '.group.narrow')
    const tooWide = (where) => page.locator(where).evaluate((e) => e.scrollWidth - e.clientWidth)
    assert.deepEqual([await tooWide('.alerts'), await tooWide('.groups')], [0, 0])
    await page.locator('.group .what').first().click()
    await sees(page, '.panel', '一并生效')
    assert.deepEqual(await page.locator('.panel').boundingBox(), { x: 0, y: 0, width: 390, height: 844 })
    await press(page, '.panel', '认领')
    await sees(page, '.toast', '已认领 3 组')
    await page.context().close()
  })
}

// This floods the tree that all areas share, so its name sorts behind theirs.
export default async function (stage) {
  await workThroughAList(stage)
  await stage.step('100,000 alerts of as many groups are scrolled', async () => {
    await raise(stage, 'province', { sid: 9900002, options: 'msg:"a flood"; priority:4;', sources })
    const page = await stage.person('duty')
    await stage.open(page, '/alerts?q=9900002', `.groups[aria-rowcount="${sources + 1}"]`)
    const list = page.locator('.groups')
    for (let rows = 0; rows < sources;) {
      const loaded = () => list.evaluate((e) => ((e.scrollTop = e.scrollHeight), Number(e.querySelector('.group:last-child').ariaRowIndex) - 1))
      rows = await stage.until(`more than ${rows} rows are there`, () => loaded().then((n) => n > rows && n))
    }
    console.log(`    frames a second: ${await list.evaluate(scroll, 36)} at one row a frame, ${await list.evaluate(scroll, 180)} at five`)
    assert.ok((await page.locator('.group').count()) < 50)
  })
}
