<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { countNames, type RecordCounts } from '../reconciliation'
import { formatCount } from '../words/format'

/** The four counts of a reconciliation, shown even when they are 0. */
defineProps<{ totals: RecordCounts }>()
const { t } = useI18n()
</script>

<template>
  <p class="balance">
    <template v-for="(term, i) in countNames" :key="term">
      <span v-if="i" class="note">{{ i === 1 ? '=' : '+' }}</span>
      <span>
        <b :class="{ warn: i > 1 && totals[term] }">{{ formatCount(totals[term]) }}</b>
        <span class="note">{{ t(`books.${term}`) }}</span>
      </span>
    </template>
  </p>
</template>

<style scoped>
.balance {
  display: flex;
  flex-wrap: wrap;
  justify-content: space-between;
  align-items: baseline;
  font-size: 16px;
}
b {
  display: block;
  line-height: 1.4;
}
</style>
