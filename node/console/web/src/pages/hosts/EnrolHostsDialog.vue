<script setup lang="ts">
import { reactive, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap } from '../../api/client'
import { download, useAction, useLoad } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import { formatDateTime } from '../../words/time'
import { minuteNs } from './hosts'

/** Creates an enrolment token for hosts and shows it once. It also revokes tokens that are still usable. */
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const { run, error } = useAction()
const body = reactive({ group: '', hosts: 1, valid_ns: 24 * 60 * minuteNs })
const token = ref<string>()
const { data: openTokens, reload } = useLoad((o) => unwrap(client.GET('/api/v1/fleet/invitations', o)))
const revokeToken = (id: string) =>
  run(() => unwrap(client.DELETE('/api/v1/fleet/invitations/{id}', { params: { path: { id } } })).then(reload))

async function createOrSaveToken() {
  if (!token.value)
    return run(async () => (token.value = (await unwrap(client.POST('/api/v1/fleet/invitations', { body }))).token))
  download('token.txt', new Blob([token.value]))
  emit('close')
}
</script>

<template>
  <ConfirmDialog
    :title="t('hosts.add_hosts')"
    :confirm-label="t(token ? 'hosts.save_token' : 'hosts.create_token')"
    :error="error"
    @confirmed="createOrSaveToken"
    @cancel="emit('close')"
  >
    <template v-if="token">
      <label class="labelled">
        {{ t('hosts.token_help') }}
        <textarea class="mono" rows="5" readonly :value="token" />
      </label>
      <p>{{ t('hosts.install_help') }}</p>
      <p class="mono">
        fengsui agent enrol token.txt
        <br />
        fengsui agent run --allow isolate
      </p>
    </template>
    <template v-else>
      <label class="labelled">
        {{ t('hosts.column.hosts') }}
        <input v-model.number="body.hosts" type="number" min="1" max="20000" required />
      </label>
      <label class="labelled">
        {{ t('hosts.group') }}
        <input v-model.trim="body.group" maxlength="64" />
      </label>
      <p v-for="i in openTokens" :key="i.id" class="spread note">
        {{ i.group }} {{ t('hosts.token_remaining', { n: i.left, at: formatDateTime(i.until) }) }}
        <button type="button" class="button small" @click="revokeToken(i.id!)">{{ t('hosts.withdraw') }}</button>
      </p>
    </template>
  </ConfirmDialog>
</template>
