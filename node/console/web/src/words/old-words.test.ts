import { expect, test } from 'vitest'
import list from '../../e2e/old-words.json?raw'
import type { Words } from '.'

// `exact` lists whole labels, since their words have other, ordinary senses. `within` is barred anywhere: English as whole words, in any case.
const old = JSON.parse(list) as { exact: string[]; within: string[] }
const patterns = old.within.map((word) => new RegExp(/\p{Script=Han}/u.test(word) ? word : `\\b${word}\\b`, 'i'))
const isOld = (text: string) => old.exact.includes(text) || patterns.some((p) => p.test(text.replace(/\{\w+\}/g, '{}')))

const textsOf = (words: Words): string[] => Object.values(words).flatMap((w) => (Array.isArray(w) ? w : textsOf(w)))
const pages = Object.values(import.meta.glob<Words>('./pages/*.ts', { eager: true, import: 'default' }))
const tables = Object.values(
  import.meta.glob<string>(['./*.ts', '!./*.test.ts'], { eager: true, query: '?raw', import: 'default' }),
)

test('old words are told from ordinary ones', () => {
  expect(['已下令阻断', 'Line', '3 Decoys'].filter(isOld)).toHaveLength(3)
  expect(['命令行', '新增用户', 'Line {line}', 'Finished', 'Fixed {mended}'].filter(isOld)).toEqual([])
})

test('no page uses an old word', () => {
  expect(pages.flatMap(textsOf).filter(isOld)).toEqual([])
})

// The English in these tables is also the node's own text, so only their Chinese lines are checked.
test('no translation of the node uses an old word', () => {
  const texts = tables.flatMap((source) =>
    [...source.matchAll(/'([^'\n]*\p{Script=Han}[^'\n]*)'(?:, '([^'\n]*)'\])?/gu)].flatMap((m) => [m[1]!, m[2] ?? '']),
  )
  expect(texts.length).toBeGreaterThan(100)
  expect(texts.filter(isOld)).toEqual([])
})
