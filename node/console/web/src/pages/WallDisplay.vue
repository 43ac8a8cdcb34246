<script setup lang="ts">
import { computed, onBeforeUnmount, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import LandMap from './situation/LandMap.vue'
import LatestAlerts from './situation/LatestAlerts.vue'
import AlertsByLevel from './situation/AlertsByLevel.vue'
import ActionItemList from './situation/ActionItemList.vue'
import SituationSummary from './situation/SituationSummary.vue'
import { useSituation } from './situation/situation'
import { client } from '../api/client'
import { now } from '../clock'
import Clock from '../frame/Clock.vue'
import Logo from '../frame/Logo.vue'
import { live } from '../live'
import { useLoad } from '../load'
import HourlyAlerts from '../parts/HourlyAlerts.vue'
import TierDiagram from '../parts/TierDiagram.vue'
import { session } from '../session'
import { useDark } from '../theme'
import { useSharedPolling } from '../polling'
import { formatTime, formatCount } from '../words/format'

/**
 * The duty view for a wall display: alert volume, locations and required actions. It is laid out at 1280 × 720 and
 * scaled to the screen, so 12 px here are 36 px at 4K.
 */
const { t } = useI18n()
useDark()
useSharedPolling()
// In `situation`, `hour` counts the alerts of the last hour, and `limits` notes the data that this count omits.
// `median` is the median delivery time of alerts. `land` is the map. `zoned` means that network zones are shown instead
// of child sites.
const situation = useSituation()

// `live.broken` is true while the page's data is stale, and `live.last` is when it was last current.

const scaleToFit = () => Math.min(innerWidth / 1280, innerHeight / 720)
const scale = ref(scaleToFit())
const resize = () => (scale.value = scaleToFit())
addEventListener('resize', resize)
onBeforeUnmount(() => removeEventListener('resize', resize))

// To prevent burn-in, the content moves around a square, one step every ten minutes.
const shift = computed(() => ['0 0', '2px 0', '2px 2px', '0 2px'][Math.floor(now.value / 600_000) % 4])

// A wall display gets no input, so it keeps its session active with a periodic request.
// It does so only for a read-only account, whose sole role is "leader".
const isReadOnlyAccount = session.me?.roles.join() === 'leader'
if (isReadOnlyAccount) useLoad(({ signal }) => client.GET('/api/v1/status', { signal }), { every: 30_000 })
</script>

<template>
  <main>
    <div class="wall" :class="{ stale: live.broken }" :style="{ zoom: scale, translate: shift }">
      <div class="first">
        <RouterLink class="plain inline" to="/situation" :aria-label="t('wall.back')"><Logo /></RouterLink>
        <h1 v-if="live.broken || situation.error" class="title bad" role="alert">
          {{ live.broken ? t('top_bar.live_updates_lost', { at: formatTime(live.last) }) : situation.error }}
        </h1>
        <SituationSummary v-else :situation="situation" />
        <Clock class="title time" />
      </div>
      <template v-if="situation.site && situation.stats">
        <dl>
          <dt>{{ t('places.alerts_last_hour') }}</dt>
          <dd>
            <b>{{ formatCount(situation.hour) }}</b>
            <p>{{ situation.limits }}</p>
          </dd>
          <template v-if="!situation.zoned">
            <dt>{{ t('wall.online') }}</dt>
            <dd>
              <b>{{ situation.site.children.filter((c) => c.link === 'online').length }}</b>
              <span class="of">/{{ situation.site.children.length }}</span>
            </dd>
          </template>
          <template v-if="situation.median !== undefined">
            <dt>{{ t('wall.median_latency') }}</dt>
            <dd>
              <b>{{ formatCount(situation.median) }}</b>
              ms
            </dd>
          </template>
        </dl>
        <div class="where" :class="{ mapped: situation.land && !situation.zoned }">
          <LandMap
            v-if="situation.land && !situation.zoned"
            :land="situation.land"
            :site="situation.site"
            :places="situation.places"
            :pulses="situation.pulses"
          />
          <TierDiagram v-else :site="situation.site" :places="situation.places" :pulses="situation.pulses" />
          <HourlyAlerts class="hours" :stats="situation.stats" :height="50" />
        </div>
        <ActionItemList class="who" :needs="situation.needs" />
        <div class="newest">
          <!-- `discreet` hides the victims. -->
          <LatestAlerts :alerts="situation.latest.slice(0, 5)" :zoned="situation.zoned" discreet />
        </div>
        <section>
          <h2 class="spread">
            <b>{{ t('situation.by_severity') }}</b>
            <span class="second">{{ t('search.time_range.24h') }}</span>
          </h2>
          <AlertsByLevel :stats="situation.stats" />
        </section>
      </template>
    </div>
  </main>
</template>

<style scoped>
main {
  --surface: var(--bg);
  --land1: #20282d;
  --land2: #2a343a;
  --land3: #34424a;
  --land4: #3e4f59;
  --land5: #485d69;
  display: grid;
  place-content: center;
  height: 100%;
  overflow: hidden;
}
.wall {
  display: grid;
  grid: 64px minmax(0, 1fr) 180px / 160px minmax(0, 1fr) 404px;
  width: 1272px;
  height: 712px;
  padding: 0 8px;
  font-size: 14px;
}
.wall > :not(.first) {
  pointer-events: none;
}
.stale > :not(.first) {
  filter: grayscale(1);
}
.first {
  grid-column: 1 / -1;
  display: flex;
  align-items: center;
  gap: 20px;
  padding: 0 16px 0 20px;
}
.title {
  font-size: 27px;
  line-height: 36px;
}
.time {
  margin-left: auto;
}
dl {
  padding: 14px 0 0 20px;
}
dt {
  color: var(--ink3);
}
dd {
  margin-bottom: 36px;
  color: var(--ink2);
}
dd b,
.of {
  font-size: 38px;
  line-height: 46px;
}
dd b {
  color: var(--ink);
}
.where {
  position: relative;
  display: grid;
  grid-template-rows: 1fr auto;
  margin: 0 12px 8px 0;
}
.hours {
  font-size: 12px;
}
.mapped {
  margin-left: -50px;
}
.mapped .hours {
  position: absolute;
  right: 0;
  bottom: 0;
  width: 250px;
}
.hours :deep(button) {
  display: none;
}
.who {
  font-size: 16px;
  line-height: 22px;
}
.who :deep(.note) {
  font-size: 14px;
  line-height: 22px;
}
.newest,
section {
  border-top: 1px solid var(--line);
}
.newest {
  grid-column: 1 / 3;
}
section {
  --row: 34px;
  padding: 0 16px;
  line-height: 34px;
}
</style>
