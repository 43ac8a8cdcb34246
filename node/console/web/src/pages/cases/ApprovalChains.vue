<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { CaseView } from './case-details'
import ApprovalSteps from './ApprovalSteps.vue'
import { formatTermHeading } from '../../cases'
import ContentSection from '../../parts/ContentSection.vue'

/** The approval chains of a case. A chain that needs no action now is collapsed. */
defineProps<{ view: CaseView }>()
const { t } = useI18n()
</script>

<template>
  <ContentSection v-if="view.chains?.length" :title="t('cases.chains')">
    <details
      v-for="c in view.chains"
      :key="c.subject.en"
      :data-chain="c.subject.en"
      :open="view.chains.length === 1 || c.steps.some((s) => s.offer && !s.offer.refusal)"
    >
      <summary>
        <b>{{ formatTermHeading(c.subject) }}</b>
        <span class="note">{{ c.steps.filter((s) => s.at).length }} / {{ c.steps.length }} · {{ c.clause }}</span>
      </summary>
      <ApprovalSteps :steps="c.steps" :subject="formatTermHeading(c.subject)" />
    </details>
  </ContentSection>
</template>

<style scoped>
summary {
  padding-block: 2px;
  cursor: pointer;
}
summary::marker {
  color: var(--ink3);
}
b {
  margin-right: 8px;
}
</style>
