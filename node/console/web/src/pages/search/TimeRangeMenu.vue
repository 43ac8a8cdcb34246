<script setup lang="ts">
import { ChevronDown, Clock } from '@lucide/vue'
import { computed, reactive } from 'vue'
import { useI18n } from 'vue-i18n'
import { parseSpanMs, timeRanges } from './search'
import { serverTime } from '../../clock'
import DropdownMenu from '../../parts/DropdownMenu.vue'
import { formatAge, toBeijingTime, formatTime } from '../../words/format'

/**
 * The menu for the time range of a search. The range is either `span` back from now, such as "24h", or `from` to `to`.
 * The user types those two in Beijing time.
 */
const span = defineModel<string>('span', { required: true })
const from = defineModel<string>('from', { required: true })
const to = defineModel<string>('to', { required: true })
const { t } = useI18n()
const minutePrecisionLength = 'YYYY-MM-DDTHH:mm'.length
const typed = reactive({ from: '', to: '' })
const label = computed(() => {
  if (from.value) return `${formatTime(from.value)} – ${to.value ? formatTime(to.value) : t('search.now')}`
  if (timeRanges.includes(span.value)) return t(`search.time_range.${span.value}`)
  // formatAge formats the time between its two arguments, such as "5 min". Starting at 0 makes it format a duration.
  return t('search.last', { time: formatAge(0, parseSpanMs(span.value)) })
})

function prefill() {
  typed.from = toBeijingTime(from.value || serverTime() - parseSpanMs(span.value)).slice(0, minutePrecisionLength)
  typed.to = toBeijingTime(to.value || serverTime()).slice(0, minutePrecisionLength)
}
function chooseRelativeRange(length: string) {
  span.value = length
  from.value = to.value = ''
}
function chooseTypedRange(close: () => void) {
  from.value = new Date(`${typed.from}+08:00`).toISOString()
  to.value = new Date(`${typed.to}+08:00`).toISOString()
  close()
}
</script>

<template>
  <DropdownMenu class="button" @click="prefill">
    <template #button>
      <Clock class="icon" aria-hidden="true" />
      {{ label }}
      <ChevronDown class="icon" aria-hidden="true" />
    </template>
    <template #default="{ close }">
      <button v-for="s in timeRanges" :key="s" :aria-pressed="!from && s === span" @click="chooseRelativeRange(s)">
        {{ t(`search.time_range.${s}`) }}
      </button>
      <hr />
      <form @submit.prevent="chooseTypedRange(close)">
        <label class="labelled">
          {{ t('search.from') }}
          <input v-model="typed.from" type="datetime-local" required :max="typed.to" />
        </label>
        <label class="labelled">
          {{ t('search.to') }}
          <input v-model="typed.to" type="datetime-local" required max="2200-01-01T00:00" />
        </label>
        <button type="submit" class="button">{{ t('search.apply_range') }}</button>
      </form>
    </template>
  </DropdownMenu>
</template>

<style scoped>
form {
  display: grid;
  gap: 8px;
  padding: 4px 10px 8px;
}
</style>
