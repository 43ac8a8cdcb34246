<script setup lang="ts">
import { reactive } from 'vue'
import { useI18n } from 'vue-i18n'
import HttpMessage from './HttpMessage.vue'
import { escapeText } from './text'
import type { Schemas } from '../../api/client'

/**
 * The HTTP exchanges of an alert's session. The first is the alert's own request and response, and is always open. The
 * others are collapsed below it.
 */
defineProps<{ exchanges: Schemas['TranscriptExchange'][]; wide?: boolean }>()
const { t } = useI18n()
const opened = reactive(new Set<number>())
function toggle(index: number) {
  if (opened.has(index)) opened.delete(index)
  else opened.add(index)
}
</script>

<template>
  <template v-for="(e, i) in exchanges" :key="e.number">
    <p v-if="i === 1" class="note">{{ t('evidence.other_requests', { own: exchanges[0]!.number }) }}</p>
    <button v-if="i > 0" class="other mono" :aria-expanded="opened.has(i)" @click="toggle(i)">
      <span class="note">{{ e.number }}</span>
      <span class="link clip">{{ escapeText(e.method) }} {{ escapeText(e.url) }}</span>
      <span>{{ e.status }}</span>
    </button>
    <div v-if="i === 0 || opened.has(i)" class="exchange" :class="{ wide, own: i === 0 }">
      <HttpMessage side="request" :message="e.request" :wide />
      <HttpMessage side="response" :message="e.response" :wide />
    </div>
  </template>
</template>

<style scoped>
.exchange {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  align-items: start;
  gap: 8px;
}
.other {
  display: flex;
  gap: 8px;
  min-height: 24px;
  align-items: center;
}
@media (width >= 1000px) {
  .wide {
    --head-height: 240px;
    --captured-height: 60vh;
    --request-height: 60vh;
    grid-template-columns: repeat(2, minmax(0, 1fr));
    gap: 12px;
  }
}
</style>
