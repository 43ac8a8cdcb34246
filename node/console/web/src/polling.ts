import { onScopeDispose, shallowRef, watch } from 'vue'
import { client, unwrap, type Schemas } from './api/client'
import { watchCases } from './cases'
import { useLoad } from './load'
import { hasRight } from './session'
import { lastToast } from './toast'
import { watchTree } from './tree'

/** The unclaimed alert groups of the whole tree. */
export const unclaimedGroups = shallowRef<Schemas['TriageWaiting']>()

/** Keeps `tree`, `unclaimedGroups` and the case clocks current. The frame calls it for all its pages, and the wall display for itself. */
export function useSharedPolling() {
  unclaimedGroups.value = undefined
  watchCases()
  if (!hasRight('look')) return
  onScopeDispose(watchTree())
  const { data, refresh } = useLoad((o) => unwrap(client.GET('/api/v1/triage/waiting', o)), { every: 4000 })
  watch(data, (fresh) => (unclaimedGroups.value = fresh))
  watch(lastToast, refresh) // the user has just completed an action
}
