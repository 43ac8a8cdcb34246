<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { countByLevel, alertsLink, levelTones, type AlertStats } from '../../alert-stats'
import RankedBars from '../../parts/RankedBars.vue'

/** The alerts of 24 hours by level. */
const { stats } = defineProps<{ stats: AlertStats }>()
const { t } = useI18n()
const lines = computed(() =>
  countByLevel(stats, 'day').map((n, i) => ({
    label: t(`severity.${i + 1}`),
    n,
    tone: levelTones[i],
    to: alertsLink({ severity: String(i + 1), from: stats.hours[0]?.at }),
  })),
)
</script>

<template>
  <RankedBars class="levels" :lines="lines" />
</template>

<style scoped>
.levels {
  --label: 4.2em;
}
</style>
