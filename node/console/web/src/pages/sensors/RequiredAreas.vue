<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import ComplianceIcon from '../../parts/ComplianceIcon.vue'

/**
 * Lists the network areas that a province, city or county must monitor, such as its WAN links or its government cloud.
 * Each row shows whether one of the traffic probes assigned to the area is capturing.
 */
defineProps<{ region: Schemas['RegionCoverage'] }>()
const { t } = useI18n()
</script>

<template>
  <p v-for="a in region.areas" :key="a.area" class="inline">
    <ComplianceIcon :state="a.state" />
    {{ t(`coverage.area.${a.area}`) }}
    <span class="note" :class="{ bad: a.state === 'missing' }">
      {{ t(`coverage.state.${a.probes.length ? a.state : 'none'}`) }}
    </span>
  </p>
</template>

<style scoped>
p.inline {
  display: flex;
}
</style>
