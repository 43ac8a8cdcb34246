<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { TriageActions } from './triage-actions'
import ErrorMessage from '../../parts/ErrorMessage.vue'

/**
 * Feedback on triage decisions about alert groups. It shows how many other groups a decision on the open group affects,
 * and why the last decision failed. If a colleague has claimed the group, a button repeats the refused action
 * (`contestedVerb`) and overrides the claim.
 */
const { triage } = defineProps<{ triage: TriageActions }>()
const { t } = useI18n()
const isDialogOpen = computed(() => !!(triage.prompt || triage.confirming))
const failure = computed(() => triage.error || triage.refusal)
</script>

<template>
  <p v-if="triage.otherAffectedCount" class="note alongside">
    {{ t('alert_list.same_request', { n: triage.otherAffectedCount }) }}
  </p>
  <div v-if="!isDialogOpen && failure" class="refused spread">
    <ErrorMessage :text="failure" />
    <button v-if="triage.contestedVerb" class="button small" @click="triage.overrideClaim()">
      {{ t('alerts.do_anyway', { verb: t(`alerts.action.${triage.contestedVerb}`) }) }}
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
