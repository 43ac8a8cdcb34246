<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import RegionName from './RegionName.vue'
import { behind, type Figures } from './report'
import type { Schemas } from '../../api/client'
import Lead from '../../parts/Lead.vue'
import { count } from '../../words/say'

/**
 * Regions or units: the first few, the rest in one row, and the total. With `linked` each number opens what it counts.
 * `live` is for regions counted now: they have their open vulnerabilities, and lead to their own statistics.
 */
const { figures, of, linked, live, most = 4 } = defineProps<{ figures: Figures; of: 'regions' | 'units'; linked?: boolean; live?: boolean; most?: number }>()
const { t } = useI18n()
const measures = computed(() => ['alerts', 'high', ...(live ? ['findings'] : []), 'weaknesses', 'unfixed', 'tickets', 'closed', 'late', 'incidents'])
const unfolded = ref(false)
const all = computed(() => figures[of] ?? [])
const cut = computed(() => (unfolded.value || all.value.length <= most + 1 ? Infinity : most))
const rest = computed(() => all.value.slice(cut.value))
const to = (measure: string, row?: Schemas['StatsRow']) => (linked && (row?.counts ?? figures.total)[measure] ? behind(figures, measure, row) : undefined)
</script>

<template>
  <table class="report-table">
    <thead>
      <tr>
        <th>{{ t(`periodic.${of}`) }}</th>
        <th v-for="m in measures" :key="m" class="number">{{ t(`periodic.measure.${m}`) }}</th>
      </tr>
    </thead>
    <tbody>
      <tr v-for="(row, i) in all.slice(0, cut)" :key="i">
        <td v-if="live" class="words"><RegionName :figures :row /></td>
        <td v-else class="words">{{ row.name || t('periodic.unlisted') }}</td>
        <td
          v-for="m in measures"
          :key="m"
          :data-measure="m"
          class="number"
          :class="{ warn: row.counts[m] && ['unfixed', 'late'].includes(m), note: !row.counts[m] }"
        >
          <Lead class="counted" :to="to(m, row)">{{ count(row.counts[m]) }}</Lead>
        </td>
      </tr>
      <tr v-if="rest.length">
        <td>
          <button class="link" @click="unfolded = true">{{ t('periodic.rest', { n: rest.length }) }}</button>
        </td>
        <td v-for="m in measures" :key="m" class="number">{{ count(rest.reduce((sum, row) => sum + (row.counts[m] ?? 0), 0)) }}</td>
      </tr>
    </tbody>
    <tfoot>
      <tr>
        <td>{{ t('periodic.total') }}</td>
        <td v-for="m in measures" :key="m" :data-measure="m" class="number">
          <Lead class="counted" :to="to(m)">{{ count(figures.total[m]) }}</Lead>
        </td>
      </tr>
    </tfoot>
  </table>
</template>

<style src="./report.css"></style>
