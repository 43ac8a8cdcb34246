// Finds what does not belong on a Chinese page: English sentences, raw identifiers, and the words that the trade's own have replaced.
import { readFileSync } from 'node:fs'

const read = (name) => JSON.parse(readFileSync(new URL(name, import.meta.url), 'utf8'))
const old = read('old-words.json')
const allowed = read('allowed-words.json')
const settings = readFileSync(new URL('../../../../deploy/surface/config.txt', import.meta.url), 'utf8').match(/(?<=^key )\S+[._]\S+/gm)
/** The lower-case words that may stand in Chinese: terms of the trade, the names that the demo's people have given, and keys of the configuration. */
const known = new Set([...allowed.terms.split(' '), ...allowed.demo.split(' '), ...settings])
/** The names of programs, accounts and paths in the titles of built-in detections. Some are plain English, so they may stand only beside Chinese. */
const namedInDetections = new Set(allowed.detections.split(' '))

/** What a page shows as it was typed, logged or captured, and what is meant for a reader of English. */
const verbatim = 'code, pre, kbd, textarea, .mono, [translate=no], [lang=en]'

/** What is the same in every language. */
const neutral = [
  /"(?:[^"\\]|\\.)*"|\{.*\}/, // quoted from a request or a device
  /fengsui(?: [a-z-]+)+/, // a command to type
  /[a-z]+:\/\/\S+|\S+@\S+|\b(?:[\w-]+\.)+(?:cn|ch|com|net|org|example)\b\S*/,
  /(?<![a-z])\/\S+/, // a path
  /\b[\w.-]*\d[\w.-]*\b/,
  /\S+(?= 不?在 dm-crypt)/, // this machine's disk
  /(?<=(?:漏洞|批次|编号|指令|授权|记录|风险|扫描|蜜罐报告|仪表盘|放行) )(?:[a-z]{16}|[a-z]{12})\b/, // the number of a record
]
const anyNeutral = new RegExp(neutral.map((r) => r.source).join('|'), 'g')
const sentence = /[A-Za-z]+(?:[ ,'’]+[a-z]+){2,}/
const identifier = /(?<![\w.-])[a-z]+(?:[_.-][a-z]+|[A-Z][a-z]+)*(?![\w-])/g

/** What is wrong with one text, if anything. */
export function faultOf(text) {
  const word = [...old.exact.filter((w) => w === text), ...old.within.filter((w) => /\p{Script=Han}/u.test(w) && text.includes(w))][0]
  if (word) return `old word ${word}`
  const rest = text.replace(anyNeutral, '…')
  if (sentence.test(rest)) return 'English'
  const isKnown = (w) => known.has(w) || (namedInDetections.has(w) && /\p{Script=Han}/u.test(text))
  const raw = rest.match(identifier)?.find((w) => w.length > 1 && !isKnown(w))
  return raw && `raw ${raw}`
}

/** The faults of all that a page shows or tells a screen reader. */
export async function wordingFaults(page) {
  const texts = await page.evaluate((verbatim) => {
    const found = []
    const where = (e) => `${e.localName}.${e.closest('[class]')?.classList[0]}`
    for (const e of document.querySelectorAll('body *')) {
      if (e.closest(`script, style, ${verbatim}`)) continue
      const own = [...e.childNodes].filter((n) => n.nodeType === window.Node.TEXT_NODE).map((n) => n.data)
      for (const text of [own.join(''), ...['title', 'aria-label', 'alt'].map((a) => e.getAttribute(a))]) if (text?.trim()) found.push([text.trim(), where(e)])
    }
    return [...new Map(found)]
  }, verbatim)
  return texts.flatMap(([text, where]) => (faultOf(text) ? [`${faultOf(text)}, in ${where}: ${text.slice(0, 120)}`] : []))
}
