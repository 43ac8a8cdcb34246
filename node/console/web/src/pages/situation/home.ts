/** The views of the home page: for duty officers, managers and leaders. */
export const homeViews = ['desk', 'manage', 'brief'] as const

/** Returns the default view for a user's roles. A user who also handles alerts gets the duty view. */
export function defaultHomeView(roles: readonly string[] = []): (typeof homeViews)[number] {
  if (roles.includes('duty') || roles.includes('analyst')) return 'desk'
  if (roles.join() === 'leader') return 'brief'
  return roles.includes('security') && !roles.includes('system') ? 'manage' : 'desk'
}
