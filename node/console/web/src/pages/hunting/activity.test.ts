import { expect, test } from 'vitest'
import { buildActivityFilter, dropHostFieldWarning } from './activity'

test('a name stays text in the filter of its activity', () => {
  expect(buildActivityFilter('account', 'a.b" | x')).toBe(
    String.raw`i("a.b\" | x") (user.name:~"(?i)(^|\\\\)a\\.b\" \\| x(@|$)")`,
  )
})

test('a missing field for the host is named only if the other one is missing too', () => {
  const keep = (...terms: string[]) =>
    dropHostFieldWarning(terms.map((term) => ({ code: 'unknown_field', term, text: '' }))).map((w) => w.term)
  expect(keep('observer.hostname', 'source.ip')).toEqual(['source.ip'])
  expect(keep('host.name')).toEqual([])
  expect(keep('host.name', 'observer.hostname')).toEqual(['host.name', 'observer.hostname'])
})
