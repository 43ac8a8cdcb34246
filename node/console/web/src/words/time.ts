import { i18n } from '.'
import { toBeijingTime, formatTime } from './format'
import type { DeadlineStatus } from '../deadline'

const { t } = i18n.global
const padTwo = (n: number) => String(n).padStart(2, '0')

function split(ms: number) {
  const s = Math.floor(ms / 1000)
  return { d: Math.floor(s / 86400), h: Math.floor(s / 3600) % 24, m: Math.floor(s / 60) % 60, s: s % 60 }
}

/** Formats a time as 14:32, with the date if it is not today. */
export const formatMinute = (at: string | number) => formatTime(at).replace(/^(\d\d:\d\d):\d\d$/, '$1')

/** Formats a time as 2026-12-17 14:32. */
export const formatDateTime = (at: string | number) => toBeijingTime(at).slice(0, 16).replace('T', ' ')

/** Formats a duration in its two largest units: 3 小时 27 分. */
export function formatDuration(ms: number): string {
  const units = Object.entries(split(ms))
  const first = units.findIndex(([unit, n]) => n || unit === 's')
  return units
    .slice(first, first + 2)
    .filter(([, n], i) => n || i === 0) // omit the second unit if it is zero
    .map(([unit, n]) => t(`word.ago_${unit}`, { n }))
    .join(' ')
}

/** Formats a running clock: 5:54, 1:12:54, or days and hours from one day on. */
export function formatCountdown(ms: number): string {
  const { d, h, m, s } = split(ms)
  if (d) return t('deadline.days_and_hours', { d, h })
  return h ? `${h}:${padTwo(m)}:${padTwo(s)}` : `${m}:${padTwo(s)}`
}

/**
 * Formats the main text of a deadline. The state 'met' means completed in time, 'late' completed too late, and 'over'
 * overdue and not completed. A completed deadline omits the seconds, unless it shows less than a minute.
 */
export function formatDeadline({ state, ms }: DeadlineStatus): string {
  if (state === 'paused') return t('deadline.paused')
  const isCompleted = state === 'met' || state === 'late'
  const roundedMs = ms < 60_000 ? ms : ms - (ms % 60_000)
  const time = isCompleted ? formatDuration(roundedMs) : formatCountdown(ms)
  return state === 'over' || state === 'late' ? t(`deadline.${state}`, { time }) : time
}

/** Marks the text of a deadline that may still change, because its year's holidays are not announced. */
export const markProvisional = (text: string, deadline: { provisional?: boolean }) =>
  deadline.provisional ? t('deadline.provisional', { text }) : text
