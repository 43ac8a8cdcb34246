<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import './cases/cases.css'
import { useEnumParam, useScope } from '../url-state'
import { client, unwrap } from '../api/client'
import { formatTermHeading, joinParts } from '../cases'
import { serverTime } from '../clock'
import { sum } from '../alert-stats'
import { useLoad } from '../load'
import SegmentedControl from '../parts/SegmentedControl.vue'
import DataTable from '../parts/DataTable.vue'
import Tabs from '../parts/Tabs.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { nameOf, placeOf, offlineSitesBelow } from '../tree'
import { formatNames } from '../words/format'

/** The reporting record of authorities and units: late, missing, false and withheld reports, each linked to its incidents. */
const { t } = useI18n()
const { scope, site } = useScope()
const spans = ['30', '90', '365'] as const
const days = useEnumParam('days', spans)
const options = computed(() => spans.map((n) => ({ value: n, label: t('word.ago_d', { n }) })))
const query = () => ({
  scope: scope.value || undefined,
  from: new Date(serverTime() - Number(days.value) * 86_400_000).toJSON(),
})
const { data: rows, error } = useLoad(
  (o) => unwrap(client.GET('/api/v1/cases/conduct', { ...o, params: { query: query() } })),
  {
    every: 15_000,
    watch: () => [scope.value, days.value],
  },
)

const compliantOutcomes = ['on_time', 'delayed'] as const
const faults = ['late', 'missing', 'false', 'withheld'] as const
const total = (names: typeof compliantOutcomes | typeof faults) =>
  sum((rows.value ?? []).flatMap((r) => names.map((name) => r[name] ?? 0)))
const offlineSiteNames = computed(() => offlineSitesBelow(site.value).map((s) => nameOf(s.site)))
const columns = computed(() => [
  t('cases.ask.site'),
  t('cases.ask.unit'),
  ...[...compliantOutcomes, ...faults].map((name) => ({ label: t(`conduct.${name}`), number: true })),
  { label: t('class.incident'), class: 'cases' },
])
</script>

<template>
  <div class="case-page">
    <Tabs><SegmentedControl v-model="days" :options :label="t('word.time')" /></Tabs>
    <ErrorMessage :text="error" />
    <div v-if="rows" class="opening">
      <h2 class="title">
        {{
          rows.length ? t('conduct.sentence', { sound: total(compliantOutcomes) }, total(faults)) : t('conduct.none')
        }}
      </h2>
      <p class="second">
        {{
          joinParts(
            t('conduct.help'),
            offlineSiteNames.length && t('conduct.silent', { sites: formatNames(offlineSiteNames) }),
          )
        }}
      </p>
    </div>
    <DataTable v-if="rows?.length" v-slot="{ row: r }" :columns :rows :row-key="(r) => r.site + r.who.en">
      <td class="second">{{ placeOf(r.site) }}</td>
      <td>{{ formatTermHeading(r.who) }}</td>
      <td v-for="name in compliantOutcomes" :key="name" class="number" :class="{ note: !r[name] }">
        {{ r[name] ?? 0 }}
      </td>
      <td v-for="name in faults" :key="name" class="number" :class="r[name] ? 'bad figure' : 'note'" :data-fault="name">
        {{ r[name] ?? 0 }}
      </td>
      <td class="cases">
        <RouterLink v-for="number in r.cases" :key="number" :to="`/incidents/${number}`">{{ number }}</RouterLink>
      </td>
    </DataTable>
  </div>
</template>

<style scoped>
.opening {
  padding: 16px 20px;
}
table :deep(:is(th, td).cases) {
  width: 30%;
  padding-left: 40px;
  white-space: normal;
}
.cases a {
  display: inline-block;
  margin-right: 12px;
  line-height: 24px;
}
</style>
