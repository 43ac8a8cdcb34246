<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import { sum } from '../../alert-stats'
import { formatDateTime } from '../../words/time'

/**
 * The availability of a website: one bar for each hour, the current hour last. A bar with failed checks is taller, so
 * that it can be recognised without colour.
 *
 * `hours.rounds` and `hours.failed` count the checks of each hour, starting at the hour `newest` and going back. The
 * style sheet reverses that order.
 */
const { hours } = defineProps<{ hours: Schemas['WebsiteSeries'] }>()
const { t } = useI18n()
const bars = computed(() =>
  (hours.rounds ?? []).map((rounds, i) => {
    const failed = hours.failed?.[i] ?? 0
    const at = formatDateTime(new Date(Date.parse(hours.newest!) - i * 3_600_000).toJSON())
    return {
      // `looked`: the website was checked in this hour. `all`: every check failed.
      classes: { looked: rounds, failed, all: failed && failed === rounds },
      title: `${at} ${t('websites.failed', { rounds, failed })}`,
    }
  }),
)
</script>

<template>
  <span
    class="uptime"
    role="img"
    :aria-label="t('websites.failed', { rounds: sum(hours.rounds ?? []), failed: sum(hours.failed ?? []) })"
  >
    <i v-for="b in bars" :key="b.title" :class="b.classes" :title="b.title" />
  </span>
</template>

<style scoped>
.uptime {
  display: flex;
  flex-direction: row-reverse;
  justify-content: flex-end;
  align-items: center;
  gap: 2px;
}
i {
  width: 4px;
  height: 12px;
  border-radius: 1px;
  background: var(--line);
}
.looked {
  background: var(--low);
}
.failed {
  height: 18px;
  background: var(--medium);
}
.all {
  background: var(--critical);
}
</style>
