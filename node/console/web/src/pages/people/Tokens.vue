<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap } from '../../api/client'
import { download, useAction, useLoad } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import DataTable from '../../parts/DataTable.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { translateValue } from '../../words/node'
import { formatTime } from '../../words/format'
import { formatList } from './people'
import CheckboxGroup from './CheckboxGroup.vue'

/** The user's API tokens, with which programs act on the user's behalf. */
defineProps<{ rights: string[] }>()
const emit = defineEmits<{ created: [token: string] }>()
const { t } = useI18n()
const { run, error } = useAction()
const { data: tokens, reload } = useLoad((o) => unwrap(client.GET('/api/v1/me/tokens', o)))
/**
 * The values in the dialog for a new token, or undefined while it is closed. `request` is an optional PKCS#10
 * certificate request. If it is given, the node issues a certificate instead of a secret token.
 */
const form = ref<{ name: string; rights: string[]; days: number; request?: string }>()
const isForWall = computed(() => form.value?.rights[0] === 'wall')

const createToken = () =>
  run(async () => {
    const { token, certificate } = await unwrap(client.POST('/api/v1/me/tokens', { body: form.value! }))
    if (token) emit('created', isForWall.value ? `${location.origin}/situation/wall#${token}` : token)
    if (certificate) download(`${form.value!.name}.pem`, new Blob([certificate]))
    form.value = undefined
    await reload()
  })
const revokeToken = (id: string) =>
  run(() => unwrap(client.DELETE('/api/v1/me/tokens/{id}', { params: { path: { id } } })).then(reload))
</script>

<template>
  <header class="head">
    <h2 class="region">{{ t('me.tokens') }}</h2>
    <span class="note clip">{{ t('me.tokens_help') }}</span>
    <span class="end inline">
      <button v-if="rights.includes('look')" class="link" @click="form = { name: '', rights: ['wall'], days: 365 }">
        {{ t('me.create_wall_link') }}…
      </button>
      <button class="link" @click="form = { name: '', rights: [], days: 30 }">{{ t('me.create_token') }}…</button>
    </span>
  </header>
  <DataTable v-if="tokens?.length" v-slot="{ row: token }" :rows="tokens" row-key="id">
    <td>
      {{ token.name }}
      <span v-if="token.certificate" class="tag">{{ t('factor.certificate') }}</span>
    </td>
    <td class="second">{{ formatList(token.rights.map((r) => translateValue('users.right', r))) }}</td>
    <td class="second">{{ t('users.expires_at', { at: formatTime(token.until) }) }}</td>
    <td class="number">
      <button class="button small" @click="revokeToken(token.id)">{{ t('me.end_session') }}</button>
    </td>
  </DataTable>
  <p v-else class="nothing">{{ t('me.no_tokens') }}</p>
  <ConfirmDialog
    v-if="form"
    :title="t('me.create_token')"
    :confirm-label="t('me.create_token')"
    :error="error"
    @confirmed="createToken"
    @cancel="form = undefined"
  >
    <label class="labelled">
      {{ t('me.token_purpose') }}
      <input v-model.trim="form.name" maxlength="64" required />
    </label>
    <CheckboxGroup
      v-if="!isForWall"
      v-model="form.rights"
      :title="t('me.token_permissions')"
      :values="rights.includes('policies') ? [...rights, 'taxii'] : rights"
      label-group="users.right"
    />
    <label class="labelled">
      {{ t('me.token_days') }}
      <input v-model.number="form.days" type="number" min="1" max="365" required />
    </label>
    <label v-if="!isForWall" class="labelled">
      {{ t('me.certificate_request') }}
      <textarea v-model.trim="form.request" class="mono" />
    </label>
  </ConfirmDialog>
  <ErrorMessage v-else :text="error" />
</template>
