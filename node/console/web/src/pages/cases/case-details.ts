import { computed, inject, provide, proxyRefs, shallowRef, type InjectionKey } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { client, Problem, unwrap, type Schemas } from '../../api/client'
import { casePath, capitalize, formatTermHeading, joinParts, isUndelivered, sectionOf, formatTerm } from '../../cases'
import { useLoad } from '../../load'
import type { Stage } from '../../parts/Stages.vue'
import { toast } from '../../toast'
import { i18n } from '../../words'
import { fieldName } from '../../words/fields'
import './cases.css'

export type CaseView = Schemas['CaseView']
type Offer = Schemas['CaseOffer']
export type CaseEntry = Schemas['CaseEntry']
export type CaseForm = Schemas['CaseForm']
export type CaseLine = Schemas['CaseLine']

/** An offer (an action that the node allows on a case) as it is shown to the user. `about` names its subject. */
export type EntryPrompt = Offer & { about?: string; title?: string }

export type CaseDetails = ReturnType<typeof createCaseDetails>
const injectionKey: InjectionKey<CaseDetails> = Symbol('dossier')

/**
 * Keeps one case current for a page and its components. The node decides which actions are offered; the page only asks for the values that are left
 * open.
 */
export function provideCaseDetails(number: () => string): CaseDetails {
  const caseDetails = createCaseDetails(number)
  provide(injectionKey, caseDetails)
  return caseDetails
}

export const useCaseDetails = () => inject(injectionKey)!

function createCaseDetails(number: () => string) {
  const { t } = useI18n()
  const router = useRouter()
  const params = () => ({ path: { number: number() } })
  const loaded = useLoad(
    async (o) => (number() ? unwrap(client.GET('/api/v1/cases/{number}', { ...o, params: params() })) : undefined),
    {
      every: 3000,
      watch: number,
    },
  )
  const view = computed(() => (loaded.data.value?.number === number() ? loaded.data.value : undefined))
  const error = computed(() =>
    (loaded.rawError.value as Problem)?.code === 'not_found'
      ? t('cases.unknown', { number: number() })
      : loaded.error.value,
  )
  const prompt = shallowRef<EntryPrompt>()

  /** Shows the case that a change returns. The refresh cancels any load that began before the change. */
  async function change(call: Promise<CaseView>): Promise<CaseView> {
    const fresh = await call.catch(rethrowLocalized)
    loaded.data.value = fresh
    void loaded.refresh()
    return fresh
  }
  const post = (body: CaseEntry, to = params()) =>
    change(unwrap(client.POST('/api/v1/cases/{number}/events', { params: to, body })))

  async function enter(entry: CaseEntry, undo?: CaseEntry) {
    const to = params()
    const fresh = await post(entry)
    if (entry.what === 'notice sent' && isUndelivered(fresh)) return // a success toast would suggest that the notice was delivered; the page shows the result
    toast(t('cases.entered', to.path), undo && (() => post(undo, to)))
  }

  /** Starts an offer. An offer that sends a document opens the editor of that document. */
  function begin(offer: Offer, about?: string, title?: string) {
    if (sendsDocument(offer)) void router.push(formLink(view.value!, offer.form!, { for: offer.entry.what }))
    else prompt.value = { ...offer, about, title }
  }

  /** Starts one of the built-in events, which every plan has. */
  function beginOwn(what: string, ask: string[], entry: Partial<CaseEntry> = {}, about?: string) {
    begin({ name: { zh: what, en: what }, entry: { what, ...entry }, ask }, about)
  }

  /** Returns the first of `events` that is offered and is blocked by nothing but its form. */
  function offered(...events: string[]): Offer | undefined {
    const all = view.value ? offersOf(view.value).filter((o) => !isBlocked(o)) : []
    return events.flatMap((what) => all.filter((o) => o.entry.what === what))[0]
  }

  return proxyRefs({ view, error, prompt, change, post, enter, begin, beginOwn, offered })
}

const sendsDocument = (o: Offer) => !!o.form && o.entry.what !== 'paper approved'

function offersOf(v: CaseView): Offer[] {
  const holders = [...(v.clocks ?? []), ...(v.chains ?? []).flatMap((c) => c.steps), ...(v.tasks ?? [])]
  return [...(v.offers ?? []), ...holders.flatMap((h) => h.offer ?? [])]
}

/** Rethrows a refusal by the plan in the user's language. Its Chinese text is in the hint. */
export function rethrowLocalized(e: unknown): never {
  throw e instanceof Problem && e.code === 'refused' && e.hint && i18n.global.locale.value === 'zh'
    ? new Problem(e.code, e.hint)
    : e
}

export const formLink = (v: CaseView, form: string, more = {}) => ({
  path: `${casePath(v)}/report`,
  query: { form, ...more },
})
export { displayName } from '../../words/node'
export const formatFieldNames = (names: string[] = []) => names.map(fieldName).join(i18n.global.t('word.comma'))

/** Returns the button label for an offer: a verb, whereas the plan names the completed event. An event that only this plan defines keeps its name. */
export function offerLabel(o: Offer): string {
  const { t, te } = i18n.global
  if (o.entry.what === 'reported' && o.form) return t('cases.write')
  const isPhoneReport = o.entry.said?.['via'] === 'phone' && o.entry.what === 'reported'
  const name = `cases.verb.${isPhoneReport ? 'called' : o.entry.what}`
  return te(name) ? t(name) : formatTermHeading(o.name)
}

/** Reports whether an offer is blocked by something that cannot be resolved on the page of its form. */
export function isBlocked(o?: Offer): boolean {
  if (!o?.refusal) return false
  const resolvableInForm = sendsDocument(o) && (o.refusal.missing || o.entry.what === 'reported')
  return !resolvableInForm
}

/** Returns the next step of the case's approvals. Notification and filing steps do not block them. */
export const nextStep = (v: CaseView) =>
  v.chains?.flatMap((c) => c.steps).find((s) => !s.at && s.offer && !s.offer.entry.to && !isBlocked(s.offer))

/** Explains why an offer is not allowed yet. */
export function refusalText(o?: Pick<Offer, 'refusal'>): string {
  const r = o?.refusal
  if (!r) return ''
  if (r.needs && r.say.en === 'wrong order') return i18n.global.t('cases.waits_for', [formatTerm(r.needs)])
  const needs = formatTerm(r.needs) || formatFieldNames(r.missing)
  return capitalize(needs ? i18n.global.t('cases.colon', [formatTerm(r.say), needs]) : formatTerm(r.say))
}

/** Loads the choices that a case's plan defines, or those of the plan in force. */
export function useVocabulary(number?: string) {
  return useLoad((o) => unwrap(client.GET('/api/v1/cases/vocabulary', { ...o, params: { query: { case: number } } })))
}

/** Returns the stages of a case. A ticket's notice stage counts as done only when it has reached a recipient. */
export const stagesOf = (v: CaseView) =>
  (v.stages ?? []).map((s): Stage => {
    const passed = s.at && !(s.name.en === 'notice' && v.reach?.state === 'pending')
    let state: Stage['state'] = 'later'
    if (s.missed) state = 'missed'
    else if (s.now) state = 'now'
    else if (passed) state = 'done'
    return { what: formatTermHeading(s.name), at: s.at, state }
  })

/** Returns the breadcrumbs from a document back to its case. */
export const breadcrumbsOf = (v: CaseView) => [
  { text: i18n.global.t(`rail.${sectionOf(v.kind)}`), to: `/${sectionOf(v.kind)}` },
  { text: joinParts(v.number, v.title), to: casePath(v) },
]
