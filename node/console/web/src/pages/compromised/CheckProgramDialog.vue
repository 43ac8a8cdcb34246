<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap } from '../../api/client'
import { useLoad } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'

/** Offers the program that checks a machine where it stands. */
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const { data, error } = useLoad((call) => unwrap(client.GET('/api/v1/check-programs', call)))

const systemNames: Record<string, string> = {
  'windows-amd64': 'Windows x86-64',
  'windows-arm64': 'Windows ARM64',
  'linux-amd64': 'Linux x86-64',
  'linux-arm64': 'Linux ARM64',
}
const chosen = ref<string>()
const target = computed({
  get: () => chosen.value ?? data.value?.targets[0] ?? 'rules',
  set: (value) => (chosen.value = value),
})

function save() {
  Object.assign(document.createElement('a'), { href: `/api/v1/check-programs/${target.value}`, download: '' }).click()
  emit('close')
}
</script>

<template>
  <ConfirmDialog
    :title="t('kept_checks.program.title')"
    :consequences="['download', 'run', 'upload'].map((step) => t(`kept_checks.program.${step}`))"
    :confirm-label="t('kept_checks.program.save')"
    :ready="!!data"
    :error
    @confirmed="save"
    @cancel="emit('close')"
  >
    <label v-if="data" class="labelled">
      {{ t('kept_checks.program.system') }}
      <select v-model="target" name="target">
        <option v-for="name in data.targets" :key="name" :value="name" translate="no">
          {{ systemNames[name] ?? name }}
        </option>
        <option value="rules">{{ t('kept_checks.program.rules') }}</option>
      </select>
    </label>
    <p v-if="data && !data.targets.length" class="warn">{{ t('kept_checks.program.missing') }}</p>
    <p class="note">{{ t('kept_checks.program.note') }}</p>
  </ConfirmDialog>
</template>
