<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import ContentSection from '../../parts/ContentSection.vue'
import { formatList } from '../dispatch/dispatch'

/** The APIs that an asset was seen to serve. `count` includes those that are not listed. */
defineProps<{ apis: { endpoint: string; port: number; vulnerabilities?: string[] | null }[]; count?: number }>()
const { t } = useI18n()
const nameOfType = (type: string) => t(`data.vulnerability_type.${type}`)
</script>

<template>
  <ContentSection :title="t('discovery.apis')" :note="`${apis.length} / ${count}`">
    <p v-for="(api, i) in apis" :key="i" class="line">
      <span>{{ api.port }}</span>
      <span>{{ api.endpoint }}</span>
      <span class="note warn">{{ formatList(api.vulnerabilities?.map(nameOfType)) }}</span>
    </p>
  </ContentSection>
</template>

<style scoped src="./address.css"></style>
