import { i18n } from '.'
import labelsFile from '../../../../storage/eventstore/logsql/labels.txt?raw'

// Chinese labels for the fields of docs/fields.md. In English, the field name itself is shown. The node reads the same
// file, so every label can be typed in a query.
const labels = new Map<string, string>()
/** Shorter labels for the fields that often head a narrow column. */
const shortLabels = new Map<string, string>()
/** Every name of a field that a query accepts, its label first. */
const namesByField = new Map<string, string[]>()
for (const [, field = '', label = '', shortLabel] of labelsFile.matchAll(/^([^#\s]+) (.+?)(?: \| (.+))?$/gm)) {
  if (!labels.has(field)) labels.set(field, label)
  if (shortLabel) shortLabels.set(field, shortLabel)
  namesByField.set(field, [...(namesByField.get(field) ?? []), label, ...(shortLabel ? [shortLabel] : [])])
}

/** Writes a label as queries compare it. */
export const labelKey = (label: string) => label.replaceAll(' ', '').toLowerCase()

/** Returns the Chinese labels of a field, whatever the user's language. */
export const chineseLabelsOf = (field: string) => namesByField.get(field) ?? []

/**
 * Returns the names of the fields that have a label, except the time and `store`, which is not stored. The product's own
 * fields are less common, and come last.
 */
export const standardFieldNames = () =>
  [...labels.keys()]
    .filter((name) => name !== '@timestamp' && name !== 'store')
    .sort((a, b) => Number(a.startsWith('fengsui.')) - Number(b.startsWith('fengsui.')))

export const isStandardField = (name: string) => labels.has(name)

/** Returns the label of a field. A field without one, such as a log sender's custom field, keeps its name. */
export const fieldLabel = (name: string) => (i18n.global.locale.value === 'zh' && labels.get(name)) || name

const englishColumnLabels = new Map([
  ['fengsui.site', 'Site'],
  ['event.dataset', 'Type'],
  ['event.type', 'Action'],
  ['event.outcome', 'Outcome'],
  ['destination.port', 'Port'],
  ['network.protocol', 'Protocol'],
  ['network.transport', 'Protocol'],
  ['source.bytes', 'Sent'],
  ['destination.bytes', 'Received'],
  ['http.request.method', 'Method'],
  ['http.response.status_code', 'Status'],
  ['dns.question.type', 'Type'],
  ['dns.response_code', 'Response'],
  ['file.mime_type', 'Type'],
  ['winlog.event_id', 'Event ID'],
  ['process.executable', 'Process'],
  ['log.syslog.appname', 'Program'],
  ['fengsui.alert.outcome', 'Outcome'],
])

/** Returns the heading of a field's column. */
export const columnLabel = (name: string) =>
  (i18n.global.locale.value === 'zh' ? shortLabels : englishColumnLabels).get(name) ?? fieldLabel(name)

/**
 * Replaces a field name with its label in the Chinese text that explains why a detection scenario raised an alert. The
 * pattern matches only where the node's sentences put a field name: at the start of "NAME is ..." or "NAME is unusual",
 * and at the end of "... N different NAME". Values and quoted requests thus stay unchanged.
 */
export const labelFieldsInReason = (reason: string) =>
  reason.replace(/^[\w.]+(?= (?:为|不合习惯))|(?<=^\w+ 内出现 \d+ 个不同的 )[\w.]+$/, fieldLabel)
