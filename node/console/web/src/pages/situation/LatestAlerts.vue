<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import type { Alert } from '../../api/client'
import DataTable from '../../parts/DataTable.vue'
import SeverityIcon from '../../parts/SeverityIcon.vue'
import DeliveryDots from '../../parts/DeliveryDots.vue'
import { replayNote, listedTimeOf } from '../../replayed'
import { disconnectedSince, pathTo, placeOf, tree } from '../../tree'
import { formatTime, formatCount, formatLatency, alertTitle } from '../../words/format'
import { entityOf } from '../../words/node'

/**
 * The newest alerts, each with its delivery progress up the tree of sites. With `zoned`, a row shows the alert's
 * network zone instead of its site. `discreet` hides the victims.
 */
defineProps<{ alerts: Alert[]; zoned: boolean; discreet?: boolean }>()
const { t } = useI18n()
const router = useRouter()

/**
 * Returns how far an alert has travelled from the site that raised it (`origin`). It has reached `reached` of `tiers`
 * sites, and the last tier is this site's parent if there is one. `took` is the delay until it arrived here.
 */
function deliveryOf(a: Alert) {
  const tiersToThisSite = pathTo(a.origin).length || 1
  const took = formatLatency(a.detected, a.received)
  if (!tree.root?.parent) return { tiers: tiersToThisSite, reached: tiersToThisSite, took }
  // Records go to the parent in streams, which are identified by origin, epoch and class. A stream numbers its records
  // in order (`seq`). The parent has all `produced` records except the last `pending` ones.
  const stream = tree.streams.find((s) => s.origin === a.origin && s.epoch === a.epoch && s.class === a.class)
  const reachedParent = !!stream && a.seq <= stream.produced - stream.pending
  return {
    tiers: tiersToThisSite + 1,
    reached: tiersToThisSite + Number(reachedParent),
    took: !reachedParent && disconnectedSince.value ? t('reconciliation.pending') : took,
  }
}
</script>

<template>
  <DataTable
    v-slot="{ row: a }"
    class="latest"
    :aria-label="t('situation.live')"
    :rows="alerts"
    row-key="id"
    @pick="(a) => router.push(`/alerts/${a.id}`)"
  >
    <td class="when second">{{ formatTime(listedTimeOf(a)) }}</td>
    <td class="level"><SeverityIcon :severity="a.level" show-label /></td>
    <td class="what clip">
      <RouterLink class="plain" :class="{ grave: a.level === 1 }" :to="`/alerts/${a.id}`" @click.stop>
        {{ alertTitle(a) }}
      </RouterLink>
    </td>
    <td v-if="!discreet" class="whom clip second">{{ a.asset || a.victim || a.dest_ip || entityOf(a.entity) }}</td>
    <!-- An alert from a replayed capture shows its original time instead. The tooltip also names the capture. -->
    <td v-if="replayNote(a)" class="where clip note" :title="`${placeOf(a.origin)} · ${replayNote(a, true)}`">
      {{ replayNote(a) }}
    </td>
    <td v-else class="where clip second">{{ (zoned && a.zone) || placeOf(a.origin) }}</td>
    <td class="times number second">{{ a.count > 1 ? `×${formatCount(a.count)}` : '' }}</td>
    <td class="far"><DeliveryDots v-bind="deliveryOf(a)" /></td>
  </DataTable>
</template>

<style scoped>
table {
  table-layout: fixed;
}
td {
  height: 34px;
}
tr:last-child td {
  border: 0;
}
.when {
  width: 8.2em;
}
.level {
  width: 7em;
}
.whom {
  width: 20%;
}
.where {
  width: 10em;
}
.times {
  width: 4.4em;
}
.far {
  width: 8.8em;
}
.far :deep(svg) {
  min-width: 34px;
}
table:has(.where.note) .where {
  width: 180px;
}
table:has(.where.note) .whom {
  width: 14%;
}
.grave {
  font-weight: 600;
}
@media (max-width: 700px) {
  /* Two lines an alert: level and title, then time, victim and place. */
  table,
  table :deep(tbody) {
    display: block;
    min-width: 0;
  }
  table :deep(tr) {
    display: grid;
    grid-template-columns: 5em minmax(0, 1fr) auto;
    gap: 0 8px;
    padding: 6px 16px;
    border-top: 1px solid var(--line);
  }
  table tr td {
    width: auto !important;
    height: auto;
    padding: 0;
    border: 0;
  }
  .level {
    grid-area: 1 / 1;
  }
  .what {
    grid-area: 1 / 2 / 2 / 4;
  }
  .when,
  .whom,
  .where {
    grid-row: 2;
    font-size: 12px;
  }
  .when {
    white-space: normal;
  }
  .where {
    max-width: 9em;
  }
  .times,
  .far {
    display: none;
  }
}
</style>
