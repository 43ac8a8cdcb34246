import { expect, test } from 'vitest'
import { parseConditions } from './exception'

test.each([
  ['detector=signature rule=1', {}],
  ['site=440106 detector=signature?url=/a+b%26c rule=1', { url: '/a+b&c' }],
  [
    String.raw`detector="sigma?parent=c:\\a b\\*&account=corp\\li" rule=x`,
    { parent: 'c:\\a b\\*', account: 'corp\\li' },
  ],
])('the conditions of %s', (line, conditions) => expect(parseConditions(line)).toEqual(conditions))
