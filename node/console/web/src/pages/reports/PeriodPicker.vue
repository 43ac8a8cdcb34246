<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { periodKinds, recentPeriods, type PeriodKind } from './periods'
import { serverTime } from '../../clock'
import SegmentedControl from '../../parts/SegmentedControl.vue'
import { toBeijingTime } from '../../words/format'

/**
 * Chooses a period: a month, a week, a half year, a year, or a range of days. The values of the first four look like
 * 2026-02, 2026-W07, 2026-H1 and 2026.
 *
 * A range has the kind "key", for a key period (a time of heightened protection). Its value is two dates joined by "_".
 * With `reports`, the user also chooses the purpose of the range. A daily report has a single date. The purposes
 * "first" (first threat analysis) and "accept" (acceptance) are appended to the range, after another "_".
 */
const { reports } = defineProps<{ reports?: boolean }>()
const period = defineModel<string>({ required: true })
const { t } = useI18n()
const today = toBeijingTime(serverTime()).slice(0, 10)
const patternByKind = { month: /^\d+-\d+$/, week: /W/, half: /H/, year: /^\d+$/, key: /_|^\d+-\d+-\d+$/ }
const kind = computed({
  get: () => periodKinds.find((k) => patternByKind[k].test(period.value)) ?? 'month',
  set: (k: PeriodKind) => (period.value = k === 'key' ? `${today}_${today}` : recentPeriods(k, today)[0]!),
})
const parts = computed(() => period.value.split('_'))
const days = computed(() => parts.value.slice(0, 2))
const purposes = ['key', 'daily', 'first', 'accept']
const purpose = computed({
  get() {
    if (parts.value.length === 1) return 'daily'
    return parts.value[2] ?? 'key'
  },
  set(chosen: string) {
    const lastDay = days.value.at(-1)!
    const range = `${days.value[0]}_${lastDay}`
    if (chosen === 'daily') period.value = lastDay
    else period.value = chosen === 'key' ? range : `${range}_${chosen}`
  },
})
function setDay(index: number, e: Event) {
  const typedDay = (e.target as HTMLInputElement).value
  period.value = parts.value.map((part, i) => (i === index && typedDay ? typedDay : part)).join('_')
}
const label = (k: PeriodKind) => t(reports && k === 'key' ? 'periodic.other_kind' : `periodic.kind.${k}`)
</script>

<template>
  <span class="inline">
    <SegmentedControl
      v-model="kind"
      :label="t('periodic.period')"
      :options="periodKinds.map((value) => ({ value, label: label(value) }))"
    />
    <template v-if="kind === 'key'">
      <select v-if="reports" v-model="purpose" :aria-label="t('periodic.other_kind')">
        <option v-for="p in purposes" :key="p" :value="p">{{ t(`periodic.purpose.${p}`) }}</option>
      </select>
      <input
        v-for="(day, i) in days"
        :key="i"
        type="date"
        :value="day"
        :aria-label="t(i ? 'periodic.end_date' : 'periodic.first')"
        @change="setDay(i, $event)"
      />
    </template>
    <select v-else v-model="period" :aria-label="t('periodic.period')">
      <option v-for="name in recentPeriods(kind, today)" :key="name">{{ name }}</option>
    </select>
  </span>
</template>

<style scoped>
input,
select {
  width: auto;
  height: 30px;
}
</style>
