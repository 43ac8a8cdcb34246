import { onScopeDispose, shallowRef, watch } from 'vue'
import { client, unwrap, type Schemas } from './api/client'
import { watchCases } from './cases'
import { watchHostSummary } from './compromised'
import { useLoad } from './load'
import { hasRight, session } from './session'
import { lastToast } from './toast'
import { watchTree } from './tree'

/** The counts of the alert groups that no analyst has claimed yet, in the whole tree of sites. */
export const unclaimedGroups = shallowRef<Schemas['TriageWaiting']>()

/** The number of requests that wait for the user's approval. */
export const undecidedRequests = shallowRef<number>()

function watchRequests() {
  undecidedRequests.value = undefined
  // "roles" is the right that an approver needs.
  if (!hasRight('roles')) return
  const { data } = useLoad((o) => unwrap(client.GET('/api/v1/requests', o)), { every: 10_000 })
  watch(data, (requests) => {
    // Users cannot approve their own requests.
    const fromOthers = requests?.filter((r) => r.asked.number !== session.me?.number)
    undecidedRequests.value = fromOthers?.filter((r) => r.state === 'waiting').length
  })
}

/**
 * Polls the data that all pages share: the tree of sites, the counts above, the deadlines of cases and the summary of
 * compromised hosts. AppLayout calls it for all its pages.
 */
export function useSharedPolling() {
  unclaimedGroups.value = undefined
  watchCases()
  watchRequests()
  watchHostSummary()
  // "look" is the right to view sites and their statistics.
  if (!hasRight('look')) return
  onScopeDispose(watchTree())
  const { data, refresh } = useLoad((o) => unwrap(client.GET('/api/v1/triage/waiting', o)), { every: 4000 })
  watch(data, (fresh) => (unclaimedGroups.value = fresh))
  watch(lastToast, refresh) // the user has just completed an action
}
