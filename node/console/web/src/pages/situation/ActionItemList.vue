<script setup lang="ts">
import { TriangleAlert } from '@lucide/vue'
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import type { ActionItem } from './action-items'
import { now } from '../../clock'
import { deadlineStatus } from '../../deadline'
import Meter from '../../parts/Meter.vue'
import { formatAge } from '../../words/format'
import { markProvisional } from '../../words/time'

/**
 * Lists the five most urgent items that need a person, and counts the rest. Each item begins with its deadline
 * (`clock`), its amount, or how long it has waited. In a deadline's status, `ms` is the time left or overdue, or the
 * time elapsed if there is no due time. `part` is the fraction of the allowed time that has passed. `formatAge`
 * formats the interval between two times, so `formatAge(0, ms)` formats a duration.
 */
const { items } = defineProps<{ items: ActionItem[]; isLoaded: boolean }>()
const { t } = useI18n()
const showsAll = ref(false)
const shown = computed(() => (showsAll.value ? items : items.slice(0, 5)))
</script>

<template>
  <div class="needs">
    <ul v-if="items.length">
      <li v-for="(item, i) in shown" :key="item.key">
        <p>
          <b class="lead" :class="{ bad: item.urgent }">
            <template v-if="item.clock">{{ formatAge(0, deadlineStatus(item.clock, now).ms) }}</template>
            <template v-else-if="item.amount">{{ item.amount }}</template>
            <template v-else-if="item.since">{{ formatAge(item.since, now) }}</template>
            <TriangleAlert v-else class="icon" aria-hidden="true" />
          </b>
          <span class="note">{{ markProvisional(item.state ?? '', item.clock ?? {}) }}</span>
        </p>
        <p>
          <b :id="`need-${i}`" :class="{ clip: item.clock }" :title="item.title">{{ item.title }}</b>
          <span class="note second clip" :title="item.help">{{ item.help }}</span>
          <Meter
            v-if="item.clock?.due"
            :fraction="deadlineStatus(item.clock, now).part"
            :tone="item.urgent ? 'critical' : 'low'"
          />
        </p>
        <RouterLink v-if="item.to" class="button small" :to="item.to" :aria-describedby="`need-${i}`">
          {{ item.verb ?? t('action_items.view') }}
        </RouterLink>
      </li>
    </ul>
    <p v-else class="second none">{{ t(isLoaded ? 'action_items.none' : 'situation.loading') }}</p>
    <button v-if="shown.length < items.length" class="more link" @click="showsAll = true">
      {{ t('word.show_more', { n: items.length - shown.length }) }}
    </button>
  </div>
</template>

<style scoped>
li {
  display: grid;
  grid-template-columns: minmax(5.2em, auto) minmax(0, 1fr) auto;
  align-items: center;
  gap: 8px;
  min-height: 4.8em;
  padding: 6px 16px;
}
li + li {
  border-top: 1px solid var(--line);
}
li p > * {
  display: block;
}
.lead {
  font-size: 1.4em;
  line-height: 1.3;
  white-space: nowrap;
}
.meter {
  margin-top: 4px;
}
.none {
  padding: 16px;
}
.more {
  padding: 4px 16px 8px;
}
</style>
