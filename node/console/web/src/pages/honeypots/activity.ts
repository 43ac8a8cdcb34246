/**
 * The level of the alert that each kind of attacker action raises, where 1 is critical. "bridge" is an attempt to reach
 * another machine through the honeypot.
 */
export const levelByAction = { connect: 3, login: 2, command: 2, exploit: 1, bridge: 1 }

export const serviceLabels: Record<string, string> = {
  ssh: 'SSH',
  web: 'Web',
  smb: 'SMB',
  redis: 'Redis',
  mysql: 'MySQL',
}
