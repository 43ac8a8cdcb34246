<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import DataTable from '../../parts/DataTable.vue'
import ContentSection from '../../parts/ContentSection.vue'
import { translateServerText } from '../../words/node'
import { formatCount } from '../../words/format'

/** The systems of other departments to which this node forwards alerts and events. */
defineProps<{ receivers: Schemas['ShareStatus'][] }>()
const { t } = useI18n()
/**
 * `left` counts the records that the receiver's filter excluded, `refused` those that it rejected, and `missed` those
 * that were deleted before it could receive them.
 */
const countFields = ['sent', 'left', 'refused', 'missed'] as const
const columns = computed(() => [
  t('receivers.name'),
  t('receivers.state'),
  ...countFields.map((n) => ({ label: t(`receivers.${n}`), number: true })),
])
</script>

<template>
  <ContentSection class="dense" :title="t('receivers.title')" :note="t('receivers.help')">
    <DataTable v-if="receivers?.length" v-slot="{ row: r }" :columns :rows="receivers" row-key="name">
      <td>
        {{ r.name }}
        <span class="note">{{ r.type }}</span>
      </td>
      <td :class="r.error ? 'bad' : 'second'" :title="translateServerText(r.error)">
        {{ translateServerText(r.error) || t('receivers.well') }}
      </td>
      <td v-for="n in countFields" :key="n" class="number" :class="{ second: !r[n] }">{{ formatCount(r[n]) }}</td>
    </DataTable>
    <p v-else class="second">{{ t('receivers.none') }}</p>
  </ContentSection>
</template>
