<script setup lang="ts">
import { computed, onBeforeUnmount, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import PostureRadar from './risk/PostureRadar.vue'
import { usePosture } from './risk/risk'
import Coverage from './situation/Coverage.vue'
import GroupTrend from './situation/GroupTrend.vue'
import HostTrend from './situation/HostTrend.vue'
import KeyNumbers from './situation/KeyNumbers.vue'
import LandMap from './situation/LandMap.vue'
import LatestHosts from './situation/LatestHosts.vue'
import LiveActivity from './situation/LiveActivity.vue'
import Ranking from './situation/Ranking.vue'
import SiteSpread from './situation/SiteSpread.vue'
import SiteTopology from './situation/SiteTopology.vue'
import SitesBelow from './situation/SitesBelow.vue'
import { useOpenIncidents, useSituation } from './situation/situation'
import { sum } from '../alert-stats'
import { joinParts, warningsInForce, watchWarnings } from '../cases'
import { now } from '../clock'
import Logo from '../frame/Logo.vue'
import { live } from '../live'
import LevelFlag from '../parts/LevelFlag.vue'
import RankedBars from '../parts/RankedBars.vue'
import { hasRight } from '../session'
import { useDark } from '../theme'
import { disconnectedSince, nameOf, tree, watchTree } from '../tree'
import { formatAge, formatTime, toBeijingTime } from '../words/format'
import { categoryLabel } from '../words/node'
import { localizedWording } from '../words/wording'

/**
 * The wall display. Visitors see it, so it shows no address, host name or account. It is laid out at 1280 × 720 and
 * scaled to the screen, so the console's smallest text of 12 px is 18 px at 1920 × 1080. A display's token gets only the
 * fields that node/api/wall.go lists.
 */
const { t, locale } = useI18n()
useDark()
// AppLayout keeps these current for the other pages.
watchWarnings()
onBeforeUnmount(watchTree())
/**
 * `limits` holds sentences on the gaps in the numbers. `land` is the map of the sites below: null if there is none, and
 * undefined until that is known. `pulses` lists the regions whose number of compromised hosts has just risen.
 */
const situation = useSituation()
const { data: incidents, error: incidentsError } = useOpenIncidents()
const { data: posture } = usePosture()
/** A site without assets has no score. */
const hasScore = computed(() => posture.value?.score !== undefined)
/** The trend of alerts stands in the middle if no map and no score do, and otherwise at the bottom. */
const hasTrendInMiddle = computed(() => hasRight('alerts') && situation.land === null && !hasScore.value)

/** The reason why the numbers are not current, or ''. */
const failure = computed(() => {
  if (live.broken) return t('top_bar.live_updates_lost', { at: formatTime(live.last) })
  return situation.error || incidentsError.value
})
/** The caveats under the numbers. The first one reports a lost connection to the parent site, if there is one. */
const notes = computed(() => {
  if (!disconnectedSince.value) return situation.limits
  const site = nameOf(tree.root?.parent ?? '')
  return [t('wall.cut', { site, time: formatAge(disconnectedSince.value, now.value) }), ...situation.limits]
})
const dateAndTime = computed(() => {
  const format = { month: 'long', day: 'numeric', timeZone: 'Asia/Shanghai' } as const
  return `${new Date(now.value).toLocaleDateString(locale.value, format)} ${toBeijingTime(now.value).slice(11, 16)}`
})

const maxRegions = 5
/** The ranking compares the regions below, or else the site's units (the monitored organisations). */
const ranked = computed(() => (situation.hasSitesBelow ? 'regions' : 'units'))
/** At most five kinds of threat. The last stands for all that remain, so that they add up to the compromised hosts. */
const kinds = computed(() => {
  const tone = 'critical' as const
  const all = situation.summary?.kinds.map((k) => ({ label: localizedWording(k.name), n: k.hosts, tone }))
  if (!all || all.length <= 5) return all
  return [...all.slice(0, 4), { label: t('wall.other_kinds'), n: sum(all.slice(4).map((k) => k.n)), tone }]
})
/** The number of attackers by location, such as abroad. It is empty unless the site can locate some of them. */
const origins = computed(() => {
  const counts = Object.entries(situation.attackers?.origins ?? {})
  if (counts.every(([origin]) => origin === 'unknown')) return []
  return counts.map(([origin, n]) => ({ label: t(`compromised.origin.${origin}`), n })).sort((a, b) => b.n - a.n)
})
/** The most frequent kinds of alert, as many as the left column has room for. */
const alertKinds = computed(() => {
  const linesInColumn = 9
  const originLines = origins.value.length && origins.value.length + 1.5
  const room = Math.floor(linesInColumn - (kinds.value?.length || 1) - originLines)
  const counts = (situation.groups?.facets['kind'] ?? []).toSorted((a, b) => b.count - a.count)
  return counts.slice(0, Math.max(room, 0)).map(({ value, count }) => ({ label: categoryLabel(value), n: count }))
})

/** The sites with the most alert groups, in the lines that a short ranking leaves free. */
const alertSites = computed(() => {
  if (!situation.hasSitesBelow || !situation.summary) return []
  const rankedCount = situation.summary.regions.filter((r) => r.counts.compromised || r.containment_seconds).length
  const headingLines = 1
  const room = Math.max(maxRegions - (rankedCount || 1) - headingLines, 0)
  const counts = (situation.groups?.facets['site'] ?? []).toSorted((a, b) => b.count - a.count)
  return counts.slice(0, room).map(({ value, count }) => ({ label: nameOf(value), n: count }))
})

/** The five lines of a site's own sources have room for their bars only under a short ranking. */
const isCoverageTight = computed(() => !situation.hasSitesBelow && (situation.summary?.units.length ?? 0) > 2)

/** The widest intrusion across sites. While there is one, it takes the place of the hosts' trend. */
const campaign = computed(() => situation.summary?.campaigns[0])
const campaignNote = computed(() => {
  const [widest, ...others] = situation.summary?.campaigns ?? []
  if (!widest) return ''
  return joinParts(
    t('wall.campaign.extent', { sites: widest.sites.length, hosts: widest.hosts }),
    localizedWording(widest.threat),
    others.length > 0 && t('wall.campaign.others', { n: others.length }),
  )
})

const latest = computed(() => situation.summary?.latest.slice(0, 4))
/** One or two hosts stand in a narrow column, and none takes no room. The trends get the rest of the width. */
const hasFewHosts = computed(() => !campaign.value && !!latest.value && latest.value.length <= 2)

const scaleToFit = () => Math.min(innerWidth / 1280, innerHeight / 720)
const scale = ref(scaleToFit())
const resize = () => (scale.value = scaleToFit())
addEventListener('resize', resize)
onBeforeUnmount(() => removeEventListener('resize', resize))

// To prevent burn-in, the content moves around a square, one step every ten minutes.
const shift = computed(() => ['0 0', '2px 0', '2px 2px', '0 2px'][Math.floor(now.value / 600_000) % 4])
</script>

<template>
  <main>
    <div class="wall" :class="{ stale: failure }" :style="{ zoom: scale, translate: shift }">
      <header>
        <RouterLink class="plain inline" to="/situation" :aria-label="t('wall.back')"><Logo /></RouterLink>
        <h1 v-if="failure" class="clip bad" role="alert">{{ failure }}</h1>
        <h1 v-else class="clip">{{ t('wall.title', { site: situation.site ? nameOf(situation.site.site) : '' }) }}</h1>
        <span v-if="warningsInForce[0]" class="inline warning">
          <LevelFlag :level="warningsInForce[0].level?.rank" warning />
          {{ t('warnings.active_count', warningsInForce.length) }}
        </span>
        <time>{{ dateAndTime }}</time>
      </header>
      <template v-if="situation.site">
        <div class="top">
          <KeyNumbers :situation :incidents />
          <p class="note limits">{{ notes.join(locale === 'zh' ? '' : ' ') }}</p>
        </div>
        <div class="column">
          <section>
            <h2>{{ t('wall.kinds') }}</h2>
            <RankedBars v-if="kinds?.length" :lines="kinds" />
            <p v-else class="second">{{ t(kinds ? 'compromised.answer.none' : 'situation.loading') }}</p>
          </section>
          <section v-if="origins.length">
            <h2>
              {{ t('wall.origins') }}
              <span class="note">{{ t('wall.origins_note') }}</span>
            </h2>
            <RankedBars :lines="origins" />
          </section>
          <section v-if="alertKinds.length">
            <h2>
              {{ t('wall.alert_kinds') }}
              <span class="note">{{ t('wall.alert_kinds_note') }}</span>
            </h2>
            <RankedBars :lines="alertKinds" />
          </section>
        </div>
        <!-- The map's places have no links (`to`). Without a map, the site's own score and links are drawn. -->
        <div class="middle">
          <LandMap
            v-if="situation.land"
            :land="situation.land"
            :site="situation.site"
            :places="situation.places.map((place) => ({ ...place, to: undefined }))"
            :pulses="situation.pulses"
            :spread="campaign?.spread ?? []"
          />
          <div v-else-if="situation.land === null" class="own">
            <PostureRadar v-if="posture && hasScore" :posture />
            <SitesBelow v-if="situation.hasSitesBelow" :site="situation.site" :places="situation.places" />
            <SiteTopology v-else-if="situation.own" />
            <GroupTrend v-if="hasTrendInMiddle" :groups="situation.groups" :height="96" />
          </div>
        </div>
        <div class="column live"><LiveActivity v-if="hasRight('alerts')" :names-sites="situation.hasSitesBelow" /></div>
        <div class="column">
          <section>
            <h2>{{ t(`ranking.title.${ranked}`) }}</h2>
            <Ranking :situation :of="ranked" :limit="situation.hasSitesBelow ? maxRegions : 4" />
          </section>
          <section v-if="alertSites.length" class="alert-sites">
            <h2>
              {{ t('wall.alert_sites') }}
              <span class="note">{{ t('wall.alert_kinds_note') }}</span>
            </h2>
            <RankedBars :lines="alertSites" />
          </section>
          <section>
            <h2>{{ t('monitored.title') }}</h2>
            <Coverage :situation :site="situation.site" :tight="isCoverageTight" />
          </section>
        </div>
        <div class="bottom" :class="{ 'with-campaign': campaign, 'few-hosts': hasFewHosts }">
          <section v-if="!hasFewHosts || latest?.length">
            <h2>{{ t('latest_hosts.title') }}</h2>
            <LatestHosts :hosts="latest" :stacked="hasFewHosts" />
          </section>
          <section v-if="campaign">
            <h2 class="clip">
              <span class="bad">{{ t('wall.campaign.title') }}</span>
              <span class="note extent">{{ campaignNote }}</span>
            </h2>
            <SiteSpread :campaign />
          </section>
          <template v-else>
            <GroupTrend v-if="hasRight('alerts') && !hasTrendInMiddle" :groups="situation.groups" :height="88" />
            <HostTrend :days="situation.summary?.days" :height="88" :ticks="3" />
          </template>
        </div>
      </template>
    </div>
  </main>
</template>

<style scoped>
main {
  --surface: var(--bg);
  display: grid;
  place-content: center;
  height: 100%;
  overflow: hidden;
}
.wall {
  --row: 29px;
  --label: 9em;
  --number: 2.2em;
  display: grid;
  grid: 60px auto minmax(0, 1fr) 168px / 236px minmax(0, 1fr) auto 250px;
  width: 1272px;
  height: 712px;
  padding: 0 26px;
  font-size: 14px;
  line-height: 20px;
}
.wall:lang(en) {
  --label: 10.5em;
}
.wall > :not(header) {
  pointer-events: none;
}
.stale > :not(header) {
  filter: grayscale(1);
}
.wall :deep(button) {
  display: none;
}
header,
.top {
  grid-column: 1 / -1;
  border-bottom: 1px solid var(--line);
}
header {
  display: flex;
  align-items: center;
  gap: 18px;
  white-space: nowrap;
}
h1,
time {
  font-size: 25px;
  line-height: 36px;
  font-weight: 600;
}
h1 {
  flex: 1;
}
.warning {
  font-size: 16px;
}
.top {
  padding: 10px 0 6px;
}
h2,
.wall :deep(figcaption b) {
  font-size: 16px;
  line-height: 28px;
  font-weight: 600;
}
h2 .note {
  font-weight: 400;
}
.column {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  align-content: start;
  gap: 10px;
  padding-top: 10px;
  overflow: hidden;
}
.live:has(*) {
  width: 258px;
  margin-right: 24px;
}
.middle {
  display: grid;
  grid: minmax(0, 1fr) / minmax(0, 1fr);
  padding: 10px 16px 4px;
}
.own {
  display: grid;
  grid: repeat(2, minmax(0, 1fr)) / minmax(0, 1fr);
}
.own > svg {
  width: 100%;
  height: 100%;
}
.bottom {
  display: grid;
  grid-column: 1 / -1;
  grid-template-columns: minmax(0, 1fr);
  grid-auto-flow: column;
  grid-auto-columns: 330px;
  gap: 24px;
  padding-top: 8px;
  border-top: 1px solid var(--line);
}
.with-campaign {
  grid-template-columns: minmax(0, 1fr) 620px;
}
.few-hosts {
  display: flex;
}
.few-hosts > * {
  flex: 1;
  min-width: 0;
}
.few-hosts > section {
  flex: 0 0 320px;
}
.extent {
  margin-left: 8px;
}
</style>
