import { expect, test } from 'vitest'
import { checkCaptureFile } from './upload'

const file = (...head: number[]) => new Blob([new Uint8Array(head)])

test('a file is judged by its first bytes and its size', async () => {
  expect(await checkCaptureFile(file(0xd4, 0xc3, 0xb2, 0xa1, 2))).toBeUndefined()
  expect(await checkCaptureFile(file(0x0a, 0x0d, 0x0d, 0x0a))).toBeUndefined()
  expect(await checkCaptureFile(file(0x1f, 0x8b, 8, 0))).toBeUndefined()
  expect(await checkCaptureFile(file(0x50, 0x4b, 3, 4))).toBe('archive')
  expect(await checkCaptureFile(file(0x47, 0x45, 0x54))).toBe('format')
  expect(await checkCaptureFile(file())).toBe('empty')
  expect(await checkCaptureFile({ size: 2 ** 30 + 1 } as Blob)).toBe('large')
})
