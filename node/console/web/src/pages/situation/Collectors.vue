<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { feedName } from '../sensors/feed'
import type { Schemas } from '../../api/client'
import type { Place } from '../../alert-stats'
import SiteStatusBars from '../../parts/SiteStatusBars.vue'

type Feed = Schemas['Feed']

/**
 * A table of this node's sensors (feeds, in the API), with a row for each kind. Its columns line up with the network
 * zones of the diagram in the slot. The first column holds the name of the kind and the sensors without a zone.
 */
const { sensors, zones } = defineProps<{ sensors: Schemas['Feeds']; zones: Place[] }>()
const { t } = useI18n()
const barStateByFeedState = {
  well: 'well',
  done: 'well',
  losing: 'behind',
  silent: 'offline',
  failed: 'offline',
  waiting: 'none',
} as const
const kindOf = (f: Feed) => (f.kind === 'capture' || f.kind === 'agent' ? f.kind : 'logs')

const maxBarsPerCell = 8

/** Returns the number of sensors in a cell, and status bars for the first few, with the unhealthy ones first. */
function buildCell(kind: string, zone: string) {
  const bars = sensors.feeds
    .filter((f) => kindOf(f) === kind && (f.zone ?? '') === zone)
    .map((f) => ({ code: f.id, name: feedName(f), state: barStateByFeedState[f.state] }))
  return {
    count: bars.length,
    bars: bars.sort((a, b) => Number(a.state === 'well') - Number(b.state === 'well')).slice(0, maxBarsPerCell),
  }
}
const rows = computed(() =>
  ['capture', 'logs', 'agent'].map((kind) => ({
    kind,
    cells: ['', ...zones.map((z) => z.key)].map((zone) => buildCell(kind, zone)),
  })),
)

function cellLabel(kind: string, column: number, sensorCount: number) {
  if (column === 0) return t(`situation.sensors.${kind}`)
  return sensorCount ? '' : '—'
}
</script>

<template>
  <div class="collectors">
    <div class="drawing"><slot /></div>
    <table :aria-label="t('rail.sensors')">
      <tbody>
        <tr v-for="r in rows" :key="r.kind">
          <td
            v-for="(c, i) in r.cells"
            :key="i"
            class="second clip"
            :title="zones[i - 1]?.name ?? t('sensors.no_zone')"
          >
            {{ cellLabel(r.kind, i, c.count) }}
            <RouterLink v-if="c.count" class="plain inline" to="/sensors">
              <SiteStatusBars :sites="c.bars" />
              {{ c.count }}
            </RouterLink>
          </td>
        </tr>
      </tbody>
    </table>
  </div>
</template>

<style scoped>
.collectors {
  display: grid;
  grid-template-rows: minmax(0, 1fr) auto;
  gap: 12px;
}
.drawing {
  display: grid;
  min-height: 0;
  margin-left: 120px;
}
table {
  table-layout: fixed;
}
td {
  padding: 0;
  border-top: 1px solid var(--line);
  border-bottom: 0;
  text-align: center;
}
td:first-child {
  width: 120px;
  text-align: left;
}
td:first-child a {
  margin-left: 8px;
}
a {
  vertical-align: top;
}
@media (max-width: 700px) {
  .collectors {
    grid-template-columns: minmax(0, 1fr);
    overflow-x: auto;
  }
  .drawing {
    margin-left: 0;
  }
  .drawing,
  table {
    min-width: 0;
  }
  td:first-child {
    width: 72px;
    white-space: normal;
  }
  td:first-child a {
    margin-left: 0;
  }
  a {
    flex-wrap: wrap;
    justify-content: center;
    gap: 0 4px;
  }
}
</style>
