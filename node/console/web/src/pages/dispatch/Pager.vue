<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { formatCount } from '../../words/format'

/** Turns the pages of a long list. */
defineProps<{ total: number; size: number }>()
const offset = defineModel<number>({ required: true })
const { t } = useI18n()
</script>

<template>
  <p v-if="total > size || offset" class="inline second">
    <button class="button small" :disabled="!offset" @click="offset = Math.max(0, offset - size)">
      {{ t('editing.previous') }}
    </button>
    <button class="button small" :disabled="offset + size >= total" @click="offset += size">
      {{ t('editing.next') }}
    </button>
    {{ formatCount(offset + 1) }}–{{ formatCount(Math.min(offset + size, total)) }} / {{ formatCount(total) }}
  </p>
</template>

<style scoped>
p {
  margin: 12px 20px;
}
</style>
