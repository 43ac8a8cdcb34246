<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useEnumParam, useParam } from '../url-state'
import { client, unwrap } from '../api/client'
import { sum } from '../alert-stats'
import { useSelectedRow, useOffset } from '../list'
import { readAsBase64, useAction, useLoad } from '../load'
import SegmentedControl from '../parts/SegmentedControl.vue'
import CloseButton from '../parts/CloseButton.vue'
import DataTable from '../parts/DataTable.vue'
import EmptyState from '../parts/EmptyState.vue'
import PageSummary from '../parts/PageSummary.vue'
import FilePicker from '../parts/FilePicker.vue'
import SplitView from '../parts/SplitView.vue'
import Tabs from '../parts/Tabs.vue'
import ContentSection from '../parts/ContentSection.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { hasRight } from '../session'
import { translateValue } from '../words/node'
import { formatBytes, formatCount } from '../words/format'
import { formatMinute } from '../words/time'
import { localized } from './dispatch/dispatch'
import Pager from './dispatch/Pager.vue'

/** Analysed file samples, each with the reasons for its verdict, part by part. */
const { t } = useI18n()
const verdicts = ['all', 'malicious', 'suspicious', 'unknown', 'clean'] as const
const verdictFilter = useEnumParam('verdict', verdicts)
const text = useParam('text')
const pageSize = 100
const offset = useOffset(() => [verdictFilter.value, text.value])
const query = () => ({
  verdict: verdictFilter.value === 'all' ? undefined : verdictFilter.value,
  text: text.value,
  offset: offset.value,
  limit: pageSize,
})
const { data, error, reload } = useLoad(
  (o) => unwrap(client.GET('/api/v1/specimens', { ...o, params: { query: query() } })),
  { every: 5000, watch: query },
)
const sha256 = useSelectedRow('file', () => data.value?.files?.map((f) => f.sha256))
const { data: chosen, error: sampleError } = useLoad(
  async (o) =>
    sha256.value
      ? unwrap(client.GET('/api/v1/specimens/{sha256}', { ...o, params: { path: { sha256: sha256.value } } }))
      : undefined,
  { every: 5000, watch: () => sha256.value },
)
const tone = (verdict: string) => ({ malicious: 'bad', suspicious: 'warn' })[verdict] ?? 'second'
const verdictCount = (verdict: string) =>
  formatCount(verdict === 'all' ? sum(Object.values(data.value?.verdicts ?? {})) : (data.value?.verdicts[verdict] ?? 0))
const label = (verdict: string) => `${t(`specimens.verdict.${verdict}`)} ${verdictCount(verdict)}`

const { run, busy, error: actionError } = useAction()
const maxSampleBytes = 32 << 20
async function uploadSample(file: File) {
  if (!file.size || file.size > maxSampleBytes) return (actionError.value = t('specimens.size'))
  await run(async () => {
    sha256.value = (
      await unwrap(client.POST('/api/v1/specimens', { body: { name: file.name, content: await readAsBase64(file) } }))
    ).sha256
    await reload()
  })
}
const columns = computed(() => [
  t('specimens.column.file'),
  t('specimens.column.verdict'),
  { label: t('specimens.column.last'), width: '26%' },
])
</script>

<template>
  <SplitView :side="t('specimens.report')" :width="440">
    <Tabs />
    <PageSummary
      v-if="data"
      :text="t('specimens.sentence', { all: verdictCount('all'), n: verdictCount('malicious') })"
    >
      <span v-if="!data.traffic">{{ t('specimens.off') }}</span>
      <span v-if="data.missed" class="warn">{{ t('specimens.missed', { n: formatCount(data.missed) }) }}</span>
    </PageSummary>
    <div class="bar">
      <SegmentedControl
        v-model="verdictFilter"
        :label="t('specimens.column.verdict')"
        :options="verdicts.map((value) => ({ value, label: label(value) }))"
      />
      <input v-model.lazy="text" type="search" :aria-label="t('specimens.find')" :placeholder="t('specimens.find')" />
      <span class="push note" role="status">{{ busy ? t('specimens.busy') : '' }}</span>
      <FilePicker v-if="hasRight('triage')" @picked="uploadSample">{{ t('specimens.hand_in') }}</FilePicker>
    </div>
    <ErrorMessage :text="actionError || error || sampleError" />
    <EmptyState
      v-if="data && !data.total"
      :title="t(text || verdictFilter !== 'all' ? 'specimens.no_match' : 'specimens.none')"
      :help="t('specimens.none_help')"
    />
    <DataTable v-else v-model="sha256" v-slot="{ row: f }" class="list" :columns :rows="data?.files" row-key="sha256">
      <td>
        <button>{{ f.last.name || f.sha256.slice(0, 12) }}</button>
        <p class="note">{{ formatBytes(f.size) }} · {{ f.sha256.slice(0, 12) }}</p>
      </td>
      <td>
        <span :class="tone(f.verdict)">{{ t(`specimens.verdict.${f.verdict}`) }} {{ f.family }}</span>
        <p v-if="f.why" class="note">{{ localized(f.why) }}</p>
      </td>
      <td class="second">
        {{ formatMinute(f.last.at) }}
        <p class="note">{{ t(`specimens.from.${f.last.from}`) }} {{ f.last.where }}</p>
      </td>
    </DataTable>
    <Pager v-model="offset" :total="data?.total ?? 0" :size="pageSize" />
    <template v-if="chosen" #side>
      <ContentSection>
        <p class="spread" :class="tone(chosen.report.verdict)">
          {{
            t('specimens.score', { verdict: t(`specimens.verdict.${chosen.report.verdict}`), n: chosen.report.score })
          }}
          <CloseButton @click="sha256 = ''" />
        </p>
        <h2 class="title">{{ chosen.report.parts[0]?.name || chosen.sha256.slice(0, 12) }}</h2>
        <p class="note mono">{{ chosen.sha256 }}</p>
        <p class="note">{{ t('specimens.static') }}</p>
      </ContentSection>
      <ContentSection
        :title="t('specimens.parts')"
        :note="t('specimens.shown', { n: chosen.report.parts.length, all: chosen.report.count })"
      >
        <div v-for="(p, i) in chosen.report.parts" :key="i" class="part" :style="{ marginLeft: `${12 * p.depth}px` }">
          {{ p.name }}
          <p class="note">{{ formatBytes(p.size) }} · {{ p.type }}</p>
          <p v-if="p.unread" class="note warn">{{ translateValue('specimens.unread', p.unread) }}</p>
          <div v-for="r in p.reasons" :key="r.trait" class="reason">
            <b class="number">+{{ r.weight }}</b>
            <div>
              {{ localized(r) }}
              <p class="note mono">{{ [r.technique ?? [], r.words ?? []].flat().join(' · ') }}</p>
            </div>
          </div>
          <p v-if="p.tlsh && p.reasons" class="note mono">TLSH {{ p.tlsh }}</p>
        </div>
      </ContentSection>
      <ContentSection
        :title="t('specimens.seen')"
        :note="t('specimens.times', { n: formatCount(chosen.seen), first: formatMinute(chosen.first) })"
      >
        <p v-for="s in chosen.sightings" :key="s.at" class="second">
          {{ formatMinute(s.at) }} · {{ t(`specimens.from.${s.from}`) }} {{ s.where }} · {{ s.name }}
        </p>
      </ContentSection>
      <ContentSection v-if="chosen.akin" :title="t('specimens.akin')">
        <p v-for="f in chosen.akin" :key="f.sha256" class="spread">
          <button class="link" @click="sha256 = f.sha256">{{ f.last.name || f.sha256.slice(0, 12) }}</button>
          <span :class="tone(f.verdict)">{{ t(`specimens.verdict.${f.verdict}`) }}</span>
        </p>
      </ContentSection>
    </template>
  </SplitView>
</template>

<style scoped src="./dispatch/dispatch.css"></style>
<style scoped>
.part {
  padding-left: 10px;
  border-left: 2px solid var(--line);
}
.reason {
  display: grid;
  grid-template-columns: auto 1fr;
  gap: 10px;
  margin-block: 6px;
}
</style>
