import { shallowRef } from 'vue'
import { client, unwrap, type Schemas } from './api/client'
import type { CallOptions } from './load'
import { hasRight } from './session'

/** The progress of this node's setup checklist, shared by the top bar and the checklist. */
export const setup = shallowRef<Schemas['Setup']>()

export const loadSetup = async (o: CallOptions) =>
  (setup.value = hasRight('system') ? await unwrap(client.GET('/api/v1/setup', o)) : undefined)

export const setupProgress = () => ({
  done: setup.value?.steps.filter((s) => s.state !== 'open').length,
  all: setup.value?.steps.length,
})
