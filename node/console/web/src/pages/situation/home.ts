/** The views of the home page: for who acts, who manages, and who decides. */
export const homes = ['desk', 'manage', 'brief'] as const

/** The view that somebody's home page opens with. Who also handles alerts gets the duty desk. */
export function homeOf(roles: readonly string[] = []): (typeof homes)[number] {
  if (roles.includes('duty') || roles.includes('analyst')) return 'desk'
  if (roles.join() === 'leader') return 'brief'
  return roles.includes('security') && !roles.includes('system') ? 'manage' : 'desk'
}
