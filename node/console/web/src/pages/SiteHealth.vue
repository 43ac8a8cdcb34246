<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useEnumParam, useScope } from '../url-state'
import SegmentedControl from '../parts/SegmentedControl.vue'
import DataTable from '../parts/DataTable.vue'
import EmptyState from '../parts/EmptyState.vue'
import Tabs from '../parts/Tabs.vue'
import { allSites, placeOf, tree, type TreeSite } from '../tree'
import { translateServerText } from '../words/node'
import { formatCount } from '../words/format'
import { localizedWording } from '../words/wording'

/**
 * Every site's health as it last reported, the worst first.
 *
 * In `health`, `enforcement` is the state of blocking, and `stale` means that the site is not online. `reported` is
 * false for a site that sends no metrics, such as a third-party platform. The state 'blind' means that the site may
 * miss attacks, and 'stuck' that its alerts are not being stored or are not accepted by its parent.
 */
const { t } = useI18n()
// `site` is the site that the user has selected, and `covers` reports whether a site code is within that selection.
const { site, covers } = useScope()
const statesWorstFirst = ['stuck', 'blind', 'degraded', 'unknown', 'warning', 'ok']
const filters = ['all', 'stuck', 'blind', 'degraded', 'unknown', 'warning', 'ok', 'no_blocking'] as const
const only = useEnumParam('only', filters)

/** Returns a site's one verdict, which its row shows and the filters count. A site with a warning is not called OK. */
const verdictOf = ({ health: h }: TreeSite) => (h.state === 'ok' && h.problems.length ? 'warning' : h.state)

function matchesFilter(s: TreeSite, filter: (typeof filters)[number]): boolean {
  const { enforcement, problems } = s.health
  // A problem with the ID 'block lists' means that block lists are not in force at the site.
  if (filter === 'no_blocking')
    return enforcement === 'off' || enforcement === 'failing' || problems.some((p) => p.id === 'block lists')
  return filter === 'all' || verdictOf(s) === filter
}
const sites = computed(() => allSites(site.value).filter((s) => covers(s.site)))
const rows = computed(() =>
  sites.value
    .filter((s) => matchesFilter(s, only.value))
    .sort((a, b) => statesWorstFirst.indexOf(verdictOf(a)) - statesWorstFirst.indexOf(verdictOf(b))),
)
const options = computed(() =>
  filters.map((value) => ({
    value,
    label: `${t(`site_health.state.${value}`)} ${sites.value.filter((s) => matchesFilter(s, value)).length}`,
  })),
)
/** The numbers of waiting records, running capture sources, running log inputs and rules in force. */
const metrics = ['waiting', 'captures', 'inputs', 'rules'] as const
const columns = computed(() => [
  t('site_health.site'),
  t('site_health.title'),
  ...metrics.map((name) => ({ label: t(`site_health.${name}`), number: true })),
  t('site_health.blocking'),
  { label: t('site_health.problems'), width: '40%' },
])
const tone = (level: string) => ({
  bad: level === 'stuck' || level === 'blind',
  warn: level === 'degraded' || level === 'unknown' || level === 'warning',
})
</script>

<template>
  <div>
    <Tabs><SegmentedControl v-if="site" v-model="only" :options :label="t('site_health.title')" /></Tabs>
    <EmptyState v-if="tree.root && !rows.length" :title="t('search.none')" />
    <DataTable v-else v-slot="{ row: s }" class="list" :columns :rows row-key="site">
      <td>
        <RouterLink :to="`/sites/${s.site}`">{{ placeOf(s.site) }}</RouterLink>
      </td>
      <td :class="tone(verdictOf(s))">{{ t(`site_health.state.${verdictOf(s)}`) }}</td>
      <td v-for="name in metrics" :key="name" class="number" :class="{ second: s.health.stale }">
        {{ s.health.reported ? formatCount(s.health[name]) : '—' }}
      </td>
      <td :class="{ bad: s.health.enforcement === 'failing' }">
        {{ t(`site_health.enforcement.${s.health.enforcement}`, { n: formatCount(s.health.blocked) }) }}
      </td>
      <td class="problems">
        <p v-if="s.health.stale && s.health.reported" class="note">{{ t('site_health.stale') }}</p>
        <p v-else-if="!s.health.reported && !s.health.problems.length" class="note">{{ t('site_health.silent') }}</p>
        <p v-for="p in s.health.problems" :key="p.level + p.id + p.code">
          <span :class="tone(p.level)">{{ localizedWording(p.title) }}</span>
          <span class="second">
            {{
              [p.node, p.text ? localizedWording(p.text) : translateServerText(p.detail)]
                .filter(Boolean)
                .map((text) => ` · ${text}`)
                .join('')
            }}
          </span>
        </p>
      </td>
    </DataTable>
  </div>
</template>

<style scoped>
.problems {
  padding-block: 6px;
  white-space: normal;
  overflow-wrap: anywhere;
}
</style>
