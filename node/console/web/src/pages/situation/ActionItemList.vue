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

/** The five most urgent items that need a person, and a count of the rest. Without `showActions` there are no buttons. */
const { needs } = defineProps<{ needs: ActionItem[]; showActions?: boolean }>()
const { t } = useI18n()
const all = ref(false)
const shown = computed(() => (all.value ? needs : needs.slice(0, 5)))

/** Formats the wait as a running clock (4:12) for ten minutes, and as a duration after that. */
function waited(since: string): string {
  const s = Math.max(0, Math.round((now.value - Date.parse(since)) / 1000))
  return s < 600 ? `${Math.floor(s / 60)}:${String(s % 60).padStart(2, '0')}` : formatAge(since, now.value)
}
</script>

<template>
  <div class="needs">
    <ul v-if="needs.length">
      <li v-for="(n, i) in shown" :key="n.key">
        <p>
          <b class="lead" :class="{ bad: n.urgent }">
            <Deadline v-if="n.clock" v-bind="n.clock" small bare />
            <template v-else-if="n.since">{{ waited(n.since) }}</template>
            <TriangleAlert v-else class="icon" aria-hidden="true" />
          </b>
          <span class="note">{{ n.state }}</span>
        </p>
        <p>
          <b :id="`need-${i}`" :class="{ clip: n.clock }" :title="n.title">{{ n.title }}</b>
          <span class="note second clip" :title="n.help">{{ n.help }}</span>
          <Meter
            v-if="n.clock?.due"
            :fraction="deadlineStatus(n.clock, now).part"
            :tone="n.urgent ? 'critical' : 'low'"
          />
        </p>
        <RouterLink
          v-if="showActions && n.to"
          class="button small"
          :class="{ main: !i }"
          :to="n.to"
          :aria-describedby="`need-${i}`"
        >
          {{ n.verb ?? t('needs.look') }}
        </RouterLink>
      </li>
    </ul>
    <EmptyState v-else-if="unclaimedGroups" :title="t('needs.none')" :help="t('needs.none_help')" />
    <component
      :is="showActions ? 'button' : 'p'"
      v-if="shown.length < needs.length"
      class="more"
      :class="{ link: showActions }"
      @click="all = true"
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
