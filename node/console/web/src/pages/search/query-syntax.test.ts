import { expect, test } from 'vitest'
import {
  addConditions,
  buildItemCondition,
  buildOneOfCondition,
  buildStoredValueCondition,
  tokenizeQuery,
} from './query-syntax'

test.each([
  ['', 'x:=1'],
  ['* | stats count()', 'x:=1 | stats count()'],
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

test('a whole list and one of its items have different conditions', () => {
  expect(buildStoredValueCondition('tags', ['["a","b"]'])).toBe('tags:exact("[\\"a\\",\\"b\\"]")')
  expect(buildStoredValueCondition('tags', ['[1]', '[2]'])).toBe('(tags:exact("[1]") or tags:exact("[2]"))')
  expect(buildStoredValueCondition('url.path', ['/a'])).toBe('url.path:="/a"')
  expect(buildItemCondition('tags', '") or *')).toBe('tags:json_array_contains_any("\\") or *")')
})

test.each(['a || b', 'a 或 b', "it's ＯＲ b"])('a condition applies to all alternatives of %s', (query) =>
  expect(addConditions(query, ['c:=1'])).toBe(`(${query}) c:=1`),
)
