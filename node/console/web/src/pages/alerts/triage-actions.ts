import { computed, reactive, ref, shallowRef, type ShallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import type { useAlertFilter } from './filter'
import { originOf, addressToBlock, hostToIsolate, formatPerson, type Decision, type Group, type Verb } from './group'
import { client, Problem, unwrap, type Schemas } from '../../api/client'
import { checkBlockingSetup, enforcementAt, isOwnSite } from '../../blocking'
import { useAction } from '../../load'
import { toast } from '../../toast'
import { nameOf, siteOf, isUnreachable } from '../../tree'
import { formatCount, formatNames } from '../../words/format'
import { translateServerText } from '../../words/server-text'

/** The maximum number of alert groups in one API request. */
export const maxBulkGroups = 500

/** The key for each action (verb). `take` claims a group, `false` marks a false positive, and `hand` reassigns it. */
export const verbShortcuts = { take: 'a', false: 'f', block: 'b', note: 'n', hand: 'h', close: 'c' }

/** The actions allowed on all groups that match a filter. None of them blocks traffic or suppresses a rule. */
export const selectAllVerbs = ['take', 'close', 'false', 'note', 'hand'] as const

/** The details of an action: its verb and options, without the groups that it applies to. */
type ActionDetails = Omit<Decision, 'groups'>
/** A completed action on one group. It is needed to undo that action. */
type Receipt = Schemas['TriageReceipt']
type Refusal = Schemas['TriageRefusal']
type AlertQuery = ReturnType<ReturnType<typeof useAlertFilter>['query']>
export interface Host {
  address: string
  asset?: string
  /** Whether the address belongs to the site's own network. */
  own: boolean
  /** The node's explanation of why the address may be a relay, such as a proxy, that carries other hosts' traffic. */
  relayWarning?: string
}
/** The state of the dialog that asks for an action's input, such as a note or an assignee. */
export interface DecisionPrompt {
  verb: Verb
  ids: string[]
  groups: Group[]
  /**
   * Set if the action applies to all groups that match the filter. `limit` is the most groups that the node allows. If
   * `partial` is set, the matches from before that time are missing.
   */
  matches?: { limit: number; partial?: string }
  /** The actions that were completed before the submission failed. */
  done?: Receipt[]
}
export type TriageActions = ReturnType<typeof useTriageActions>

const blocksTraffic = (verb: Verb) => verb === 'block' || verb === 'isolate'
const splitIntoBatches = <T>(list: T[]) =>
  Array.from({ length: Math.ceil(list.length / maxBulkGroups) }, (_, i) =>
    list.slice(i * maxBulkGroups, (i + 1) * maxBulkGroups),
  )

/**
 * Returns the hosts that an action would block, the site's own first, so that the user can confirm them in advance. The
 * node may recognise more hosts as the site's own, and refuses those with the code `confirm`. The action must then be
 * sent again, and may need approval again.
 */
function hostsOf(verb: Verb, groups: Group[], chosen?: string): Host[] {
  return distinctHosts(
    groups.flatMap((g) => {
      const address = chosen ?? (verb === 'isolate' ? hostToIsolate(g) : addressToBlock(g))
      if (!address) return []
      const asset = address === g.attacker ? g.attacker_asset : g.victim_asset
      // Only the site's own hosts can be isolated. A blocked host is its own if it is internal or a known asset.
      const own = verb === 'isolate' || !!g.attacker_inside || !!asset
      // A relay is left unconfirmed, so that the node refuses it and says why.
      const mayBeRelay = address === g.behind_relay || !!g.forwarded_for
      return { address, asset, own: own && !mayBeRelay }
    }),
  )
}

/** Returns one host for each address, the site's own first. An address is the site's own if any entry says so. */
function distinctHosts(hosts: Host[]): Host[] {
  // The map keeps the last entry for each address, so the entries marked as own are sorted last.
  const ownLast = hosts.sort((a, b) => Number(a.own) - Number(b.own))
  const byAddress = new Map(ownLast.map((h) => [h.address, h]))
  return [...byAddress.values()].sort((a, b) => Number(b.own) - Number(a.own))
}

/** Returns a function that explains why a block at some sites may have no effect, according to their reports. */
export function useBlockDoubts() {
  const { t } = useI18n()
  return (codes: string[]) => {
    const sites = [...new Set(codes)]
    function stateOf(code: string) {
      const site = siteOf(code)
      if (site?.limits?.one_way) return 'one_way'
      if (isUnreachable(site)) return 'offline'
      const enforcement = enforcementAt(code)
      return enforcement === 'on' && site?.limits?.by_files ? 'by_files' : enforcement
    }
    const reasons = ['one_way', 'off', 'failing', 'offline', 'by_files', 'unknown'].map((state) => ({
      state,
      places: sites.filter((s) => stateOf(s) === state).map(nameOf),
    }))
    return reasons
      .flatMap(({ state, places }) =>
        places.length ? t(`alert_list.block.${state}`, { places: formatNames(places) }) : [],
      )
      .join(t('alert_list.separator'))
  }
}

/**
 * Runs triage actions on groups: immediately if no input is needed, otherwise after a dialog. Every action can be
 * undone.
 */
export function useTriageActions(list: {
  /** Reloads the list. */
  changed: () => unknown
  /** Returns the given groups, plus those that the list has collapsed into their rows. */
  withFoldedGroups: (groups: Group[]) => Group[]
  /** Returns the group whose panel is open. */
  open: () => Group | undefined
}) {
  const { t } = useI18n()
  const { run, error } = useAction()
  const prompt = shallowRef<DecisionPrompt>()
  /** The refusals of the last action. `ids` lists the groups that were refused because another user holds them. */
  const lastRefusals = shallowRef<{ details: ActionDetails; ids: string[]; refused: Refusal[] }>()
  /** The state of the dialog that confirms the hosts to block. `doubt` says why the block may have no effect. */
  const confirming = shallowRef<{
    details: ActionDetails
    ids: string[]
    hosts: Host[]
    doubt: string
    done: Receipt[]
  }>()
  const progress = ref('')
  /** Resolves when the last queued action has finished. */
  let queueTail = Promise.resolve(true)

  /** Key presses can come faster than the node stores actions, so actions are queued and none is lost. */
  const enqueue = (action: () => Promise<unknown>) => (queueTail = queueTail.then(() => run(action)))
  /**
   * Queues the submission of a dialog. It is dropped if the dialog has closed or changed by its turn. Otherwise the
   * second click of a double click could confirm a dialog that the first click opened.
   */
  function enqueueAnswer<T>(dialog: ShallowRef<T | undefined>, action: (submitted: T) => Promise<unknown>) {
    const submitted = dialog.value
    queueTail = queueTail.then(() => {
      if (!submitted || submitted !== dialog.value) return false
      return run(() => action(submitted))
    })
    return queueTail
  }

  async function undo(receipts: Receipt[]) {
    const refused: Refusal[] = []
    try {
      for (const acts of splitIntoBatches(receipts))
        refused.push(...(await unwrap(client.POST('/api/v1/triage/undo', { body: { acts } }))).refused)
    } finally {
      list.changed()
    }
    if (refused[0]) throw new Problem('refused', refused[0].text)
  }

  const describeDoubts = useBlockDoubts()
  const describeBlockDoubts = (ids: string[]) => describeDoubts(ids.map(originOf))

  function showToast({ verb, to }: ActionDetails, done: Receipt[]) {
    const addresses = [...new Set(done.flatMap((d) => d.address ?? []))]
    const doneText = t(`alerts.action_done.${verb}`, {
      n: formatCount(done.length),
      what: formatNames(addresses),
      who: formatPerson(to),
    })
    const doubt = blocksTraffic(verb) && describeBlockDoubts(done.map((d) => d.group))
    toast([doneText, doubt].filter(Boolean).join(t('alert_list.separator')), () => undo(done), { warning: !!doubt })
  }

  /**
   * Sends an action for the groups `ids` in batches, and reports the result. `submittedDialog` is the state of the
   * dialog that the action came from; the user may close it or open another meanwhile. Its `done` lists the actions of
   * earlier attempts, so that one undo reverts those too.
   */
  async function submitDecision(details: ActionDetails, ids: string[], submittedDialog?: { done?: Receipt[] }) {
    const doneEarlier = submittedDialog?.done ?? []
    // Returns the ref of the submitted dialog, if that dialog is still open.
    const findOpenDialog = () =>
      submittedDialog && [prompt, confirming].find((shown) => shown.value === submittedDialog)
    const done = [...doneEarlier]
    const refusals: Refusal[] = []
    let sentCount = 0
    try {
      for (const groups of splitIntoBatches(ids)) {
        // If the user closes the dialog, the batches after the first are no longer sent.
        const cancelled = submittedDialog && !findOpenDialog()
        if (sentCount && cancelled) break
        if (ids.length > maxBulkGroups)
          progress.value = t('alert_list.bulk.progress', { n: formatCount(sentCount), all: formatCount(ids.length) })
        const outcome = await unwrap(client.POST('/api/v1/triage/acts', { body: { ...details, groups } }))
        done.push(...outcome.done)
        refusals.push(...outcome.refused)
        sentCount += groups.length
      }
    } catch (e) {
      // The dialog stays open, and a retry sends only the remaining groups.
      if (sentCount && prompt.value && prompt.value === submittedDialog)
        prompt.value = { ...prompt.value, ids: ids.slice(sentCount), done }
      throw e
    } finally {
      progress.value = ''
      // The toast is shown even if a later batch fails, so that the completed actions can be undone.
      if (done.length > doneEarlier.length) showToast(details, done)
    }
    const dialogToClose = findOpenDialog()
    if (dialogToClose) dialogToClose.value = undefined

    // The code 'confirm' asks the user to confirm a relay or one of the site's own hosts. 'held' means that another
    // user has claimed the group.
    const unconfirmed = refusals.filter((r) => r.code === 'confirm')
    const refused = refusals.filter((r) => r.code !== 'confirm')
    if (unconfirmed.length) {
      const hosts = distinctHosts(
        unconfirmed.map(({ address = '', asset, relay, text }) => ({
          address,
          asset,
          own: !relay,
          relayWarning: relay ? text : undefined,
        })),
      )
      const unconfirmedIds = unconfirmed.map((r) => r.group)
      askToConfirm(details, unconfirmedIds, hosts, done)
    }
    const heldIds = refused.filter((r) => r.code === 'held').map((r) => r.group)
    lastRefusals.value = refused.length ? { details, refused, ids: heldIds } : undefined
    list.changed()
  }

  function askToConfirm(details: ActionDetails, ids: string[], hosts: Host[], done: Receipt[] = []) {
    confirming.value = { details, ids, hosts, done, doubt: describeBlockDoubts(ids) }
  }

  function dismiss() {
    prompt.value = confirming.value = lastRefusals.value = undefined
    error.value = ''
  }

  return reactive({
    prompt,
    confirming,
    progress,
    error,
    dismiss,
    /** The message about the refusals of the last action, or ''. */
    refusal: computed(() => {
      const [first, ...others] = lastRefusals.value?.refused ?? []
      if (!first) return ''
      const reason = t(`alerts.refused.${first.code}`, {
        who: formatPerson(first.holder),
        text: translateServerText(first.text),
        address: first.address,
      })
      return others.length ? t('alerts.refused.several', { n: others.length + 1, reason }) : reason
    }),
    /** The action that was refused only because another user has claimed the groups. */
    contestedVerb: computed(() => (lastRefusals.value?.ids.length ? lastRefusals.value.details.verb : undefined)),
    /** The number of other groups affected by a decision on the open group. */
    otherAffectedCount: computed(() => {
      const openGroup = list.open()
      const affected = list.withFoldedGroups(openGroup ? [openGroup] : [])
      return Math.max(0, affected.length - 1)
    }),
    /** Starts an action on some rows. `address` is the address to block or isolate, if the user has already chosen one. */
    begin(verb: Verb, rows: Group[], address?: string) {
      dismiss()
      const groups = list.withFoldedGroups(rows)
      const ids = groups.map((g) => g.id)
      const hosts = verb === 'isolate' || (verb === 'block' && !address) ? hostsOf(verb, groups, address) : []
      const needsInput = verb === 'false' || verb === 'note' || verb === 'hand'
      const needsConfirmation = hosts.length > 1 || hosts[0]?.own
      const sites = ids.map(originOf)
      if (needsInput) prompt.value = { verb, ids, groups }
      else if (blocksTraffic(verb) && sites.some(isOwnSite))
        void enqueue(async () => {
          const addresses = hostsOf(verb, groups, address).map((h) => h.address)
          if (!(await checkBlockingSetup(sites, addresses))) return
          if (needsConfirmation) askToConfirm({ verb, address }, ids, hosts)
          else await submitDecision({ verb, address }, ids)
        })
      else if (needsConfirmation) askToConfirm({ verb, address }, ids, hosts)
      else void enqueue(() => submitDecision({ verb, address }, ids))
    },
    /**
     * Counts the groups that match a filter and asks for confirmation. The action then applies to exactly those groups.
     */
    beginAll: (verb: (typeof selectAllVerbs)[number], query: AlertQuery) =>
      enqueue(async () => {
        dismiss()
        const {
          groups: ids,
          total,
          limit,
          partial,
        } = await unwrap(client.GET('/api/v1/triage/matches', { params: { query } }))
        // If more groups match than `limit`, the node returns only their `total`.
        if (ids.length) prompt.value = { verb, ids, groups: [], matches: { limit, partial } }
        else
          error.value = total
            ? t('alert_list.bulk.too_many', { n: formatCount(total), limit: formatCount(limit) })
            : t('alerts.no_match')
      }),
    /**
     * Submits the dialog that confirms the hosts. The request names the relays and the site's own hosts among them.
     */
    confirm: () =>
      enqueueAnswer(confirming, (submittedDialog) => {
        const { details, ids, hosts } = submittedDialog
        const confirmed = hosts.filter((h) => h.own || h.relayWarning).map((h) => h.address)
        return submitDecision({ ...details, confirm: confirmed }, ids, submittedDialog)
      }),
    /** Submits the dialog that asks for an action's input. */
    answer: (details: ActionDetails) =>
      enqueueAnswer(prompt, (submittedDialog) => submitDecision(details, submittedDialog.ids, submittedDialog)),
    /** Repeats the refused action, overriding the other user's claim. */
    overrideClaim: () =>
      enqueueAnswer(lastRefusals, ({ details, ids }) => submitDecision({ ...details, over: true }, ids)),
    undo: (group: string, act: string) => enqueue(() => undo([{ group, act }])),
  })
}
