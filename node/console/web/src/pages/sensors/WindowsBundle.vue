<script setup lang="ts">
import { ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { windowsSender, type Collected } from './settings'
import { client, unwrap } from '../../api/client'
import { download, useAction } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'

/**
 * A dialog that downloads the zip file with which Windows hosts are set up to send their logs to the log input `input`.
 * `windowsSender` names the program that sends them: nxlog, wef or winlogbeat.
 */
const { input } = defineProps<{ input: Collected }>()
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const { run, busy, error } = useAction()
// The browser writes an IPv6 address in brackets.
const address = ref(location.hostname.replace(/^\[|\]$/g, ''))
const token = ref('')

const save = () =>
  run(async () => {
    const bundle = await unwrap(
      client.POST('/api/v1/settings/inputs/{name}/windows-bundle', {
        params: { path: { name: input.name } },
        body: { address: address.value, token: token.value },
      }),
    )
    const bytes = Uint8Array.from(atob(bundle.zip), (c) => c.charCodeAt(0))
    download(`fengsui-${bundle.sender}.zip`, new Blob([bytes], { type: 'application/zip' }))
    emit('close')
  })
</script>

<template>
  <ConfirmDialog
    :title="t('collection.bundle.title')"
    :confirm-label="t('collection.bundle.download')"
    :error
    :ready="!busy"
    @confirmed="save"
    @cancel="emit('close')"
  >
    <p class="second">{{ t(`collection.bundle.${windowsSender(input)}`) }}</p>
    <label class="labelled">
      {{ t(input.settings.keytab ? 'collection.bundle.kerberos_name' : 'collection.bundle.address') }}
      <input v-model.trim="address" name="address" required maxlength="253" autocomplete="off" />
    </label>
    <label v-if="input.settings.tokens_file" class="labelled">
      {{ t('collection.bundle.token') }}
      <input v-model.trim="token" name="token" type="password" required autocomplete="off" />
    </label>
    <p class="note">{{ t('collection.bundle.try_first') }}</p>
  </ConfirmDialog>
</template>

<style scoped src="./form.css"></style>
