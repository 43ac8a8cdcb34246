<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { client, unwrap } from '../../api/client'
import { casePath, formatTermHeading, joinParts, sectionOf, type CaseKind } from '../../cases'
import { useLoad } from '../../load'

/** The cases that already include an alert group, shown to prevent duplicates, and the buttons to open a new case. */
const { group } = defineProps<{ group: string }>()
defineEmits<{ open: [CaseKind] }>()
const { t } = useI18n()
const { data } = useLoad((o) => unwrap(client.GET('/api/v1/cases', { ...o, params: { query: { group, limit: 5 } } })), {
  every: 10_000,
})
</script>

<template>
  <p class="in-cases">
    <button class="button" @click="$emit('open', 'incident')">
      {{ t('cases.from_alerts.incident') }}…
      <kbd>I</kbd>
    </button>
    <button class="button" @click="$emit('open', 'ticket')">{{ t('cases.from_alerts.ticket') }}…</button>
    <RouterLink v-for="c in data?.rows" :key="c.number" :to="casePath(c)" :title="c.title">
      {{ joinParts(t(`rail.${sectionOf(c.kind)}`), c.number, formatTermHeading(c.stage)) }}
    </RouterLink>
  </p>
</template>

<style scoped>
.in-cases {
  display: contents; /* its buttons share rows with the panel's buttons */
}
</style>
