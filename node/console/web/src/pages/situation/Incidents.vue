<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { casePath, formatTermHeading, joinParts, type CaseRow } from '../../cases'
import LevelFlag from '../../parts/LevelFlag.vue'
import { formatMinute, formatDuration } from '../../words/time'

/**
 * Lists incidents on the overview page for managers. `rows` holds the open incidents, followed by the most recently
 * closed ones. `open` is the number of open incidents, and a row's `late` counts its missed deadlines.
 */
defineProps<{ open: number; rows: CaseRow[] }>()
const { t } = useI18n()
const describeProgress = (c: CaseRow) =>
  joinParts(
    formatTermHeading(c.stage),
    c.closed &&
      t('leader_view.duration', { time: formatDuration(Date.parse(c.closed) - Date.parse(c.occurred ?? c.opened)) }),
  )
</script>

<template>
  <section>
    <h2>
      <b>{{ t('class.incident') }}</b>
      <RouterLink class="note" to="/incidents">{{ t('leader_view.open_incidents', { n: open }) }}</RouterLink>
    </h2>
    <RouterLink v-for="c in rows.slice(0, 4)" :key="c.number" class="plain incident" :to="casePath(c)">
      <LevelFlag :level="c.level?.rank" />
      <component :is="c.closed ? 'span' : 'b'" class="clip">{{ c.title }}</component>
      <span class="note wide-only">{{ formatMinute(c.occurred ?? c.opened) }}</span>
      <span class="note second wide-only">{{ describeProgress(c) }}</span>
      <span class="note" :class="{ bad: c.late }">{{ t('cases.missed_deadlines', c.late ?? 0) }}</span>
    </RouterLink>
    <p v-if="!rows.length" class="second">{{ t('leader_view.no_incidents') }}</p>
  </section>
</template>

<style scoped>
h2 {
  display: flex;
  align-items: baseline;
  gap: 12px;
  margin-bottom: 8px;
}
.incident {
  display: grid;
  grid-template-columns: auto minmax(0, 5fr) 1.5fr 3fr 1.5fr;
  align-items: center;
  gap: 20px;
  height: 50px;
  border-top: 1px solid var(--line);
}
@media (max-width: 700px) {
  .incident {
    grid-template-columns: auto minmax(0, 1fr) auto;
    gap: 10px;
  }
}
</style>
