<script setup lang="ts">
import { computed, onMounted, onUnmounted, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { buildBranches, measureDepth } from './branches'
import type { Member } from './campaign'
import SpreadBranch from './SpreadBranch.vue'

/** Draws how the hosts of a campaign are linked, from left to right where that fits. */
const { members } = defineProps<{ members: Member[] }>()
const { t } = useI18n()
const rootWidth = 164
const levelWidth = 284
const root = computed(() => buildBranches(members))
const figure = ref<HTMLElement>()
const width = ref(Infinity)
const observer = new ResizeObserver(() => requestAnimationFrame(() => (width.value = figure.value?.clientWidth ?? 0)))
onMounted(() => observer.observe(figure.value!))
onUnmounted(() => observer.disconnect())
</script>

<template>
  <figure ref="figure" class="spread-picture" tabindex="0" :aria-label="t('campaign.spread.title')">
    <SpreadBranch
      class="drawing"
      :branch="root"
      :members
      :stacked="width < rootWidth + measureDepth(root) * levelWidth"
    />
  </figure>
  <p class="note">{{ t('campaign.spread.legend') }}</p>
</template>

<style scoped>
figure {
  overflow-x: auto;
}
.drawing {
  width: max-content;
  margin-inline: auto;
}
</style>
