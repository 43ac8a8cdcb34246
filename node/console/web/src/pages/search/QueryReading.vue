<script setup lang="ts">
import { ChevronDown, ChevronRight } from '@lucide/vue'
import { ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'

/**
 * Shows how the node has read a search. It is open if the search has found nothing. Its button shares the row of the
 * result's summary, so that it takes no height from the rows while it is closed.
 */
const { reading, isEmpty } = defineProps<{ reading?: string; isEmpty: boolean }>()
const { t } = useI18n()
const isOpen = ref(isEmpty)
watch([() => reading, () => isEmpty], () => (isOpen.value = isEmpty))
</script>

<template>
  <template v-if="reading && reading !== '*'">
    <button class="link inline" :aria-expanded="isOpen" @click="isOpen = !isOpen">
      <component :is="isOpen ? ChevronDown : ChevronRight" class="icon" aria-hidden="true" />
      {{ t('search.reading') }}
    </button>
    <div v-if="isOpen" class="query-reading mono second" translate="no">{{ reading }}</div>
  </template>
</template>

<style scoped>
.query-reading {
  order: 1;
  flex-basis: 100%;
  overflow-wrap: anywhere;
}
</style>
