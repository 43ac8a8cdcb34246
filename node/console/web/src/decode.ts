const byteOrderMarks = { 'utf-8': [0xef, 0xbb, 0xbf], 'utf-16le': [0xff, 0xfe], 'utf-16be': [0xfe, 0xff] }

/** UTF-16 without a byte order mark shows by the zero bytes beside its ASCII characters. */
function detectUtf16(bytes: Uint8Array) {
  const zeros = (parity: number) => bytes.subarray(0, 4096).filter((b, i) => b === 0 && i % 2 === parity).length
  const [even, odd] = [zeros(0), zeros(1)]
  if (Math.max(even, odd) * 40 <= Math.min(bytes.length, 4096)) return undefined
  return odd > even ? 'utf-16le' : 'utf-16be'
}

function encodingOf(bytes: Uint8Array): string {
  const known = Object.entries(byteOrderMarks).find(([, mark]) => mark.every((b, i) => bytes[i] === b))?.[0] ?? detectUtf16(bytes)
  if (known) return known
  const text = new TextDecoder().decode(bytes)
  const count = (pattern: RegExp) => text.match(pattern)?.length ?? 0
  const [wide, bad] = [count(/[\u0800-\ufffc]/g), count(/\ufffd/g)]
  // UTF-8 with a few stray bytes must fail as UTF-8: GB 18030 would make nonsense of it without failing.
  if (bad) return wide > bad ? 'utf-8' : 'gb18030'
  // A few Chinese characters, such as 郑伟, are valid UTF-8 in GBK too, and read as letters of rare alphabets.
  return !wide && /[\u0220-\u02bf\u0460-\u05ff]/.test(text) ? 'gb18030' : 'utf-8'
}

/** A text file in UTF-8, UTF-16 or GB 18030, with LF and without a byte order mark. It is undefined for a damaged file, and for one that is not text. */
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
