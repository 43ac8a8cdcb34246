<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useEnumParam, useParam } from '../url-state'
import { client, unwrap, type Schemas } from '../api/client'
import { sum } from '../alert-stats'
import { useSelectedRow, useOffset } from '../list'
import { readAsBase64, useAction, useLoad } from '../load'
import SegmentedControl from '../parts/SegmentedControl.vue'
import CloseButton from '../parts/CloseButton.vue'
import DataTable from '../parts/DataTable.vue'
import EmptyState from '../parts/EmptyState.vue'
import ManualLink from '../parts/ManualLink.vue'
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

/**
 * Lists the analysed file samples, which the API calls specimens. The side panel shows the report of the selected
 * sample. A report has one part for the file itself and one for each file inside it, and each part lists the weighted
 * reasons for the verdict.
 */
const { t } = useI18n()
const verdicts = ['all', 'malicious', 'suspicious', 'unknown', 'clean'] as const
const verdictFilter = useEnumParam('verdict', verdicts)
const searchText = useParam('text')
const isFiltered = computed(() => !!searchText.value || verdictFilter.value !== 'all')
const pageSize = 100
const offset = useOffset(() => [verdictFilter.value, searchText.value])
const query = () => ({
  verdict: verdictFilter.value === 'all' ? undefined : verdictFilter.value,
  text: searchText.value,
  offset: offset.value,
  limit: pageSize,
})
// `data.traffic` is true if this node analyses files from traffic and mail, and `data.missed` counts the files that it
// could not analyse. In each file, `last` is the latest sighting and `why` is the main reason for the verdict.
// A sighting's `from` is how the file arrived: in traffic, by mail, from a host or from a person. Its `where` is the
// protocol that carried the file, or the name of the host.
const { data, error, reload } = useLoad(
  (o) => unwrap(client.GET('/api/v1/specimens', { ...o, params: { query: query() } })),
  { every: 5000, watch: query },
)
const selectedSha256 = useSelectedRow('file', () => data.value?.files?.map((f) => f.sha256))
// `sample.seen` counts the sightings, and `sample.akin` lists similar files. In a part, `unread` says why the part was
// not read to its end, and `tlsh` is its similarity hash. `report.count` also counts the parts that are not listed.
const { data: sample, error: sampleError } = useLoad(
  async (o) =>
    selectedSha256.value
      ? unwrap(client.GET('/api/v1/specimens/{sha256}', { ...o, params: { path: { sha256: selectedSha256.value } } }))
      : undefined,
  { every: 5000, watch: () => selectedSha256.value },
)
const shortHash = (sha256: string) => sha256.slice(0, 12)
const verdictClass = (verdict: string) => ({ malicious: 'bad', suspicious: 'warn' })[verdict] ?? 'second'
function verdictCount(verdict: string) {
  const counts = data.value?.verdicts ?? {}
  return formatCount(verdict === 'all' ? sum(Object.values(counts)) : counts[verdict])
}
const filterLabel = (verdict: string) => `${t(`file_samples.verdict.${verdict}`)} ${verdictCount(verdict)}`

const { run, busy, error: actionError } = useAction()
const maxSampleBytes = 32 << 20
async function uploadSample(file: File) {
  if (!file.size || file.size > maxSampleBytes) {
    actionError.value = t('file_samples.size_error')
    return
  }
  await run(async () => {
    const body = { name: file.name, content: await readAsBase64(file) }
    const analysed = await unwrap(client.POST('/api/v1/specimens', { body }))
    selectedSha256.value = analysed.sha256
    await reload()
  })
}
/** Formats the ATT&CK technique of a reason and the words that were found in the file. */
const formatReasonDetails = (reason: Schemas['SpecimenReason']) =>
  [reason.technique ?? [], reason.words ?? []].flat().join(' · ')
const columns = computed(() => [
  t('file_samples.column.file'),
  t('file_samples.column.verdict'),
  { label: t('file_samples.column.last'), width: '26%' },
])
</script>

<template>
  <SplitView :side="t('file_samples.report')" :width="440">
    <Tabs />
    <PageSummary
      v-if="data"
      :text="t('file_samples.summary', { all: verdictCount('all'), n: verdictCount('malicious') })"
    >
      <span v-if="!data.traffic">
        {{ t('file_samples.analysis_disabled') }}
        <ManualLink page="files">{{ t('file_samples.how_to_enable') }}</ManualLink>
      </span>
      <span v-if="data.missed" class="warn">{{ t('file_samples.not_analysed', { n: formatCount(data.missed) }) }}</span>
    </PageSummary>
    <div class="bar">
      <SegmentedControl
        v-model="verdictFilter"
        :label="t('file_samples.column.verdict')"
        :options="verdicts.map((value) => ({ value, label: filterLabel(value) }))"
      />
      <input
        v-model.lazy="searchText"
        type="search"
        :aria-label="t('file_samples.search_placeholder')"
        :placeholder="t('file_samples.search_placeholder')"
      />
      <span class="push note" role="status">{{ busy ? t('file_samples.analysing') : '' }}</span>
      <FilePicker v-if="hasRight('triage')" @picked="uploadSample">{{ t('file_samples.submit') }}</FilePicker>
    </div>
    <ErrorMessage :text="actionError || error || sampleError" />
    <EmptyState
      v-if="data && !data.total"
      :title="t(isFiltered ? 'file_samples.no_match' : 'file_samples.none')"
      :help="t('file_samples.none_help')"
    />
    <DataTable
      v-else
      v-model="selectedSha256"
      v-slot="{ row: f }"
      class="list"
      :columns
      :rows="data?.files"
      row-key="sha256"
    >
      <td>
        <button>{{ f.last.name || shortHash(f.sha256) }}</button>
        <p class="note">{{ formatBytes(f.size) }} · {{ shortHash(f.sha256) }}</p>
      </td>
      <td>
        <span :class="verdictClass(f.verdict)">{{ t(`file_samples.verdict.${f.verdict}`) }} {{ f.family }}</span>
        <p v-if="f.why" class="note">{{ localized(f.why) }}</p>
      </td>
      <td class="second">
        {{ formatMinute(f.last.at) }}
        <p class="note">{{ t(`file_samples.source.${f.last.from}`) }} {{ f.last.where }}</p>
      </td>
    </DataTable>
    <Pager v-model="offset" :total="data?.total ?? 0" :size="pageSize" />
    <template v-if="sample" #side>
      <ContentSection>
        <p class="spread" :class="verdictClass(sample.report.verdict)">
          {{
            t('file_samples.score', {
              verdict: t(`file_samples.verdict.${sample.report.verdict}`),
              n: sample.report.score,
            })
          }}
          <CloseButton @click="selectedSha256 = ''" />
        </p>
        <h2 class="title">{{ sample.report.parts[0]?.name || shortHash(sample.sha256) }}</h2>
        <p class="note mono">{{ sample.sha256 }}</p>
        <p class="note">{{ t('file_samples.score_help') }}</p>
      </ContentSection>
      <ContentSection
        :title="t('file_samples.structure')"
        :note="t('file_samples.shown', { n: sample.report.parts.length, all: sample.report.count })"
      >
        <div v-for="(p, i) in sample.report.parts" :key="i" class="part" :style="{ marginLeft: `${12 * p.depth}px` }">
          {{ p.name }}
          <p class="note">{{ formatBytes(p.size) }} · {{ p.type }}</p>
          <p v-if="p.unread" class="note warn">{{ translateValue('file_samples.incomplete_reason', p.unread) }}</p>
          <div v-for="r in p.reasons" :key="r.trait" class="reason">
            <b class="number">+{{ r.weight }}</b>
            <div>
              {{ localized(r) }}
              <p class="note mono">{{ formatReasonDetails(r) }}</p>
            </div>
          </div>
          <p v-if="p.tlsh && p.reasons" class="note mono">TLSH {{ p.tlsh }}</p>
        </div>
      </ContentSection>
      <ContentSection
        :title="t('file_samples.sightings')"
        :note="t('file_samples.sighting_count', { n: formatCount(sample.seen), first: formatMinute(sample.first) })"
      >
        <p v-for="s in sample.sightings" :key="s.at" class="second">
          {{ formatMinute(s.at) }} · {{ t(`file_samples.source.${s.from}`) }} {{ s.where }} · {{ s.name }}
        </p>
      </ContentSection>
      <ContentSection v-if="sample.akin" :title="t('file_samples.similar')">
        <p v-for="f in sample.akin" :key="f.sha256" class="spread">
          <button class="link" @click="selectedSha256 = f.sha256">{{ f.last.name || shortHash(f.sha256) }}</button>
          <span :class="verdictClass(f.verdict)">{{ t(`file_samples.verdict.${f.verdict}`) }}</span>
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
