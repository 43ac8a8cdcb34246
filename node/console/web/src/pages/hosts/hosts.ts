import type { Schemas } from '../../api/client'

export const severities = ['critical', 'high', 'medium', 'low'] as const
export const minuteNs = 60e9

/** Converts a severity to the number that SeverityIcon takes. */
export const severityLevel = (severity: (typeof severities)[number]) => severities.indexOf(severity) + 1

/** Returns the CSS class for a host's score, where 100 is best. */
export function scoreTone(score: number) {
  if (score < 60) return 'bad'
  return score < 85 ? 'warn' : ''
}

/**
 * The CSS class for each state of a host; `second` is secondary text. `loose` means that the host's isolation was lost,
 * and `waiting` that it has not reported yet.
 */
export const stateTone: Record<Schemas['FleetRow']['state'], string> = {
  online: 'second',
  silent: 'bad',
  isolating: 'warn',
  isolated: 'warn',
  releasing: 'warn',
  loose: 'bad',
  waiting: 'second',
  revoked: 'second',
  agentless: 'second',
}

/** Splits typed text into a list. */
export const splitItems = (text: string) => text.split(/[\s,，、]+/).filter(Boolean)

export const formatPorts = (ports: Schemas['FleetPort'][] = []) =>
  ports.map((p) => `${p.number}/${p.transport}`).join(' ')
