<script setup lang="ts">
import { Archive, Check, CircleDashed, FileText, Send, Table } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { describeGaps, printUrl, type Report } from './report'
import { client, unwrap } from '../../api/client'
import { useLoad } from '../../load'
import SideSection from '../../parts/SideSection.vue'
import StepList from '../../parts/StepList.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { tree } from '../../tree'
import { formatCount, formatNames } from '../../words/format'
import { formatMinute } from '../../words/time'
import { localizedWording } from '../../words/wording'
import { displayName } from '../../words/node'

/**
 * The side column of a report: whether its numbers are valid, who has signed it and who has read it. The slot is at the
 * right of the first section.
 *
 * `own` means that this site wrote the report. Only then does the node recount the report's numbers (`figures`).
 */
const { report, own } = defineProps<{ report: Report; own: boolean }>()
const { t } = useI18n()
const {
  data: check,
  error,
  busy,
} = useLoad(
  async (o) =>
    own ? unwrap(client.GET('/api/v1/reports/{id}/check', { ...o, params: { path: { id: report.id } } })) : undefined,
  {
    watch: () => [own, report.figures],
  },
)
/** Returns the results of the recount: whether the numbers are unchanged, and whether the rows add up to the totals. */
function recountFindings() {
  if (!check.value || busy.value) return []
  const { numbers: comparedCount, differ: differences = [], ties: rowsAddUp } = check.value
  const changes = differences.map(
    (d) => `${d.row ?? ''} ${t(`periodic.measure.${d.measure}`)} ${formatCount(d.was)} → ${formatCount(d.is)}`,
  )
  const changesMessage = changes.length
    ? t('periodic.figures_changed', { which: formatNames(changes, 2) })
    : t('periodic.figures_match', { n: formatCount(comparedCount) })
  return [
    { ok: !changes.length, message: changesMessage },
    { ok: rowsAddUp, message: t(rowsAddUp ? 'periodic.totals_match' : 'periodic.totals_differ') },
  ]
}
const findings = computed(() => {
  // Alerts from before the day `retainedSince` may have expired.
  const { missing: missingSites = [], kept: retainedSince } = report.figures
  const gaps = describeGaps(report.figures).map((message) => ({ ok: false, message }))
  const list = [...recountFindings(), ...gaps]
  if (missingSites.length)
    list.push({ ok: false, message: t('periodic.missing', { names: formatNames(missingSites) }) })
  else if (!gaps.length) list.push({ ok: true, message: t('periodic.all_sites_complete') })
  if (report.unit) list.push({ ok: true, message: t('periodic.unit_only') })
  if (retainedSince) list.push({ ok: false, message: t('periodic.expired', { day: retainedSince }) })
  // A section's `gap` is a problem that keeps the report from being submitted.
  for (const { gap } of report.sections) if (gap) list.push({ ok: false, message: localizedWording(gap) })
  return list
})
/**
 * The three steps of approval. In a step, `what` is the label and `office` is a note. The note of an open step names
 * who must take it. That of a completed review or issue says that it is signed.
 */
const usualSteps = computed(() =>
  ['submit', 'review', 'issue'].map((action, i) => {
    const step = report.steps?.[i]
    const isNext = i === (report.steps?.length ?? 0)
    const pendingState = isNext ? ('now' as const) : ('later' as const)
    const state = step ? ('done' as const) : pendingState
    const signedNote = action === 'submit' ? '' : t('periodic.signed')
    return {
      what: t(`periodic.step.${action}`),
      state,
      who: displayName(step?.who),
      at: step?.at,
      office: step ? signedNote : t(`periodic.step_owner.${action}`),
    }
  }),
)
/** The step in which a user recorded an approval that was given by telephone or on paper. */
const recorded = computed(() => report.steps?.find((s) => s.approval))
const steps = computed(() => {
  const { approval, who, at } = recorded.value ?? {}
  if (!approval) return usualSteps.value
  return [
    ...usualSteps.value.slice(0, report.steps!.length - 1),
    {
      what: t(`periodic.approved.${approval.via}`),
      who: approval.by,
      at: approval.at,
      office: approval.reference ?? '',
    },
    { what: t('periodic.step.record'), who: displayName(who), at, office: t('periodic.signed') },
  ].map((step) => ({ ...step, state: 'done' as const }))
})
/** The sites and organisations (units) that get the report. `read` is the time at which one has read it. */
const receivers = computed(() => report.receivers ?? [])
/** For a draft, the child sites are counted as its future receivers. */
const receiverCount = computed(() =>
  report.state === 'draft' ? (tree.root?.children?.length ?? 0) : receivers.value.length,
)
const receiverNote = computed(() => {
  if (report.unit) return t('periodic.only_to_unit', { name: report.unit.name })
  return receiverCount.value ? t('periodic.recipients', { n: receiverCount.value }) : t('periodic.visible_to_parent')
})
</script>

<template>
  <SideSection :title="t('periodic.check')">
    <template #note><slot /></template>
    <ul class="findings">
      <li v-if="busy" class="second">{{ t('periodic.loading') }}</li>
      <li v-for="f in findings" :key="f.message" :class="{ second: f.ok }">
        <component :is="f.ok ? Check : CircleDashed" class="icon" :class="{ bad: !f.ok }" aria-hidden="true" />
        {{ f.message }}
      </li>
    </ul>
    <ErrorMessage :text="error" />
  </SideSection>
  <SideSection :title="t('periodic.approval')">
    <p v-if="report.returned" class="warn">
      {{
        t(`periodic.sent_back.${report.returned.action}`, {
          who: displayName(report.returned.who),
          why: report.returned.reason,
        })
      }}
    </p>
    <StepList :steps />
  </SideSection>
  <SideSection v-if="report.state !== 'issued'" :title="t('periodic.after_issue')">
    <ul class="findings second">
      <li>
        <Send class="icon" aria-hidden="true" />
        {{ receiverNote }}
      </li>
      <li>
        <Archive class="icon" aria-hidden="true" />
        {{ t('periodic.final') }}
      </li>
    </ul>
  </SideSection>
  <SideSection :title="t('periodic.export')" :note="report.state === 'issued' ? '' : t('periodic.watermark')">
    <p class="inline">
      <a v-for="f in ['pdf', 'docx', 'xlsx']" :key="f" class="button small" :href="printUrl(report, f)" download>
        <component :is="f === 'xlsx' ? Table : FileText" class="icon" aria-hidden="true" />
        {{ t(`periodic.format.${f}`) }}
      </a>
    </p>
  </SideSection>
  <SideSection
    v-if="report.state === 'issued' && receivers.length"
    :title="t('periodic.receipts')"
    :note="t('periodic.read_by', { n: receivers.filter((r) => r.read).length, all: receivers.length })"
  >
    <ul class="findings">
      <li v-for="r in receivers" :key="r.unit ?? r.site" class="spread">
        {{ r.name }}
        <span :class="r.read ? 'note' : 'warn'">
          {{ r.read ? `${r.who} ${formatMinute(r.read)}` : t('periodic.unread') }}
        </span>
      </li>
    </ul>
  </SideSection>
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
