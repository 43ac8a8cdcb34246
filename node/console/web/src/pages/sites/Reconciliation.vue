<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { countNames, labelOfCount, totalCounts } from '../../reconciliation'
import { alertsLink } from '../../alert-stats'
import ReconciliationTotals from '../../parts/ReconciliationTotals.vue'
import DataTable from '../../parts/DataTable.vue'
import OptionalLink from '../../parts/OptionalLink.vue'
import { countsWritten, reconciliationOf, nameOf, offlineSitesBelow, isUnreachable, type TreeSite } from '../../tree'
import { translateValue } from '../../words/node'
import { formatCount } from '../../words/format'

/**
 * Shows whether the records of a site and all sites below it have been delivered. The four `countNames` satisfy
 * produced = delivered + shed + pending, where shed records were dropped. The table has one row for each class of
 * record, in the order in which the classes are sent.
 */
const { site } = defineProps<{ site: TreeSite }>()
const { t } = useI18n()
const reconciliation = computed(() => reconciliationOf(site))
const sums = computed(() => totalCounts(reconciliation.value))
/** Says where the records are delivered to, or how current the counts are. `link` is 'self' for this site. */
const note = computed(() => {
  if (site.link === 'self' && site.parent) return t('reconciliation.total_to_parent', { site: nameOf(site.parent) })
  if (isUnreachable(site)) return t('reconciliation.as_of')
  return t(offlineSitesBelow(site).length ? 'reconciliation.partly' : 'reconciliation.total_to_this_site')
})
/** Critical and high alerts are sent in the class 'alarm', and the others in 'alert'. */
const severitiesByClass: Record<string, string[]> = { alarm: ['1', '2'], alert: ['3', '4'] }
const alertsLinkOf = (name: string) =>
  severitiesByClass[name] && alertsLink({ scope: site.site, severity: severitiesByClass[name], span: '30d' })
const columns = computed(() => [
  { label: t('reconciliation.send_order'), span: 2 },
  ...countNames.map((name) => ({
    label: t(`reconciliation.${labelOfCount(name, countsWritten(site))}`),
    number: true,
  })),
])
const deliveryStates = countNames.slice(1) // all but 'produced'
function countClass(name: string, count: number) {
  if (!count) return 'second'
  return { warn: name === 'shed' || name === 'pending' }
}
</script>

<template>
  <section class="books">
    <div class="sums">
      <div class="spread">
        <ReconciliationTotals class="equation" :totals="sums" :is-one-way="countsWritten(site)" />
        <span class="note">{{ note }}</span>
      </div>
      <p class="shares whole">
        <i v-for="name in deliveryStates" :key="name" :class="name" :style="{ flex: sums[name] }" />
      </p>
    </div>
    <DataTable v-if="reconciliation.length" v-slot="{ row: counts }" :columns :rows="reconciliation" row-key="class">
      <td>
        <OptionalLink :to="alertsLinkOf(counts.class)">{{ translateValue('class', counts.class) }}</OptionalLink>
      </td>
      <td class="wide">
        <p class="shares">
          <i v-for="name in deliveryStates" :key="name" :class="name" :style="{ flex: counts[name] }" />
        </p>
      </td>
      <td v-for="name in countNames" :key="name" class="number" :class="countClass(name, counts[name])">
        {{ formatCount(counts[name]) }}
      </td>
    </DataTable>
  </section>
</template>

<style scoped>
.books {
  border-top: 1px solid var(--line);
}
.sums {
  padding: 16px 20px 12px;
}
.equation {
  gap: 0 20px;
  font-size: 20px;
}
.shares {
  display: flex;
  height: 5px;
  border-radius: 2px;
  background: var(--line);
  overflow: hidden;
}
.whole {
  height: 8px;
  margin-top: 10px;
}
.wide {
  width: 30%;
}
.delivered {
  background: var(--low);
}
.shed {
  background: var(--critical);
}
.pending {
  background: var(--medium);
}
</style>
