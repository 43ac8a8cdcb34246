// Decoders take and return bytes, so that they can be chained: URL and then GBK, or Base64 twice. Bytes are held in
// "binary" strings, whose characters range from 0 to 255.

const bytesOf = (binary: string) => Uint8Array.from(binary, (c) => c.charCodeAt(0))
export const textToBinary = (text: string) =>
  Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join('')
const fromDigits = (digits: string, base = 16) => String.fromCharCode(parseInt(digits, base))
const encodeCodePoint = (n: number, otherwise: string) =>
  n <= 0x10ffff ? textToBinary(String.fromCodePoint(n)) : otherwise

function decodeCharset(binary: string, charset: string): string | undefined {
  try {
    return new TextDecoder(charset, { fatal: true, ignoreBOM: true }).decode(bytesOf(binary))
  } catch {
    return undefined
  }
}

/**
 * Decodes bytes as UTF-8. If they are invalid, all non-ASCII bytes are shown as \xNN, because parts of a GBK text would
 * decode to the wrong characters.
 */
export const binaryToText = (binary: string) =>
  decodeCharset(binary, 'utf-8') ?? binary.replace(/[\x80-\xff]/g, (c) => `\\x${c.charCodeAt(0).toString(16)}`)

/** Runs of \uXXXX or %uXXXX are decoded together, because a character may be a surrogate pair. */
const decodeUtf16Escapes = (run: string) =>
  textToBinary(run.replace(/.u+(.{4})/gi, (_, unit: string) => fromDigits(unit)))

// Common HTML entities, and those that attacks use to bypass filters.
const entities = new Map(
  Object.entries({
    ...{
      lt: '<',
      gt: '>',
      amp: '&',
      quot: '"',
      apos: "'",
      nbsp: '\u00a0',
      copy: '©',
      reg: '®',
      yen: '¥',
      middot: '·',
      times: '×',
      hellip: '…',
    },
    ...{
      ldquo: '“',
      rdquo: '”',
      lsquo: '‘',
      rsquo: '’',
      laquo: '«',
      raquo: '»',
      ndash: '–',
      mdash: '—',
      tab: '\t',
      newline: '\n',
      excl: '!',
      num: '#',
    },
    ...{
      dollar: '$',
      percnt: '%',
      lpar: '(',
      rpar: ')',
      ast: '*',
      plus: '+',
      comma: ',',
      period: '.',
      sol: '/',
      colon: ':',
      semi: ';',
      equals: '=',
    },
    ...{
      quest: '?',
      commat: '@',
      lsqb: '[',
      rsqb: ']',
      lbrack: '[',
      rbrack: ']',
      bsol: '\\',
      lowbar: '_',
      grave: '`',
      lcub: '{',
      rcub: '}',
      vert: '|',
    },
  }),
)

/** `base64`, `hex` and `gbk` return undefined for invalid input. The others leave unrecognized text unchanged. */
export const decoders = {
  url: (input: string) =>
    input.replace(/\+|((?:%u[\da-f]{4})+)|%([\da-f]{2})/gi, (_, utf16Run?: string, digits?: string) => {
      if (utf16Run) return decodeUtf16Escapes(utf16Run)
      return digits ? fromDigits(digits) : ' '
    }),
  base64(input: string) {
    const digits = input
      .trim()
      .replace(/\s*\n\s*|=+$/g, '')
      .replace(/[ -]/g, '+') // URL decoding turns plus signs into spaces
      .replace(/_/g, '/')
    if (!/^[a-z\d+/]+$/i.test(digits) || digits.length % 4 === 1) return undefined
    const decoded = atob(digits)
    // PowerShell's -EncodedCommand is UTF-16.
    const hasAsciiUnitAt = (i: number) => decoded.charCodeAt(i) !== 0 && decoded.charCodeAt(i + 1) === 0
    const looksLikeUtf16 = decoded.length >= 4 && hasAsciiUnitAt(0) && hasAsciiUnitAt(2)
    const text = looksLikeUtf16 && decodeCharset(decoded, 'utf-16le')
    return text && !text.includes('\0') ? textToBinary(text) : decoded
  },
  hex(input: string) {
    const digits = input.replace(/0x|\\x|[\s,:|]/gi, '')
    return /^[\da-f]+$/i.test(digits) && digits.length % 2 === 0
      ? digits.replace(/../g, (pair) => fromDigits(pair))
      : undefined
  },
  unicode: (input: string) =>
    input.replace(
      /((?:(?:\\u+|%u)[\da-f]{4})+)|\\u\{([\da-f]{1,6})\}|\\x([\da-f]{2})|\\([0-3][0-7]{2})/gi,
      (all, ...[utf16Run, codePoint, hexDigits, octal]: string[]) => {
        if (utf16Run) return decodeUtf16Escapes(utf16Run)
        if (codePoint) return encodeCodePoint(parseInt(codePoint, 16), all)
        return hexDigits ? fromDigits(hexDigits) : fromDigits(octal!, 8)
      },
    ),
  html: (input: string) =>
    input.replace(/&#x([\da-f]+);?|&#(\d+);?|&([a-z]+);/gi, (all, ...[digits, decimal, name]: string[]) =>
      name
        ? textToBinary(entities.get(name.toLowerCase()) ?? all)
        : encodeCodePoint(digits ? parseInt(digits, 16) : Number(decimal), all),
    ),
  gbk(input: string) {
    const text = decodeCharset(
      input.replace(/\\x([\da-f]{2})/gi, (_, digits: string) => fromDigits(digits)),
      'gb18030',
    )
    return text && textToBinary(text)
  },
}
export type Encoding = keyof typeof decoders
