<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { pickLocalized } from './risk'
import { useScope } from '../../url-state'
import { client, unwrap, type Schemas } from '../../api/client'
import { joinParts } from '../../cases'
import { serverTime } from '../../clock'
import { useLoad } from '../../load'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { categoryLabel } from '../../words/node'

type Threat = Schemas['PostureThreat']

/**
 * Two lists of threats side by side. `suffered` holds the alert categories that assets have already faced. `looming`
 * holds the threats that they may face next: vulnerabilities (kind 'flaw') that are attacked elsewhere, and indicators
 * that name an asset.
 */
const { t } = useI18n()
const { scope } = useScope()
const query = () => ({ scope: scope.value })
const { data, error } = useLoad(
  (o) => unwrap(client.GET('/api/v1/risk/threats', { ...o, params: { query: query() } })),
  { every: 30_000, watch: query },
)
const titleOf = (threat: Threat) =>
  threat.kind === 'category'
    ? categoryLabel(threat.value) || t('vulnerabilities.others')
    : joinParts(threat.value, pickLocalized(threat.title_zh, threat.title))
function linkOf({ kind, value }: Threat) {
  if (kind === 'category')
    return { path: '/alerts', query: { kind: value, from: new Date(serverTime() - 7 * 86_400_000).toJSON() } }
  return { path: kind === 'flaw' ? '/risk/exposure' : '/intel', query: { q: value } }
}
</script>

<template>
  <ContentSection>
    <ErrorMessage :text="error" />
    <div class="threats">
      <div v-for="(list, name) in data" :key="name" :class="name">
        <h2 class="region">{{ t(`posture.${name}`) }}</h2>
        <p class="note">{{ t(`posture.${name}_help`) }}</p>
        <RouterLink v-for="threat in list" :key="threat.value" class="plain spread" :to="linkOf(threat)">
          {{ titleOf(threat) }}
          <span class="note">{{ t('posture.affected_assets', threat) }}</span>
        </RouterLink>
        <p v-if="!list.length" class="spread second">{{ t('posture.no_threat') }}</p>
      </div>
    </div>
  </ContentSection>
</template>

<style scoped>
.threats {
  display: grid;
  grid-template-columns: 1fr 1fr;
  gap: 40px;
}
.spread {
  min-height: 28px;
}
.spread .note {
  white-space: nowrap;
}
</style>
