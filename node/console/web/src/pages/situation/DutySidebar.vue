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

/** The right column of the duty view: required actions, then the reconciliation, then a breakdown of the alerts. */
const { situation, site, stats } = defineProps<{ situation: Situation; site: TreeSite; stats: AlertStats }>()
const { t } = useI18n()
const reconciliation = computed(() => reconciliationOf(site))
const queued = computed(() => reconciliation.value.filter((b) => b.pending))
const reconciliationNote = computed(() => {
  if (situation.own && site.parent) return t('books.to', { site: nameOf(site.parent) })
  return t(isUnreachable(site) || offlineSitesBelow(site).length ? 'books.partly' : 'books.here')
})

const { data: posture } = usePosture()
const { covers } = useScope()
const ticketDeadlines = computed(() =>
  openClocks.value.filter((d) => d.case.kind === 'ticket' && covers(d.case.site)).slice(0, 4),
)

const aspects = ['kinds', 'attackers', 'victims'] as const
const aspect = useEnumParam('most', aspects)
const options = computed(() =>
  aspects.slice(0, hasRight('alerts') ? 3 : 1).map((value) => ({ value, label: t(`situation.${value}`) })),
)
const topValues = computed(() =>
  stats[aspect.value].slice(0, 5).map(({ value, count: n }) => ({
    label: categoryLabel(value),
    n,
    to: alertsLink({ [aspect.value === 'kinds' ? 'kind' : 'q']: value, from: stats.since }),
  })),
)
const policies = computed(() =>
  [...(situation.policies ?? [])].sort((a, b) => Date.parse(b.created) - Date.parse(a.created)).slice(0, 3),
)
</script>

<template>
  <div class="side">
    <div class="spread head">
      <h2 class="region">{{ t('needs.title') }}</h2>
      <span class="note">{{ t('needs.order') }}</span>
    </div>
    <ActionItemList class="list" :needs="situation.needs" show-actions />
    <SideSection :title="t('books.title')" :note="reconciliationNote">
      <RouterLink class="plain books" :to="`/sites/${site.site}`">
        <ReconciliationTotals :totals="totalCounts(reconciliation)" />
      </RouterLink>
    </SideSection>
    <SideSection v-if="situation.cut && queued.length" :title="t('situation.queue')">
      <RouterLink v-for="(b, i) in queued" :key="b.class" class="plain line" to="/sites">
        <span class="note">{{ i + 1 }}</span>
        <span>{{ translateValue('class', b.class) }}</span>
        <b>{{ formatCount(b.pending) }}</b>
      </RouterLink>
    </SideSection>
    <SideSection v-if="posture?.assets" :title="`${t('posture.title')} ${posture.score} / 100`">
      <template #note>
        <RouterLink to="/risk">{{ t('posture.how') }}</RouterLink>
      </template>
      <PostureBreakdown :posture />
    </SideSection>
    <SideSection v-if="ticketDeadlines.length" :title="t('tickets.by_unit')">
      <template #note>
        <RouterLink to="/tickets">{{ t('word.all') }}</RouterLink>
      </template>
      <RouterLink
        v-for="{ case: c, clock: k } in ticketDeadlines"
        :key="c.number + k.id"
        class="plain line"
        :to="casePath(c)"
      >
        <span>{{ c.unit?.name }}</span>
        <span class="clip second">{{ c.title }}</span>
        <Deadline v-bind="deadlineTimesOf(k)" small />
      </RouterLink>
    </SideSection>
    <SideSection :title="t('situation.levels')" :note="t('search.span.24h')">
      <AlertsByLevel :stats="stats" />
    </SideSection>
    <SideSection :note="t(stats.rough ? 'situation.rough' : 'search.span.1h')">
      <template #title><SegmentedControl v-model="aspect" :options="options" :label="t('situation.most')" /></template>
      <RankedBars class="most" :lines="topValues" />
      <p v-if="!topValues.length" class="note">{{ t('situation.quiet') }}</p>
    </SideSection>
    <SideSection
      v-if="situation.own && !situation.cut && situation.needs.length < 4 && policies.length"
      :title="t('situation.policies')"
    >
      <RouterLink
        v-for="p in policies"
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
