<script setup lang="ts">
import { computed, onMounted, useTemplateRef } from 'vue'
import CapturedText from './CapturedText.vue'
import { hexDump, describeShownPart, escapeRuns, type Content } from './text'

/** Captured bytes as text or as a hex dump, scrolled to their match. */
const { content, label } = defineProps<{ content: Content; label: string }>()
const perLine = matchMedia('(max-width: 700px)').matches ? 8 : 16
const columns = computed(() => content.hex && hexDump(content, perLine))

const box = useTemplateRef('box')
onMounted(() => {
  const mark = box.value?.querySelector('mark')
  if (mark && box.value && mark.offsetTop > box.value.clientHeight - 40) box.value.scrollTop = mark.offsetTop - 40
})
</script>

<template>
  <div ref="box" class="captured mono" :class="{ dump: columns }" role="group" tabindex="0" :aria-label="label">
    <template v-if="columns">
      <p class="offsets" aria-hidden="true" v-text="columns.offsets" />
      <p><CapturedText :runs="columns.digits" /></p>
      <p><CapturedText :runs="columns.letters" /></p>
    </template>
    <CapturedText v-else :runs="escapeRuns(content.spans)" />
  </div>
  <p v-if="describeShownPart(content)" class="note part">{{ describeShownPart(content) }}</p>
</template>

<style scoped>
.captured {
  position: relative;
  max-height: var(--captured-height, 260px);
  padding: 4px 10px;
  overflow: auto;
  line-height: 18px;
  white-space: pre-wrap;
  word-break: break-all;
  tab-size: 2;
}
/* Right-to-left characters stay in the order in which they were sent. */
.captured,
.captured p {
  direction: ltr;
  unicode-bidi: bidi-override;
}
.dump {
  display: flex;
  align-items: flex-start;
  gap: 10px;
  white-space: pre;
}
.offsets {
  color: var(--ink3);
  user-select: none;
}
.part {
  padding: 2px 10px;
}
</style>
