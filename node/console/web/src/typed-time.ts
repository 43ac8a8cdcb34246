/** Reads a time from the page's address. Date.parse alone would place one without a zone in the browser's zone, or in UTC. */
export function parseTimeMs(text: string): number {
  const found = /^(\d{4})[-/.年](\d\d?)[-/.月](\d\d?)日?(?:[T ]?(\d\d?)(:\d\d[:.\d]*))?$/.exec(
    text.normalize('NFKC').trim(),
  )
  if (!found) return Date.parse(text)
  const [, year, month, day, hour = '00', rest = ':00'] = found.map((part) => part?.padStart(2, '0'))
  return Date.parse(`${year}-${month}-${day}T${hour}${rest}+08:00`)
}
