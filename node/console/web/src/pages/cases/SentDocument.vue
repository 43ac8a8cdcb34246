<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import {
  displayName,
  breadcrumbsOf,
  formatFieldNames,
  formLink,
  useCaseDetails,
  offerLabel,
  type CaseView,
} from './case-details'
import PrintMenu from './PrintMenu.vue'
import PrintPreview from './PrintPreview.vue'
import ApprovalSteps from './ApprovalSteps.vue'
import type { Schemas } from '../../api/client'
import { formatTermHeading, joinParts } from '../../cases'
import PageHeader from '../../parts/PageHeader.vue'
import StepList from '../../parts/StepList.vue'
import ContentSection from '../../parts/ContentSection.vue'
import { nameOf } from '../../tree'
import { formatDateTime } from '../../words/time'

/**
 * Shows a document of a case (`report`) as it was sent, with its approvals and receipts. `report.form` is the type of
 * the document, and `report.offer` is the action with which the user can sign for it. `report.who` is the person who
 * sent it, and `report.by` is the role in which they did. `report.changed` lists the fields that differ from the
 * previous version.
 */
const { view, report } = defineProps<{ view: CaseView; report: Schemas['CaseReport'] }>()
const { t } = useI18n()
const caseDetails = useCaseDetails()
const values = computed(() => Object.fromEntries(report.fields.map((f) => [f.name, f.value])))
/**
 * The receipts as steps for `StepList`. A receipt with a person (`who`) is a signature, and any other is a delivery.
 */
const receipts = computed(() =>
  (report.receipts ?? []).map((r) => ({
    what: t(r.who ? 'cases.document.acknowledged' : 'cases.document.delivered'),
    who: displayName(r.who),
    office: nameOf(r.site),
    at: r.at,
    state: 'done' as const,
  })),
)
/** The document can be corrected if this site has a draft of the same form. */
const isCorrectable = computed(() => view.forms?.some((f) => f.name.en === report.form.en))
</script>

<template>
  <PageHeader :title="formatTermHeading(report.form)" :crumbs="breadcrumbsOf(view)">
    <template #tags>
      <span class="tag">{{ t('cases.document.version', { n: report.version }) }}</span>
    </template>
    {{
      joinParts(
        formatDateTime(report.at),
        formatTermHeading(report.by),
        displayName(report.who),
        report.changed?.length && t('cases.document.changed', { fields: formatFieldNames(report.changed) }),
      )
    }}
    <template #end>
      <PrintMenu :number="view.number" :paper="report.id" />
      <RouterLink v-if="isCorrectable" class="button" :to="formLink(view, report.form.en)">
        {{ t('cases.document.new_version') }}
      </RouterLink>
      <button v-if="report.offer" class="button main" @click="caseDetails.begin(report.offer)">
        {{ offerLabel(report.offer) }}…
      </button>
    </template>
  </PageHeader>
  <div class="case-columns">
    <div class="desk" tabindex="0">
      <h2 class="visually-hidden">{{ t('cases.document.preview') }}</h2>
      <PrintPreview
        :view
        :form="report.form"
        :to="report.to ?? []"
        :at="report.at"
        :values
        :approvals="report.approvals"
        :changed="report.changed"
      />
    </div>
    <div tabindex="0">
      <ContentSection v-if="report.approvals?.length" :title="t('cases.approvals')">
        <ApprovalSteps :steps="report.approvals" :subject="formatTermHeading(report.form)" />
      </ContentSection>
      <ContentSection :title="t('cases.document.receipts')">
        <StepList v-if="receipts.length" :steps="receipts" />
        <p v-else class="note">{{ t('cases.deadline.no_receipt') }}</p>
      </ContentSection>
    </div>
  </div>
</template>

<style scoped>
.case-columns {
  grid-template-columns: 1fr 390px;
}
.desk {
  padding: 24px;
  background: var(--sunken);
}
.paper-sheet {
  max-width: 720px;
  margin: auto;
}
</style>
