<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { casePath, warningsInForce } from '../cases'
import LevelFlag from '../parts/LevelFlag.vue'

/** Shows the level of the most severe early warning in force, and the number of warnings, above every page. */
const { t } = useI18n()
</script>

<template>
  <RouterLink
    v-if="warningsInForce[0]"
    class="plain inline in-force"
    :to="warningsInForce.length > 1 ? '/warnings' : casePath(warningsInForce[0])"
    :title="warningsInForce[0].title"
  >
    <LevelFlag :level="warningsInForce[0].level?.rank" warning />
    {{ t('warnings.active_count', warningsInForce.length) }}
  </RouterLink>
</template>
