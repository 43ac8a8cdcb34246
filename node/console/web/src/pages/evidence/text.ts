import type { Schemas } from '../../api/client'
import { i18n } from '../../words'
import { toBeijingTime, formatBytes, formatTime, formatCount } from '../../words/format'

export type Content = Schemas['TranscriptContent']
export interface TextRun {
  text: string
  match?: boolean
  /** The run represents invisible characters, or characters that would reorder the others. */
  escape?: boolean
}
const { t } = i18n.global

const invisibleRun = /((?:(?![\t\n])[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}])+)/u
const hex = (n: number, digits: number) => n.toString(16).padStart(digits, '0')
function escapeCodePoint(n: number) {
  if (n < 0x80) return `\\x${hex(n, 2)}`
  return n > 0xffff ? `\\u{${hex(n, 5)}}` : `\\u${hex(n, 4)}`
}
const toEscapeSequences = (text: string) =>
  Array.from(text, (c) => c.codePointAt(0)!)
    .map(escapeCodePoint)
    .join('')

/** Captured text as it may be shown: control, bidirectional and invisible characters become escapes. */
export const escapeRuns = (spans: TextRun[]): TextRun[] =>
  spans.flatMap(({ text, match }, n) =>
    text
      // Drop the CR of each CRLF, even if the LF begins the next span.
      .replace(spans[n + 1]?.text.startsWith('\n') ? /\r(?=\n|$)/g : /\r(?=\n)/g, '')
      .split(invisibleRun) // the parts at odd indexes are the invisible ones
      .map((part, i) => (i % 2 ? { text: toEscapeSequences(part), match, escape: true } : { text: part, match }))
      .filter((run) => run.text),
  )

const joinRuns = (list: TextRun[]) => list.map((run) => run.text).join('')
export const escapeText = (text = '') => joinRuns(escapeRuns([{ text }]))

/** A hex dump in three columns, so that each can be selected by itself. */
export function hexDump({ spans, offset = 0 }: Pick<Content, 'spans' | 'offset'>, perLine: number) {
  const [offsets, digits, letters]: [string[], TextRun[], TextRun[]] = [[], [], []]
  let at = 0
  for (const { text, match } of spans) {
    const hexColumn = { text: '', match }
    const textColumn = { text: '', match }
    for (const pair of text.match(/../g) ?? []) {
      if (at % perLine === 0) offsets.push(hex(offset + at, 4))
      const byte = parseInt(pair, 16)
      at++
      const endsLine = at % perLine === 0
      hexColumn.text += pair + (endsLine ? '\n' : ' ')
      textColumn.text += (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '·') + (endsLine ? '\n' : '')
    }
    digits.push(hexColumn)
    letters.push(textColumn)
  }
  return { offsets: offsets.join('\n'), digits, letters }
}

export const formatTranscriptNote = ({ code, n = 0 }: Schemas['TranscriptNote']) =>
  t(`evidence.note.${code === 'incomplete' && n ? 'short' : code}`, { n: formatCount(n), size: formatBytes(n) })

/** Describes which part of the content is shown. Returns '' if all of it is. */
export const describeShownPart = (c: Content) =>
  c.shown < c.bytes
    ? t('evidence.part', {
        from: formatCount((c.offset ?? 0) + 1),
        to: formatCount((c.offset ?? 0) + c.shown),
        all: formatCount(c.bytes),
      })
    : ''

function toPlainText(c: Content): string {
  if (!c.hex)
    return [joinRuns(escapeRuns(c.spans)), describeShownPart(c) && `[${describeShownPart(c)}]`]
      .filter(Boolean)
      .join('\n')
  const { offsets, digits, letters } = hexDump(c, 16)
  const [hexColumn, textColumn] = [joinRuns(digits).split('\n'), joinRuns(letters).split('\n')]
  return [
    ...offsets.split('\n').map((at, i) => `${at}  ${hexColumn[i]?.padEnd(48)} ${textColumn[i]}`),
    describeShownPart(c) && `[${describeShownPart(c)}]`,
  ]
    .filter(Boolean)
    .join('\n')
}

export const formatTimestamp = (at: string) => toBeijingTime(at).replace('T', ' ')

/** Formats a time to the millisecond on any day, because a date alone is useless within a session. */
export const formatPreciseTime = (at: string) =>
  formatTime(at).includes('-') ? formatTimestamp(at) : formatTime(at, true)

/** Formats an event behind an alert as one line. The probe's events have no text of their own. */
export function formatEventLine(e: Record<string, string>): string {
  const ends = [e['source.ip'], e['destination.ip']].filter(Boolean).join(' → ')
  const facts = [
    formatTime(e['@timestamp'] ?? ''),
    e['event.dataset'],
    ends,
    e['user.name'],
    e['url.original'] ?? e['dns.question.name'],
  ]
  return escapeText(e['event.original'] || e.message || facts.filter(Boolean).join(' '))
}

/** The transcript as a text file, which names its capture by its digest. */
export function transcriptFile(a: Schemas['PlacedAlert'], { transcript, sm3, hits = [] }: Schemas['Exhibit']): string {
  const notes = (list: Schemas['TranscriptNote'][] = []) => list.map((n) => `[${formatTranscriptNote(n)}]`)
  const message = (title: string, m?: Schemas['TranscriptMessage']) => [
    `\n==== ${title} ====`,
    ...(m
      ? [toPlainText(m.line), toPlainText(m.headers), '', toPlainText(m.body), ...notes(m.notes)]
      : [`[${t('evidence.absent')}]`]),
  ]
  return [
    escapeText(a.msg),
    t('evidence.file.head', { id: a.id, site: a.origin, at: formatTimestamp(a.time) }),
    `${transcript?.client} → ${transcript?.server}  Community ID ${transcript?.community_id}`,
    `${a.id}.pcapng  SM3 ${sm3}`,
    ...hits.map((h) => t('evidence.file.hit', { buffer: escapeText(h.buffer), option: escapeText(h.option) })),
    ...notes(transcript?.notes),
    ...(transcript?.exchanges ?? []).flatMap((e) => [
      ...message(`${t('evidence.request')} ${e.number}`, e.request),
      ...message(`${t('evidence.response')} ${e.number}`, e.response),
    ]),
    ...(transcript?.stream ?? []).flatMap((c) => [
      `\n==== ${t('evidence.view.stream')} ${t(c.from_client ? 'evidence.from_client' : 'evidence.from_server')} ${formatTimestamp(c.time)} ====`,
      ...(c.missing ? [`[${t('evidence.missing', { n: formatCount(c.missing) })}]`] : []),
      toPlainText(c.content),
    ]),
    '',
  ].join('\n')
}
