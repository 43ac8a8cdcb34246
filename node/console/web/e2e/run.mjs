// What people do with the console, in Chromium against a tree of real nodes. ../README.md says how to run it and how to add to it.
import { readdirSync, rmSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { launch } from './browser.mjs'
import { startDemo } from './demo.mjs'
import { setStage } from './stage.mjs'

const beside = (path) => fileURLToPath(new URL(path, import.meta.url))
const failures = beside('../../../../.cache/e2e-console')
const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    program: { type: 'string', default: beside('../../../../bin/fengsui') },
    screens: { type: 'string' },
    only: { type: 'string' },
    cities: { type: 'string', default: '7' },
    short: { type: 'boolean' },
    glance: { type: 'boolean' },
    dist: { type: 'boolean' },
  },
})
const names = positionals.length ? positionals : readdirSync(beside('steps')).map((file) => file.replace('.mjs', ''))
const areas = await Promise.all(names.map(async (name) => ({ name, pages: [], ...(await import(`./steps/${name}.mjs`)) })))

process.on('SIGTERM', () => process.exit(1)) // so that demo and browser end too
rmSync(failures, { recursive: true, force: true })
const browser = await launch()

// Areas share a tree of one city; those that say `wide` share another, and those that say `samples` one with the demo's sample data.
const treeOf = (area) => (area.samples ? 'samples' : area.wide ? Number(options.cities) : 1)
for (const tree of new Set(options.short ? [1] : areas.map(treeOf))) {
  const demo = await (tree === 'samples' ? startDemo(options.program, 1, true) : startDemo(options.program, tree))
  const stage = setStage(browser, demo, { ...options, failures })
  for (const area of areas.filter((a) => treeOf(a) === tree)) {
    console.log(`${area.name}  (at ${Math.round(process.uptime())} s)`)
    await area.default?.(stage)
    await stage.clear()
    for (const entry of area.pages) await stage.step(`page ${entry.name}`, () => stage.visit(entry), entry)
    await stage.clear()
  }
  await demo.stop()
}
await browser.close()
console.log(`${process.exitCode ? `failed; what the pages showed is in ${failures}` : 'passed'}  ${Math.round(process.uptime())} s`)
