<script setup lang="ts">
import { useCaseDetails } from './case-details'
import Entering from './Entering.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'

/** What stands around a case: why it cannot be shown, and the one question that is open. */
const caseDetails = useCaseDetails()
</script>

<template>
  <div class="case-page">
    <ErrorMessage :text="caseDetails.error" />
    <template v-if="caseDetails.view">
      <slot :view="caseDetails.view" />
      <Entering v-if="caseDetails.prompt" :prompt="caseDetails.prompt" :view="caseDetails.view" />
    </template>
  </div>
</template>
