<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import CasePage from './cases/CasePage.vue'
import { breadcrumbsOf, provideCaseDetails } from './cases/case-details'
import SentDocument from './cases/SentDocument.vue'
import DocumentEditor from './cases/DocumentEditor.vue'
import { useParam } from '../url-state'
import PageHeader from '../parts/PageHeader.vue'

/** A document of a case: the draft named by `?form=`, or the sent report named by `?sent=`. */
const { number } = defineProps<{ number: string }>()
const { t } = useI18n()
const caseDetails = provideCaseDetails(() => number)
const [formName, sentReportId] = [useParam('form'), useParam('sent')]
const isRequestedForm = (form: { en: string }) => !formName.value || form.en === formName.value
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
    <PageHeader v-else :title="t('cases.paper.none')" :crumbs="breadcrumbsOf(view)" />
  </CasePage>
</template>
