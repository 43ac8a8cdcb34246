<script setup lang="ts">
import { reactive, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap, type Schemas } from '../../api/client'
import { useAction } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import { toast } from '../../toast'
import { formatTime } from '../../words/format'

/** Creates the token with which a site below enrols. It is shown once. Only the operator can invite nodes. */
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const { run, error } = useAction()
const form = reactive({ site: '', name: '' })
const made = shallowRef<Schemas['Invite']>()

async function make() {
  made.value = await unwrap(client.POST('/api/v1/invites', { body: { purpose: 'site', ...form } }))
}
async function copy() {
  await navigator.clipboard.writeText(made.value?.token ?? '')
  toast(t('sites.invite.copied'))
  emit('close')
}
</script>

<template>
  <ConfirmDialog
    :title="t('sites.invite.title')"
    :confirm-label="t(made ? 'sites.invite.copy' : 'sites.invite.create')"
    :error="error"
    @confirmed="run(made ? copy : make)"
    @cancel="emit('close')"
  >
    <template v-if="made">
      <label class="labelled">
        {{ t('sites.invite.token', { until: formatTime(made.expires) }) }}
        <textarea class="mono" rows="5" readonly :value="made.token" />
      </label>
      <p class="second">{{ t('sites.invite.instructions', { file: `${made.site}.token` }) }}</p>
      <code>fengsui setup --invite {{ made.site }}.token</code>
    </template>
    <template v-else>
      <label class="labelled">
        {{ t('sites.invite.code') }}
        <input v-model.trim="form.site" required pattern="\d{6}(\d\d)*" inputmode="numeric" />
      </label>
      <label class="labelled">
        {{ t('sites.invite.name') }}
        <input v-model.trim="form.name" required />
      </label>
    </template>
  </ConfirmDialog>
</template>
