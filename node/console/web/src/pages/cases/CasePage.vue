<script setup lang="ts">
import { useDossier } from './dossier'
import Entering from './Entering.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'

/** What stands around a case: why it cannot be shown, and the one question that is open. */
const dossier = useDossier()
</script>

<template>
  <div class="case-page">
    <ErrorMessage :text="dossier.error" />
    <template v-if="dossier.view">
      <slot :view="dossier.view" />
      <Entering v-if="dossier.question" :question="dossier.question" :view="dossier.view" />
    </template>
  </div>
</template>
