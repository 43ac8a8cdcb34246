<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import AlertsByLevel from './AlertsByLevel.vue'
import ActionItemList from './ActionItemList.vue'
import type { Situation } from './situation'
import PostureBreakdown from '../risk/PostureBreakdown.vue'
import { usePosture } from '../risk/risk'
import { useEnumParam, useScope } from '../../url-state'
import { totalCounts } from '../../reconciliation'
import { casePath, openClocks, deadlineTimesOf } from '../../cases'
import { alertsLink, type AlertStats } from '../../alert-stats'
import ReconciliationTotals from '../../parts/ReconciliationTotals.vue'
import SegmentedControl from '../../parts/SegmentedControl.vue'
import Deadline from '../../parts/Deadline.vue'
import RankedBars from '../../parts/RankedBars.vue'
import SideSection from '../../parts/SideSection.vue'
import { hasRight } from '../../session'
import { reconciliationOf, nameOf, offlineSitesBelow, isUnreachable, type TreeSite } from '../../tree'
import { categoryLabel, translateValue } from '../../words/node'
import { formatTime, formatCount } from '../../words/format'

/**
 * The right column of the duty officer's view: required actions, then the reconciliation, then a breakdown of the
 * alerts.
 *
 * In `situation`, `needs` lists the required actions, `own` is true if the selected site is this site, and `cut` is set
 * while this site has lost the link to its parent.
 */
const { situation, site, stats } = defineProps<{ situation: Situation; site: TreeSite; stats: AlertStats }>()
const { t } = useI18n()
/**
 * For each class of record, how many were produced, delivered, dropped and are still pending. Its messages and CSS
 * class are named `books`.
 */
const reconciliation = computed(() => reconciliationOf(site))
/** The classes of record that still wait to be sent. */
const queuedClasses = computed(() => reconciliation.value.filter((counts) => counts.pending))
const reconciliationNote = computed(() => {
  if (situation.own && site.parent) return t('reconciliation.total_to_parent', { site: nameOf(site.parent) })
  const isIncomplete = isUnreachable(site) || offlineSitesBelow(site).length > 0
  return t(isIncomplete ? 'reconciliation.partly' : 'reconciliation.total_to_this_site')
})

// The posture is the security score, from 0 to 100. It is shown only if any `assets` were scored.
const { data: posture } = usePosture()
const { covers: isInScope } = useScope()
/** The four soonest deadlines (clocks) of tickets in the selected scope. */
const ticketDeadlines = computed(() =>
  openClocks.value.filter((d) => d.case.kind === 'ticket' && isInScope(d.case.site)).slice(0, 4),
)

/**
 * Alerts can be ranked by category ("kinds"), by attacker or by victim. The last two reveal addresses, so they need the
 * right to see alerts.
 */
const rankings = ['kinds', 'attackers', 'victims'] as const
const ranking = useEnumParam('most', rankings)
const options = computed(() => {
  const permitted = rankings.filter((name) => name === 'kinds' || hasRight('alerts'))
  return permitted.map((value) => ({ value, label: t(`situation.${value}`) }))
})
const topValues = computed(() => {
  const filterParam = ranking.value === 'kinds' ? 'kind' : 'q'
  return stats[ranking.value].slice(0, 5).map(({ value, count }) => ({
    label: categoryLabel(value), // an address is returned unchanged
    n: count,
    to: alertsLink({ [filterParam]: value, from: stats.since }),
  }))
})
/** `stats.rough` means that the ranked counts are only lower bounds. */
const rankingNote = computed(() => t(stats.rough ? 'situation.lower_bound' : 'search.time_range.1h'))
const newestPolicies = computed(() =>
  [...(situation.policies ?? [])].sort((a, b) => Date.parse(b.created) - Date.parse(a.created)).slice(0, 3),
)
const showsPolicies = computed(() => {
  // The policies give way to the backlog section and to a long list of required actions.
  const hasRoom = !situation.cut && situation.needs.length < 4
  return situation.own && hasRoom && newestPolicies.value.length > 0
})
</script>

<template>
  <div class="side">
    <div class="spread head">
      <h2 class="region">{{ t('action_items.title') }}</h2>
      <span class="note">{{ t('action_items.sort_note') }}</span>
    </div>
    <ActionItemList class="list" :needs="situation.needs" show-actions />
    <SideSection :title="t('reconciliation.title')" :note="reconciliationNote">
      <RouterLink class="plain books" :to="`/sites/${site.site}`">
        <ReconciliationTotals :totals="totalCounts(reconciliation)" />
      </RouterLink>
    </SideSection>
    <SideSection v-if="situation.cut && queuedClasses.length" :title="t('situation.backlog_order')">
      <RouterLink v-for="(queue, i) in queuedClasses" :key="queue.class" class="plain line" to="/sites">
        <span class="note">{{ i + 1 }}</span>
        <span>{{ translateValue('class', queue.class) }}</span>
        <b>{{ formatCount(queue.pending) }}</b>
      </RouterLink>
    </SideSection>
    <SideSection v-if="posture?.assets" :title="`${t('posture.title')} ${posture.score} / 100`">
      <template #note>
        <RouterLink to="/risk">{{ t('posture.calculation') }}</RouterLink>
      </template>
      <PostureBreakdown :posture />
    </SideSection>
    <SideSection v-if="ticketDeadlines.length" :title="t('tickets.by_unit')">
      <template #note>
        <RouterLink to="/tickets">{{ t('word.all') }}</RouterLink>
      </template>
      <RouterLink
        v-for="{ case: ticket, clock } in ticketDeadlines"
        :key="ticket.number + clock.id"
        class="plain line"
        :to="casePath(ticket)"
      >
        <span>{{ ticket.unit?.name }}</span>
        <span class="clip second">{{ ticket.title }}</span>
        <Deadline v-bind="deadlineTimesOf(clock)" small />
      </RouterLink>
    </SideSection>
    <SideSection :title="t('situation.by_severity')" :note="t('search.time_range.24h')">
      <AlertsByLevel :stats="stats" />
    </SideSection>
    <SideSection :note="rankingNote">
      <template #title><SegmentedControl v-model="ranking" :options="options" :label="t('situation.most')" /></template>
      <RankedBars class="most" :lines="topValues" />
      <p v-if="!topValues.length" class="note">{{ t('situation.no_recent_alerts') }}</p>
    </SideSection>
    <SideSection v-if="showsPolicies" :title="t('situation.policies')">
      <RouterLink
        v-for="p in newestPolicies"
        :key="p.issuer + p.kind + p.name"
        class="plain line"
        :to="`/policies/${p.kind}/${encodeURIComponent(p.name)}`"
      >
        <span class="note">{{ formatTime(p.created).slice(0, 5) }}</span>
        <span class="clip">{{ translateValue('policies.kind', p.kind) }} {{ p.name }} v{{ p.version }}</span>
        <span class="note">{{ t('situation.applied', p.states?.['applied'] ?? 0) }}</span>
      </RouterLink>
    </SideSection>
  </div>
</template>

<style scoped>
.head {
  height: 48px;
  padding: 0 16px;
}
.list {
  border-block: 1px solid var(--line);
}
.books {
  display: block;
  text-decoration: none;
}
.line {
  display: grid;
  grid-template-columns: auto 1fr auto;
  align-items: center;
  gap: 14px;
  height: 24px;
}
@media (max-width: 700px) {
  .line {
    height: 40px;
  }
}
</style>
