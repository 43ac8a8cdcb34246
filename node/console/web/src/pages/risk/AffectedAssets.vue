<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { remoteSiteName, assetKey } from './risk'
import { useScope } from '../../url-state'
import { client, unwrap } from '../../api/client'
import { joinParts } from '../../cases'
import { useLoad } from '../../load'
import ContentSection from '../../parts/ContentSection.vue'

/**
 * The assets affected by the vulnerabilities that a warning (a security advisory) names, for the warning's page.
 *
 * In the response, `numbers` holds the vulnerabilities' public IDs, such as CVE IDs, and `now` the current counts of
 * affected assets. `unsurveyed` counts the assets that were not scanned recently.
 */
const { warning } = defineProps<{ warning: string }>()
const { t } = useI18n()
const { scope } = useScope()
const query = () => ({ warning, scope: scope.value })
const { data } = useLoad((o) => unwrap(client.GET('/api/v1/risk/exposure', { ...o, params: { query: query() } })), {
  every: 15_000,
  watch: query,
})
</script>

<template>
  <ContentSection
    v-if="data?.numbers.length"
    class="concerned"
    :title="t('exposure.title')"
    :note="data.numbers.join(' ')"
  >
    <template #end>
      <RouterLink :to="{ path: '/risk/exposure', query: { warning } }">{{ t('word.all') }}</RouterLink>
    </template>
    <b>{{ t('exposure.summary', data.now) }}</b>
    <p v-for="a in data.assets.slice(0, 5)" :key="assetKey(a)" class="spread">
      {{ a.name ?? a.host }}
      <span class="note">{{ joinParts(remoteSiteName(a.site), a.unit) }}</span>
    </p>
    <p v-if="data.unsurveyed" class="note">{{ t('risk.not_scanned_count', { n: data.unsurveyed }) }}</p>
  </ContentSection>
</template>
