import assert from 'node:assert/strict'
import { answer, does, press, sees } from '../casework.mjs'
import { called, citizen, withDatabase } from '../data.mjs'

const citizens = Array.from({ length: 120 }, (_, n) => citizen(n))
const tables = `
  CREATE TABLE insured (aac003 text, aac002 text, lxdh text, csrq date DEFAULT '1970-01-01', bz9 text, unit_no serial);
  INSERT INTO insured VALUES ${citizens.map((c) => `('${c.name}', '${c.idCard}', '${c.mobile}')`)};
  CREATE TABLE payments AS SELECT aac002 AS c1, 3200 AS pension FROM insured, generate_series(1, 900);
  CREATE TABLE complaints AS SELECT '来电人反映噪音，手机' || lxdh AS body FROM insured;
  CREATE TABLE lottery AS SELECT (1e10 + random() * 9e10)::bigint AS phone FROM generate_series(1, 300);
  CREATE TABLE appeals (id int); ALTER TABLE appeals ENABLE ROW LEVEL SECURITY;
  CREATE USER reader IN ROLE pg_read_all_data; ANALYZE`
const api = '10.106.9.40'

async function openInsured(page) {
  await press(page, '.list', 'public.insured')
  await sees(page, '.field', 'aac002')
}

export const pages = [
  { name: 'data', path: '/watch/data', role: 'analyst', site: 'county', ready: '.tiles' },
  { name: 'data-assets', path: '/watch/data?view=assets', role: 'analyst', site: 'county', ready: '.row', prepare: openInsured },
]

export default async function (stage) {
  const { step, person, open, call, until, demo, check, shot } = stage

  await step('a database is searched once that is authorised, and a correction outlasts the next search', () =>
    withDatabase(stage, tables, async (address) => {
      const page = await person('analyst', 'county')
      await open(page, '/watch/data?view=sources', '.view')
      await does(page, '.view', '添加数据源', { id: '社保库', address, database: 'postgres', user: 'reader' })
      await sees(page, '.list', '当前没有授权')
      await demo.cli('county', 'asset', 'authorise', '127.0.0.1', '--reference', '天政数函 31 号', '--by', '何俊杰', '--purpose', 'data')
      await page.locator('tr', { hasText: '社保库' }).getByText('立即检索').click()
      await sees(page, '.list', '已检索 4 项')
      await shot(page, 'data-sources')
      await check(page, 'data-sources')
      await press(page, '.list', '社保库')
      await sees(page, '.row:has-text("lottery")', '未定级')
      await sees(page, '.row:has-text("insured")', '3 级')
      await openInsured(page)
      await page.getByLabel('更正 bz9').click()
      await answer(page, { class: 'health', reason: '厂商用它存门诊诊断' })
      await sees(page, '.row:has-text("insured")', '4 级')
      await demo.cli('county', 'data', 'correct', '社保库/public.insured', 'csrq', '--class', 'none', '--reason', '只有默认值')
      await demo.cli('county', 'data', 'search', '社保库')
      assert.match(await demo.cli('county', 'data', 'show', '社保库/public.insured'), /csrq .* a person.*\nbz9 +health +4 .* a person/)
      await press(page, '.bar', '分类分级规则')
      await sees(page, '.list', '生物识别')
      await check(page, 'data-classes')
    }),
  )

  await step("a leak in a county raises the province's threats by one, with type, level and asset", async () => {
    await demo.cli('county', 'data', 'set', '社保接口', 'api', api)
    const page = await person('analyst')
    await until('the province knows the source', async () => (await call(page, 'GET', '/data/posture')).sources.some((s) => s.name === '社保接口'))
    await open(page, '/watch/data', '.tiles')
    const threats = async () => Number(await page.textContent('.threats b'))
    const before = await threats()
    await called(stage, 'county', api, [
      { from: '10.106.20.8', line: 'GET /api/orders', answer: citizens.map((c) => ({ orderNo: c.mobile })) },
      { from: '10.106.20.8', line: 'GET /api/insured/export', token: 'clerk', answer: citizens },
    ])
    await sees(page, 'tr:has-text("/api/insured/export"):has-text("高危")', '响应中泄露个人信息')
    assert.equal(await threats(), before + 1)
    await press(page, '.list', '响应中泄露个人信息')
    await sees(page, '.reason', '身份证号 120 个')
  })

  await step('four flaws of an API are seen in its traffic, and become weaknesses of its server', async () => {
    await called(stage, 'county', api, [
      ...citizens.slice(0, 12).map((answer, n) => ({ from: '198.51.100.23', line: `GET /api/insured/${7100 + n}`, answer })),
      { from: '10.106.20.15', line: 'POST /api/login', body: { user: 'admin', password: 'Admin@123' }, answer: { code: 0, token: 'abc' } },
    ])
    const page = await person('analyst', 'county')
    await open(page, '/watch/data', '.tiles')
    for (const flaw of ['参数可遍历', '未鉴权', '弱口令', '口令明文传输']) for (const where of ['.list', '.rank']) await sees(page, where, flaw)
    await until('the server has them', async () => (await call(page, 'GET', `/weaknesses?host=${api}`)).total >= 4)
  })
}
