<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { countNames, totalCounts } from '../../reconciliation'
import { alertsLink } from '../../alert-stats'
import ReconciliationTotals from '../../parts/ReconciliationTotals.vue'
import DataTable from '../../parts/DataTable.vue'
import OptionalLink from '../../parts/OptionalLink.vue'
import { reconciliationOf, nameOf, offlineSitesBelow, isUnreachable, type TreeSite } from '../../tree'
import { translateValue } from '../../words/node'
import { formatCount } from '../../words/format'

/** The reconciliation of a site and all below it, by record class, in the order in which the classes are sent. */
const { site } = defineProps<{ site: TreeSite }>()
const { t } = useI18n()
const reconciliation = computed(() => reconciliationOf(site))
const sums = computed(() => totalCounts(reconciliation.value))
const note = computed(() => {
  if (site.link === 'self' && site.parent) return t('books.to', { site: nameOf(site.parent) })
  if (isUnreachable(site)) return t('books.as_of')
  return t(offlineSitesBelow(site).length ? 'books.partly' : 'books.here')
})
const severitiesByClass: Record<string, string[]> = { alarm: ['1', '2'], alert: ['3', '4'] }
const alertsLinkOf = (name: string) =>
  severitiesByClass[name] && alertsLink({ scope: site.site, severity: severitiesByClass[name], span: '30d' })
const columns = computed(() => [
  { label: t('books.order'), span: 2 },
  ...countNames.map((term) => ({ label: t(`books.${term}`), number: true })),
])
</script>

<template>
  <section class="books">
    <div class="sums">
      <div class="spread">
        <ReconciliationTotals class="equation" :totals="sums" />
        <span class="note">{{ note }}</span>
      </div>
      <p class="shares whole">
        <i v-for="term in countNames.slice(1)" :key="term" :class="term" :style="{ flex: sums[term] }" />
      </p>
    </div>
    <DataTable v-if="reconciliation.length" v-slot="{ row: b }" :columns :rows="reconciliation" row-key="class">
      <td>
        <OptionalLink :to="alertsLinkOf(b.class)">{{ translateValue('class', b.class) }}</OptionalLink>
      </td>
      <td class="wide">
        <p class="shares">
          <i v-for="term in countNames.slice(1)" :key="term" :class="term" :style="{ flex: b[term] }" />
        </p>
      </td>
      <td v-for="(term, i) in countNames" :key="term" class="number" :class="!b[term] ? 'second' : i > 1 && 'warn'">
        {{ formatCount(b[term]) }}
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
