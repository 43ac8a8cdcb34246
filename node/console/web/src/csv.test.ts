import { expect, test } from 'vitest'
import { toCsv } from './csv'

test('no cell of an export runs as a formula', () => {
  for (const text of ['=1', '+1', '-1', '@a', '＝1', '  =1', "'=1", '\tx'])
    expect(toCsv([[text]])).toBe(`\ufeff"'${text}"\r\n`)
  expect(toCsv([['a=1', 'say "x"', 3, undefined]])).toBe('\ufeff"a=1","say ""x""","3",""\r\n')
})
