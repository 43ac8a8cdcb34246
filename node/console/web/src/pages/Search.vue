<script setup lang="ts">
import { ChartColumn, Download, Share2, ShieldPlus, X } from '@lucide/vue'
import { computed, ref, watchEffect } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter, type LocationQueryRaw } from 'vue-router'
import ChartBuilder from './hunting/ChartBuilder.vue'
import RuleFromSearch from './policies/RuleFromSearch.vue'
import SiteResponses from './search/SiteResponses.vue'
import QueryInput from './search/QueryInput.vue'
import QueryReading from './search/QueryReading.vue'
import QueryWarnings from './search/QueryWarnings.vue'
import ExportDialog from './search/ExportDialog.vue'
import ResultTable from './search/ResultTable.vue'
import FieldList from './search/FieldList.vue'
import FieldValuesDialog from './search/FieldValuesDialog.vue'
import ValueMenu from './search/ValueMenu.vue'
import { provideExplorer } from './search/explorer'
import { maxComputedRows, timeoutSeconds, storeChoices, stores, useSearch } from './search/search'
import { formatValue } from './search/values'
import TimeRangeMenu from './search/TimeRangeMenu.vue'
import SavedSearches from './search/SavedSearches.vue'
import { isPhone } from '../frame/phone'
import { useAction } from '../load'
import BarChart from '../parts/BarChart.vue'
import SegmentedControl from '../parts/SegmentedControl.vue'
import EmptyState from '../parts/EmptyState.vue'
import SourceError from '../parts/SourceError.vue'
import Progress from '../parts/Progress.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import Tabs from '../parts/Tabs.vue'
import { siteOnly } from '../scope'
import { toast } from '../toast'
import { nameOf, tree } from '../tree'
import { fieldLabel } from '../words/event-fields'
import { translateServerText } from '../words/node'
import { formatAge, toBeijingTime, formatCount, formatNames } from '../words/format'

/** The search page. It runs one query on this site and all sites below it, and shows which sites did not answer. */
const { t } = useI18n()
const route = useRoute()
const router = useRouter()
const search = useSearch()
const explorer = provideExplorer(search)
/** A phone has room for only one of the page's two columns. */
const phoneViews = ['rows', 'fields'] as const
const phoneView = ref<(typeof phoneViews)[number]>('rows')
/** A low screen, such as one of 1366×768, needs its height for the rows. */
const isLowScreen = matchMedia('(height < 800px) and (width >= 1200px)').matches
const typedQuery = ref('')
const exporting = ref(false)
const charting = ref(false)
const sharing = useAction()
watchEffect(() => (typedQuery.value = search.text))

/** Changes the URL's parameters and closes the expanded `row`. The Back button returns to the previous query. */
const pushQuery = (change: LocationQueryRaw) => router.push({ query: { ...route.query, row: undefined, ...change } })
/** Removes the query text and the ticked values (`only`). */
const clearQuery = () => pushQuery({ q: undefined, only: undefined })
const submit = () =>
  typedQuery.value === search.text ? search.reload() : pushQuery({ q: typedQuery.value || undefined })

/** The reason of the first site that refused the query, for example a syntax error. */
const refusal = computed(() => search.missing.find((s) => s.status === 'refused')?.reason)
/** Matches the node's syntax error in English or Chinese. Group 1 is the column, and group 2 is the message. */
const syntaxError = computed(() => /(?:column|第) (\d+)(?:: | 列：)(.*)/s.exec(search.error || refusal.value || ''))
/** Some pipes work only on one store of this site. After a refusal, these are the stores on which the user may retry. */
const retryStores = computed(() => {
  const isRefused = search.hasPipes && !syntaxError.value && !!(search.error || refusal.value)
  if (!isRefused) return []
  if (search.store === 'all') return stores
  return search.query.scope === siteOnly(tree.root?.site) ? [] : [search.store]
})
const notes = computed(() =>
  (search.result?.notes ?? []).map((note) => {
    const text = translateServerText(note.text)
    return note.site ? t('search.site_note', { site: nameOf(note.site), text }) : text
  }),
)
const lacksField = computed(() => search.result?.warnings?.some((w) => w.code === 'unknown_field'))
const untick = (field: string, value: string) =>
  search.choose(
    field,
    search.chosen(field).filter((v) => v !== value),
  )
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

/**
 * Copies a link to this search. The link holds absolute times, because "the last hour" would be a different hour
 * tomorrow.
 */
async function share() {
  const { href } = router.resolve({
    query: {
      ...route.query,
      in: search.store,
      span: undefined,
      from: search.lastRequest?.since,
      to: search.lastRequest?.until,
    },
  })
  await navigator.clipboard.writeText(location.origin + href)
  toast(t('search.copied'))
}
</script>

<template>
  <div class="search" :class="[`shows-${phoneView}`, { low: isLowScreen }]">
    <div class="sheet">
      <div class="top">
        <Tabs />
        <div class="question">
          <SegmentedControl
            v-model="search.store"
            :options="storeChoices.map((value) => ({ value, label: t(`search.store.${value}`) }))"
            :label="t('search.store_label')"
          />
          <QueryInput v-model="typedQuery" :search form="question" :invalid="!!syntaxError">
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
      </div>
      <ul v-if="search.filters.length" class="ticked" :aria-label="t('search.ticked')">
        <li v-for="{ field, value } in search.filters" :key="`${field}=${value}`">
          <button
            class="tag inline"
            translate="no"
            :aria-label="t('search.untick', { name: fieldLabel(field), value: formatValue(field, value) })"
            @click="untick(field, value)"
          >
            <span class="clip">
              {{ fieldLabel(field) }}
              <b>{{ formatValue(field, value) }}</b>
            </span>
            <X class="icon" />
          </button>
        </li>
      </ul>
      <div class="overview">
        <SourceError
          v-if="syntaxError"
          :source="search.expr"
          :column="Number(syntaxError[1])"
          :text="translateServerText(syntaxError[2])"
        />
        <ErrorMessage v-else :text="search.error || sharing.error.value || translateServerText(refusal)" />
        <p v-if="retryStores.length" class="one-site">
          <button
            v-for="store in retryStores"
            :key="store"
            class="button"
            @click="pushQuery({ in: store, scope: siteOnly(tree.root?.site) })"
          >
            {{ t('search.at_one_site', { store: t(`search.store.${store}`) }) }}
          </button>
        </p>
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
            <span v-if="search.result.approximate" class="warn">{{ t('search.approximate') }}</span>
          </p>
          <QueryReading :reading="search.result.reading" :is-empty="!search.rows.length" />
          <div class="result-actions">
            <button v-if="search.rows.length" class="link inline" @click="charting = true">
              <ChartColumn class="icon" />
              {{ t('charts.build') }}
            </button>
            <button v-if="search.store !== 'alerts'" class="link inline" @click="explorer.ruleSource = {}">
              <ShieldPlus class="icon" />
              {{ t('make_rule.open') }}
            </button>
            <button class="link inline" @click="sharing.run(share)">
              <Share2 class="icon" />
              {{ t('search.share') }}
            </button>
            <button v-if="search.rows.length" class="link inline" @click="exporting = true">
              <Download class="icon" />
              {{ t('search.export.confirm') }}…
            </button>
          </div>
        </div>
        <p v-for="note in notes" :key="note" class="warn result-note" role="status">{{ note }}</p>
        <QueryWarnings v-if="!syntaxError" :warnings="search.result?.warnings" />
        <BarChart
          v-if="search.rows.length && !search.hasPipes"
          :title="t('search.histogram')"
          :note="search.histogram && t('search.histogram_help', { time: formatBarWidth(search.histogram.step) })"
          :series="[{ name: t(`search.store.${search.store}`), tone: 'low' }]"
          :bars="bars"
          :height="isLowScreen ? 40 : 88"
          :ticks="isPhone ? 3 : 7"
          axis
          @range="zoom"
        />
      </div>
      <p class="phone-only views">
        <SegmentedControl
          v-model="phoneView"
          :options="phoneViews.map((value) => ({ value, label: t(`search.view.${value}`) }))"
          :label="t('search.view.label')"
        />
      </p>
      <div v-if="search.rows.length" class="answer" tabindex="0" role="group" :aria-label="t('search.results')">
        <ResultTable :search="search" />
        <p v-if="search.hasPipes && search.rows.length >= maxComputedRows" class="note end">
          {{ t('search.showing_first', { n: formatCount(search.rows.length) }) }}
        </p>
        <p v-if="!search.hasPipes && search.rows.length < (search.result?.matched ?? 0)" class="inline end">
          <span class="note">{{ t('search.showing_latest', { n: formatCount(search.rows.length) }) }}</span>
          <button v-if="search.next" class="button small" @click="search.loadMore">{{ t('search.load_older') }}</button>
        </p>
      </div>
      <EmptyState
        v-else-if="search.result && !syntaxError"
        :title="t('search.none')"
        :help="t(lacksField ? 'search.none_for_field' : 'search.none_help')"
      >
        <button v-if="search.expr !== '*'" class="link" @click="clearQuery">
          {{ t('search.clear') }}
        </button>
      </EmptyState>
    </div>
    <div class="side">
      <SiteResponses v-if="search.result" v-model:follow="search.follow" :answers="search.result.sites" />
      <FieldList :search="search" />
    </div>
    <FieldValuesDialog
      v-if="explorer.counted"
      v-bind="explorer.counted"
      :search="search"
      @close="explorer.counted = undefined"
    />
    <ValueMenu v-if="explorer.menu" v-bind="explorer.menu" :search="search" @close="explorer.menu = undefined" />
    <ChartBuilder
      v-if="charting"
      :query="search.query"
      :fields="search.fieldNames"
      :field="explorer.lastCountedField"
      @close="charting = false"
    />
    <RuleFromSearch
      v-if="explorer.ruleSource"
      :query="{ ...search.query, store: explorer.ruleSource.row?.store ?? search.store }"
      :event="explorer.ruleSource.row?.fields"
      @close="explorer.ruleSource = undefined"
    />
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
/* The tabs share the query's line, and only screen readers get the title, which the bar above repeats. */
.low .top {
  display: flex;
}
.low .top > header {
  gap: 0;
  padding-right: 0;
  border: 0;
}
.low .top :deep(h1) {
  position: absolute;
  clip-path: inset(50%);
}
.low .question {
  flex: 1;
  min-width: 0;
  padding: 8px 20px 8px 12px;
}
@media (width < 1440px) {
  .search {
    grid-template-columns: minmax(0, 1fr) 232px;
  }
  .question kbd {
    display: none;
  }
}
.ticked {
  display: flex;
  flex-wrap: wrap;
  gap: 6px;
  padding: 0 20px 10px;
}
.ticked li {
  max-width: min(100%, 420px);
}
.ticked button {
  max-width: 100%;
  min-height: 26px;
}
.one-site {
  display: flex;
  flex-wrap: wrap;
  gap: 8px;
  margin: 8px 0;
}
.overview {
  padding: 0 20px 6px;
}
.summary {
  display: flex;
  align-items: center;
  flex-wrap: wrap;
  gap: 0 18px;
  margin-bottom: 4px;
}
.result-actions {
  display: flex;
  flex-wrap: wrap;
  gap: 0 18px;
}
.summary p {
  flex: 1 1 280px;
  flex-wrap: wrap;
  row-gap: 0;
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
@media (max-width: 700px) {
  .search {
    display: block;
    height: auto;
  }
  .question {
    position: relative;
    flex-wrap: wrap;
    padding: 12px 16px 8px;
  }
  .question > :is(.choice, .box) {
    flex: 1 1 100%;
  }
  .question > .menu {
    flex: 1;
    min-width: 0;
  }
  .question :deep(.tall) {
    width: 100%;
    height: 40px;
  }
  .views > .choice {
    width: 100%;
  }
  .choice > :deep(button) {
    flex: 1;
  }
  .ticked,
  .overview,
  .views {
    padding: 0 16px 8px;
  }
  .ticked button {
    min-height: 36px;
  }
  .side {
    border-left: 0;
  }
  .shows-rows .side,
  .shows-fields .answer {
    display: none;
  }
}
</style>
