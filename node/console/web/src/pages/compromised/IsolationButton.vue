<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import type { HostStory } from './story'
import { formatHostName } from '../../compromised'
import { hasRight } from '../../session'
import { nameOf } from '../../tree'
import ChangeOrderDialog from '../orders/ChangeOrderDialog.vue'
import { isActive, mayChangeIsolation, selectIsolations } from '../orders/order'

/** Extends or lifts the isolation of a host, whichever way that was ordered. */
const { story } = defineProps<{ story: HostStory; verb: 'extend' | 'lift'; main?: boolean }>()
defineEmits<{ changed: [] }>()
const { t } = useI18n()
const isOpen = ref(false)
const lastEnd = computed(() => {
  const ends = [story.isolation, ...(story.orders?.filter(isActive) ?? [])].flatMap((part) => part?.until ?? [])
  return ends.sort((a, b) => Date.parse(a) - Date.parse(b)).at(-1)
})
</script>

<template>
  <template v-if="lastEnd && hasRight('triage') && mayChangeIsolation(story)">
    <button class="button" :class="main ? 'main' : 'small'" @click="isOpen = true">
      {{ t(verb === 'lift' ? 'orders.release.button' : 'orders.extend.button') }}…
    </button>
    <ChangeOrderDialog
      v-if="isOpen"
      :verb
      :selectors="selectIsolations(story)"
      action="isolate"
      :target="formatHostName(story.host)"
      :scope="nameOf(story.host.site)"
      :until="lastEnd"
      @vue:unmounted="isOpen = false"
      @changed="$emit('changed')"
      @close="isOpen = false"
    />
  </template>
</template>
