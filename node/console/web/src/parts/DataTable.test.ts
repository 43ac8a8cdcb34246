import { expect, test } from 'vitest'
import { h, type Component } from 'vue'
import { renderToString } from 'vue/server-renderer'
import DataTable from './DataTable.vue'

const rows = [{ id: 'a' }, { id: '<b>' }]
type Row = (typeof rows)[number]

/** The table's HTML without comments and empty attributes. */
async function render(props: Record<string, unknown>) {
  const html = await renderToString(
    h(DataTable as Component, { rows, ...props }, { default: ({ row }: { row: Row }) => h('td', row.id) }),
  )
  return html.replace(/<!--.*?-->| \w+=""/g, '')
}
const rowsOf = async (props: Record<string, unknown>) => (await render(props)).match(/<tr.*?>/g)

test('a table without columns has no head, and cells stay text', async () => {
  expect(await render({})).toBe('<table><tbody><tr><td>a</td></tr><tr><td>&lt;b&gt;</td></tr></tbody></table>')
})

test('columns make the head', async () => {
  const columns = ['<i>', false, { label: 'n', number: true, width: '9%' }, { label: 'edit', hidden: true, span: 2 }]
  expect(await render({ columns, rows: undefined })).toContain(
    '<tr><th>&lt;i&gt;</th><th class="number" style="width:9%;">n</th><th colspan="2"><span class="visually-hidden">edit</span></th></tr>',
  )
})

test('v-model selects the row with that key', async () => {
  expect(await rowsOf({ rowKey: 'id', modelValue: 'a' })).toEqual([
    '<tr class="row" aria-selected="true">',
    '<tr class="row" aria-selected="false">',
  ])
})

test('only rows that can be picked look so', async () => {
  expect(await rowsOf({ onPick: () => {}, pickable: (row: Row) => row.id === 'a' })).toEqual([
    '<tr class="row">',
    '<tr>',
  ])
})
