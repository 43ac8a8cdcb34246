<script setup lang="ts">
import { computed, reactive, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap, type Schemas } from '../../api/client'
import { useAction } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { handlePendingApproval } from '../people/people'
import { splitItems, minuteNs } from './hosts'

/**
 * The actions for one host. `intervalSeconds` is the time between its check-ins. Revoking invalidates the host's key,
 * so that it cannot check in. A revoked host can then be removed, which deletes its data.
 */
const props = defineProps<{ host: Schemas['FleetHost']; intervalSeconds: number }>()
const emit = defineEmits<{ changed: []; removed: [] }>()
const { t } = useI18n()
const { run, error } = useAction()
const pendingAction = ref<'isolate' | 'revoke' | 'remove'>()
/** `allow` lists the addresses and networks that the host may still reach while it is isolated. */
const form = reactive({ reason: '', hours: 4, allow: '', machine: '' })
/** `agent.allows` lists the actions that the host's owner permits. */
const mayIsolate = computed(() => props.host.agent.allows?.includes('isolate'))
const params = { path: { host: props.host.name } }
const isolation = () => ({ reason: form.reason, for_ns: form.hours * 60 * minuteNs, allow: splitItems(form.allow) })
/** Of several machines with one key, only one is isolated at a time, by its address. */
const machineParams = () => (props.host.clones ? { path: { host: form.machine } } : params)
// If an isolation awaits a second person's approval, `handlePendingApproval` shows a notice instead of an error.
const calls = {
  isolate: () =>
    unwrap(client.POST('/api/v1/hosts/{host}/isolation', { params: machineParams(), body: isolation() })).catch(
      handlePendingApproval,
    ),
  release: () => unwrap(client.DELETE('/api/v1/hosts/{host}/isolation', { params })),
  revoke: () => unwrap(client.POST('/api/v1/hosts/{host}/revoke', { params, body: { reason: form.reason } })),
  remove: () => unwrap(client.DELETE('/api/v1/hosts/{host}', { params })),
}

async function performAction(what: keyof typeof calls) {
  if (!(await run(calls[what]))) return
  pendingAction.value = undefined
  form.reason = ''
  if (what === 'remove') emit('removed')
  else emit('changed')
}
</script>

<template>
  <p v-if="host.revoked">
    <button class="button" @click="pendingAction = 'remove'">{{ t('hosts.remove') }}</button>
  </p>
  <p v-else class="inline">
    <button v-if="host.isolation || host.agent.isolated" class="button main" @click="performAction('release')">
      {{ t('hosts.release') }}
    </button>
    <button
      class="button"
      :class="{ main: !host.isolation && !host.agent.isolated && mayIsolate }"
      :disabled="!mayIsolate"
      @click="pendingAction = 'isolate'"
    >
      {{ t(host.isolation ? 'hosts.isolate_again' : 'hosts.isolate') }}
    </button>
    <button class="button" @click="pendingAction = 'revoke'">{{ t('hosts.revoke') }}</button>
  </p>
  <p v-if="!mayIsolate && !host.revoked" class="note">{{ t('hosts.isolation_not_allowed') }}</p>
  <ConfirmDialog
    v-if="pendingAction"
    :title="`${t(`hosts.${pendingAction}`)} ${host.name}`"
    :consequences="[t(`hosts.${pendingAction}_then`, { pace: intervalSeconds }), t(`hosts.${pendingAction}_after`)]"
    :confirm-label="t(`hosts.${pendingAction}`)"
    :error="error"
    danger
    @confirmed="performAction(pendingAction)"
    @cancel="pendingAction = undefined"
  >
    <label v-if="pendingAction !== 'remove'" class="labelled">
      {{ t('hosts.reason') }}
      <input v-model="form.reason" maxlength="500" required />
    </label>
    <template v-if="pendingAction === 'isolate'">
      <label v-if="host.clones" class="labelled">
        {{ t('hosts.machine') }}
        <select v-model="form.machine" required>
          <option v-for="address in host.clones" :key="address">{{ address }}</option>
        </select>
      </label>
      <label class="labelled">
        {{ t('hosts.hours') }}
        <input v-model.number="form.hours" type="number" min="1" max="168" required />
      </label>
      <label class="labelled">
        {{ t('hosts.allow') }}
        <input v-model="form.allow" placeholder="10.20.0.5, 10.20.9.0/24" />
      </label>
    </template>
  </ConfirmDialog>
  <ErrorMessage v-else :text="error" />
</template>
