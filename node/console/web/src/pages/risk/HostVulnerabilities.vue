<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { vulnerabilityLevel, vulnerabilityTitle, vulnerabilitiesLink } from './risk'
import { client, unwrap } from '../../api/client'
import { useLoad } from '../../load'
import SeverityIcon from '../../parts/SeverityIcon.vue'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { siteOnly } from '../../scope'

/** The open vulnerabilities of one host, for any page about the host. It requires the right to read alerts. */
const { site, host } = defineProps<{ site: string; host: string }>()
const { t } = useI18n()
const query = () => ({ scope: siteOnly(site), host, limit: 8 })
const { data, error } = useLoad((o) => unwrap(client.GET('/api/v1/weaknesses', { ...o, params: { query: query() } })), {
  every: 10_000,
  watch: query,
})
</script>

<template>
  <ContentSection class="host-weaknesses" :title="t('vulnerabilities.title')" :note="data && String(data.total)">
    <template #end>
      <RouterLink v-if="data?.total" :to="vulnerabilitiesLink({ site, host })">{{ t('word.all') }}</RouterLink>
    </template>
    <ErrorMessage :text="error" />
    <RouterLink v-for="w in data?.rows" :key="w.id" class="plain line" :to="vulnerabilitiesLink(w, w.id)">
      <SeverityIcon :severity="vulnerabilityLevel(w)" />
      <span>{{ vulnerabilityTitle(w) }}</span>
      <span class="note">{{ t(`vulnerabilities.filter.${w.exploited ? 'exploited' : w.kind}`) }}</span>
    </RouterLink>
    <p v-if="data && !data.total" class="note">{{ t('vulnerabilities.none') }}</p>
  </ContentSection>
</template>

<style scoped>
.line {
  display: grid;
  grid-template-columns: 48px 1fr auto;
  align-items: center;
  gap: 8px;
}
</style>
