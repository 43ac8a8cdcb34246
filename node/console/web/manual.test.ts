import { readdirSync } from 'node:fs'
import { expect, test } from 'vitest'
import { collect, textOf } from './manual.ts'
import { indexPages, pageInLanguage, type ManualPart } from './src/pages/help/parts.ts'

const manual = collect()

/** The manual whose English index is `text`. */
function of(text: string, others: Record<string, string> = {}) {
  const files: Record<string, string> = { [indexPages.zh]: '', [indexPages.en]: text, ...others }
  const all = collect((name) => (name in files ? Buffer.from(files[name]!) : undefined))
  return { ...all, index: all.pages.get(indexPages.en)! }
}

const flat = (parts: ManualPart[]): ManualPart[] =>
  parts.flatMap((p) => (typeof p === 'object' && 'parts' in p ? [p, ...flat(p.parts)] : p))
const prose = (parts: ManualPart[]): string[] =>
  parts.flatMap((p) =>
    typeof p === 'string'
      ? p
      : !('parts' in p) || ('tag' in p && ['pre', 'code'].includes(p.tag))
        ? []
        : prose(p.parts),
  )

test('every link of the manual leads to a page, a heading or a picture', () => {
  expect(manual.dead).toEqual([])
  expect([...manual.pictures]).toContain('docs/screens/incident.png')
})

test('every page of both languages and of the reference is carried, with its twin', () => {
  for (const folder of ['docs/zh', 'docs/en', 'docs/reference'])
    for (const file of readdirSync(new URL(`../../../${folder}`, import.meta.url))) {
      const twins = [pageInLanguage(`${folder}/${file}`, 'zh'), pageInLanguage(`${folder}/${file}`, 'en')]
      expect(new Set(twins).size).toBe(2)
      expect(twins.filter((name) => !manual.pages.has(name))).toEqual([])
    }
})

// Markdown does not end bold text between Chinese punctuation and a letter, and entities are not decoded.
test('no markup is left in the text', () => {
  const left = [...manual.pages].flatMap(([name, parts]) =>
    prose(parts).flatMap((text) => (/\*\*\S|&#?\w+;|<\/?(br|a|img|sub|sup)\b/.test(text) ? `${name}: ${text}` : [])),
  )
  expect(left).toEqual([])
})

test('links to a missing file, a missing heading or out of the repository are dead', () => {
  const { dead, index } = of('[a](no.md) [b](b.md#no) [c](b.md#第-2-步) [d](../../../x.md) ![e](no.png)', {
    'docs/en/b.md': '## 第 2 步',
    '../x.md': '',
  })
  expect(dead.map((link) => link.split(': ')[1])).toEqual(['no.md', '../../../x.md', 'no.png', 'docs/en/b.md#no'])
  expect(flat(index)).toContainEqual({ page: 'docs/en/b.md', anchor: '第-2-步', parts: ['c'] })
})

test('HTML stays text, and only web addresses become links', () => {
  const { index } = of(
    '<script>x</script>\n\na <img src=x onerror=y> & `<b>` [c](javascript:x) ![d](https://example.org/d.png)',
  )
  expect(textOf(index).replaceAll('\n', '')).toBe('<script>x</script>a <img src=x onerror=y> & <b> c d')
  expect(flat(index).flatMap((p) => (typeof p === 'string' ? [] : 'tag' in p ? p.tag : p))).toEqual([
    'p',
    'code',
    'span',
  ])
})

test('a file too large for the program fails the build', () => {
  expect(() => of('[a](a.txt)', { 'docs/en/a.txt': 'x'.repeat(1 << 20) })).toThrow('docs/en/a.txt')
})
