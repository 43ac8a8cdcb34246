import { expect, onTestFinished, test, vi } from 'vitest'
import { effectScope } from 'vue'
import { useOwnAlerts } from './own-alerts'

type Query = { q?: string; after?: string }
const asked = vi.hoisted(() => [] as Query[])

vi.mock('../../session', () => ({ session: {} }))
vi.mock('../../words/format', () => ({}))
vi.mock('../../api/client', () => ({
  unwrap: (answer: unknown) => answer,
  client: {
    GET(_: string, { params }: { params: { query: Query } }) {
      asked.push(params.query)
      return Promise.resolve({ next: `${params.query.after ?? ''}+` })
    },
  },
}))

test('pages go forward and back, and a search starts at the first', async () => {
  vi.stubGlobal('window', globalThis)
  const scope = effectScope()
  onTestFinished(() => scope.stop())
  const list = scope.run(useOwnAlerts)!
  const loaded = (next: string) => vi.waitFor(() => expect(list.own.value?.next).toBe(next), 30_000)

  await loaded('+')
  list.showNextPage()
  list.showNextPage() // a double click
  await loaded('++')
  list.showNextPage()
  await loaded('+++')
  list.showPreviousPage()
  await loaded('++')
  expect(list.pageNumber.value).toBe(2)

  list.search.value = '注入'
  await loaded('+')
  expect(list.pageNumber.value).toBe(1)
  expect(asked.map((query) => [query.q ?? '', query.after ?? ''].join('|'))).toEqual(['|', '|+', '|++', '|+', '注入|'])
})
