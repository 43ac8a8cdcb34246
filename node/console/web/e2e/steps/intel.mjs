import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { answer, press, sees, watched } from '../casework.mjs'
import { capture } from '../traffic.mjs'

const address = '198.19.250.88'
const feed = `value,name,confidence,tags
${address},Log4j 攻击源,80,攻击源
198.19.250.89,Shiro 反序列化攻击源,95,
198.19.250.90,Mirai 扫描源,85,
198.19.250.91,SSH 口令猜测,60,
198.19.250.92,Nmap 探测,35,
198.19.251.150:3333,僵尸网络的矿池,92,
pay.lockbit.example,LockBit 付款页,88,
http://oa-update.example/setup.exe,银狐远控下载点,90,
9f2b6c1d0e8a47b3a5d2f7c9e0b1c41e,冰蝎 cmd.jsp,83,
0.0.0.0/0,,100,
`

export const pages = [
  { name: 'intel', path: `/intel?key=ip:${address}`, role: 'analyst', ready: '.raised' },
  { name: 'intel-issued', path: '/intel?view=issued', role: 'analyst', ready: '.issued td' },
  { name: 'intel-sources', path: '/intel/sources', role: 'security', ready: '.library' },
]

export default async function ({ step, person, open, call, until, demo, check }) {
  /** Runs a command whose last argument is a file. */
  async function give(site, content, ...args) {
    const dir = await mkdtemp(join(tmpdir(), 'intel-'))
    await writeFile(join(dir, 'file'), content)
    await demo.cli(site, ...args, join(dir, 'file')).finally(() => rm(dir, { recursive: true }))
  }
  /** Lets a site see a datagram from the address, and from so many of those after it. */
  async function meet(site, daysAgo, sources = 1) {
    await give(site, capture('hello', sources, { first: 0x1fa58, at: Date.now() - daysAgo * 86_400_000 }), 'capture', 'replay', '--own-time', '--wait')
  }
  const knows = (site, value, state) =>
    until(
      `${value} is ${state} at the ${site}`,
      async () => JSON.parse(await demo.cli(site, 'intel', 'lookup', value, '--json'))[0].entries[0]?.state === state,
    )

  await step(
    'an indicator added by hand hits old events at once, and live traffic in seconds',
    async () => {
      await Promise.all([meet('county', 41), meet('sibling', 12)])
      const page = await person('analyst')
      const old = { expr: `source.ip:=${address}`, store: 'events', scope: 'subtree', count: true }
      await until('the old events are stored', async () => (await call(page, 'POST', '/query', old)).matched >= 2)
      await open(page, '/intel', '.choice')
      await press(page, 'main', '新增情报')
      await check(page, 'a new indicator')
      await answer(page, { value: address, name: '网页后门控制端', family: 'Kinsing', actor: '8220', stage: '命令与控制', platform: 'Linux', tags: '控制端' })
      await sees(page, '.verdict', /41 天前首次发现，出现在天河区.*白云区/)
      await meet('county', 0)
      await sees(page, '.trail', '命中 1 次')
      await sees(page, '.raised .clip', /^命中情报 网页后门控制端/)
      await give('province', `${address}/31\n`, 'policy', 'issue', '--site', '440106', 'blocklist', 'intel')
      await sees(page, '.side', '封禁名单 intel')
      await call(page, 'POST', '/orders', { action: 'block', target: address, sites: ['440111'], for_ns: 60e9, reason: '控制端回连' })
      await sees(page, '.address-blocks', '控制端回连')
      assert.doesNotMatch(await page.innerText('.side'), /triage-/)
      await press(page, '.side', '查询全部流量')
      await sees(page, 'tbody', address)
      await watched({ open, until }, page, 'intel')
    },
    { short: true },
  )

  await step('a file is tried and imported, and a false indicator is dismissed down the tree', async () => {
    const page = await person('analyst')
    await open(page, '/intel', '.choice')
    await page.setInputFiles('input[type=file]', { name: '演示通报.csv', mimeType: 'text/csv', buffer: Buffer.from(feed) })
    await sees(page, 'dialog ul li', '网段太宽')
    await check(page, 'an import')
    await answer(page)
    await knows('sibling', '198.19.250.91', 'active')
    await meet('sibling', 0, 5)
    await press(page, 'tbody', '198.19.250.91')
    await press(page, '.side', '标为误报')
    await answer(page, { description: '测评机构的授权扫描' })
    await knows('sibling', '198.19.250.91', 'dismissed')
    await press(page, '.side', '撤回本站录入')
    await knows('sibling', '198.19.250.91', 'active')
  })

  await step('a feed that fails says so, and a client in Python reads the library by TAXII', async () => {
    const page = await person('security')
    await open(page, '/intel/sources', '.library')
    await press(page, 'main', '接入来源')
    const feed = createServer((socket) => socket.destroy()).unref()
    await once(feed.listen(0, '127.0.0.1'), 'listening')
    await answer(page, { name: 'down', url: `http://127.0.0.1:${feed.address().port}/collections/1/` })
    await sees(page, 'tbody .bad', '无法访问')
    await call(page, 'DELETE', '/intel/sources/down')
    const { token } = await call(page, 'POST', '/me/tokens', { name: 'taxii', rights: ['policies'], days: 1 })
    const client = fileURLToPath(new URL('../../../../feature/threatintel/testdata/taxii_client.py', import.meta.url))
    const { stdout } = await promisify(execFile)('python3', [client, `${demo.origin()}/taxii2/`, token])
    assert.ok(stdout.includes(`440000/hand [ipv4-addr:value = '${address}']`), stdout)
  })
}
