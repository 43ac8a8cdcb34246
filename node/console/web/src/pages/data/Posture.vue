<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { category, className, sensitive, stalled, toView, type Class, type Posture } from './data'
import { accountOf } from '../business/question'
import { localized } from '../office/office'
import { useScope } from '../../address'
import { sum } from '../../figures'
import DataTable from '../../parts/DataTable.vue'
import Empty from '../../parts/Empty.vue'
import Fires from '../../parts/Fires.vue'
import Lead from '../../parts/Lead.vue'
import Opening from '../../parts/Opening.vue'
import Ranks from '../../parts/Ranks.vue'
import Silent from '../../parts/Silent.vue'
import Split from '../../parts/Split.vue'
import Topic from '../../parts/Topic.vue'
import { nameOf, tree } from '../../tree'
import { word } from '../../words/node'
import { clock, count } from '../../words/say'

/** Threats, assets and weaknesses of the data in a scope, and the alerts with type, level and asset. */
const { posture, classes, span } = defineProps<{ posture: Posture; classes: Class[]; span: string }>()
const { t } = useI18n()
const { scope } = useScope()
const unsearched = computed(() => posture.sources.filter(stalled).length)
const bySite = computed(() => {
  const counts: Record<string, number> = {}
  for (const s of posture.sources) counts[s.site] = (counts[s.site] ?? 0) + sensitive(s)
  return counts
})
const below = computed(() => posture.sources.some((s) => s.site !== tree.root?.site))
const catalogued = (a: Posture['alerts'][number]) => a.site === tree.root?.site && posture.sources.some((s) => s.name === a.asset.split('/')[0])

// Catalogues stay at their sites: a number that counts others' assets leads to their sources.
const toAssets = (query?: Record<string, string>) => (below.value ? toView('sources') : toView('assets', query))
const largest = (counts: Record<string, number> = {}) =>
  Object.entries(counts)
    .sort((a, b) => b[1] - a[1])
    .slice(0, 8)
const grades = computed(() =>
  posture.grades.map((n, g) => ({ label: t(`data.grades.${g}`), n, to: toAssets(g ? { grade: String(g) } : { only: 'ungraded' }) })).reverse(),
)
const kinds = computed(() => largest(posture.classes).map(([id, n]) => ({ label: className(classes, id), n, to: toAssets({ class: id }) })))
const flaws = computed(() =>
  largest(posture.flaws).map(([type, n]) => ({ label: word('data.flaws', type), n, tone: 'high' as const, to: toAssets({ only: 'weak' }) })),
)
const sites = computed(() => largest(bySite.value).map(([code, n]) => ({ label: nameOf(code), n, to: toView('sources', { scope: `${code}!` }) })))
const tiles = computed(() => ({
  threats: {
    name: t('data.threats'),
    n: posture.threats,
    note: t('data.threats_note', { n: sum(posture.levels.slice(0, 2)) }),
    to: { path: '/alerts', query: { scope: scope.value || undefined, span, kind: category, state: ['open', 'taken', 'handed'] } },
  },
  assets: { name: t('data.view.assets'), n: posture.assets, note: t('data.assets_note', { n: sensitive(posture), unread: posture.unread }), to: toAssets() },
  weaknesses: { name: t('data.weaknesses'), n: sum(Object.values(posture.flaws ?? {})), note: t('data.weaknesses_note'), to: toAssets({ only: 'weak' }) },
}))
const columns = computed(() => [
  { label: t('word.time'), width: '100px' },
  { label: t('data.level'), width: '100px' },
  { label: t('data.type'), width: '24%' },
  t('data.asset'),
  { label: t('data.who'), width: '140px' },
])
</script>

<template>
  <Split :side="t('data.figures')">
    <Opening :says="t(posture.threats ? 'data.waiting' : 'data.calm', { n: count(posture.threats) })">
      <template v-if="posture.sources.length">{{ t('data.basis', { n: posture.sources.length, sites: Object.keys(bySite).length }) }}</template>
      <Lead v-else :to="toView('sources')">{{ t('data.no_sources') }}</Lead>
      <Lead v-if="unsearched" class="figure warn" :to="toView('sources')">{{ t('data.unsearched', { n: unsearched }) }}</Lead>
      <Silent />
      <span v-if="posture.partial" class="warn">{{ t('data.partial') }}</span>
      <span v-if="posture.missed" class="warn">{{ t('data.missed', { n: count(posture.missed) }) }}</span>
    </Opening>
    <div class="tiles">
      <Lead v-for="(tile, key) in tiles" :key="key" class="plain" :class="key" :to="tile.to">
        <span class="second">{{ tile.name }}</span>
        <b class="title">{{ count(tile.n) }}</b>
        <span class="note">{{ tile.note }}</span>
      </Lead>
    </div>
    <Empty v-if="!posture.alerts.length" :title="t('data.alerts')" :help="t('data.no_alerts')" />
    <Topic v-else :title="t('data.alerts')" :note="posture.threats > posture.alerts.length ? t('data.newest', { n: posture.alerts.length }) : ''">
      <DataTable v-slot="{ row: a }" class="list" :columns :rows="posture.alerts" row-key="group">
        <td class="second">{{ clock(a.last) }}</td>
        <td><Fires :severity="a.level" word /></td>
        <td>
          <RouterLink :to="{ path: `/alerts/${a.group}`, query: { span, kind: category } }">
            {{ localized({ zh: a.title_zh || a.title, en: a.title }) }}{{ a.count > 1 ? ` ×${count(a.count)}` : '' }}
          </RouterLink>
        </td>
        <td>
          <Lead class="plain" :to="catalogued(a) ? toView('assets', { q: a.asset }) : undefined">{{ a.asset }}</Lead>
          <p class="note">{{ nameOf(a.site) }}</p>
        </td>
        <td class="second">{{ accountOf(a.who) || a.who || '—' }}</td>
      </DataTable>
    </Topic>
    <template #side>
      <Topic :title="t('data.by_grade')"><Ranks :lines="grades" /></Topic>
      <Topic v-if="kinds.length" :title="t('data.by_class')"><Ranks :lines="kinds" /></Topic>
      <Topic v-if="flaws.length" :title="t('data.weaknesses')"><Ranks :lines="flaws" /></Topic>
      <Topic v-if="below" :title="t('data.by_site')"><Ranks :lines="sites" /></Topic>
    </template>
  </Split>
</template>

<style scoped src="../office/office.css"></style>
<style scoped src="../../styles/tiles.css"></style>
<style scoped>
.tiles {
  border-top: 1px solid var(--line);
}
</style>
