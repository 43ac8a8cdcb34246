<script setup lang="ts">
import { computed, ref, shallowRef, watch, watchEffect } from 'vue'
import { useI18n } from 'vue-i18n'
import Collectors from './Collectors.vue'
import LandMap from './LandMap.vue'
import LatestAlerts from './LatestAlerts.vue'
import OfflineCapabilities from './OfflineCapabilities.vue'
import SituationSummary from './SituationSummary.vue'
import DutySidebar from './DutySidebar.vue'
import type { Situation } from './situation'
import { useParam } from '../../url-state'
import type { Alert } from '../../api/client'
import { noAlertsText } from '../../blind-spots'
import { totalCounts } from '../../reconciliation'
import { alertsLink, type AlertStats } from '../../alert-stats'
import { useKeys } from '../../keys'
import TableToggle from '../../parts/TableToggle.vue'
import EmptyState from '../../parts/EmptyState.vue'
import HourlyAlerts from '../../parts/HourlyAlerts.vue'
import TierDiagram from '../../parts/TierDiagram.vue'
import OptionalLink from '../../parts/OptionalLink.vue'
import PlaceTable from '../../parts/PlaceTable.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight } from '../../session'
import { tree, type TreeSite } from '../../tree'
import { formatCount } from '../../words/format'

/**
 * The home view for duty officers: a summary, a map or diagram of the sites, the latest alerts, and a sidebar with the
 * items that need attention.
 *
 * The terse members of `situation`:
 * - `zoned`: the view shows the site's network zones instead of the sites below it.
 * - `places`: those zones or sites.
 * - `cut`: when this site lost the link to its parent.
 * - `land`: the map of the site's area, if there is one.
 * - `pulses`: the animations that run along the diagram's links.
 * - `hour`: the number of alerts in the last hour.
 * - `limits`: a note on the data that the numbers omit.
 * - `median`: the median delivery time of the latest alerts.
 * - `sensors`: this node's sources of packets and logs. They are loaded only while this site's own zones are shown.
 *
 * `stats` holds the alert counts, and `stats.since` is the start of the last hour. The slot is beside the table toggle.
 */
const { situation, site } = defineProps<{ situation: Situation; site: TreeSite; stats: AlertStats }>()
const { t } = useI18n()
const showsTable = useParam('table')
const shownMap = computed(() => !situation.zoned && !situation.cut && situation.land)
const medianLatencyNote = computed(() =>
  situation.median === undefined ? '' : t('situation.median_latency', { ms: formatCount(situation.median) }),
)

// The list of latest alerts is frozen while it is paused, hovered or focused, so that no row moves before a click.
const paused = ref(false)
const hovered = ref(false)
const focused = ref(false)
const shownAlerts = shallowRef<Alert[]>([])
watchEffect(() => {
  if (!paused.value && !hovered.value && !focused.value) shownAlerts.value = situation.latest.slice(0, 6)
})
watch(
  () => site.site,
  () => {
    paused.value = false
    hovered.value = false
    focused.value = false
  },
)
useKeys([{ keys: ['.'], labelKey: 'keys.hold', handler: () => (paused.value = !paused.value) }])
</script>

<template>
  <div class="desk">
    <div class="world">
      <div class="spread opening">
        <div>
          <SituationSummary :situation="situation" />
          <i18n-t
            :keypath="situation.cut ? 'situation.parent_offline_help' : 'situation.last_hour'"
            tag="p"
            class="second"
            scope="global"
          >
            <template #n>
              <OptionalLink class="figure" :to="alertsLink({ from: stats.since })">
                {{ formatCount(situation.hour) }}
              </OptionalLink>
            </template>
            <template #pending>
              <RouterLink class="figure warn" to="/sites">
                {{ formatCount(totalCounts(tree.streams).pending) }}
              </RouterLink>
            </template>
            <template #limits>{{ situation.limits && `· ${situation.limits}` }}</template>
          </i18n-t>
          <ErrorMessage :text="situation.error" />
        </div>
        <div class="inline views">
          <TableToggle icon />
          <slot />
        </div>
      </div>
      <div class="scene" :class="{ mapped: shownMap && !showsTable }">
        <div v-if="showsTable" class="listed"><PlaceTable :places="situation.places" /></div>
        <LandMap
          v-else-if="shownMap"
          :land="shownMap"
          :site="site"
          :places="situation.places"
          :pulses="situation.pulses"
          legend
        />
        <Collectors
          v-else-if="situation.sensors && !situation.cut"
          :sensors="situation.sensors"
          :zones="situation.places"
        >
          <TierDiagram :site="site" :places="situation.places" :pulses="situation.pulses" />
        </Collectors>
        <TierDiagram v-else :site="site" :places="situation.places" :pulses="situation.pulses" />
        <OfflineCapabilities
          v-if="situation.cut && tree.status && situation.health"
          class="beside"
          :status="tree.status"
          :health="situation.health"
        />
        <HourlyAlerts v-else class="hours" :class="{ beside: showsTable }" :stats="stats" :height="56" />
      </div>
      <section v-if="hasRight('alerts')" class="live">
        <div class="inline">
          <h2 class="region">{{ t('situation.live') }}</h2>
          <span class="note wide-only">
            {{ medianLatencyNote }}
          </span>
          <button class="link" @click="paused = !paused">
            {{ t(paused ? 'situation.resume' : 'situation.pause') }}
          </button>
          <RouterLink to="/alerts">{{ t('situation.all') }}</RouterLink>
        </div>
        <LatestAlerts
          v-if="shownAlerts.length"
          :alerts="shownAlerts"
          :zoned="situation.zoned"
          @pointerenter="hovered = true"
          @pointerleave="hovered = false"
          @focusin="focused = true"
          @focusout="focused = false"
        />
        <EmptyState v-else :title="t('situation.none')" :help="noAlertsText(t('situation.none_help'))">
          <RouterLink to="/sensors">{{ t('situation.view_sensors') }}</RouterLink>
        </EmptyState>
      </section>
    </div>
    <DutySidebar class="people" :situation="situation" :site="site" :stats="stats" />
  </div>
</template>

<style scoped>
.desk {
  display: grid;
  grid: minmax(0, 1fr) / minmax(0, 1fr) clamp(340px, 30%, 480px);
  height: 100%;
  min-height: 700px;
}
.world {
  display: flex;
  flex-direction: column;
}
.opening {
  align-items: start;
  padding: 10px 20px 0;
}
.views {
  gap: 14px;
  margin-top: 2px;
}
.scene {
  position: relative;
  flex: 1;
  display: flex;
  gap: 24px;
  min-height: 0;
  margin: 8px 20px;
}
.scene > :first-child {
  flex: 1;
}
.listed {
  overflow: auto;
}
.beside {
  flex: 0 0 290px;
  align-self: center;
}
.hours:not(.beside) {
  position: absolute;
  top: 8px;
  width: 280px;
  font-size: 12px;
}
.mapped .hours {
  inset: auto 0 0 auto;
}
.live {
  height: 252px;
  border-top: 1px solid var(--line);
}
.live > .inline {
  display: flex;
  gap: 14px;
  height: 40px;
  padding: 0 20px;
}
.live .note {
  flex: 1;
}
.people {
  border-left: 1px solid var(--line);
  overflow: auto;
}
@media (max-width: 700px) {
  /* The order: the summary, items that need attention, live alerts, the diagram, then the other statistics. */
  .desk {
    display: flex;
    flex-direction: column;
    height: auto;
    min-height: 0;
  }
  .world,
  .people {
    display: contents;
  }
  .opening {
    flex-direction: column;
    order: -3;
    padding: 12px 16px;
  }
  .people > :deep(:is(.head, .list)) {
    order: -2;
  }
  .live {
    order: -1;
    height: auto;
    border-top: 0;
  }
  .live > .inline {
    padding: 0 16px;
    white-space: nowrap;
  }
  .live > .inline > a {
    line-height: 40px;
  }
  .live h2 {
    flex: 1;
  }
  .scene {
    flex: none;
    flex-direction: column;
    gap: 16px;
    margin: 0;
    padding: 16px;
    border-block: 1px solid var(--line);
  }
  .scene > :first-child {
    flex: none;
  }
  .scene > .land {
    height: 380px;
  }
  .scene .hours,
  .beside {
    position: static;
    flex: none;
    align-self: stretch;
    width: auto;
  }
}
</style>
