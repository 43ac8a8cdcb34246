<script setup lang="ts">
import { Clock } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { timeRangeHours, useAlertFilter } from './filter'
import DropdownMenu from '../../parts/DropdownMenu.vue'
import { toBeijingTime, formatTime } from '../../words/format'

/** The time range of the list: relative to now, or between two times. */
const { t } = useI18n()
const { filter } = useAlertFilter()
const timeField = (name: 'from' | 'to') =>
  computed({
    get: () => toBeijingTime(filter[name]).slice(0, 16),
    set: (v) => (filter[name] = new Date(`${v}+08:00`).toJSON() ?? ''),
  })
const [from, to] = [timeField('from'), timeField('to')]
const setRelativeSpan = (span: string) => Object.assign(filter, { span, from: '', to: '' })
</script>

<template>
  <DropdownMenu class="button small">
    <template #button>
      <Clock class="icon" aria-hidden="true" />
      {{
        filter.from || filter.to
          ? `${formatTime(filter.from)} – ${formatTime(filter.to)}`
          : t(`alerts.span.${filter.span}`)
      }}
    </template>
    <button v-for="(_, span) in timeRangeHours" :key="span" @click="setRelativeSpan(span)">
      {{ t(`alerts.span.${span}`) }}
    </button>
    <label class="labelled note">
      {{ t('alerts.span.from') }}
      <input v-model.lazy="from" type="datetime-local" />
    </label>
    <label class="labelled note">
      {{ t('alerts.span.to') }}
      <input v-model.lazy="to" type="datetime-local" />
    </label>
  </DropdownMenu>
</template>

<style scoped>
label {
  padding: 4px 12px;
}
</style>
