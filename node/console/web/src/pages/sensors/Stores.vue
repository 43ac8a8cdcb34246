<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import RetentionPeriods from './RetentionPeriods.vue'
import { client, unwrap, type Schemas } from '../../api/client'
import { useLoad } from '../../load'
import DataTable from '../../parts/DataTable.vue'
import OptionalLink from '../../parts/OptionalLink.vue'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight } from '../../session'
import { formatNode } from '../../tree'
import { translateServerText } from '../../words/node'
import { formatCount } from '../../words/format'

/**
 * Every class of data that the site holds, and where it is stored. Each count links to its data. `placement` says how
 * the data is spread over the nodes, and `days` is how long it is kept.
 */
const { t } = useI18n()
const { data, error, reload } = useLoad((o) => unwrap(client.GET('/api/v1/stores', o)), { every: 60_000 })
const pages: Record<string, string> = {
  packets: '/alerts',
  alerts: '/alerts',
  incidents: '/incidents?show=open',
  knowledge: '/intel/lessons',
  intel: '/intel',
  assets: '/assets',
  vulnerabilities: '/risk/weaknesses',
}
/** Returns the link to a class's data. A class with a `query` opens the search page, and any other its own page. */
function pageOf(c: Schemas['StoredClass']) {
  if (!hasRight('alerts') || (c.class === 'incidents' && !hasRight('cases'))) return undefined
  return c.query ? { path: '/search', query: { in: c.store, q: c.query, span: '24h' } } : pages[c.class]
}
/** Returns the words before a count that covers only the last day or only the open items. */
function countPrefixOf(c: Schemas['StoredClass']) {
  if (c.counted === 'all') return ''
  const counted = c.class === 'vulnerabilities' ? 'unfixed' : c.counted
  return t(`stores.count_scope.${counted}`) + ' '
}
const columns = computed(() => [
  ...['class', 'store', 'nodes'].map((h) => t(`stores.column.${h}`)),
  ...['days', 'count'].map((h) => ({ label: t(`stores.column.${h}`), number: true })),
])
</script>

<template>
  <ErrorMessage :text="error" />
  <ContentSection v-if="data" :title="t('stores.title')">
    <DataTable v-slot="{ row: c }" :columns :rows="data" row-key="class">
      <td>
        {{ t(`stores.class.${c.class}`) }}
        <p v-if="c.partial || c.gaps" class="note bad">
          {{ t('stores.partial', { why: translateServerText(c.error ?? c.gaps ?? '') }) }}
        </p>
      </td>
      <td class="second">{{ t(`stores.store.${c.store}`) }}</td>
      <td class="second">
        {{ t(`stores.placement.${c.placement}`) }}
        <template v-if="c.placement !== 'replicated'">
          <span v-for="n in c.nodes" :key="n.node" class="tag">
            {{ formatNode(n.node) }} {{ formatCount(n.count) }}
          </span>
        </template>
      </td>
      <td class="number second">{{ c.days ? t('system.days', { n: c.days }) : '—' }}</td>
      <td class="number">
        <span class="note">
          {{ countPrefixOf(c) }}
        </span>
        <OptionalLink :to="pageOf(c)">{{ formatCount(c.count) }}</OptionalLink>
      </td>
    </DataTable>
  </ContentSection>
  <RetentionPeriods @changed="reload()" />
</template>

<style scoped>
.tag,
.number .note {
  margin-inline: 4px;
}
</style>
