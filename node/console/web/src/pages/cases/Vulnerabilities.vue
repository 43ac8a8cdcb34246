<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { useCaseDetails, type CaseView } from './case-details'
import ContentSection from '../../parts/ContentSection.vue'

/** The vulnerabilities exploited in an incident. The incident closes when each has passed its own retest. */
defineProps<{ view: CaseView }>()
const { t } = useI18n()
const caseDetails = useCaseDetails()
</script>

<template>
  <ContentSection v-if="!view.closed || view.vulnerabilities?.length" :title="t('cases.vulnerabilities')">
    <template #end>
      <button v-if="!view.closed" class="link" @click="caseDetails.beginOwn('vulnerability added', ['vulnerability'])">
        {{ t('cases.add') }}
      </button>
    </template>
    <p v-for="v in view.vulnerabilities" :key="v.name" class="spread">
      <span class="clip" :title="v.text">{{ v.name }}</span>
      <span class="note" :class="{ bad: v.retested && !v.passed }">
        {{ t(v.passed ? 'cases.value.passed' : v.retested ? 'cases.value.failed' : 'cases.not_retested') }}
      </span>
      <button
        v-if="!view.closed"
        class="link"
        @click="caseDetails.beginOwn('retested', ['result'], { said: { vulnerability: v.name } }, v.name)"
      >
        {{ t('cases.verb.retested') }}…
      </button>
    </p>
  </ContentSection>
</template>

<style scoped>
.clip {
  flex: 1;
}
</style>
