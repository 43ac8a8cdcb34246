import assert from 'node:assert/strict'

export const pages = [{ name: 'threats', path: '/situation?view=manage', role: 'analyst', ready: '.newest' }]

export default async function ({ step, person, open, call, until, demo }) {
  await step('every alert is in one bucket of each list, and a series leads to the alerts that it counts', async () => {
    const page = await person('analyst')
    const { facets, total } = await call(page, 'GET', '/triage/groups?limit=1')
    const sums = ['threat', 'cause', 'device', 'watch'].map((name) => facets[name].reduce((sum, v) => sum + v.count, 0))
    assert.deepEqual(sums, [total, total, total, total])
    for (const threat of ['malware', 'attack', 'data', 'violation'])
      await until(`figure and command line agree on ${threat}`, async () => {
        await open(page, '/situation?view=manage', '.newest')
        const listed = await demo.cli('province', 'triage', 'list', '--threat', threat, '--limit', '10000', '--json')
        return Number((await page.textContent(`.${threat} .figure`)).replace(',', '')) === listed.split(/"threat":/).length - 1
      })
    await page.click('.malware .figure')
    await page.waitForSelector('.group')
    assert.ok(Number(await page.locator('.total b').textContent()) < total)
  })
}
