import { shallowRef } from 'vue'
import { client, unwrap, type Schemas } from './api/client'
import type { CallOptions } from './load'
import { hasRight } from './session'

/** How far the first steps at this node are. The top bar and the checklist show the same answer. */
export const setup = shallowRef<Schemas['Setup']>()

export const loadSetup = async (o: CallOptions) => (setup.value = hasRight('system') ? await unwrap(client.GET('/api/v1/setup', o)) : undefined)

export const progress = () => ({ done: setup.value?.steps.filter((s) => s.state !== 'open').length, all: setup.value?.steps.length })
