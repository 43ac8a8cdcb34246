const rfc5424 = /^(?:<\d{1,3}>)?1 (?:-|\d{4}-\S+) \S+ \S+ \S+ \S+ (?:-|(?:\[(?:[^\]\\]|\\.)*\])+)(?: \ufeff?|$)/
const priority = /^<\d{1,3}>/
const time =
  /^(?:[A-Z][a-z]{2} +\d\d? (?:\d{4} )?\d\d:\d\d:\d\d(?:\.\d+)?(?: \d{4})?|\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\S*) +/
const hostAndProgram = /^(?:[\w.:-]+ )?[\w./-]+(?:\[\d+\])?: +/

/** A log line without its syslog header, whose time and host have columns of their own. */
export function stripSyslogHeader(line: string): string {
  if (rfc5424.test(line)) return line.replace(rfc5424, '') || line
  const rest = line.replace(priority, '')
  return (time.test(rest) ? rest.replace(time, '').replace(hostAndProgram, '') : rest) || line
}
