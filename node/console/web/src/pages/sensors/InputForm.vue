<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { inputTypes, saveCollector, type Collected } from './settings'
import { useAction } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import { toast } from '../../toast'
import { translateValue } from '../../words/node'
import OneTimeSecret from '../people/OneTimeSecret.vue'

/**
 * Adds or edits a log input. The form shows the common settings, and keeps the input's other settings unchanged.
 * `directories` lists where log files may be read, and `names` holds the input names that are already taken.
 */
const { input, directories, names } = defineProps<{ input?: Collected; directories: string[]; names: string[] }>()
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const { run, busy, error } = useAction()
/** The settings that are lists, which the form shows as one item on each line. `units` are systemd units. */
const listKeys = ['paths', 'units']
const asText = (settings: Record<string, unknown>) =>
  Object.fromEntries(
    Object.entries(settings).map(([key, v]) => [key, listKeys.includes(key) && Array.isArray(v) ? v.join('\n') : v]),
  ) as Record<string, string>
/** `inputTypes` holds, for each type of input, the settings that the form shows and their defaults. */
const defaultsFor = (type: string) => asText({ ...inputTypes[type], type })
const form = ref(input ? asText(input.settings) : defaultsFor('syslog'))
const type = computed(() => form.value.type!)
const hasSetting = (key: string) => key in inputTypes[type.value]!
const supportsTls = computed(() => hasSetting('tls') && form.value.protocol !== 'udp')

/** HTTP senders authenticate with a token, which is generated here and shown once. */
const newToken = () =>
  [...crypto.getRandomValues(new Uint8Array(20))].map((b) => b.toString(16).padStart(2, '0')).join('')
const token = ref(input ? '' : newToken())
const fileContent = ref('')
/**
 * The setting that names a file whose content is typed into the form, for the input types that have one. A 'wef'
 * (Windows Event Forwarding) input that uses a Kerberos `keytab` needs no file of clients.
 */
const fileKey = computed(() =>
  form.value.keytab ? undefined : { wef: 'clients', snmptrap: 'secrets_file' }[type.value],
)
/** The default name: the first of syslog, syslog-2, syslog-3 and so on that is not taken. */
const unusedName = computed(() =>
  Array.from({ length: 99 }, (_, i) => type.value + (i ? `-${i + 1}` : '')).find((name) => !names.includes(name)),
)

function changeType(e: Event) {
  // `unit` is the organization that the senders belong to, and is unrelated to `units`.
  const { name = '', unit = '' } = form.value
  form.value = { ...defaultsFor((e.target as HTMLSelectElement).value), name, unit }
  fileContent.value = ''
}

const save = () =>
  run(async () => {
    const values: Record<string, unknown> = { ...form.value, name: form.value.name || input?.name || unusedName.value }
    for (const key of listKeys)
      if (hasSetting(key))
        values[key] = (form.value[key] ?? '')
          .split('\n')
          .map((line) => line.trim())
          .filter(Boolean)
    // Accept the full-width colon of a Chinese keyboard. A port without an address listens on all interfaces.
    if (hasSetting('listen')) values.listen = form.value.listen!.replace('：', ':').replace(/^:?(\d+)$/, '0.0.0.0:$1')
    if (hasSetting('tls') && !supportsTls.value) values.tls = false
    const files: Record<string, string> = {}
    if (type.value === 'http' && token.value) files.tokens_file = `${token.value}\n`
    if (fileKey.value && fileContent.value.trim()) files[fileKey.value] = fileContent.value
    toast(t('collection.receiving', await saveCollector('inputs', input?.name, values, files)))
    emit('close')
  })
</script>

<template>
  <ConfirmDialog
    class="wide"
    :title="input?.name ?? t('collection.inputs.add')"
    :confirm-label="t(input ? 'editing.save' : 'collection.start_receiving')"
    :error="error"
    :ready="!busy"
    @confirmed="save"
    @cancel="emit('close')"
  >
    <div class="pair">
      <label class="labelled">
        {{ t('collection.field.type') }}
        <select :value="type" name="type" :disabled="!!input" @change="changeType">
          <option v-for="(_, name) in inputTypes" :key="name" :value="name">
            {{ translateValue('sensors.kinds', name) }} ({{ name }})
          </option>
        </select>
      </label>
      <label class="labelled">
        {{ t('collection.field.name') }}
        <input v-model.trim="form.name" name="name" :placeholder="unusedName" maxlength="64" autocomplete="off" />
      </label>
    </div>
    <p class="second">{{ t(`collection.type.${type}`) }}</p>
    <div class="pair">
      <label v-if="hasSetting('listen')" class="labelled">
        {{ t('collection.field.listen') }}
        <input v-model.trim="form.listen" name="listen" required autocomplete="off" />
      </label>
      <label v-if="hasSetting('protocol')" class="labelled">
        {{ t('collection.field.protocol') }}
        <select v-model="form.protocol" name="protocol">
          <option v-for="p in ['udp', 'tcp', 'relp']" :key="p" :value="p">{{ p.toUpperCase() }}</option>
        </select>
      </label>
      <label v-if="hasSetting('start')" class="labelled">
        {{ t('collection.field.start') }}
        <select v-model="form.start" name="start">
          <option v-for="s in ['end', 'beginning']" :key="s" :value="s">{{ t(`collection.start_at.${s}`) }}</option>
        </select>
      </label>
      <label class="labelled">
        {{ t('collection.field.unit') }}
        <input v-model.trim="form.unit" name="unit" maxlength="64" autocomplete="off" />
      </label>
    </div>
    <label v-if="hasSetting('paths')" class="labelled">
      {{ t('collection.field.paths', { directories: directories.join(t('word.comma')) }) }}
      <textarea v-model="form.paths" name="paths" class="mono" rows="3" required placeholder="/var/log/nginx/*.log" />
    </label>
    <label v-if="hasSetting('units')" class="labelled">
      {{ t('collection.field.units') }}
      <textarea v-model="form.units" name="units" class="mono" rows="2" placeholder="sshd.service" />
    </label>
    <label v-if="fileKey" class="labelled">
      {{ t(`collection.field.${fileKey}`) }}
      <textarea
        v-model="fileContent"
        class="mono"
        rows="3"
        :required="type === 'wef' && !input"
        :placeholder="form[fileKey] ? t('collection.unchanged') : ''"
      />
    </label>
    <label v-if="supportsTls" class="inline">
      <input v-model="form.tls" type="checkbox" />
      {{ t('collection.field.tls') }}
    </label>
    <template v-if="type === 'http'">
      <OneTimeSecret v-if="token" :title="t('collection.token')" :lines="[token]" />
      <p v-else>
        <button type="button" class="link" @click="token = newToken()">{{ t('collection.new_token') }}</button>
      </p>
    </template>
    <p v-if="!input" class="note">{{ t('collection.other_types') }}</p>
  </ConfirmDialog>
</template>

<style scoped src="./form.css"></style>
