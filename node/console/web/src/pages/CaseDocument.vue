<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import CasePage from './cases/CasePage.vue'
import { crumbsOf, provideCaseDetails } from './cases/case-details'
import Sent from './cases/Sent.vue'
import Writing from './cases/Writing.vue'
import { useParam } from '../address'
import Heading from '../parts/Heading.vue'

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
    <Writing v-if="form" :key="form.name.en" :view :form />
    <Sent v-else-if="report" :view :report />
    <Heading v-else :title="t('cases.paper.none')" :crumbs="crumbsOf(view)" />
  </CasePage>
</template>
