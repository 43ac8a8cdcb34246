<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import OptionalLink from './OptionalLink.vue'
import SiteIcon from './SiteIcon.vue'
import PlaceMarker from './PlaceMarker.vue'
import LinkLine from './LinkLine.vue'
import { totalCounts } from '../reconciliation'
import type { Place } from '../alert-stats'
import {
  countsWritten,
  reconciliationOf,
  disconnectedSince,
  nameOf,
  siteOf,
  stateOf,
  isUnreachable,
  type TreeSite,
} from '../tree'
import { formatTime, formatCount } from '../words/format'

/**
 * Draws three tiers around one site: its parent on top, and its children or zones (`places`) below. The width of a line
 * shows the place's `load`, which is its number of alerts in the last hour.
 */
const { site, places } = defineProps<{ site: TreeSite; places: Place[] }>()
const { t } = useI18n()
/** How many records the site has produced, how many were delivered upward, and how many are pending. */
const reconciliation = computed(() => totalCounts(reconciliationOf(site)))
/** The time since which the link between the site and its parent is down, if it is. */
const offlineSince = computed(() => {
  // The link "self" marks the site that serves this console.
  if (site.link === 'self') return disconnectedSince.value
  return isUnreachable(site) ? site.since : undefined
})
/**
 * The state of the link to the parent: 'well', 'behind' (many records are pending), 'offline', or 'none' if it is
 * neither online nor offline.
 */
const state = computed(() => stateOf(site))
const leader = computed(() => site.nodes.find((n) => n.leader)?.name)
const maxLoad = computed(() => Math.max(1, ...places.map((p) => p.load)))
const deliveryNote = computed(() => {
  if (offlineSince.value) return t('tier_diagram.unknown_since', { at: formatTime(offlineSince.value) })
  return reconciliation.value.pending || countsWritten(site) ? '' : t('tier_diagram.none_pending')
})

/**
 * Returns the SVG curve from the place at index `i` up to the site. The drawing is 800 by 80 units. The places are
 * spread along its bottom edge, and the site is at the top centre.
 */
function curve(i: number): string {
  const x = (800 * (i + 0.5)) / places.length
  return `M${x} 80C${x} 20 400 60 400 0`
}
</script>

<template>
  <div class="ladder">
    <template v-if="site.parent">
      <div class="rung">
        <b class="region second">{{ nameOf(site.parent) }}</b>
        <SiteIcon
          :nodes="siteOf(site.parent)?.nodes.length ?? 1"
          :class="{ far: offlineSince && site.link === 'self' }"
        />
        <p>
          {{
            t(countsWritten(site) ? 'tier_diagram.written' : 'tier_diagram.delivered', {
              n: formatCount(reconciliation.delivered),
            })
          }}
          <span class="note">
            {{ deliveryNote }}
          </span>
        </p>
      </div>
      <div class="rung up" :class="offlineSince ? 'offline' : state">
        <span />
        <SiteIcon v-if="offlineSince" :nodes="1" state="offline" :size="26" />
        <span v-else />
        <p v-if="offlineSince || reconciliation.pending">
          <b :class="{ warn: reconciliation.pending }">
            {{ t('link_status.behind', { n: formatCount(reconciliation.pending) }) }}
          </b>
          <span v-if="offlineSince" class="note">
            {{ t(site.link === 'self' ? 'tier_diagram.reconnecting' : 'reconciliation.as_of') }}
          </span>
        </p>
      </div>
    </template>
    <div class="rung">
      <b class="region">{{ nameOf(site.site) }}</b>
      <SiteIcon :nodes="site.nodes.length" :state="state === 'none' ? undefined : state" :size="48" />
      <p>
        {{ t('tier_diagram.produced', { n: formatCount(reconciliation.produced) }) }}
        <span v-if="leader" class="note">{{ t('tier_diagram.nodes', { n: site.nodes.length, leader }) }}</span>
      </p>
    </div>
    <template v-if="places.length">
      <svg class="fan" viewBox="0 0 800 80" preserveAspectRatio="none" aria-hidden="true">
        <LinkLine
          v-for="(p, i) in places"
          :key="p.key"
          :d="curve(i)"
          :state="p.state"
          :width="1 + (2.4 * p.load) / maxLoad"
        />
      </svg>
      <ul :class="{ many: places.length > 12 }">
        <li v-for="p in places" :key="p.key">
          <OptionalLink class="plain leaf" :to="p.to" :title="`${p.name} ${p.linkProblem}`">
            <PlaceMarker :state="p.state" :critical="p.critical" :size="13" />
            <span class="name clip" :class="{ bad: p.state === 'offline' }">{{ p.name }}</span>
            <span v-if="places.length <= 12" class="note">
              {{ p.linkProblem || (p.loading ? '…' : t('tier_diagram.rate', { n: formatCount(p.load) })) }}
            </span>
          </OptionalLink>
        </li>
      </ul>
    </template>
  </div>
</template>

<style scoped>
.ladder {
  display: flex;
  flex-direction: column;
  justify-content: center;
  min-width: 0;
}
.rung {
  position: relative;
  display: grid;
  grid-template-columns: minmax(0, 1fr) 72px minmax(0, 1fr);
  align-items: center;
}
.rung > :first-child {
  text-align: right;
}
.rung > svg {
  position: relative;
  justify-self: center;
}
.rung .note {
  display: block;
}
.far {
  opacity: 0.4;
}
.up {
  flex: 1 0 56px;
  max-height: 130px;
}
.up::before {
  content: '';
  position: absolute;
  inset: 2px auto 2px calc(50% - 1px);
  border-left: 2px solid var(--low);
}
.up.behind::before {
  border-color: var(--medium);
}
.up.offline::before {
  border-left: 2px dashed var(--critical);
}
.fan {
  flex: 1 0 60px;
  width: 100%;
  min-height: 0;
  max-height: 110px;
  margin-bottom: -6px;
  overflow: visible;
}
ul {
  display: flex;
}
li {
  flex: 1;
  min-width: 0;
}
.leaf {
  display: flex;
  flex-direction: column;
  align-items: center;
  text-align: center;
}
.name {
  max-width: 100%;
}
.many .name {
  max-height: 70px;
  writing-mode: vertical-rl;
}
</style>
