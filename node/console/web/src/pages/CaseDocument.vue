<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import CasePage from './cases/CasePage.vue'
import { breadcrumbsOf, provideCaseDetails } from './cases/case-details'
import SentDocument from './cases/SentDocument.vue'
import DocumentEditor from './cases/DocumentEditor.vue'
import { useParam } from '../url-state'
import PageHeader from '../parts/PageHeader.vue'

/**
 * A document of a case. `?sent=` shows the sent report with that ID. Otherwise the page edits the draft of the form
 * that `?form=` names, or shows the last report sent on that form if there is no draft.
 */
const { number } = defineProps<{ number: string }>()
const { t } = useI18n()
const caseDetails = provideCaseDetails(() => number)
const [formName, sentReportId] = [useParam('form'), useParam('sent')]
/** The English name of a form is its ID. Without `?form=`, every form matches. */
const isRequestedForm = (name: { en: string }) => !formName.value || name.en === formName.value
const form = computed(() =>
  sentReportId.value ? undefined : caseDetails.view?.forms?.find((f) => isRequestedForm(f.name)),
)
const report = computed(() =>
  caseDetails.view?.reports?.findLast((r) =>
    sentReportId.value ? r.id === sentReportId.value : isRequestedForm(r.form),
  ),
)
</script>

<template>
  <CasePage v-slot="{ view }">
    <DocumentEditor v-if="form" :key="form.name.en" :view :form />
    <SentDocument v-else-if="report" :view :report />
    <PageHeader v-else :title="t('cases.document.not_found')" :crumbs="breadcrumbsOf(view)" />
  </CasePage>
</template>
