import assert from 'node:assert/strict'
import { sees } from '../casework.mjs'

function district(adcode, name, west) {
  const ring = [
    [west, 23],
    [west + 0.2, 23],
    [west + 0.2, 23.3],
    [west, 23.3],
  ]
  return { type: 'Feature', properties: { adcode, name }, geometry: { type: 'Polygon', coordinates: [ring] } }
}
const fileOf = (...features) => ({
  name: 'map.geojson',
  mimeType: 'application/geo+json',
  buffer: Buffer.from(JSON.stringify({ type: 'FeatureCollection', features })),
})

export default async function ({ step, person, open, check, call }) {
  await step('the map accounts for all compromised hosts, whatever the shape of the tree', async () => {
    const page = await person('duty')
    const root = await call(page, 'GET', '/topology')
    const summary = await call(page, 'GET', '/compromised/summary')
    const sites = [
      ['440106', '天河区', 19],
      ['440304', '福田区', 2],
      ['440305', '南山区', 3],
      ['449001', '省直管县', 7],
    ]
    const children = sites.map(([site, name]) => ({ ...root.children[0], site, name, children: [] }))
    const regions = [...sites, [root.site, '', 1]].map(([site, , compromised]) => ({ site, counts: { ...summary.counts, compromised } }))
    await page.route('**/api/v1/topology', (route) => route.fulfill({ json: { ...root, children } }))
    await page.route('**/api/v1/compromised/summary*', (route) => route.fulfill({ json: { ...summary, regions } }))
    for (const path of ['/situation', '/situation/wall']) {
      await open(page, path, '.place b')
      const marks = (await page.locator('.land .place, .land .unmapped').allInnerTexts()).map((text) => text.replace(/\s+/g, ' ').trim())
      assert.deepEqual(marks, ['19 广州 · 天河区', '5 深圳 · 2 个站点', '7 省直管县', '1 广东省本级'])
      await sees(page, '.coverage', '县区在线')
      await check(page, `counties below the province at ${path}`)
    }
    await page.context().close()
  })

  await step("a city loads its own map, is told of another city's, and removes it", async () => {
    const page = await person('system', 'city')
    async function upload(file) {
      await page.setInputFiles('.site-map input[type=file]', file)
      await page.getByLabel('审图号').fill('粤S(2026)001号')
      await page.locator('dialog').getByRole('button', { name: '导入地图' }).click()
    }
    await open(page, '/sites', '.site-map')
    await upload(fileOf(district(440304, '福田区', 114)))
    await sees(page, 'dialog', '这不是本地区的地图')
    await page.keyboard.press('Escape')

    await upload(fileOf(district(440106, '天河区', 113.3), district(440111, '白云区', 113.1)))
    await sees(page, '.site-map .review', '审图号：粤S(2026)001号')
    await sees(page, '.site-map .place', '天河区')
    await check(page, 'a loaded map')

    await page.getByRole('button', { name: '删除地图…' }).click()
    await page.locator('dialog').getByRole('button', { name: '删除地图' }).click()
    await sees(page, '.site-map', '尚未导入地图')
  })
}
