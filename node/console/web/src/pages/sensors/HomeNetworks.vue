<script setup lang="ts">
import { ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { unwrapSettingsChange } from './settings'
import { client, type Schemas } from '../../api/client'
import { useAction } from '../../load'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { toast } from '../../toast'

/** The protected networks. The node parses the typed text and returns the networks that it recognised. */
const { home } = defineProps<{ home: Schemas['HomeNetworks'] }>()
const emit = defineEmits<{ changed: [] }>()
const { t } = useI18n()
const { run, busy, error } = useAction()
const text = ref(home.networks.join(', '))
const save = () =>
  run(async () => {
    const { networks } = await unwrapSettingsChange(
      client.PUT('/api/v1/settings/home-networks', { body: { networks: [text.value] } }),
    )
    text.value = networks.join(', ')
    toast(t('editing.saved'))
    emit('changed')
  })
</script>

<template>
  <p v-if="home.origin === 'file'">
    <span class="mono">{{ home.networks.join(', ') }}</span>
    {{ ' ' }}
    <span class="tag" :title="t('collection.from_file_help')">{{ t('collection.from_file') }}</span>
  </p>
  <p v-else-if="home.origin === 'policy'">
    <span class="mono">{{ home.networks.join(', ') }}</span>
    {{ ' ' }}
    <span class="tag">{{ t('collection.from_policy') }}</span>
  </p>
  <form v-else class="home" @submit.prevent="save">
    <div class="line">
      <textarea
        v-model="text"
        name="networks"
        class="mono"
        rows="2"
        required
        :aria-label="t('collection.home.title')"
        :aria-invalid="!!error"
      />
      <button class="button" :class="{ main: home.origin === 'default' }" :disabled="busy">
        {{ t('editing.save') }}
      </button>
    </div>
    <ErrorMessage :text="error" />
  </form>
</template>

<style scoped>
.line {
  display: flex;
  align-items: flex-start;
  gap: 8px;
}
</style>
