import { onScopeDispose, shallowRef, watch } from 'vue'
import { client, unwrap, type Schemas } from './api/client'
import { watchCases } from './cases'
import { useLoad } from './load'
import { hasRight } from './session'
import { lastToast } from './toast'
import { watchTree } from './tree'

/** Groups of alerts that nobody has taken, over the whole tree. */
export const unclaimedGroups = shallowRef<Schemas['TriageWaiting']>()

/** Keeps `tree`, `waiting` and what is due current. The frame does it for all its pages, the wall for itself. */
export function useSharedPolling() {
  unclaimedGroups.value = undefined
  watchCases()
  if (!hasRight('look')) return
  onScopeDispose(watchTree())
  const { data, refresh } = useLoad((o) => unwrap(client.GET('/api/v1/triage/waiting', o)), { every: 4000 })
  watch(data, (fresh) => (unclaimedGroups.value = fresh))
  watch(lastToast, refresh) // somebody has just done something
}
