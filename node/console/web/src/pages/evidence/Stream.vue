<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import CapturedContent from './CapturedContent.vue'
import { formatPreciseTime } from './text'
import type { Schemas } from '../../api/client'
import { formatBytes, formatCount } from '../../words/format'

/** The data that each side sent, starting at the alert's position. Earlier data can be expanded. */
const { chunks } = defineProps<{ chunks: Schemas['TranscriptChunk'][] }>()
const { t } = useI18n()
const chunksPerPage = 20
const alertChunkIndex = chunks.findIndex((c) => c.alert)
// For a match in the server's response, start at the request before it.
const from = ref(Math.max(alertChunkIndex - (chunks[alertChunkIndex]?.from_client ? 0 : 1), 0))
const to = ref(from.value + chunksPerPage)
const shown = computed(() => chunks.slice(from.value, to.value))
const directionOf = (c: Schemas['TranscriptChunk']) =>
  t(c.from_client ? 'evidence.from_client' : 'evidence.from_server')
</script>

<template>
  <button v-if="from" class="link" @click="from = Math.max(from - chunksPerPage, 0)">
    {{ t('evidence.earlier', { n: from }) }}
  </button>
  <div v-for="(c, i) in shown" :key="from + i" class="chunk" :class="{ client: c.from_client, own: c.alert }">
    <p v-if="c.missing" class="warn">{{ t('evidence.missing', { n: formatCount(c.missing) }) }}</p>
    <p class="note">
      <b>{{ directionOf(c) }}</b>
      {{
        [formatPreciseTime(c.time), formatBytes(c.content.bytes), c.content.charset?.toUpperCase()]
          .filter(Boolean)
          .join(' · ')
      }}
      <span v-if="c.alert" class="tag">{{ t('evidence.alert_marker') }}</span>
    </p>
    <CapturedContent v-if="c.content.bytes" :content="c.content" :label="directionOf(c)" />
  </div>
  <button v-if="to < chunks.length" class="link" @click="to += chunksPerPage">
    {{ t('evidence.later', { n: chunks.length - to }) }}
  </button>
</template>

<style scoped>
.chunk {
  border-left: 2px solid var(--line2);
}
.client {
  border-color: var(--accent);
}
.chunk > p {
  padding-left: 10px;
}
button {
  justify-self: start;
}
</style>
