<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { called, useDossier } from './dossier'
import type { Schemas } from '../../api/client'
import DataTable from '../../parts/DataTable.vue'
import Topic from '../../parts/Topic.vue'
import { minute } from '../../words/time'

type Person = Schemas['CaseConfirmation']

/** Each person who was notified at this site; those who have not confirmed stand first. */
const { people } = defineProps<{ people: Person[] }>()
const { t } = useI18n()
const dossier = useDossier()
const sorted = computed(() => people.toSorted((a, b) => Number(!!a.confirmed) - Number(!!b.confirmed)))
const columns = computed(() => [t('cases.ask.name'), t('cases.ask.unit'), t('word.time')])

function byPhone(p: Person) {
  const entry = { what: 'confirmed', to: [p.code], said: { via: 'phone' } }
  dossier.begin({ name: { zh: '确认收到', en: 'confirmed' }, entry, foreign: true }, p.name, t('warnings.by_phone'))
}
</script>

<template>
  <Topic :title="t('warnings.people')" :note="`${people.filter((p) => p.confirmed).length} / ${people.length}`">
    <DataTable v-slot="{ row: p }" :columns :rows="sorted" row-key="code">
      <td>{{ called({ name: p.name }) }}</td>
      <td class="second">{{ p.unit }}</td>
      <td v-if="p.confirmed" class="second">
        {{ minute(p.confirmed) }}
        <span v-if="p.via" class="tag">{{ t('cases.ask.phone') }}</span>
      </td>
      <td v-else>
        <button class="link" @click="byPhone(p)">{{ t('warnings.by_phone') }}…</button>
      </td>
    </DataTable>
  </Topic>
</template>
