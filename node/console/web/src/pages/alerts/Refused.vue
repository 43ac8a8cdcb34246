<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { Deciding } from './deciding'
import ErrorMessage from '../../parts/ErrorMessage.vue'

/** Shows the other groups that a decision affects, and why the last decision failed. If a colleague acted first, it offers to proceed anyway. */
defineProps<{ deciding: Deciding }>()
const { t } = useI18n()
</script>

<template>
  <p v-if="deciding.alongside" class="note alongside">{{ t('alertlist.alongside', { n: deciding.alongside }) }}</p>
  <div v-if="!deciding.prompt && !deciding.confirming && (deciding.error || deciding.refusal)" class="refused spread">
    <ErrorMessage :text="deciding.error || deciding.refusal" />
    <button v-if="deciding.contested" class="button small" @click="deciding.insist()">
      {{ t('alerts.insist', { verb: t(`alerts.verb.${deciding.contested}`) }) }}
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
