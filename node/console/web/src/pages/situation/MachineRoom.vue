<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { latestReadings, roomQuery } from './machine-room'
import { runQuery } from '../search/search'
import { serverTime } from '../../clock'
import { useLoad } from '../../load'
import ContentSection from '../../parts/ContentSection.vue'
import DataTable from '../../parts/DataTable.vue'
import { formatAge } from '../../words/format'

/** The newest readings of this site's machine room. It asks seldom, because every search is audited. */
const { t } = useI18n()
const { data: readings, error } = useLoad(
  async (o) => {
    const since = new Date(serverTime() - 3_600_000).toISOString()
    const found = await runQuery({ expr: roomQuery, store: 'logs', since, limit: 1000 }, o)
    return latestReadings(found.events ?? [])
  },
  { every: 300_000 },
)
</script>

<template>
  <ContentSection class="room" :title="t('room.title')" :note="error || (readings?.length === 0 ? t('room.none') : '')">
    <DataTable v-if="readings?.length" v-slot="{ row: r }" :rows="readings" row-key="key">
      <td>{{ t(`room.metric.${r.word}`) }}</td>
      <td class="second">{{ r.device }}</td>
      <td class="number" :class="{ bad: !r.isNormal }">{{ r.value }} {{ r.unit }}</td>
      <td :class="r.isNormal ? 'second' : 'bad'">
        {{ t(r.isNormal ? 'room.within' : 'room.beyond', { range: r.range }) }}
      </td>
      <td class="second">{{ formatAge(r.at) }}</td>
    </DataTable>
  </ContentSection>
</template>
