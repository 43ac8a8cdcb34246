<script setup lang="ts">
import { ArrowDownWideNarrow, Columns3, Download, Layers, ListChecks, Pause, Play, VolumeX } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { optionalColumns } from './columns'
import { selectAllVerbs } from './triage-actions'
import { useAlertFilter } from './filter'
import TimeRangeMenu from './TimeRangeMenu.vue'
import { toSpreadsheetRows } from './spreadsheet'
import { groupings, useListLayout } from './list-layout'
import { useParam, useScope } from '../../url-state'
import { client, unwrap, type Schemas } from '../../api/client'
import { toCsv } from '../../csv'
import { download, useAction } from '../../load'
import BarChart from '../../parts/BarChart.vue'
import DropdownMenu from '../../parts/DropdownMenu.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight } from '../../session'
import { toast } from '../../toast'
import { nameOf, siteOf, isUnreachable } from '../../tree'
import { toBeijingTime, formatTime, formatCount, formatNames } from '../../words/format'
import { loadHostsForExport } from '../compromised/spreadsheet'

/**
 * The header of the alert list: the total, the controls, warnings about missing data, and a histogram over time. The
 * `held` model pauses the list. The `all` event asks for a triage action (a verb) on all matching alert groups.
 *
 * `listing.total` counts the matching groups, and `listing.rows` the rows that they take up. `listing.partial` is a
 * time before which groups are missing. `narrow` hides the controls for bulk actions, columns and export.
 */
const { listing } = defineProps<{ listing?: Schemas['TriageListing']; narrow: boolean }>()
const held = defineModel<boolean>('held', { required: true })
const columns = defineModel<string[]>('columns', { required: true })
defineEmits<{ all: [(typeof selectAllVerbs)[number]] }>()
const { t } = useI18n()
const { filter, query } = useAlertFilter()
/**
 * The arrangement of the list. `by` is the field that it is grouped by, and `buckets` is true while the list shows one
 * row for each value of that field. `fold` puts the alert groups that one network request raised into one row.
 */
const layout = useListLayout()
const { codes } = useScope()
const view = useParam('view')

/** The orders that the menu offers. The column headings offer the others. */
const menuSorts = ['urgency', 'time']
const isSortedBy = (sort: string) => layout.sort === sort && layout.order === 'desc'
const sortLabel = computed(() => t(`alert_list.sort.${menuSorts.find(isSortedBy) ?? 'title'}`))

const offlineSiteNames = computed(() => codes.value.filter((code) => isUnreachable(siteOf(code))).map(nameOf))
/** The histogram's series, from severity 4 (low) to severity 1 (critical). */
const series = computed(() =>
  (['low', 'medium', 'high', 'critical'] as const).map((tone, i) => ({ tone, name: t(`severity.${4 - i}`) })),
)
const bars = computed(() => {
  const hours = listing ? (Date.parse(listing.to) - Date.parse(listing.from)) / 3_600_000 : 0
  // A label is a slice of an ISO timestamp, with the date for long ranges and the seconds for short ones.
  const sliceStart = hours > 25 ? 5 : 11 // from MM-DD, or from HH
  const sliceEnd = hours < 0.9 ? 19 : 16 // up to ss, or up to mm
  const label = (at: string) => toBeijingTime(at).slice(sliceStart, sliceEnd).replace('T', ' ')
  // `levels` has the critical count first, whereas `series` has it last.
  return listing?.bars.map((b) => ({ at: b.at, label: label(b.at), values: [...b.levels].reverse() })) ?? []
})
/** Narrows the time range to the bars from index `first` to `last`. */
const zoom = (first: number, last: number) =>
  Object.assign(filter, { from: listing!.bars[first]!.at, to: listing!.bars[last + 1]?.at ?? filter.to })

const { run, error } = useAction()
async function exportCsv() {
  // The export lists groups, so the sort order of buckets does not apply to it.
  const sorting = layout.buckets ? {} : layout.sorting()
  const { groups, total } = await unwrap(
    client.GET('/api/v1/triage/export', {
      params: { query: { ...query(), ...sorting, limit: 10_000 } },
    }),
  )
  const { hosts } = await loadHostsForExport({ scope: query().scope, state: ['open', 'contained', 'cleaned'] })
  download('alerts.csv', new Blob([toCsv(toSpreadsheetRows(groups, hosts))], { type: 'text/csv' }))
  toast(t('alerts.exported', { n: formatCount(groups.length), all: formatCount(total) }))
}
</script>

<template>
  <div class="heading">
    <header>
      <h1>{{ t('alerts.title') }}</h1>
      <p class="second clip total">
        <i18n-t
          v-if="listing"
          :keypath="listing.rows && listing.rows < listing.total ? 'alert_list.total' : 'alerts.total'"
          scope="global"
        >
          <b>{{ formatCount(listing.total) }}</b>
          <span>{{ formatCount(listing.rows) }}</span>
        </i18n-t>
      </p>
      <slot />
      <TimeRangeMenu />
      <DropdownMenu v-if="!layout.buckets" class="button small" :label="sortLabel">
        <template #button>
          <ArrowDownWideNarrow class="icon" aria-hidden="true" />
          <template v-if="!narrow">{{ sortLabel }}</template>
        </template>
        <button v-for="sort in menuSorts" :key="sort" :aria-pressed="isSortedBy(sort)" @click="layout.resetSort(sort)">
          {{ t(`alert_list.sort.${sort}`) }}
        </button>
      </DropdownMenu>
      <DropdownMenu class="button small">
        <template #button>
          <Layers class="icon" aria-hidden="true" />
          {{ t(layout.by ? `alert_list.group_by.${layout.by}` : 'alert_list.group_by.title') }}
        </template>
        <button v-for="by in groupings" :key="by" :aria-pressed="layout.by === by" @click="layout.groupBy(by)">
          {{ t(`alert_list.group_by.${by || 'none'}`) }}
        </button>
        <hr />
        <label class="inline">
          <input v-model="layout.fold" type="checkbox" />
          {{ t('alert_list.merge_by_request') }}
        </label>
      </DropdownMenu>
      <button
        class="button small"
        :aria-label="t('noisy_rules.title')"
        :title="t('noisy_rules.title')"
        @click="view = 'noisy'"
      >
        <VolumeX class="icon" aria-hidden="true" />
        <template v-if="!narrow">{{ t('noisy_rules.title') }}</template>
      </button>
      <button class="button small pause" @click="held = !held">
        <component :is="held ? Play : Pause" class="icon" aria-hidden="true" />
        {{ t(held ? 'alerts.resume' : 'alerts.pause') }}
      </button>
      <template v-if="!narrow">
        <DropdownMenu v-if="hasRight('triage')" class="button small" :disabled="!listing?.total">
          <template #button>
            <ListChecks class="icon" aria-hidden="true" />
            {{ t('alert_list.bulk.title') }}
          </template>
          <p class="note">{{ t('alert_list.bulk.heading', { n: formatCount(listing?.total) }) }}</p>
          <button v-for="verb in selectAllVerbs" :key="verb" @click="$emit('all', verb)">
            {{ t(`alerts.action.${verb}`) }}…
          </button>
        </DropdownMenu>
        <DropdownMenu v-if="!layout.buckets" class="button small">
          <template #button>
            <Columns3 class="icon" aria-hidden="true" />
            {{ t('alerts.columns') }}
          </template>
          <label v-for="c in optionalColumns" :key="c" class="inline">
            <input v-model="columns" type="checkbox" :value="c" />
            {{ t(`alerts.column.${c}`) }}
          </label>
        </DropdownMenu>
        <button class="button small" @click="run(exportCsv)">
          <Download class="icon" aria-hidden="true" />
          {{ t('alerts.export') }}
        </button>
      </template>
    </header>
    <p v-if="offlineSiteNames.length" class="bad">
      {{ t('alerts.offline', { places: formatNames(offlineSiteNames) }) }}
    </p>
    <p v-if="listing?.loading" class="warn">{{ t('alerts.loading') }}</p>
    <p v-else-if="listing?.partial" class="warn">{{ t('alerts.partial', { at: formatTime(listing.partial) }) }}</p>
    <ErrorMessage :text="error" />
    <BarChart :title="t('alerts.histogram')" :series :bars :height="36" @range="zoom" />
  </div>
</template>

<style scoped>
.heading {
  padding: 12px 16px 4px;
}
header {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 8px;
  margin-bottom: 4px;
}
h1 {
  font: 600 16px/24px var(--sans);
  white-space: nowrap;
}
.total {
  flex: 1;
  margin-left: 4px;
}
label {
  margin: 0;
  padding: 5px 12px;
  color: var(--ink);
  white-space: nowrap;
}
.heading :deep(figcaption) {
  margin-bottom: 0;
}
.heading :deep(figcaption b) {
  font: 400 12px/18px var(--sans);
  color: var(--ink3);
}
@media (max-width: 700px) {
  header {
    position: relative;
  }
  .total {
    flex-basis: 70%;
  }
  .pause {
    display: none;
  }
  /* A menu is anchored to the header's edge. Anchored to its button, it would overflow the screen. */
  header > :deep(.menu) {
    position: static;
  }
}
</style>
