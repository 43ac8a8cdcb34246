<script setup lang="ts">
import { Download, Share2 } from '@lucide/vue'
import { computed, ref, watchEffect } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter, type LocationQueryRaw } from 'vue-router'
import SiteResponses from './search/SiteResponses.vue'
import QueryInput from './search/QueryInput.vue'
import ExportDialog from './search/ExportDialog.vue'
import ResultTable from './search/ResultTable.vue'
import { addConditions } from './search/query-syntax'
import { timeoutSeconds, stores, useSearch } from './search/search'
import TimeRangeMenu from './search/TimeRangeMenu.vue'
import SavedSearches from './search/SavedSearches.vue'
import { useAction } from '../load'
import BarChart from '../parts/BarChart.vue'
import SegmentedControl from '../parts/SegmentedControl.vue'
import EmptyState from '../parts/EmptyState.vue'
import Facet from '../parts/Facet.vue'
import SourceError from '../parts/SourceError.vue'
import Progress from '../parts/Progress.vue'
import SideSection from '../parts/SideSection.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { toast } from '../toast'
import { nameOf } from '../tree'
import { fieldLabel } from '../words/event-fields'
import { valueLabel } from '../words/event-values'
import { translateServerText } from '../words/node'
import { formatAge, toBeijingTime, formatCount, formatNames } from '../words/format'

/** The search page. It runs one query on this site and all sites below it, and shows which sites did not answer. */
const { t } = useI18n()
const route = useRoute()
const router = useRouter()
/**
 * The query and its results. `text` is the submitted query, and `expr` is that query plus the facet filters. `missing`
 * lists the sites that did not answer. `hasPipes` is true if the query has processing stages after "|". `follow` repeats
 * the search when an offline site is back. `fields` are the facets; `chosen` and `choose` read and set their filters.
 * `rawError` is set if the search failed. `store` selects events, logs or alerts. `span` is the length of the time
 * range, such as '24h', and applies unless `from` is set.
 */
const search = useSearch()
const typedQuery = ref('')
const exporting = ref(false)
const sharing = useAction()
watchEffect(() => (typedQuery.value = search.text))

/** Changes the URL's parameters and closes the expanded `row`. The Back button returns to the previous query. */
const pushQuery = (change: LocationQueryRaw) => router.push({ query: { ...route.query, row: undefined, ...change } })
/** Removes the query text and the facet filters (`only`). */
const clearQuery = () => pushQuery({ q: undefined, only: undefined })
const submit = () =>
  typedQuery.value === search.text ? search.reload() : pushQuery({ q: typedQuery.value || undefined })

/** The reason of the first site that refused the query, for example a syntax error. */
const refusal = computed(() => search.missing.find((s) => s.status === 'refused')?.reason)
/** Matches the node's syntax error in English or Chinese. Group 1 is the column, and group 2 is the message. */
const syntaxError = computed(() => /(?:column|第) (\d+)(?:: | 列：)(.*)/s.exec(search.error || refusal.value || ''))
/** Returns the part of an ISO timestamp that labels bars of the given width. */
function labelRangeOf(stepMs: number) {
  if (stepMs < 60_000) return [11, 19] // HH:mm:ss
  if (stepMs < 3_600_000) return [11, 16] // HH:mm
  return [5, 16] // MM-DD HH:mm
}
const bars = computed(() => {
  const { step = 0, bars: counts = [] } = search.histogram ?? {}
  const [start, end] = labelRangeOf(step)
  return counts.map((b) => ({ label: toBeijingTime(b.at).slice(start, end).replace('T', ' '), values: [b.n] }))
})
/** Formats the time that one bar covers. `formatAge` formats the time between its two arguments. */
const formatBarWidth = (stepMs: number) => formatAge(0, stepMs)
/** Narrows the time range to the bars from index `first` to `last`. */
function zoom(first: number, last: number) {
  const { step, bars } = search.histogram!
  void pushQuery({ from: new Date(bars[first]!.at).toISOString(), to: new Date(bars[last]!.at + step).toISOString() })
}
/** Returns a facet's values with labels. `event.severity` rises with severity, whereas level 1 is the most severe. */
const valuesOf = (field: string) =>
  (search.facets[field] ?? []).map((v) => ({
    ...v,
    label: field === 'event.severity' ? t(`severity.${5 - Number(v.value)}`) : valueLabel(field, v.value),
  }))

/**
 * Copies a link to this search. The link holds absolute times, because "the last hour" would be a different hour
 * tomorrow.
 */
async function share() {
  const { href } = router.resolve({
    query: { ...route.query, span: undefined, from: search.lastRequest?.since, to: search.lastRequest?.until },
  })
  await navigator.clipboard.writeText(location.origin + href)
  toast(t('search.copied'))
}
</script>

<template>
  <div class="search">
    <div class="sheet">
      <h1 class="visually-hidden">{{ t('rail.search') }}</h1>
      <div class="question">
        <SegmentedControl
          v-model="search.store"
          :options="stores.map((value) => ({ value, label: t(`search.store.${value}`) }))"
          :label="t('search.store_label')"
        />
        <QueryInput v-model="typedQuery" form="question" :invalid="!!syntaxError">
          <SavedSearches :search="search" />
        </QueryInput>
        <TimeRangeMenu v-model:span="search.span" v-model:from="search.from" v-model:to="search.to" class="tall" />
        <form id="question" @submit.prevent="submit">
          <button class="button main tall">
            {{ t('search.submit') }}
            <kbd aria-hidden="true">Enter</kbd>
          </button>
        </form>
      </div>
      <div class="overview">
        <SourceError
          v-if="syntaxError"
          :source="search.expr"
          :column="Number(syntaxError[1])"
          :text="translateServerText(syntaxError[2])"
        />
        <ErrorMessage v-else :text="search.error || sharing.error.value || translateServerText(refusal)" />
        <Progress
          v-if="search.busy && !search.result"
          :title="t('search.searching')"
          :note="t('search.timeout', { n: timeoutSeconds })"
          @cancel="search.cancel"
        />
        <div v-if="search.result && !syntaxError" class="summary">
          <p class="inline" role="status">
            <b class="total">
              {{ t('search.total', { n: formatCount(search.hasPipes ? search.rows.length : search.result.matched) }) }}
            </b>
            <span class="second">
              {{
                t('search.duration', {
                  n: search.result.sites.length - search.missing.length,
                  ms: formatCount(Math.round(search.result.elapsed_ns / 1e6)),
                })
              }}
            </span>
            <span v-if="search.missing.length" class="bad">
              {{ t('search.incomplete', { sites: formatNames(search.missing.map((s) => nameOf(s.site))) }) }}
            </span>
            <span v-if="search.hasPipes" class="warn">{{ t('search.local_statistics') }}</span>
          </p>
          <button class="link inline" @click="sharing.run(share)">
            <Share2 class="icon" />
            {{ t('search.share') }}
          </button>
          <button v-if="search.rows.length" class="link inline" @click="exporting = true">
            <Download class="icon" />
            {{ t('search.export.confirm') }}…
          </button>
        </div>
        <p
          v-for="w in syntaxError ? [] : (search.result?.warnings ?? [])"
          :key="w.code + w.term"
          class="warn"
          role="status"
        >
          {{ t(`search.warning.${w.code}`, { term: w.term }) }}
          <template v-if="w.suggestion">{{ t('search.warning.suggestion', { text: w.suggestion }) }}</template>
        </p>
        <BarChart
          v-if="search.rows.length && !search.hasPipes"
          :title="t('search.histogram')"
          :note="search.histogram && t('search.histogram_help', { time: formatBarWidth(search.histogram.step) })"
          :series="[{ name: t(`search.store.${search.store}`), tone: 'low' }]"
          :bars="bars"
          :height="88"
          :ticks="7"
          axis
          @range="zoom"
        />
      </div>
      <div v-if="search.rows.length" class="answer" tabindex="0" role="group" :aria-label="t('search.results')">
        <ResultTable :search="search" @narrow="pushQuery({ q: addConditions(search.text, [$event]) })" />
        <p v-if="!search.hasPipes && search.rows.length < (search.result?.matched ?? 0)" class="inline end">
          <span class="note">{{ t('search.showing_latest', { n: formatCount(search.rows.length) }) }}</span>
          <button v-if="search.next" class="button small" @click="search.loadMore">{{ t('search.load_older') }}</button>
        </p>
      </div>
      <EmptyState v-else-if="search.result && !syntaxError" :title="t('search.none')" :help="t('search.none_help')">
        <button v-if="search.expr !== '*'" class="link" @click="clearQuery">
          {{ t('search.clear') }}
        </button>
      </EmptyState>
    </div>
    <div class="side">
      <SiteResponses v-if="search.result" v-model:follow="search.follow" :answers="search.result.sites" />
      <SideSection :title="t('search.facets')">
        <template #note>
          <RouterLink to="/help?topic=search">{{ t('search.syntax_help') }}</RouterLink>
        </template>
        <Facet
          v-for="f in search.fields"
          :key="f"
          :title="fieldLabel(f)"
          :values="search.hasPipes || search.rawError ? [] : valuesOf(f)"
          :model-value="search.chosen(f)"
          @update:model-value="search.choose(f, $event)"
        />
      </SideSection>
    </div>
    <ExportDialog v-if="exporting" :search="search" @close="exporting = false" />
  </div>
</template>

<style scoped>
.search {
  display: grid;
  grid: minmax(0, 1fr) / minmax(0, 1fr) 280px;
  height: 100%;
}
.sheet {
  display: flex;
  flex-direction: column;
}
.question {
  display: flex;
  gap: 8px;
  padding: 14px 20px 12px;
}
.question :deep(.tall) {
  height: 38px;
}
@media (width < 1440px) {
  .question kbd {
    display: none;
  }
}
.overview {
  padding: 0 20px 6px;
}
.summary {
  display: flex;
  align-items: center;
  gap: 18px;
  margin-bottom: 4px;
  white-space: nowrap;
}
.summary p {
  flex: 1;
  flex-wrap: wrap;
}
.total {
  margin-right: 4px;
  font-size: 16px;
  line-height: 24px;
}
.answer {
  border-top: 1px solid var(--line);
  overflow: auto;
}
.end {
  padding: 12px 20px;
}
.side {
  padding-top: 6px;
  border-left: 1px solid var(--line);
  overflow: auto;
}
</style>
