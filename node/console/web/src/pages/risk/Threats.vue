<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { either } from './risk'
import { useScope } from '../../address'
import { client, take, type Schemas } from '../../api/client'
import { joined } from '../../cases'
import { serverTime } from '../../clock'
import { useLoad } from '../../load'
import Topic from '../../parts/Topic.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { reason } from '../../words/node'

type Threat = Schemas['PostureThreat']

/** What the assets have suffered, beside what they have not yet. */
const { t } = useI18n()
const { scope } = useScope()
const query = () => ({ scope: scope.value })
const { data, error } = useLoad((o) => take(client.GET('/api/v1/risk/threats', { ...o, params: { query: query() } })), { every: 30_000, watch: query })
const nameOf = (x: Threat) => (x.kind === 'category' ? reason(x.value) || t('weakness.rest') : joined(x.value, either(x.title_zh, x.title)))
function addressOf({ kind, value }: Threat) {
  if (kind === 'category') return { path: '/alerts', query: { kind: value, from: new Date(serverTime() - 7 * 86_400_000).toJSON() } }
  return { path: kind === 'flaw' ? '/risk/exposure' : '/intel', query: { q: value } }
}
</script>

<template>
  <Topic>
    <ErrorMessage :text="error" />
    <div class="threats">
      <div v-for="(list, name) in data" :key="name" :class="name">
        <h2 class="region">{{ t(`posture.${name}`) }}</h2>
        <p class="note">{{ t(`posture.${name}_help`) }}</p>
        <RouterLink v-for="x in list" :key="x.value" class="plain spread" :to="addressOf(x)">
          {{ nameOf(x) }}
          <span class="note">{{ t('posture.concerns', x) }}</span>
        </RouterLink>
        <p v-if="!list.length" class="spread second">{{ t('posture.no_threat') }}</p>
      </div>
    </div>
  </Topic>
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
