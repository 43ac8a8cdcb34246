import { i18n } from '../../words'

export const periodKinds = ['month', 'week', 'half', 'year', 'key'] as const
export type PeriodKind = (typeof periodKinds)[number]

const dayMs = 86_400_000

/** A week belongs to the year of its Thursday (ISO 8601). */
function weekOf(day: Date): string {
  const daysSinceMonday = (day.getUTCDay() + 6) % 7
  const thursday = new Date(day.getTime() + (3 - daysSinceMonday) * dayMs)
  const year = thursday.getUTCFullYear()
  const week = 1 + Math.floor((thursday.getTime() - Date.UTC(year, 0)) / dayMs / 7)
  return `${year}-W${String(week).padStart(2, '0')}`
}

/** The names of the periods of a kind in the two years up to a day, the newest first. */
export function recentPeriods(kind: PeriodKind, today: string): string[] {
  const names = Array.from({ length: 730 }, (_, daysAgo) => {
    const day = new Date(Date.parse(today) - daysAgo * dayMs)
    if (kind === 'week') return weekOf(day)
    return kind === 'half'
      ? `${day.getUTCFullYear()}-H${day.getUTCMonth() < 6 ? 1 : 2}`
      : day.toJSON().slice(0, kind === 'year' ? 4 : 7)
  })
  return [...new Set(names)]
}

/** Formats a period for a list. A period with a purpose, such as 2026-10-01_2026-10-07_first, is shown as that purpose and its last day. */
export function periodName(period: string): string {
  const [, last, purpose] = period.split('_')
  return purpose && i18n.global.te(`periodic.purpose.${purpose}`)
    ? `${i18n.global.t(`periodic.purpose.${purpose}`)} ${last}`
    : period
}
