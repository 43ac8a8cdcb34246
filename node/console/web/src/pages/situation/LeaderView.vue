<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import Incidents from './Incidents.vue'
import AlertsByLevel from './AlertsByLevel.vue'
import type { Situation } from './situation'
import PostureBreakdown from '../risk/PostureBreakdown.vue'
import { usePosture } from '../risk/risk'
import { useScope } from '../../url-state'
import { client, unwrap } from '../../api/client'
import { detectionGaps } from '../../blind-spots'
import { formatTerm } from '../../cases'
import { now } from '../../clock'
import { buildAlertChart, countByLevel, sum, alertsLink, type AlertStats } from '../../alert-stats'
import { useLoad } from '../../load'
import BarChart from '../../parts/BarChart.vue'
import Deadline from '../../parts/Deadline.vue'
import HourlyAlerts from '../../parts/HourlyAlerts.vue'
import OptionalLink from '../../parts/OptionalLink.vue'
import RankedBars from '../../parts/RankedBars.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight } from '../../session'
import { childrenOf, nameOf, type TreeSite } from '../../tree'
import { unclaimedGroups } from '../../polling'
import { formatAge, formatCount } from '../../words/format'

/**
 * The home view for leaders: a summary, the number of critical and high alerts, the trend and the open items.
 *
 * In `situation`, `needs` lists the items that need attention, and `limits` is a note on the data that the numbers
 * omit. `own` means that the scope is this site. `zoned` means that `places` are network zones instead of sites; a
 * place's `load` is its number of alerts in the last hour.
 */
const { situation, site, stats } = defineProps<{ situation: Situation; site: TreeSite; stats: AlertStats }>()
const { t } = useI18n()
// The security posture is a score of up to 100 for the risk of the assets.
const { data: posture } = usePosture()
/** The start of the last 24 hours, for the links to the alert list. */
const from = computed(() => stats.hours[0]?.at)
const dayCountsByLevel = computed(() => countByLevel(stats, 'day'))
const severeLevelCount = 2
/** `levels` holds one count for each severity, the most severe first. The first two are critical and high. */
const countCriticalAndHigh = (levels: number[]) => sum(levels.slice(0, severeLevelCount))
const urgentCount = computed(() => situation.needs.filter((n) => n.urgent).length)
/** The zones by their alerts in the last hour, or the child sites by their alerts in the last 24 hours. */
const busiest = computed(() => {
  if (situation.zoned)
    return situation.places.map((p) => ({ label: p.name, n: p.load, to: p.to })).sort((a, b) => b.n - a.n)
  return childrenOf(site)
    .map((c) => ({
      label: nameOf(c.site),
      n: sum(countByLevel(stats, 'day', c)),
      to: alertsLink({ scope: c.site, from: from.value }),
    }))
    .sort((a, b) => b.n - a.n)
})

const { scope } = useScope()
const { data: incidents, error } = useLoad(
  async (o) => {
    if (!hasRight('cases')) return undefined
    const list = (state: 'open' | 'closed', limit: number) =>
      unwrap(
        client.GET('/api/v1/cases', {
          ...o,
          params: { query: { kind: 'incident', scope: scope.value || undefined, state, limit } },
        }),
      )
    const [openPage, closedPage] = await Promise.all([list('open', 200), list('closed', 4)])
    // Rank 1 is the most severe level. Ungraded incidents come last.
    const openRows = openPage.rows.sort((a, b) => (a.level?.rank ?? 99) - (b.level?.rank ?? 99))
    const openCount = openPage.open
    return { open: openCount, rows: [...openRows, ...closedPage.rows] }
  },
  { every: 10_000, watch: () => scope.value },
)
/** The most important news: open graded incidents, or else gaps in detection, or else the number of urgent items. */
const headline = computed(() => {
  const graded = incidents.value?.rows.filter((c) => c.level && !c.closed) ?? []
  // The rows are sorted by level, so the first is the most severe.
  if (graded[0])
    return t(
      'leader_view.summary_incidents',
      { site: nameOf(site.site), level: formatTerm(graded[0].level?.name) },
      graded.length,
    )
  if (situation.own && detectionGaps.value.length) return t('blind_spots.summary', situation.needs.length)
  // The number of urgent items is not known until the unclaimed alert groups have loaded.
  return unclaimedGroups.value
    ? t('leader_view.summary', { site: nameOf(site.site) }, urgentCount.value)
    : t('situation.loading')
})
</script>

<template>
  <div class="brief">
    <div class="spread opening">
      <div>
        <h1>{{ headline }}</h1>
        <p class="second">{{ situation.limits || t('leader_view.data_complete') }}</p>
        <RouterLink v-if="hasRight('cases') && hasRight('alerts')" class="link" to="/reports/management">
          {{ t('management.view_trends') }}
        </RouterLink>
        <ErrorMessage :text="situation.error || error" />
      </div>
      <div class="views"><slot /></div>
    </div>
    <div class="halves">
      <section>
        <h2>{{ t('leader_view.high_and_critical') }}</h2>
        <p class="one">
          <OptionalLink class="plain large" :to="alertsLink({ from, severity: ['1', '2'] })">
            {{ formatCount(countCriticalAndHigh(dayCountsByLevel)) }}
          </OptionalLink>
          <span class="note">
            {{ t('search.time_range.24h') }}
            <br />
            <OptionalLink class="plain" :to="alertsLink({ from })">
              {{ t('leader_view.of_total', { n: formatCount(sum(dayCountsByLevel)) }) }}
            </OptionalLink>
          </span>
        </p>
        <AlertsByLevel :stats="stats" />
      </section>
      <section class="trend">
        <HourlyAlerts :stats="stats" :height="112" axis />
        <BarChart
          :title="t('leader_view.trend_30d')"
          :note="t('leader_view.trend_note')"
          v-bind="buildAlertChart(stats.days, 'day', severeLevelCount)"
          :height="80"
          axis
        />
      </section>
    </div>
    <div v-if="posture?.assets" class="halves lower posture">
      <section>
        <h2>{{ t('posture.title') }}</h2>
        <p class="one">
          <RouterLink class="plain score" to="/risk">{{ posture.score }}</RouterLink>
          <span class="note">
            / 100
            <br />
            {{ t('posture.scored_counts', { n: formatCount(posture.assets), paths: posture.paths }) }}
          </span>
        </p>
      </section>
      <PostureBreakdown :posture />
    </div>
    <Incidents v-if="incidents" class="lower" v-bind="incidents" />
    <div class="halves lower">
      <section>
        <h2>{{ t(situation.zoned ? 'leader_view.top_zones' : 'leader_view.top_sites') }}</h2>
        <RankedBars class="busiest" :lines="busiest.slice(0, 5)" />
      </section>
      <section>
        <h2>{{ t('leader_view.open_cases') }}</h2>
        <OptionalLink v-for="n in situation.needs.slice(0, 5)" :key="n.key" class="plain spread open" :to="n.to">
          <component :is="n.urgent ? 'b' : 'span'" class="clip">{{ n.title }}</component>
          <span class="note clip">{{ n.help }}</span>
          <Deadline v-if="n.clock" v-bind="n.clock" small />
          <span v-else-if="n.since" class="note" :class="{ bad: n.urgent }">{{ formatAge(n.since, now) }}</span>
        </OptionalLink>
        <p v-if="situation.needs.length > 5" class="note">{{ t('word.more', { n: situation.needs.length - 5 }) }}</p>
        <!-- The list is known to be empty only after the unclaimed alert groups have loaded. -->
        <p v-if="unclaimedGroups && !situation.needs.length" class="second">{{ t('action_items.none') }}</p>
      </section>
    </div>
  </div>
</template>

<style scoped>
.brief {
  --row: 46px;
  font-size: 16px;
  line-height: 24px;
}
.brief :deep(:is(.note, .link)) {
  font-size: 14px;
  line-height: 22px;
}
.opening {
  align-items: start;
  padding: 32px 40px 20px;
}
.views {
  font-size: 13px;
  line-height: 20px;
}
h1 {
  font-size: 28px;
  line-height: 40px;
  font-weight: 600;
}
h2 {
  margin-bottom: 8px;
  font-weight: 600;
}
.halves {
  display: grid;
  grid-template-columns: minmax(0, 5fr) minmax(0, 6fr);
  gap: 64px;
  padding: 24px 40px;
}
.lower {
  border-top: 1px solid var(--line);
}
.one {
  display: flex;
  align-items: center;
  gap: 16px;
  margin-bottom: 20px;
}
.posture {
  --row: 28px;
}
.large,
.score {
  font-size: 72px;
  line-height: 80px;
  font-weight: 600;
}
.trend {
  display: grid;
  gap: 20px;
}
.busiest {
  --label: 7em;
}
.open,
:deep(.rank) {
  min-height: var(--row);
  border-top: 1px solid var(--line);
  white-space: nowrap;
}
.open .note.clip {
  flex: 1;
}
:deep(.meter) {
  height: 6px;
}
</style>
