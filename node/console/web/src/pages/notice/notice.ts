import { client, Problem, unwrap, type Schemas } from '../../api/client'
import { toast } from '../../toast'
import { i18n } from '../../words'
import { describeError } from '../../words/format'
import { formatDateTime } from '../../words/time'

export type NoticePreview = Schemas['NoticePreview']
export type NoticeView = Schemas['NoticeView']
export type NoticeSite = Schemas['NoticeSite']
export type NoticeValue = Schemas['NoticeValue']
export type ActRequest = Schemas['NoticeActRequest']

const { t } = i18n.global

/** The states of a site, those that need attention first. */
export const siteStates = ['found', 'waiting', 'partial', 'not_searched', 'no_data', 'clear'] as const

/** Carries out an act. One that waits for a second person counts as done here, and a toast says so. */
export async function act(number: string, body: ActRequest) {
  try {
    await unwrap(client.POST('/api/v1/received-notices/{number}/act', { params: { path: { number } }, body }))
  } catch (e) {
    if (!(e instanceof Problem && e.code === 'second_person')) throw e
    toast(describeError(e))
  }
}

/** Says in one sentence what the sites have found. */
export function summarizeSites(sites: NoticeSite[]): string {
  const parts = siteStates
    .map((state) => ({ state, n: sites.filter((s) => s.state === state).length }))
    .filter(({ n }) => n)
    .map(({ state, n }) => t(`notice.count.${state}`, { n }))
  return t('notice.summary', { n: sites.length, parts: parts.join(t('notice.comma')) })
}

export const formatDays = (ranges: Schemas['NoticeDayRange'][]) =>
  ranges.map(({ from, to }) => (from === to ? from : t('notice.day_range', { from, to }))).join(t('word.comma'))

/** Says what a site could not search. */
export function formatOmission(omission: NonNullable<NoticeSite['omissions']>[number]): string {
  const { store, from, until, events, digest } = omission
  const period = { from: formatDateTime(from), until: formatDateTime(until), n: events }
  if (digest) return t(`notice.no_digest.${store}`, { ...period, digest: digest.toUpperCase().replace('SHA', 'SHA-') })
  return t(`notice.lost.${store}${events ? '' : '_uncounted'}`, period)
}

export function formatTicketState({ outcome, done, answered, has_outcomes, sent }: Schemas['NoticeTicket']): string {
  if (outcome) return t(`notice.ticket.${outcome.replace(' ', '_')}`)
  if (done) return t('notice.ticket.done')
  if (answered) return t('notice.ticket.answered')
  if (!sent) return t('notice.ticket.unsent')
  return t(has_outcomes ? 'notice.ticket.working' : 'notice.ticket.open')
}
