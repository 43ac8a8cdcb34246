<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import {
  dataAlertCategory,
  className,
  countSensitiveAssets,
  isStalled,
  viewLink,
  type DataClass,
  type Posture,
} from './data'
import { accountOf } from '../business/trace-query'
import { localized } from '../dispatch/dispatch'
import { useScope } from '../../url-state'
import { sum } from '../../alert-stats'
import DataTable from '../../parts/DataTable.vue'
import EmptyState from '../../parts/EmptyState.vue'
import SeverityIcon from '../../parts/SeverityIcon.vue'
import OptionalLink from '../../parts/OptionalLink.vue'
import PageSummary from '../../parts/PageSummary.vue'
import RankedBars from '../../parts/RankedBars.vue'
import OfflineNotice from '../../parts/OfflineNotice.vue'
import SplitView from '../../parts/SplitView.vue'
import ContentSection from '../../parts/ContentSection.vue'
import { siteOnly } from '../../scope'
import { nameOf, tree } from '../../tree'
import { translateValue } from '../../words/node'
import { formatTime, formatCount } from '../../words/format'

/**
 * The overview of data security: three totals, the newest alerts, and rankings of the data assets. A data asset is
 * found by scanning a source, such as a database. Each site keeps its own catalogue of assets.
 *
 * The less evident fields of `posture`:
 * - `threats`: the number of open alert groups. `levels` counts them from critical to low.
 * - `grades`: the number of assets by sensitivity, from 0 (ungraded) to 4.
 * - `classes`: the number of assets by class of data.
 * - `flaws`: the number of vulnerabilities by type.
 * - `unread`: the number of assets that were not read completely.
 * - `missed`: the number of API calls that this node could not analyse.
 * - `partial`: older alerts are missing.
 * - `alerts[].who`: the entity that an alert is about, or else its source address. If the entity is a user of a
 *   business system, `accountOf` extracts the account name.
 *
 * `span` is the time range for the links to the alert list. `viewLink` links to another view of the data security page.
 */
const { posture, classes, span } = defineProps<{ posture: Posture; classes: DataClass[]; span: string }>()
const { t } = useI18n()
const { scope } = useScope()
/** Counts the sources whose scan has failed or is not authorised. */
const stalledSourceCount = computed(() => posture.sources.filter(isStalled).length)
const sensitiveAssetsBySite = computed(() => {
  const counts: Record<string, number> = {}
  for (const s of posture.sources) counts[s.site] = (counts[s.site] ?? 0) + countSensitiveAssets(s)
  return counts
})
const includesLowerSites = computed(() => posture.sources.some((s) => s.site !== tree.root?.site))
/** Reports whether an alert's asset is in this site's catalogue. An asset's path begins with the name of its source. */
const isInOwnCatalog = (a: Posture['alerts'][number]) =>
  a.site === tree.root?.site && posture.sources.some((s) => s.name === a.asset.split('/')[0])

// This site cannot list the assets of other sites. A count that includes them links to the list of sources instead.
const assetsLink = (query?: Record<string, string>) =>
  includesLowerSites.value ? viewLink('sources') : viewLink('assets', query)
const topEntries = (counts: Record<string, number> = {}) =>
  Object.entries(counts)
    .sort((a, b) => b[1] - a[1])
    .slice(0, 8)
/** Links to the assets that have vulnerabilities. */
const vulnerableAssetsLink = () => assetsLink({ only: 'weak' })
const gradeBars = computed(() =>
  posture.grades
    .map((n, grade) => ({
      label: t(`data.grades.${grade}`),
      n,
      to: assetsLink(grade ? { grade: String(grade) } : { only: 'ungraded' }),
    }))
    .reverse(),
)
const classBars = computed(() =>
  topEntries(posture.classes).map(([id, n]) => ({ label: className(classes, id), n, to: assetsLink({ class: id }) })),
)
const vulnerabilityBars = computed(() =>
  topEntries(posture.flaws).map(([type, n]) => ({
    label: translateValue('data.vulnerability_type', type),
    n,
    tone: 'high' as const,
    to: vulnerableAssetsLink(),
  })),
)
const siteBars = computed(() =>
  topEntries(sensitiveAssetsBySite.value).map(([code, n]) => ({
    label: nameOf(code),
    n,
    to: viewLink('sources', { scope: siteOnly(code) }),
  })),
)
const tiles = computed(() => ({
  threats: {
    name: t('data.threats'),
    n: posture.threats,
    note: t('data.threats_note', { n: sum(posture.levels.slice(0, 2)) }), // critical and high
    to: {
      path: '/alerts',
      // An analyst has claimed a 'taken' group. A 'handed' group was handed over, and has not been claimed yet.
      query: { scope: scope.value || undefined, span, kind: dataAlertCategory, state: ['open', 'taken', 'handed'] },
    },
  },
  assets: {
    name: t('data.view.assets'),
    n: posture.assets,
    note: t('data.assets_note', { n: countSensitiveAssets(posture), unread: posture.unread }),
    to: assetsLink(),
  },
  weaknesses: {
    name: t('data.weaknesses'),
    n: sum(Object.values(posture.flaws ?? {})),
    note: t('data.vulnerabilities_note'),
    to: vulnerableAssetsLink(),
  },
}))
const columns = computed(() => [
  { label: t('word.time'), width: '100px' },
  { label: t('data.level'), width: '100px' },
  { label: t('data.type'), width: '24%' },
  t('data.asset'),
  { label: t('data.accessed_by'), width: '140px' },
])
</script>

<template>
  <SplitView :side="t('data.statistics')">
    <PageSummary
      :text="t(posture.threats ? 'data.waiting' : 'data.no_open_alerts', { n: formatCount(posture.threats) })"
    >
      <template v-if="posture.sources.length">
        {{ t('data.basis', { n: posture.sources.length, sites: Object.keys(sensitiveAssetsBySite).length }) }}
      </template>
      <OptionalLink v-else :to="viewLink('sources')">{{ t('data.no_sources') }}</OptionalLink>
      <OptionalLink v-if="stalledSourceCount" class="figure warn" :to="viewLink('sources')">
        {{ t('data.unscanned_sources', { n: stalledSourceCount }) }}
      </OptionalLink>
      <OfflineNotice />
      <span v-if="posture.partial" class="warn">{{ t('data.partial') }}</span>
      <span v-if="posture.missed" class="warn">{{ t('data.missed_calls', { n: formatCount(posture.missed) }) }}</span>
    </PageSummary>
    <div class="tiles">
      <OptionalLink v-for="(tile, key) in tiles" :key="key" class="plain" :class="key" :to="tile.to">
        <span class="second">{{ tile.name }}</span>
        <b class="title">{{ formatCount(tile.n) }}</b>
        <span class="note">{{ tile.note }}</span>
      </OptionalLink>
    </div>
    <EmptyState v-if="!posture.alerts.length" :title="t('data.alerts')" :help="t('data.no_alerts')" />
    <ContentSection
      v-else
      :title="t('data.alerts')"
      :note="posture.threats > posture.alerts.length ? t('data.latest_count', { n: posture.alerts.length }) : ''"
    >
      <DataTable v-slot="{ row: a }" class="list" :columns :rows="posture.alerts" row-key="group">
        <td class="second">{{ formatTime(a.last) }}</td>
        <td><SeverityIcon :severity="a.level" show-label /></td>
        <td>
          <RouterLink :to="{ path: `/alerts/${a.group}`, query: { span, kind: dataAlertCategory } }">
            {{ localized({ zh: a.title_zh || a.title, en: a.title })
            }}{{ a.count > 1 ? ` ×${formatCount(a.count)}` : '' }}
          </RouterLink>
        </td>
        <td>
          <OptionalLink class="plain" :to="isInOwnCatalog(a) ? viewLink('assets', { q: a.asset }) : undefined">
            {{ a.asset }}
          </OptionalLink>
          <p class="note">{{ nameOf(a.site) }}</p>
        </td>
        <td class="second">{{ accountOf(a.who) || a.who || '—' }}</td>
      </DataTable>
    </ContentSection>
    <template #side>
      <ContentSection :title="t('data.by_grade')"><RankedBars :lines="gradeBars" /></ContentSection>
      <ContentSection v-if="classBars.length" :title="t('data.by_class')">
        <RankedBars :lines="classBars" />
      </ContentSection>
      <ContentSection v-if="vulnerabilityBars.length" :title="t('data.weaknesses')">
        <RankedBars :lines="vulnerabilityBars" />
      </ContentSection>
      <ContentSection v-if="includesLowerSites" :title="t('data.by_site')">
        <RankedBars :lines="siteBars" />
      </ContentSection>
    </template>
  </SplitView>
</template>

<style scoped src="../dispatch/dispatch.css"></style>
<style scoped src="../../styles/tiles.css"></style>
<style scoped>
.tiles {
  border-top: 1px solid var(--line);
}
</style>
