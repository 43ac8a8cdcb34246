<script setup lang="ts">
import { useCaseDetails } from './case-details'
import CloseIncidentDialog from './CloseIncidentDialog.vue'
import EntryDialog from './EntryDialog.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { translateServerText } from '../../words/server-text'

/**
 * The wrapper of a case page. It passes the loaded case (`view`) to its slot, and shows any load error. While `prompt`
 * is set, it also shows the dialog in which the user records an event in the case.
 */
const caseDetails = useCaseDetails()
</script>

<template>
  <div class="case-page">
    <ErrorMessage :text="caseDetails.error" />
    <template v-if="caseDetails.view">
      <p v-if="caseDetails.view.notice" class="bad">{{ translateServerText(caseDetails.view.notice) }}</p>
      <slot :view="caseDetails.view" />
      <EntryDialog v-if="caseDetails.prompt" :prompt="caseDetails.prompt" :view="caseDetails.view" />
      <CloseIncidentDialog v-if="caseDetails.closing" :offer="caseDetails.closing" :view="caseDetails.view" />
    </template>
  </div>
</template>
