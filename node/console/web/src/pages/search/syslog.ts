// The header of RFC 5424: an optional priority, version 1, time, host, program, process ID, message ID and structured
// data. A byte order mark may follow.
const rfc5424 = /^(?:<\d{1,3}>)?1 (?:-|\d{4}-\S+) \S+ \S+ \S+ \S+ (?:-|(?:\[(?:[^\]\\]|\\.)*\])+)(?: \ufeff?|$)/
// The parts of a BSD header. The time has the form "Jan  2 15:04:05", with an optional year, or is in ISO 8601.
const priority = /^<\d{1,3}>/
const time =
  /^(?:[A-Z][a-z]{2} +\d\d? (?:\d{4} )?\d\d:\d\d:\d\d(?:\.\d+)?(?: \d{4})?|\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\S*) +/
const hostAndProgram = /^(?:[\w.:-]+ )?[\w./-]+(?:\[\d+\])?: +/

/**
 * Returns a log line without its syslog header, because the time and the host are shown in columns of their own. A line
 * that has nothing after the header is returned unchanged.
 */
export function stripSyslogHeader(line: string): string {
  if (rfc5424.test(line)) return line.replace(rfc5424, '') || line
  const rest = line.replace(priority, '')
  return (time.test(rest) ? rest.replace(time, '').replace(hostAndProgram, '') : rest) || line
}
