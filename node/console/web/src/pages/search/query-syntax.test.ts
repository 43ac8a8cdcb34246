import { expect, test } from 'vitest'
import { addConditions, buildOneOfCondition, tokenizeQuery } from './query-syntax'

test.each([
  ['', 'x:=1'],
  ['a or b', '(a or b) x:=1'],
  ['"a or b | c"', '"a or b | c" x:=1'],
  ['a | stats count()', 'a x:=1 | stats count()'],
  ['a:in(b | fields a)', 'a:in(b | fields a) x:=1'],
])('a condition is added to %j', (query, want) => expect(addConditions(query, ['x:=1'])).toBe(want))

test('a value cannot become a query', () => {
  expect(buildOneOfCondition('url.path', ['" or * | delete x'])).toBe('url.path:="\\" or * | delete x"')
  expect(buildOneOfCondition('a b', ['or', '10.0.0.7'])).toBe('"a b":in("or", 10.0.0.7)')
})

test.each(['a:"open', '高危 😀\\', "x:'\\"])('colouring loses nothing of %j', (query) =>
  expect(
    tokenizeQuery(query)
      .map((p) => p.text)
      .join(''),
  ).toBe(query),
)
