<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { useScopedLoad } from './scoped-load'
import { remoteSiteName, vulnerabilitiesLink, vulnerabilityTitle, type Vulnerability } from '../risk/risk'
import { client, unwrap } from '../../api/client'
import { joinParts } from '../../cases'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import SideSection from '../../parts/SideSection.vue'
import { formatCount } from '../../words/format'

/** The three most urgent vulnerabilities that are not fixed yet. */
const { t } = useI18n()
// Poll once a minute for the selected sites (the scope). `o` holds the options for the API call.
const { data, error } = useScopedLoad(60_000, (scope, o) =>
  unwrap(client.GET('/api/v1/weaknesses', { ...o, params: { query: { scope, limit: 3 } } })),
)
const describeAsset = (v: Vulnerability) =>
  joinParts(
    v.asset.unit || remoteSiteName(v.site) || v.asset.name || v.host,
    v.points.exposed && t('top_vulnerabilities.exposed'),
  )
</script>

<template>
  <SideSection :title="t('top_vulnerabilities.title')">
    <template #note>
      <RouterLink v-if="data?.total" to="/risk/weaknesses">
        {{ t('top_vulnerabilities.all', { n: formatCount(data.total) }) }}
      </RouterLink>
    </template>
    <ErrorMessage :text="error" />
    <RouterLink v-for="v in data?.rows" :key="v.id" class="plain spread line" :to="vulnerabilitiesLink(v, v.id)">
      <span class="clip" :title="vulnerabilityTitle(v)">{{ vulnerabilityTitle(v) }}</span>
      <span class="note clip">{{ describeAsset(v) }}</span>
    </RouterLink>
    <p v-if="!data?.total && !error" class="second">{{ t(data ? 'top_vulnerabilities.none' : 'situation.loading') }}</p>
  </SideSection>
</template>

<style scoped>
.line {
  min-height: 30px;
}
.line .note {
  flex: none;
  max-width: 50%;
}
@media (max-width: 700px) {
  .line {
    min-height: 40px;
  }
}
</style>
