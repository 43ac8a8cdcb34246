<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import ComplianceIcon from '../../parts/ComplianceIcon.vue'

/** The areas that a region must watch, and whether each has a probe that captures. */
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
