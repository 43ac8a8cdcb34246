<script setup lang="ts">
import { ChartColumn, Table2 } from '@lucide/vue'
import { useI18n } from 'vue-i18n'
import { useParam } from '../url-state'
import { useKeys } from '../keys'

/** Switches the charts of a page to tables and back: `?table=1`. */
defineProps<{ icon?: boolean }>()
const { t } = useI18n()
const table = useParam('table')
const toggle = () => (table.value = table.value ? '' : '1')
useKeys([{ keys: ['t'], labelKey: 'keys.table', handler: toggle }])
</script>

<template>
  <button type="button" class="link inline" @click="toggle">
    <component :is="table ? ChartColumn : Table2" v-if="icon" class="icon" aria-hidden="true" />
    {{ t(table ? 'word.chart' : 'word.table') }}
  </button>
</template>

<style scoped>
button {
  min-height: 24px;
  white-space: nowrap;
}
</style>
