<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { countNames, labelOfCount, type RecordCounts } from '../reconciliation'
import { formatCount } from '../words/format'

/**
 * Shows the record counts as an equation: produced = delivered + shed (dropped) + pending. A count of 0 is shown too.
 * The last two counts are highlighted unless they are 0.
 */
defineProps<{ totals: RecordCounts; isOneWay?: boolean }>()
const { t } = useI18n()
</script>

<template>
  <p class="balance">
    <template v-for="(name, i) in countNames" :key="name">
      <span v-if="i > 0" class="note">{{ i === 1 ? '=' : '+' }}</span>
      <span>
        <b :class="{ warn: i > 1 && totals[name] }">{{ formatCount(totals[name]) }}</b>
        <span class="note">{{ t(`reconciliation.${labelOfCount(name, isOneWay)}`) }}</span>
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
