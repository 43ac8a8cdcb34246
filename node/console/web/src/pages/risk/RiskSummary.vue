<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import PageSummary from '../../parts/PageSummary.vue'
import OfflineNotice from '../../parts/OfflineNotice.vue'

/** The summary of a risk page, with a note on the assets and sites that its numbers omit. */
defineProps<{ text: string; unsurveyed?: number; partial?: boolean }>()
const { t } = useI18n()
</script>

<template>
  <PageSummary :text>
    <span><slot /></span>
    <RouterLink v-if="unsurveyed" class="figure" to="/risk/assets?only=unsurveyed">
      {{ t('risk.unsurveyed', { n: unsurveyed }) }}
    </RouterLink>
    <span v-if="partial" class="warn">{{ t('risk.partial') }}</span>
    <OfflineNotice />
  </PageSummary>
</template>
