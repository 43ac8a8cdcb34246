import { expect, test } from 'vitest'
import { createSSRApp, type Component } from 'vue'
import { createI18n } from 'vue-i18n'
import { renderToString } from 'vue/server-renderer'
import TablePreview from './TablePreview.vue'
import type { Schemas } from '../api/client'
import type { Words } from '../words'
import common from '../words/pages/common'
import imports from '../words/pages/imports'

const column = (words: Words, i: number): object =>
  Object.fromEntries(Object.entries(words).map(([k, w]) => [k, Array.isArray(w) ? w[i] : column(w, i)]))

const table: Schemas['TableSummary'] = {
  format: 'csv',
  encoding: 'GB 18030',
  rows: 2,
  fields: [
    { name: 'name', zh: '名称', required: true },
    { name: 'ip', zh: 'IP 地址', required: true },
    { name: 'owner', zh: '责任人' },
  ],
  columns: [
    { heading: '机器', examples: ['门户', '<img src=x>'] },
    { heading: 'IP', field: 'ip', examples: ['10.0.0.1'] },
    { heading: 'constructor' },
  ],
}

async function render(more: Partial<typeof table> = {}, modelValue = {}, locale = 'zh') {
  const words = column({ ...common, ...imports }, locale === 'zh' ? 0 : 1) as Record<string, string>
  const app = createSSRApp(TablePreview as Component, { table: { ...table, ...more }, modelValue })
  const html = await renderToString(app.use(createI18n({ legacy: false, locale, messages: { [locale]: words } })))
  const chosen = [...html.matchAll(/<select[^>]*? value(?:="(.*?)")?/g)].map((m) => m[1] ?? '')
  return { html, chosen, text: html.replace(/<.*?>/g, '') }
}

test('each column shows its examples and its field', async () => {
  const { text, chosen } = await render()
  expect(chosen).toEqual(['', 'ip', ''])
  for (const part of ['CSV GB 18030，2 行数据', '2 列不导入', '10.0.0.1', '名称（必填）', '必填字段没有对应的列：名称'])
    expect(text).toContain(part)
  expect(text).not.toContain('恢复自动识别')
})

test('corrections come before what the node detected', async () => {
  const { text, chosen } = await render({}, { 机器: 'name', IP: '' })
  expect(chosen).toEqual(['name', '', ''])
  expect(text).toContain('必填字段没有对应的列：IP 地址')
  expect(text).toContain('恢复自动识别')
})

test('what was skipped is told in both languages', async () => {
  const skipped: typeof table.skipped = [
    { code: 'title', row: 1, text: '资产台账' },
    { code: 'heading', sheet: '卫健局', row: 30 },
    { code: 'footer', row: 41 },
    { code: 'sheet', sheet: '说明' },
    { code: 'hidden', sheet: '旧表' },
    { code: 'more' },
  ]
  const [zh, en] = [(await render({ skipped })).text, (await render({ skipped }, {}, 'en')).text]
  expect(zh).toMatch(/第 1 行\s*表头上方的标题\s*资产台账.*工作表“卫健局”第 30 行\s*重复的表头/)
  expect(zh).toContain('工作表“旧表”未读取：它是隐藏的')
  expect(en).toContain('Sheet “说明” was skipped')
  expect(en).toContain('Required fields not mapped: name')
  expect(zh + en).not.toContain('imports.')
})

test('what a file holds stays text', async () => {
  const { html } = await render({ skipped: [{ code: 'sheet', sheet: '<i>{sheet}@:word.comma' }] })
  expect(html).not.toMatch(/<img|<i>/)
  expect(html).toContain('&lt;i&gt;{sheet}@:word.comma')
})
