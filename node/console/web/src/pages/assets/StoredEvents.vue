<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { addressLink } from './assets'
import { dayMs, dayOf } from '../dispatch/dispatch'
import { runQuery, timeoutSeconds } from '../search/search'
import type { Schemas } from '../../api/client'
import { serverTime } from '../../clock'
import { useLoad, type CallOptions } from '../../load'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { nameOf } from '../../tree'
import { beijingOffsetMs, formatTime, formatCount, formatNames } from '../../words/format'
import { formatDateTime } from '../../words/time'

/**
 * Summarizes the stored events of an IP address. It shows the logins, and then the peers of an internal address
 * (`page.inside`) or the first sighting of an external one. `page.searches` holds the queries. They run only once,
 * because every search is audited.
 */
const { page } = defineProps<{ page: Schemas['InventoryProfile'] }>()
const { t } = useI18n()
const maxShownRows = 4
const maxPeers = 500
const now = serverTime()

async function search(o: CallOptions) {
  const { scope, logins, peers, traffic } = page.searches
  const unansweredSites = new Set<string>()
  const daysAgo = (n: number) => new Date(now - n * dayMs).toISOString()
  async function find(expr: string, overrides: Partial<Schemas['QueryRequest']>) {
    const found = await runQuery(
      { expr, scope, store: 'events', since: daysAgo(1), deadline_ns: timeoutSeconds * 1e9, ...overrides },
      o,
    )
    for (const s of found.sites) if (s.status !== 'answered') unansweredSites.add(nameOf(s.site))
    return found
  }
  async function loadPeers() {
    const topDestinations = { top: 'destination.ip', limit: maxPeers }
    const lastDayPeers = (await find(peers, topDestinations)).top ?? []
    const earlierPeers = (await find(peers, { ...topDestinations, since: daysAgo(7), until: daysAgo(1) })).top ?? []
    // A peer is new if the six days before did not have it. If their list is empty or truncated, no peer is new.
    const hasFullHistory = earlierPeers.length > 0 && earlierPeers.length < maxPeers
    return lastDayPeers
      .map((p) => ({ ...p, isNew: hasFullHistory && !earlierPeers.some((b) => b.value === p.value) }))
      .sort((a, b) => Number(b.isNew) - Number(a.isNew))
  }
  async function loadDailyCounts() {
    const dailySteps = { step_ns: dayMs * 1e6, offset_ns: -beijingOffsetMs * 1e6 } // days begin at Beijing midnight
    const found = await find(traffic, { since: daysAgo(180), until: daysAgo(0), ...dailySteps })
    return found.steps ?? []
  }
  const loginsInLogs = await find(logins, { store: 'logs', limit: maxShownRows })
  const loginsInTraffic = await find(logins, { limit: maxShownRows })
  return {
    logins: [loginsInLogs, loginsInTraffic]
      .flatMap((r) => r.events ?? [])
      .sort((a, b) => Date.parse(b['@timestamp']!) - Date.parse(a['@timestamp']!)),
    matched: loginsInLogs.matched + loginsInTraffic.matched,
    peers: page.inside ? await loadPeers() : [],
    days: page.inside ? [] : (await loadDailyCounts()).filter((s) => s.count),
    missing: [...unansweredSites],
  }
}
const { data, error } = useLoad(search)
/**
 * When the address was first seen: the earlier of the inventory's record (`met`) and the first day with stored
 * traffic.
 */
const firstSeenText = computed(() => {
  const day = data.value?.days[0]?.at
  if (page.met && (!day || dayOf(page.met.first) <= dayOf(day))) return formatDateTime(page.met.first)
  return day && dayOf(day)
})
function describeLogin(e: Record<string, string>) {
  const outcome = e['event.outcome'] ?? e['fengsui.db.outcome']
  const other = page.inside ? e['source.ip'] : (e['destination.ip'] ?? e['host.name'])
  return [
    e['event.dataset'],
    other && t(page.inside ? 'discovery.from' : 'discovery.to', { ip: other }),
    outcome === 'failure' && t('discovery.failed'),
  ]
    .filter(Boolean)
    .join(' · ')
}
</script>

<template>
  <ContentSection
    class="logins"
    :title="t(page.inside ? 'discovery.logins' : 'discovery.internal_logins')"
    :note="data && t('discovery.login_count', { n: formatCount(data.matched) })"
  >
    <ErrorMessage :text="error" />
    <p v-if="data?.missing.length" class="note warn">
      {{ t('discovery.incomplete', { sites: formatNames(data.missing) }) }}
    </p>
    <p v-for="(e, i) in data?.logins.slice(0, maxShownRows)" :key="i" class="line">
      <span>{{ e['user.name'] ?? e['fengsui.db.user'] ?? '—' }}</span>
      <span>{{ describeLogin(e) }}</span>
      <span class="note">{{ formatTime(e['@timestamp']!) }}</span>
    </p>
  </ContentSection>
  <ContentSection
    v-if="page.inside"
    class="peers"
    :title="t('discovery.outbound')"
    :note="
      data && t('discovery.destination_count', { n: data.peers.length < maxPeers ? data.peers.length : `${maxPeers}+` })
    "
  >
    <RouterLink
      v-for="p in data?.peers.slice(0, maxShownRows)"
      :key="p.value"
      class="plain line"
      :to="addressLink(p.value, page.row?.site)"
    >
      <b class="bad">{{ p.isNew ? t('discovery.new') : '' }}</b>
      <span>{{ p.value }}</span>
      <span class="note">{{ t('discovery.flows', { n: formatCount(p.count) }) }}</span>
    </RouterLink>
  </ContentSection>
  <ContentSection
    v-else
    class="first"
    :title="t('discovery.first_seen')"
    :note="data && t('discovery.active_days', { n: data.days.length })"
  >
    <p v-if="firstSeenText">{{ firstSeenText }}</p>
    <p v-else-if="data" class="note">{{ t('discovery.address_never_seen') }}</p>
  </ContentSection>
</template>

<style scoped src="./address.css"></style>
