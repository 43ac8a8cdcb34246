<script setup lang="ts">
import { Download, Share2 } from '@lucide/vue'
import { computed, ref, watchEffect } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter, type LocationQueryRaw } from 'vue-router'
import Answered from './search/Answered.vue'
import Box from './search/Box.vue'
import Export from './search/Export.vue'
import Found from './search/Found.vue'
import { narrowed } from './search/language'
import { deadline, stores, useSearch } from './search/search'
import Range from './search/Range.vue'
import Saved from './search/Saved.vue'
import { useAction } from '../load'
import BarChart from '../parts/BarChart.vue'
import Choice from '../parts/Choice.vue'
import Empty from '../parts/Empty.vue'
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

/** Runs one query on this site and all below it, and shows which sites did not answer. */
const { t } = useI18n()
const route = useRoute()
const router = useRouter()
const q = useSearch()
const typed = ref('')
const exporting = ref(false)
const sharing = useAction()
watchEffect(() => (typed.value = q.text))

/** Each new query adds a browser history entry, so Back returns to the previous query. */
const go = (change: LocationQueryRaw) => router.push({ query: { ...route.query, row: undefined, ...change } })
const submit = () => (typed.value === q.text ? q.reload() : go({ q: typed.value || undefined }))

const refusal = computed(() => q.missing.find((s) => s.status === 'refused')?.reason)
const mistake = computed(() => /(?:column|第) (\d+)(?:: | 列：)(.*)/s.exec(q.error || refusal.value || ''))
const bars = computed(() => {
  const { step = 0, bars = [] } = q.histogram ?? {}
  const [start, end] = step < 60_000 ? [11, 19] : step < 3_600_000 ? [11, 16] : [5, 16]
  return bars.map((b) => ({ label: toBeijingTime(b.at).slice(start, end).replace('T', ' '), values: [b.n] }))
})
function zoom(first: number, last: number) {
  const { step, bars } = q.histogram!
  void go({ from: new Date(bars[first]!.at).toISOString(), to: new Date(bars[last]!.at + step).toISOString() })
}
const valuesOf = (field: string) =>
  (q.facets[field] ?? []).map((v) => ({
    ...v,
    label: field === 'event.severity' ? t(`severity.${5 - Number(v.value)}`) : valueLabel(field, v.value),
  }))

/** The link holds absolute times, because "the last hour" would be a different hour tomorrow. */
async function share() {
  const { href } = router.resolve({
    query: { ...route.query, span: undefined, from: q.asked?.since, to: q.asked?.until },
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
        <Choice
          v-model="q.store"
          :options="stores.map((value) => ({ value, label: t(`search.in.${value}`) }))"
          :label="t('search.where')"
        />
        <Box v-model="typed" form="question" :invalid="!!mistake"><Saved :q="q" /></Box>
        <Range v-model:span="q.span" v-model:from="q.from" v-model:to="q.to" class="tall" />
        <form id="question" @submit.prevent="submit">
          <button class="button main tall">
            {{ t('search.ask') }}
            <kbd aria-hidden="true">Enter</kbd>
          </button>
        </form>
      </div>
      <div class="overview">
        <SourceError
          v-if="mistake"
          :source="q.expr"
          :column="Number(mistake[1])"
          :text="translateServerText(mistake[2])"
        />
        <ErrorMessage v-else :text="q.error || sharing.error.value || translateServerText(refusal)" />
        <Progress
          v-if="q.busy && !q.result"
          :title="t('search.asking')"
          :note="t('search.deadline', { n: deadline })"
          @cancel="q.cancel"
        />
        <div v-if="q.result && !mistake" class="summary">
          <p class="inline" role="status">
            <b class="total">{{ t('search.total', { n: formatCount(q.piped ? q.rows.length : q.result.matched) }) }}</b>
            <span class="second">
              {{
                t('search.took', {
                  n: q.result.sites.length - q.missing.length,
                  ms: formatCount(Math.round(q.result.elapsed_ns / 1e6)),
                })
              }}
            </span>
            <span v-if="q.missing.length" class="bad">
              {{ t('search.missing', { sites: formatNames(q.missing.map((s) => nameOf(s.site))) }) }}
            </span>
            <span v-if="q.piped" class="warn">{{ t('search.piped') }}</span>
          </p>
          <button class="link inline" @click="sharing.run(share)">
            <Share2 class="icon" />
            {{ t('search.share') }}
          </button>
          <button v-if="q.rows.length" class="link inline" @click="exporting = true">
            <Download class="icon" />
            {{ t('search.export.verb') }}…
          </button>
        </div>
        <p v-for="w in mistake ? [] : (q.result?.warnings ?? [])" :key="w.code + w.term" class="warn" role="status">
          {{ t(`search.warning.${w.code}`, { term: w.term }) }}
          <template v-if="w.suggestion">{{ t('search.warning.instead', { text: w.suggestion }) }}</template>
        </p>
        <BarChart
          v-if="q.rows.length && !q.piped"
          :title="t('search.histogram')"
          :note="q.histogram && t('search.step', { time: formatAge(0, q.histogram.step) })"
          :series="[{ name: t(`search.in.${q.store}`), tone: 'low' }]"
          :bars="bars"
          :height="88"
          :ticks="7"
          axis
          @range="zoom"
        />
      </div>
      <div v-if="q.rows.length" class="answer" tabindex="0" role="group" :aria-label="t('search.rows')">
        <Found :q="q" @narrow="go({ q: narrowed(q.text, [$event]) })" />
        <p v-if="!q.piped && q.rows.length < (q.result?.matched ?? 0)" class="inline end">
          <span class="note">{{ t('search.newest', { n: formatCount(q.rows.length) }) }}</span>
          <button v-if="q.next" class="button small" @click="q.more">{{ t('search.older') }}</button>
        </p>
      </div>
      <Empty v-else-if="q.result && !mistake" :title="t('search.none')" :help="t('search.none_help')">
        <button v-if="q.expr !== '*'" class="link" @click="go({ q: undefined, only: undefined })">
          {{ t('search.clear') }}
        </button>
      </Empty>
    </div>
    <div class="side">
      <Answered v-if="q.result" v-model:follow="q.follow" :answers="q.result.sites" />
      <SideSection :title="t('search.facets')">
        <template #note>
          <RouterLink to="/help?topic=search">{{ t('search.language') }}</RouterLink>
        </template>
        <Facet
          v-for="f in q.fields"
          :key="f"
          :title="fieldLabel(f)"
          :values="q.piped || q.rawError ? [] : valuesOf(f)"
          :model-value="q.chosen(f)"
          @update:model-value="q.choose(f, $event)"
        />
      </SideSection>
    </div>
    <Export v-if="exporting" :q="q" @close="exporting = false" />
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
