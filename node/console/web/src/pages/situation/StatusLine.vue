<script setup lang="ts">
import { Check, TriangleAlert } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { now } from '../../clock'
import { totalCounts } from '../../reconciliation'
import { disconnectedSince, nameOf, tree } from '../../tree'
import { formatAge, formatCount } from '../../words/format'

/**
 * Shows the health of the platform itself in one line: a lost link to the parent site, else the platform's faults, else
 * the progress of forwarding records to the parent. `faultCount` is the number of those faults.
 */
const { faultCount } = defineProps<{ faultCount: number }>()
const { t } = useI18n()
const status = computed(() => {
  // `tree.root` is this site, so `site` is the name of its parent.
  const site = tree.root?.parent && nameOf(tree.root.parent)
  const pending = totalCounts(tree.streams).pending
  const n = formatCount(pending)
  if (disconnectedSince.value) {
    const time = formatAge(disconnectedSince.value, now.value)
    return { tone: 'bad', text: t('status_line.cut', { site, time, n }) }
  }
  if (faultCount) return { tone: 'warn', text: t('status_line.faults', faultCount) }
  if (!site) return { text: t('status_line.well') }
  return { text: t(pending ? 'status_line.sending' : 'status_line.sent', { site, n }) }
})
</script>

<template>
  <p class="status-line note">
    <RouterLink class="plain inline" :to="`/sites/${tree.root?.site}`">
      <component :is="status.tone ? TriangleAlert : Check" class="icon" :class="status.tone" aria-hidden="true" />
      <span :class="status.tone">{{ status.text }}</span>
    </RouterLink>
  </p>
</template>

<style scoped>
.status-line {
  padding: 10px 16px;
  border-top: 1px solid var(--line);
  background: var(--surface);
}
</style>
