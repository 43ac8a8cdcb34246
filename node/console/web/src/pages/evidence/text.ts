import type { Schemas } from '../../api/client'
import { i18n } from '../../words'
import { toBeijingTime, formatBytes, formatTime, formatCount } from '../../words/format'

export type Content = Schemas['TranscriptContent']
export interface Run {
  text: string
  match?: boolean
  /** The run represents invisible characters, or characters that would reorder the others. */
  escape?: boolean
}
const { t } = i18n.global

const unseen = /((?:(?![\t\n])[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}])+)/u
const hex = (n: number, digits: number) => n.toString(16).padStart(digits, '0')
const escaped = (text: string) =>
  Array.from(text, (c) => c.codePointAt(0)!)
    .map((n) => (n < 0x80 ? `\\x${hex(n, 2)}` : n > 0xffff ? `\\u{${hex(n, 5)}}` : `\\u${hex(n, 4)}`))
    .join('')

/** Captured text as it may be shown: control, bidirectional and invisible characters become escapes. */
export const runs = (spans: Run[]): Run[] =>
  spans.flatMap(({ text, match }, n) =>
    text
      .replace(spans[n + 1]?.text.startsWith('\n') ? /\r(?=\n|$)/g : /\r(?=\n)/g, '')
      .split(unseen)
      .map((part, i) => (i % 2 ? { text: escaped(part), match, escape: true } : { text: part, match }))
      .filter((run) => run.text),
  )

const joined = (list: Run[]) => list.map((run) => run.text).join('')
export const visible = (text = '') => joined(runs([{ text }]))

/** A hex dump in three columns, so that each can be selected by itself. */
export function dump({ spans, offset = 0 }: Pick<Content, 'spans' | 'offset'>, perLine: number) {
  const [offsets, digits, letters]: [string[], Run[], Run[]] = [[], [], []]
  let at = 0
  for (const { text, match } of spans) {
    const [d, l] = [
      { text: '', match },
      { text: '', match },
    ]
    for (const pair of text.match(/../g) ?? []) {
      if (at % perLine === 0) offsets.push(hex(offset + at, 4))
      const [byte, last] = [parseInt(pair, 16), ++at % perLine === 0]
      d.text += pair + (last ? '\n' : ' ')
      l.text += (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '·') + (last ? '\n' : '')
    }
    digits.push(d)
    letters.push(l)
  }
  return { offsets: offsets.join('\n'), digits, letters }
}

export const noteOf = ({ code, n = 0 }: Schemas['TranscriptNote']) =>
  t(`evidence.note.${code === 'incomplete' && n ? 'short' : code}`, { n: formatCount(n), size: formatBytes(n) })

/** Describes which part of the content is shown. Returns '' if all of it is. */
export const partOf = (c: Content) =>
  c.shown < c.bytes
    ? t('evidence.part', {
        from: formatCount((c.offset ?? 0) + 1),
        to: formatCount((c.offset ?? 0) + c.shown),
        all: formatCount(c.bytes),
      })
    : ''

function plain(c: Content): string {
  if (!c.hex) return [joined(runs(c.spans)), partOf(c) && `[${partOf(c)}]`].filter(Boolean).join('\n')
  const { offsets, digits, letters } = dump(c, 16)
  const [d, l] = [joined(digits).split('\n'), joined(letters).split('\n')]
  return [...offsets.split('\n').map((at, i) => `${at}  ${d[i]?.padEnd(48)} ${l[i]}`), partOf(c) && `[${partOf(c)}]`]
    .filter(Boolean)
    .join('\n')
}

export const stamp = (at: string) => toBeijingTime(at).replace('T', ' ')

/** Formats a time to the millisecond on any day, because a date alone is useless within a session. */
export const instant = (at: string) => (formatTime(at).includes('-') ? stamp(at) : formatTime(at, true))

/** Formats an event behind an alert as one line. The probe's events have no text of their own. */
export function lineOf(e: Record<string, string>): string {
  const ends = [e['source.ip'], e['destination.ip']].filter(Boolean).join(' → ')
  const facts = [
    formatTime(e['@timestamp'] ?? ''),
    e['event.dataset'],
    ends,
    e['user.name'],
    e['url.original'] ?? e['dns.question.name'],
  ]
  return visible(e['event.original'] || e.message || facts.filter(Boolean).join(' '))
}

/** The transcript as a text file, which names its capture by its digest. */
export function transcriptFile(
  a: Schemas['PlacedAlert'],
  { transcript: x, sm3, hits = [] }: Schemas['Exhibit'],
): string {
  const notes = (list: Schemas['TranscriptNote'][] = []) => list.map((n) => `[${noteOf(n)}]`)
  const message = (title: string, m?: Schemas['TranscriptMessage']) => [
    `\n==== ${title} ====`,
    ...(m ? [plain(m.line), plain(m.headers), '', plain(m.body), ...notes(m.notes)] : [`[${t('evidence.absent')}]`]),
  ]
  return [
    visible(a.msg),
    t('evidence.file.head', { id: a.id, site: a.origin, at: stamp(a.time) }),
    `${x?.client} → ${x?.server}  Community ID ${x?.community_id}`,
    `${a.id}.pcapng  SM3 ${sm3}`,
    ...hits.map((h) => t('evidence.file.hit', { buffer: visible(h.buffer), option: visible(h.option) })),
    ...notes(x?.notes),
    ...(x?.exchanges ?? []).flatMap((e) => [
      ...message(`${t('evidence.request')} ${e.number}`, e.request),
      ...message(`${t('evidence.response')} ${e.number}`, e.response),
    ]),
    ...(x?.stream ?? []).flatMap((c) => [
      `\n==== ${t('evidence.view.stream')} ${t(c.from_client ? 'evidence.from_client' : 'evidence.from_server')} ${stamp(c.time)} ====`,
      ...(c.missing ? [`[${t('evidence.missing', { n: formatCount(c.missing) })}]`] : []),
      plain(c.content),
    ]),
    '',
  ].join('\n')
}
