<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { TriageActions } from './triage-actions'
import ErrorMessage from '../../parts/ErrorMessage.vue'

/** Shows the other groups that a decision affects, and why the last decision failed. If a colleague acted first, it offers to proceed anyway. */
defineProps<{ triage: TriageActions }>()
const { t } = useI18n()
</script>

<template>
  <p v-if="triage.otherAffectedCount" class="note alongside">
    {{ t('alertlist.alongside', { n: triage.otherAffectedCount }) }}
  </p>
  <div v-if="!triage.prompt && !triage.confirming && (triage.error || triage.refusal)" class="refused spread">
    <ErrorMessage :text="triage.error || triage.refusal" />
    <button v-if="triage.contestedVerb" class="button small" @click="triage.overrideClaim()">
      {{ t('alerts.insist', { verb: t(`alerts.verb.${triage.contestedVerb}`) }) }}
    </button>
  </div>
</template>

<style scoped>
.alongside,
.refused {
  margin-block: 8px;
}
.trouble {
  flex: 1;
  margin: 0;
}
</style>
