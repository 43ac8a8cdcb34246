<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import CapturedContent from './CapturedContent.vue'
import { escapeText } from './text'
import type { Schemas } from '../../api/client'
import { localizedWording } from '../../words/wording'

/** The headers of one packet, from the outermost, and its data. */
const { packet, labels } = defineProps<{
  packet: Schemas['TranscriptPacket']
  labels: Schemas['Transcript']['labels']
}>()
const { t } = useI18n()
const translateLabel = (name: string) => localizedWording(labels?.[name] ?? { zh: name, en: name })
</script>

<template>
  <div class="packet-layers">
    <details v-for="(layer, i) in packet.layers" :key="i" open>
      <summary>
        <b>{{ layer.protocol }}</b>
        <span v-if="layer.problem" class="damage" :title="layer.detail">{{ translateLabel(layer.problem) }}</span>
      </summary>
      <dl>
        <template v-for="(field, j) in layer.fields" :key="j">
          <dt>{{ translateLabel(field.name) }}</dt>
          <dd class="captured mono">{{ escapeText(field.value) }}</dd>
        </template>
      </dl>
    </details>
    <details v-if="packet.data" open>
      <summary>
        <b>{{ t('evidence.packet.data') }}</b>
      </summary>
      <CapturedContent :content="packet.data" :label="t('evidence.packet.data')" />
    </details>
  </div>
</template>

<style scoped>
.packet-layers {
  /* A long value must not widen the table. */
  contain: inline-size;
  padding: 6px 0;
  white-space: normal;
}
summary {
  line-height: 24px;
  cursor: pointer;
}
.damage {
  margin-left: 8px;
}
dl {
  display: grid;
  grid-template-columns: 9em minmax(0, 1fr);
  gap: 2px 12px;
  margin: 0 0 4px 14px;
}
dt {
  color: var(--ink3);
}
dd {
  overflow-wrap: anywhere;
  unicode-bidi: bidi-override;
}
</style>
