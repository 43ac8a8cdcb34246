<script setup lang="ts">
import { Check, Eye } from '@lucide/vue'
import { computed, ref, useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import CountsTable from './reports/CountsTable.vue'
import { periodName } from './reports/periods'
import ReportActionDialog from './reports/ReportActionDialog.vue'
import CaseTable from './reports/CaseTable.vue'
import SectionEditor from './reports/SectionEditor.vue'
import Risk from './reports/Risk.vue'
import ReportSidebar from './reports/ReportSidebar.vue'
import { submitReportAction, printUrl, type Report, type ReportRequest } from './reports/report'
import { client, unwrap } from '../api/client'
import { useAction, useLoad } from '../load'
import DataTable from '../parts/DataTable.vue'
import PageHeader from '../parts/PageHeader.vue'
import SplitView from '../parts/SplitView.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { tree } from '../tree'
import { formatCount } from '../words/format'
import { formatDateTime } from '../words/time'
import { localizedWording } from '../words/wording'

/** One periodic report: its sections and attachments, and the actions that take it from draft to issue. */
const { id } = defineProps<{ id: string }>()
const { t, locale } = useI18n()
const router = useRouter()
const {
  data: report,
  error,
  refresh,
} = useLoad((o) => unwrap(client.GET('/api/v1/reports/{id}', { ...o, params: { path: { id } } })), {
  every: 10_000,
  watch: () => id,
})
const { data: allReports } = useLoad((o) => unwrap(client.GET('/api/v1/reports', o)), { watch: () => id })
const { run, busy, error: actionError } = useAction()
const passages = useTemplateRef<InstanceType<typeof SectionEditor>[]>('passages')
const actionToConfirm = ref<ReportRequest['action']>()
const currentSection = ref('overview')

const isOwnReport = computed(() => report.value?.site === tree.root?.site)
const incompleteSectionCount = computed(() => report.value?.sections.filter((s) => s.gap).length)
const actions = computed(() => (report.value?.may ?? []).filter((a) => a !== 'recount') as ReportRequest['action'][])
const relatedReports = computed(() =>
  allReports.value
    ?.filter((r) => r.id !== id && r.site === report.value?.site && r.period.kind === report.value.period.kind)
    .slice(0, 12),
)
const numeral = (i: number) => (locale.value === 'zh' ? '一二三四五六七八九十'[i] : i + 1)
const periodText = computed(() => {
  const { period, until } = report.value!.figures
  const days = {
    from: formatDateTime(period.from).slice(5, 10),
    to: formatDateTime(Date.parse(period.to) - 1).slice(5, 10),
    until: formatDateTime(until).slice(5),
  }
  return t(Date.parse(until) < Date.parse(period.to) ? 'periodic.running' : 'periodic.ended', days)
})
const sectionCounts = computed<Record<string, string | number | undefined>>(() => {
  const { regions, units, total } = report.value!.figures
  return {
    regions: regions.length,
    units: units?.filter((u) => u.name).length,
    incidents: formatCount(total['incidents']),
    fixes: `${formatCount(total['closed'])} / ${formatCount(total['tickets'])}`,
  }
})

function scrollToSection(section: string) {
  currentSection.value = section
  document.getElementById(`section-${section}`)?.scrollIntoView()
}
async function showUpdatedReport(next: Report) {
  if (actionToConfirm.value === 'discard') return router.push('/reports')
  if (next.id !== id) return router.push(`/reports/${next.id}`)
  report.value = next
  void refresh() // an older response may still be in flight
}
async function startAction(action: ReportRequest['action']) {
  if (['recount', 'send', 'read'].includes(action))
    return run(async () => showUpdatedReport(await submitReportAction(report.value!, { action })))
  const unsaved = await Promise.all(passages.value!.map((p) => p.finish()))
  if (!unsaved.includes(true)) actionToConfirm.value = action
}
</script>

<template>
  <div class="report">
    <ErrorMessage :text="error || actionError" />
    <template v-if="report">
      <PageHeader
        :title="localizedWording(report.title)"
        :crumbs="[{ text: t('rail.reports'), to: '/reports' }, { text: report.issuer }]"
      >
        <template #tags>
          <span v-if="report.period.number" class="tag">{{ t('periodic.number', { n: report.period.number }) }}</span>
          <span v-if="report.version > 1" class="tag">{{ t('periodic.version', { n: report.version }) }}</span>
          <span class="tag">{{ t(`periodic.state.${report.state}`) }}</span>
        </template>
        {{ periodText }}
        <template #end>
          <a class="button" :href="printUrl(report, 'pdf')" target="_blank">
            <Eye class="icon" aria-hidden="true" />
            {{ t('periodic.preview') }}
          </a>
          <button
            v-for="a in actions"
            :key="a"
            class="button"
            :class="{ main: !['discard', 'return', 'correct'].includes(a) }"
            :disabled="busy || (a === 'submit' && !!incompleteSectionCount)"
            @click="startAction(a)"
          >
            {{ t(`periodic.action.${a}`) + (a === 'read' || a === 'send' ? '' : '…') }}
          </button>
          <span v-if="incompleteSectionCount" class="second">
            {{ t('periodic.gaps', { n: incompleteSectionCount }) }}
          </span>
        </template>
      </PageHeader>
      <div :key="report.id" class="columns">
        <nav class="contents wide-only" :aria-label="t('periodic.contents')">
          <h2 class="region">{{ t('periodic.contents') }}</h2>
          <button
            v-for="(s, i) in report.sections"
            :key="s.id"
            :aria-current="currentSection === s.id"
            @click="scrollToSection(s.id)"
          >
            <span class="second">{{ numeral(i) }}</span>
            {{ localizedWording(s.title) }}
            <b v-if="s.gap" class="note link">{{ t('periodic.open') }}</b>
            <span v-else class="note inline">
              {{ sectionCounts[s.id] }}
              <Check :size="14" aria-hidden="true" />
            </span>
          </button>
          <h2 v-if="relatedReports?.length" class="region">{{ t('periodic.others') }}</h2>
          <RouterLink v-for="r in relatedReports" :key="r.id" class="plain" :to="`/reports/${r.id}`">
            {{ periodName(r.id.slice(r.site.length + 1)) }}
            <span class="note">
              {{
                r.state === 'issued' && r.receivers
                  ? t('periodic.read_by', { n: r.receipts ?? 0, all: r.receivers })
                  : t(`periodic.state.${r.state}`)
              }}
            </span>
          </RouterLink>
        </nav>
        <SplitView :side="t('periodic.check')" :width="364">
          <section
            v-for="(s, i) in report.sections"
            :id="`section-${s.id}`"
            :key="s.id"
            class="part"
            @focusin="currentSection = s.id"
          >
            <SectionEditor
              ref="passages"
              :report
              :section="s"
              :linked="isOwnReport"
              :heading="t('periodic.heading', { n: numeral(i), title: localizedWording(s.title) })"
              @saved="showUpdatedReport"
            />
            <CountsTable
              v-if="s.id === 'regions' || s.id === 'units'"
              :stats="report.figures"
              :of="s.id"
              :linked="isOwnReport"
            />
            <CaseTable
              v-else-if="s.id === 'incidents'"
              :items="report.figures.incidents"
              :all="report.figures.total['incidents']"
              :linked="isOwnReport"
            />
            <CaseTable
              v-else-if="s.id === 'fixes'"
              :items="report.figures.pending"
              :all="(report.figures.total['tickets'] ?? 0) - (report.figures.total['closed'] ?? 0)"
              :linked="isOwnReport"
            />
            <p v-else-if="s.id === 'risks'" class="note">
              {{ report.figures.kinds?.map((k) => `${k.name} ${formatCount(k.count)}`).join(' · ') }}
            </p>
            <Risk v-if="s.id === 'risks' && report.figures.risk" :risk="report.figures.risk" />
          </section>
          <section v-for="(a, i) in report.attachments" :key="i" class="part attachment">
            <h2 class="region">{{ t('periodic.attachment', { n: i + 1, name: localizedWording(a.name) }) }}</h2>
            <DataTable v-slot="{ row }" :columns="a.columns" :rows="a.rows">
              <td v-for="(cell, k) in row" :key="k">{{ cell }}</td>
            </DataTable>
            <p v-if="a.count > a.rows.length" class="note">
              {{ t('periodic.first_of', { all: a.count, n: a.rows.length }) }}
            </p>
          </section>
          <template #side>
            <ReportSidebar :report :own="isOwnReport">
              <button
                v-if="report.may.includes('recount')"
                class="link"
                :disabled="busy"
                @click="startAction('recount')"
              >
                {{ t(busy ? 'periodic.counting' : 'periodic.action.recount') }}
              </button>
            </ReportSidebar>
          </template>
        </SplitView>
      </div>
      <ReportActionDialog
        v-if="actionToConfirm"
        :report
        :action="actionToConfirm"
        @done="showUpdatedReport"
        @close="actionToConfirm = undefined"
      />
    </template>
  </div>
</template>

<style scoped>
.report {
  display: flex;
  flex-direction: column;
  height: 100%;
}
.columns {
  display: grid;
  grid-template: minmax(0, 1fr) / 224px minmax(0, 1fr);
  flex: 1;
  min-height: 0;
}
.contents {
  overflow: auto;
  border-right: 1px solid var(--line);
}
.contents > * {
  display: flex;
  align-items: center;
  gap: 10px;
  width: 100%;
  padding: 7px 16px 7px 20px;
  text-align: left;
}
.contents h2 {
  padding-block: 11px;
}
.contents button + h2 {
  margin-top: 12px;
  border-top: 1px solid var(--line);
}
.contents .note {
  margin-left: auto;
  white-space: nowrap;
}
.contents [aria-current='true'] {
  background: var(--soft);
  box-shadow: inset 2px 0 var(--accent);
}
.part {
  display: grid;
  gap: 4px;
  max-width: 960px;
  margin: 14px 32px;
  scroll-margin-top: 14px;
}
.attachment td {
  white-space: pre-wrap;
  overflow-wrap: anywhere;
}
@media (max-width: 700px) {
  .columns {
    grid-template-columns: minmax(0, 1fr);
  }
  .part {
    margin-inline: 16px;
  }
}
</style>
