<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { CaseView } from './case-details'
import ApprovalSteps from './ApprovalSteps.vue'
import type { Schemas } from '../../api/client'
import { formatTermHeading } from '../../cases'
import ContentSection from '../../parts/ContentSection.vue'

/**
 * The approval chains of a case. If there are several, those that need no action now are collapsed. A step's `at` is
 * set once the step has been taken, and a chain's `clause` cites the rule on which the chain is based.
 */
defineProps<{ view: CaseView }>()
const { t } = useI18n()
/** A step's `offer` is the action on it, and a `refusal` says why that action is not allowed yet. */
const needsAction = (chain: Schemas['CaseChain']) => chain.steps.some((s) => s.offer && !s.offer.refusal)
</script>

<template>
  <ContentSection v-if="view.chains?.length" :title="t('cases.approvals')">
    <details
      v-for="c in view.chains"
      :key="c.subject.en"
      :data-chain="c.subject.en"
      :open="view.chains.length === 1 || needsAction(c)"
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
