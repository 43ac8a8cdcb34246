<script setup lang="ts">
import { onBeforeUnmount, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import Meter from './Meter.vue'

/** A running operation, with its progress and a cancel button. Nothing is shown for an operation that ends within 300 ms. */
defineProps<{ title: string; fraction?: number; note?: string; onCancel?: () => void }>()
const { t } = useI18n()
const long = ref(false)
const timer = setTimeout(() => (long.value = true), 300)
onBeforeUnmount(() => clearTimeout(timer))
</script>

<template>
  <div v-if="long" class="progress" role="status">
    <p class="spread">
      <b>{{ title }}</b>
      <button v-if="onCancel" type="button" class="link" @click="onCancel()">{{ t('word.cancel') }}</button>
    </p>
    <Meter v-if="fraction !== undefined" :fraction="fraction" tone="accent" />
    <p v-if="note" class="note">{{ note }}</p>
  </div>
</template>

<style scoped>
.progress {
  display: grid;
  gap: 8px;
  padding: 12px 14px;
  border: 1px solid var(--line2);
  border-radius: 6px;
  background: var(--surface);
}
</style>
