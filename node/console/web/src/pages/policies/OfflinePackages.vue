<script setup lang="ts">
import { ref, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, Problem, unwrap, type Schemas } from '../../api/client'
import { readAsBase64, useAction } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import FilePicker from '../../parts/FilePicker.vue'
import ManualLink from '../../parts/ManualLink.vue'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight } from '../../session'
import { formatBytes } from '../../words/format'
import { formatDateTime } from '../../words/time'
import EditDialog from '../dispatch/EditDialog.vue'
import { describeUpdateResult } from './updates'
import CompileProgress from './CompileProgress.vue'

/**
 * Uploads a signed package of updates, for sites that cannot download them, and shows the result. It also manages the
 * keys that may sign packages. `updates.package` is when the last imported package was created. Changes need the right
 * to issue policies ('issue').
 */
defineProps<{ updates: Schemas['Updates'] }>()
const emit = defineEmits<{ changed: [] }>()
const { t } = useI18n()
const { run, busy, error } = useAction()
const packageBytesMax = 64 << 20
const file = shallowRef<File>()
/** Whether the package may remove half or more of the entries of a rule set or list. */
const allowShrink = ref(false)
const results = shallowRef<Schemas['UpdateResult'][]>([])
const addingKey = ref(false)
/** Maps a part of the node's error message to the message key that explains the refusal. */
const refusalKeyByMessage: Record<string, string> = {
  "package's key is not trusted": 'untrusted',
  'no update package': 'damaged',
  'package is older': 'older',
}
const refusalKey = ref('')

function refusalKeyOf(e: unknown) {
  for (const [text, key] of Object.entries(refusalKeyByMessage))
    if (e instanceof Problem && e.message.includes(text)) return key
  return ''
}

async function upload() {
  refusalKey.value = ''
  try {
    results.value = await unwrap(
      client.POST('/api/v1/updates/package', {
        body: { body: await readAsBase64(file.value!), shrink: allowShrink.value },
      }),
    )
  } catch (e) {
    refusalKey.value = refusalKeyOf(e)
    throw e
  }
  close()
  emit('changed')
}
function close() {
  file.value = undefined
  allowShrink.value = false
  error.value = refusalKey.value = ''
}
const trust = (body: Schemas['UpdateKey']) => unwrap(client.POST('/api/v1/updates/keys', { body }))
const distrust = (fingerprint: string) =>
  unwrap(client.DELETE('/api/v1/updates/keys/{fingerprint}', { params: { path: { fingerprint } } })).then(() =>
    emit('changed'),
  )
</script>

<template>
  <ContentSection :title="t('updates.offline')">
    <template #end>
      <FilePicker v-if="hasRight('issue')" @picked="file = $event">{{ t('updates.upload') }}</FilePicker>
    </template>
    <p class="second">
      {{ t('updates.offline_help') }}
      <ManualLink page="rule-updates" :anchor="t('updates.offline_anchor')" />
    </p>
    <dl v-if="updates.package">
      <dt>{{ t('updates.package_created') }}</dt>
      <dd>{{ formatDateTime(updates.package) }}</dd>
    </dl>
    <dl v-for="r in results" :key="r.source">
      <dt>{{ r.source }}</dt>
      <dd :class="{ bad: r.state === 'failed' }">{{ describeUpdateResult(r) }}</dd>
    </dl>
    <ConfirmDialog
      v-if="file"
      :title="t('updates.confirm_upload')"
      :consequences="[`${file.name} · ${formatBytes(file.size)}`, t('updates.upload_effect')]"
      :confirm-label="t('overrides.import_button')"
      :ready="!busy && file.size <= packageBytesMax"
      :error="refusalKey ? t(`updates.package_error.${refusalKey}`) : error"
      @confirmed="run(upload)"
      @cancel="close"
    >
      <label class="inline">
        <input v-model="allowShrink" type="checkbox" />
        {{ t('updates.allow_shrink') }}
      </label>
      <ErrorMessage
        :text="file.size > packageBytesMax ? t('updates.too_large', { size: formatBytes(packageBytesMax) }) : ''"
      />
      <CompileProgress v-if="busy" :title="t('updates.validating')" />
    </ConfirmDialog>
  </ContentSection>
  <ContentSection :title="t('updates.trusted_keys')">
    <template #end>
      <button v-if="hasRight('issue')" class="button small" @click="addingKey = true">
        {{ t('updates.add_key') }}
      </button>
    </template>
    <p v-if="!updates.keys.length" class="second">{{ t('updates.no_key') }}</p>
    <div v-for="k in updates.keys" :key="k.fingerprint">
      <p class="spread">
        <span>{{ k.note }}</span>
        <button v-if="hasRight('issue')" class="link" :disabled="busy" @click="run(() => distrust(k.fingerprint))">
          {{ t('updates.remove_key') }}
        </button>
      </p>
      <code class="note long">{{ k.fingerprint }}</code>
    </div>
    <ErrorMessage :text="file ? '' : error" />
    <EditDialog
      v-if="addingKey"
      :title="t('updates.add_key')"
      :help="t('updates.add_key_help')"
      label-group="updates.form"
      :value="{}"
      :fields="[
        { name: 'fingerprint', required: true, wide: true },
        { name: 'note', wide: true },
      ]"
      :save="trust"
      @done="emit('changed')"
      @close="addingKey = false"
    />
  </ContentSection>
</template>

<style scoped>
.long {
  overflow-wrap: anywhere;
}
</style>
