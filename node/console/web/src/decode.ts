const sampleBytes = 4096
/** Text counts as UTF-16 if its zero bytes at even or at odd offsets are more than one in this many bytes. */
const maxBytesPerZero = 40
const byteOrderMarks = { 'utf-8': [0xef, 0xbb, 0xbf], 'utf-16le': [0xff, 0xfe], 'utf-16be': [0xfe, 0xff] }

/** Detects UTF-16 without a byte order mark by the zero bytes next to its ASCII characters. */
function detectUtf16(bytes: Uint8Array) {
  const countZeros = (parity: number) =>
    bytes.subarray(0, sampleBytes).filter((b, i) => b === 0 && i % 2 === parity).length
  const [even, odd] = [countZeros(0), countZeros(1)]
  if (Math.max(even, odd) * maxBytesPerZero <= Math.min(bytes.length, sampleBytes)) return undefined
  return odd > even ? 'utf-16le' : 'utf-16be'
}

function encodingOf(bytes: Uint8Array): string {
  const known =
    Object.entries(byteOrderMarks).find(([, mark]) => mark.every((b, i) => bytes[i] === b))?.[0] ?? detectUtf16(bytes)
  if (known) return known
  const text = new TextDecoder().decode(bytes)
  const count = (pattern: RegExp) => text.match(pattern)?.length ?? 0
  const [threeByteChars, invalidChars] = [count(/[\u0800-\ufffc]/g), count(/\ufffd/g)]
  // UTF-8 with a few stray bytes must fail as UTF-8, because GB 18030 would decode it to garbage without an error.
  if (invalidChars) return threeByteChars > invalidChars ? 'utf-8' : 'gb18030'
  // A few Chinese characters in GBK, such as 郑伟, are also valid UTF-8, where they decode to letters of rare alphabets.
  return !threeByteChars && /[\u0220-\u02bf\u0460-\u05ff]/.test(text) ? 'gb18030' : 'utf-8'
}

/**
 * Decodes a file in UTF-8, UTF-16 or GB 18030 to text with LF line endings and no byte order mark. Returns undefined
 * for a damaged or binary file.
 */
export function decodeText(bytes: Uint8Array): string | undefined {
  let text: string
  try {
    text = new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes)
  } catch {
    return undefined
  }
  if (text.includes('\0') || /^(%PDF-|\{\\rtf)/.test(text)) return undefined
  return text.replace(/^\ufeff+/, '').replace(/\r{1,2}\n|\r/g, '\n')
}
