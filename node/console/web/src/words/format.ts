import { Problem } from '../api/client'
import { serverTime } from '../clock'
import { i18n } from '.'

const t = (key: string, values?: Record<string, unknown>) => i18n.global.t(key, values ?? {})

const weakPasswordPatterns = {
  short: /has (\d+) letters, want at least (\d+)/,
  classes: /has (\d) of four.*want (\d)/,
  name: /the name is in it/,
  common: /"(.+)" is among the first/,
  run: /five letters in a row/,
  past: /one of the last (\d+)/,
}

/** Returns the node's own description of a problem, with its hint, in the user's language. */
export function errorDetailOf(e: Problem): string {
  if (i18n.global.locale.value === 'zh' && e.zh) return e.zh.hint ? `${e.zh.detail}（${e.zh.hint}）` : e.zh.detail
  return e.hint && e.code !== 'denied' && !/\p{Script=Han}/u.test(e.hint) ? `${e.message} (${e.hint})` : e.message
}

/** Fully translates the errors that any user may meet at login or when setting a password. */
function describeAuthProblem(e: Problem): string | undefined {
  const { code, hint, message } = e
  if (code === 'denied') return hint === 'others' ? errorDetailOf(e) : t(`login.denied.${hint}`)
  if (code === 'second_person') return t('requests.filed', { n: /\d+/.exec(message)?.[0] })
  const until = /^locked until (\S+)/.exec(message)?.[1]
  if (until) return t('login.locked', { at: formatTime(until) })
  for (const [name, pattern] of Object.entries(weakPasswordPatterns)) {
    const found = pattern.exec(message)
    if (found) return i18n.global.t(`welcome.weak.${name}`, found.slice(1))
  }
}

/** Describes an error in the user's language: a short summary, followed by the node's more detailed text. */
export function describeError(e: unknown): string {
  if (!(e instanceof Problem)) return String(e)
  const authMessage = describeAuthProblem(e)
  if (authMessage) return authMessage
  const known = [
    'unreachable',
    'login',
    'busy',
    'not_allowed',
    'no_quorum',
    'already_done',
    'conflict',
    'refused',
  ].includes(e.code)
  const head = t(`problem.${known ? e.code : 'other'}`)
  return e.message ? `${head}${i18n.global.locale.value === 'zh' ? '：' : ': '}${errorDetailOf(e)}` : head
}

/** How far Beijing time is ahead of UTC. */
export const beijingOffsetMs = 8 * 3_600_000

/** Formats a time as 2026-12-17T14:32:06.000 in Beijing time, in any browser time zone, so that 14:32 means the same at all three tiers. */
export const toBeijingTime = (at: string | number | Date) =>
  new Date(new Date(at).getTime() + beijingOffsetMs).toJSON()?.slice(0, -1) ?? ''

/** Formats the time of day, with the date if it is not today. */
export function formatTime(at: string | number | Date, millis = false): string {
  const text = toBeijingTime(at)
  const today = toBeijingTime(serverTime())
  if (text.startsWith(today.slice(0, 10))) return text.slice(11, millis ? 23 : 19)
  return text.startsWith(today.slice(0, 4)) ? text.slice(5, millis ? 19 : 16).replace('T', ' ') : text.slice(0, 10)
}

/** Formats how long ago a time was, in one unit. */
export function formatAge(at: string | number | Date, now = serverTime()): string {
  const s = Math.max(0, Math.round((now - new Date(at).getTime()) / 1000))
  if (s < 60) return t('word.ago_s', { n: s })
  if (s < 3600) return t('word.ago_m', { n: Math.floor(s / 60) })
  if (s < 86400) return t('word.ago_h', { n: Math.floor(s / 3600) })
  return t('word.ago_d', { n: Math.floor(s / 86400) })
}

/** Formats a count: 18,432. */
export const formatCount = (n: number | undefined) => (n ?? 0).toLocaleString('en-US')

/** Formats a latency: 19 ms, 1.4 s. */
export function formatLatency(from: string, to: string): string {
  const ms = new Date(to).getTime() - new Date(from).getTime()
  if (!Number.isFinite(ms) || ms < 0) return ''
  return ms < 1000
    ? `${Math.round(ms)} ms`
    : ms < 60_000
      ? `${(ms / 1000).toFixed(1)} s`
      : formatAge(from, new Date(to).getTime())
}

/** Formats a number for an axis: 1.5万, 15K. */
export const formatCompact = (n: number) =>
  n < 10_000 ? formatCount(n) : n.toLocaleString(i18n.global.locale.value, { notation: 'compact' })

/** Formats a size: 162 B, 3.1 KB, 41 MB. */
export function formatBytes(n: number): string {
  const step = Math.min(4, Math.floor(Math.log2(Math.max(1, n)) / 10))
  const value = n / 1024 ** step
  return `${value.toFixed(step && value < 10 ? 1 : 0)} ${['B', 'KB', 'MB', 'GB', 'TB'][step]}`
}

/** Lists up to `limit` names, with a count if there are more. */
export function formatNames(names: string[], limit = 3): string {
  const shown = names.slice(0, limit).join(t('word.comma'))
  return names.length > limit
    ? t('word.some', {
        names: i18n.global.locale.value === 'zh' ? shown.replace(/\w$/, '$& ') : shown,
        all: names.length,
        more: names.length - limit,
      })
    : shown
}

/** Returns the title of an alert's rule. In Chinese it is the Chinese title, if the rule set has one (`metadata: title_zh …`). */
export function alertTitle(alert: { msg: string; metadata?: Record<string, string[]> }): string {
  return (i18n.global.locale.value === 'zh' && alert.metadata?.['title_zh']?.[0]) || alert.msg
}
