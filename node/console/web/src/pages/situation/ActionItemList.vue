<script setup lang="ts">
import { TriangleAlert } from '@lucide/vue'
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import type { ActionItem } from './action-items'
import { now } from '../../clock'
import { deadlineStatus } from '../../deadline'
import Deadline from '../../parts/Deadline.vue'
import EmptyState from '../../parts/EmptyState.vue'
import Meter from '../../parts/Meter.vue'
import { unclaimedGroups } from '../../polling'
import { formatAge } from '../../words/format'

/**
 * Lists the five most urgent items that need a person (`needs`), and counts the rest. Each item shows its deadline
 * (`clock`) or how long it has waited. Without `showActions` there are no buttons.
 */
const { needs } = defineProps<{ needs: ActionItem[]; showActions?: boolean }>()
const { t } = useI18n()
const showsAll = ref(false)
const shown = computed(() => (showsAll.value ? needs : needs.slice(0, 5)))

/** The list is known to be empty only after the unclaimed alert groups have loaded. */
const isLoaded = computed(() => !!unclaimedGroups.value)

/** Formats the wait as a running clock (4:12) for ten minutes, and as a duration after that. */
function formatWait(since: string): string {
  const s = Math.max(0, Math.round((now.value - Date.parse(since)) / 1000))
  return s < 600 ? `${Math.floor(s / 60)}:${String(s % 60).padStart(2, '0')}` : formatAge(since, now.value)
}
</script>

<template>
  <div class="needs">
    <ul v-if="needs.length">
      <li v-for="(item, i) in shown" :key="item.key">
        <p>
          <b class="lead" :class="{ bad: item.urgent }">
            <Deadline v-if="item.clock" v-bind="item.clock" small bare />
            <template v-else-if="item.since">{{ formatWait(item.since) }}</template>
            <TriangleAlert v-else class="icon" aria-hidden="true" />
          </b>
          <span class="note">{{ item.state }}</span>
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
        <RouterLink
          v-if="showActions && item.to"
          class="button small"
          :class="{ main: i === 0 }"
          :to="item.to"
          :aria-describedby="`need-${i}`"
        >
          {{ item.verb ?? t('action_items.view') }}
        </RouterLink>
      </li>
    </ul>
    <EmptyState v-else-if="isLoaded" :title="t('action_items.none')" :help="t('action_items.none_help')" />
    <component
      :is="showActions ? 'button' : 'p'"
      v-if="shown.length < needs.length"
      class="more"
      :class="{ link: showActions }"
      @click="showsAll = true"
    >
      {{ t('word.more', { n: needs.length - shown.length }) }}
    </component>
  </div>
</template>

<style scoped>
li {
  display: grid;
  grid-template-columns: minmax(5.2em, auto) minmax(0, 1fr) auto;
  align-items: center;
  gap: 8px;
  min-height: 5.3em;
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
.more {
  padding: 4px 16px 8px;
}
</style>
