<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { useCaseDetails, type CaseView } from './case-details'
import type { Schemas } from '../../api/client'
import ContentSection from '../../parts/ContentSection.vue'

/** The vulnerabilities exploited in an incident. The incident closes when each has passed its own retest. */
defineProps<{ view: CaseView }>()
const { t } = useI18n()
const caseDetails = useCaseDetails()

// `beginOwn` opens the dialog that records an event in the case. It takes the event, the fields to ask for, the values
// that are already known (`said`), and the subject to show.
const addVulnerability = () => caseDetails.beginOwn('vulnerability added', ['vulnerability'])
const recordRetest = (name: string) =>
  caseDetails.beginOwn('retested', ['result'], { said: { vulnerability: name } }, name)

function describeRetest({ passed, retested }: Schemas['CaseVulnerability']) {
  if (passed) return t('cases.option.passed')
  return t(retested ? 'cases.option.failed' : 'cases.not_retested')
}
</script>

<template>
  <ContentSection v-if="!view.closed || view.vulnerabilities?.length" :title="t('cases.vulnerabilities')">
    <template #end>
      <button v-if="!view.closed" class="link" @click="addVulnerability">
        {{ t('cases.add') }}
      </button>
    </template>
    <p v-for="v in view.vulnerabilities" :key="v.name" class="spread">
      <span class="clip" :title="v.text">{{ v.name }}</span>
      <span class="note" :class="{ bad: v.retested && !v.passed }">
        {{ describeRetest(v) }}
      </span>
      <button v-if="!view.closed" class="link" @click="recordRetest(v.name)">{{ t('cases.action.retested') }}…</button>
    </p>
  </ContentSection>
</template>

<style scoped>
.clip {
  flex: 1;
}
</style>
