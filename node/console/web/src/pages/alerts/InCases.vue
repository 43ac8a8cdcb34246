<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { client, unwrap } from '../../api/client'
import { casePath, heading, joinParts, sectionOf, type Kind } from '../../cases'
import { useLoad } from '../../load'

/** The cases that a group of alerts has gone into, so that nobody opens a second one unawares; and the way into a new one. */
const { group } = defineProps<{ group: string }>()
defineEmits<{ open: [Kind] }>()
const { t } = useI18n()
const { data } = useLoad((o) => unwrap(client.GET('/api/v1/cases', { ...o, params: { query: { group, limit: 5 } } })), { every: 10_000 })
</script>

<template>
  <p class="in-cases">
    <button class="button" @click="$emit('open', 'incident')">
      {{ t('cases.from_alerts.incident') }}…
      <kbd>I</kbd>
    </button>
    <button class="button" @click="$emit('open', 'ticket')">{{ t('cases.from_alerts.ticket') }}…</button>
    <RouterLink v-for="c in data?.rows" :key="c.number" :to="casePath(c)" :title="c.title">
      {{ joinParts(t(`rail.${sectionOf(c.kind)}`), c.number, heading(c.stage)) }}
    </RouterLink>
  </p>
</template>

<style scoped>
.in-cases {
  display: contents; /* its buttons share the rows of the panel's */
}
</style>
