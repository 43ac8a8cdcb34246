<script setup lang="ts">
import { hourNs } from './order'
import { serverTime } from '../../clock'
import { formatDuration } from '../../words/time'

/** Chooses a duration in nanoseconds. Given `after`, it offers only those that end well after that time. */
const { after } = defineProps<{ label: string; after?: string }>()
const duration = defineModel<number>({ required: true })
const allDurations = [1, 8, ...[1, 3, 7, 30, 90, 365, 1095].map((days) => days * 24)].map((hours) => hours * hourNs)
const shortestNs = after ? (Date.parse(after) - serverTime()) * 1e6 + hourNs / 2 : 0
const durations = allDurations.filter((ns) => ns > shortestNs || ns === allDurations.at(-1))
if (!durations.includes(duration.value)) duration.value = durations[0]!
</script>

<template>
  <label class="labelled">
    {{ label }}
    <select v-model="duration" name="duration">
      <option v-for="ns in durations" :key="ns" :value="ns">{{ formatDuration(ns / 1e6) }}</option>
    </select>
  </label>
</template>
