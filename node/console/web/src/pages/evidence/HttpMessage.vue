<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import CapturedContent from './CapturedContent.vue'
import { formatTranscriptNote, escapeText } from './text'
import type { Schemas } from '../../api/client'
import { formatBytes } from '../../words/format'

/**
 * Shows a captured HTTP request or response. Its start line, headers and body each have a size (`bytes`) and pieces of
 * text (`spans`), where `match` marks the text that the alert's rule matched. In a narrow layout the headers start
 * collapsed, unless they contain a match or the message is a response without a body.
 */
const {
  side,
  message: m,
  wide,
} = defineProps<{ side: 'request' | 'response'; message?: Schemas['TranscriptMessage']; wide?: boolean }>()
const { t } = useI18n()
const showsHeaders = ref(wide || !!m?.headers.spans.some((s) => s.match) || (side === 'response' && !m?.body.bytes))
const facts = computed(() =>
  [
    m?.body.bytes && formatBytes(m.body.bytes),
    m?.encoding && t('evidence.decompressed', { encoding: escapeText(m.encoding) }),
    m?.body.charset?.toUpperCase(),
  ]
    .filter(Boolean)
    .join(' · '),
)
</script>

<template>
  <div class="message" :class="side">
    <p class="caption">
      <b>{{ t(`evidence.${side}`) }}</b>
      <span class="note">{{ facts }}</span>
      <button v-if="m?.headers.bytes" class="link" :aria-expanded="showsHeaders" @click="showsHeaders = !showsHeaders">
        {{ t(showsHeaders ? 'evidence.hide_headers' : 'evidence.show_headers') }}
      </button>
    </p>
    <p v-if="!m" class="second said">{{ t(`evidence.no_${side}`) }}</p>
    <template v-else>
      <div class="head">
        <CapturedContent v-if="m.line.bytes" :content="m.line" :label="t(`evidence.${side}`)" />
        <CapturedContent v-if="showsHeaders && m.headers.bytes" :content="m.headers" :label="t('evidence.headers')" />
      </div>
      <div v-if="m.body.bytes" class="body"><CapturedContent :content="m.body" :label="t('evidence.body')" /></div>
      <p v-for="n in m.notes" :key="n.code" class="warn said">{{ formatTranscriptNote(n) }}</p>
    </template>
  </div>
</template>

<style scoped>
.message {
  min-width: 0;
  border: 1px solid var(--line);
  border-radius: 6px;
}
.caption {
  display: flex;
  align-items: baseline;
  gap: 8px;
  padding: 2px 10px;
  border-radius: 5px 5px 0 0;
  background: var(--sunken);
}
.caption .link {
  margin-left: auto;
  font-size: 12px;
  white-space: nowrap;
}
.head {
  --captured-height: var(--head-height, 116px);
}
.head :deep(.captured + .captured) {
  padding-top: 0;
  color: var(--ink2);
}
.request .body {
  --captured-height: var(--request-height, 116px);
}
.body {
  border-top: 1px solid var(--line);
}
.said {
  padding: 4px 10px;
  font-size: 12px;
}
</style>
