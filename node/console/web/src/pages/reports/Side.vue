<script setup lang="ts">
import { Archive, Check, CircleDashed, FileText, Send, Table } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { printed, type Report } from './report'
import { client, take } from '../../api/client'
import { useLoad } from '../../load'
import Region from '../../parts/Region.vue'
import Signatures from '../../parts/Signatures.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { tree } from '../../tree'
import { count, some } from '../../words/say'
import { minute } from '../../words/time'
import { worded } from '../../words/wording'
import { called } from '../../words/node'

/** Beside a report: whether its numbers hold, who has signed, who has read it. The slot stands at the right of the first. */
const { report, own } = defineProps<{ report: Report; own: boolean }>()
const { t } = useI18n()
const {
  data: check,
  error,
  busy,
} = useLoad(async (o) => (own ? take(client.GET('/api/v1/reports/{id}/check', { ...o, params: { path: { id: report.id } } })) : undefined), {
  watch: () => [own, report.figures],
})
const findings = computed(() => {
  const { numbers, differ = [], ties } = check.value ?? {}
  const { missing = [], kept } = report.figures
  const changes = differ.map((d) => `${d.row ?? ''} ${t(`periodic.measure.${d.measure}`)} ${count(d.was)} → ${count(d.is)}`)
  const counted = [
    { well: !differ.length, says: differ.length ? t('periodic.differ', { which: some(changes, 2) }) : t('periodic.equal', { n: count(numbers) }) },
    { well: ties, says: t(ties ? 'periodic.ties' : 'periodic.untied') },
  ]
  return [
    ...(check.value && !busy.value ? counted : []),
    { well: !missing.length, says: missing.length ? t('periodic.missing', { names: some(missing) }) : t('periodic.whole') },
    ...(kept ? [{ well: false, says: t('periodic.expired', { day: kept }) }] : []),
    ...report.sections.flatMap((s) => (s.gap ? { well: false, says: worded(s.gap) } : [])),
  ]
})
const steps = computed(() =>
  ['submit', 'review', 'issue'].map((action, i) => {
    const step = report.steps?.[i]
    const state = step ? ('done' as const) : i === (report.steps?.length ?? 0) ? ('now' as const) : ('later' as const)
    return {
      what: t(`periodic.step.${action}`),
      state,
      who: called(step?.who),
      at: step?.at,
      office: step ? (i ? t('periodic.signed') : '') : t(`periodic.by.${action}`),
    }
  }),
)
const receivers = computed(() => report.receivers ?? [])
const addressed = computed(() => (report.state === 'draft' ? (tree.root?.children?.length ?? 0) : receivers.value.length))
</script>

<template>
  <Region :title="t('periodic.check')">
    <template #note><slot /></template>
    <ul class="findings">
      <li v-if="busy" class="second">{{ t('periodic.counting') }}</li>
      <li v-for="f in findings" :key="f.says" :class="{ second: f.well }">
        <component :is="f.well ? Check : CircleDashed" class="icon" :class="{ bad: !f.well }" aria-hidden="true" />
        {{ f.says }}
      </li>
    </ul>
    <ErrorMessage :text="error" />
  </Region>
  <Region :title="t('periodic.approval')">
    <p v-if="report.returned" class="warn">
      {{ t(`periodic.since.${report.returned.action}`, { who: called(report.returned.who), why: report.returned.reason }) }}
    </p>
    <Signatures :steps />
  </Region>
  <Region v-if="report.state !== 'issued'" :title="t('periodic.afterwards')">
    <ul class="findings second">
      <li>
        <Send class="icon" aria-hidden="true" />
        {{ addressed ? t('periodic.goes', { n: addressed }) : t('periodic.goes_up') }}
      </li>
      <li>
        <Archive class="icon" aria-hidden="true" />
        {{ t('periodic.final') }}
      </li>
    </ul>
  </Region>
  <Region :title="t('periodic.export')" :note="report.state === 'issued' ? '' : t('periodic.watermark')">
    <p class="inline">
      <a v-for="f in ['pdf', 'docx', 'xlsx']" :key="f" class="button small" :href="printed(report, f)" download>
        <component :is="f === 'xlsx' ? Table : FileText" class="icon" aria-hidden="true" />
        {{ t(`periodic.format.${f}`) }}
      </a>
    </p>
  </Region>
  <Region
    v-if="report.state === 'issued' && receivers.length"
    :title="t('periodic.receipts')"
    :note="t('periodic.read_by', { n: receivers.filter((r) => r.read).length, all: receivers.length })"
  >
    <ul class="findings">
      <li v-for="r in receivers" :key="r.unit ?? r.site" class="spread">
        {{ r.name }}
        <span :class="r.read ? 'note' : 'warn'">{{ r.read ? `${r.who} ${minute(r.read)}` : t('periodic.unread') }}</span>
      </li>
    </ul>
  </Region>
</template>

<style scoped>
.findings li {
  display: flex;
  gap: 8px;
  padding: 3px 0;
}
.findings .icon {
  margin-top: 2px;
}
</style>
