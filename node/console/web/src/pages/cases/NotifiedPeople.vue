<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { displayName, useCaseDetails } from './case-details'
import type { Schemas } from '../../api/client'
import DataTable from '../../parts/DataTable.vue'
import ContentSection from '../../parts/ContentSection.vue'
import { formatMinute } from '../../words/time'

type Person = Schemas['CaseConfirmation']

/**
 * The people at this site who were notified of a warning or of a period of heightened protection. Those who have not
 * confirmed receipt come first. `via` is set for a person who confirmed by telephone.
 */
const { people } = defineProps<{ people: Person[] }>()
const { t } = useI18n()
const caseDetails = useCaseDetails()
const sorted = computed(() => people.toSorted((a, b) => Number(!!a.confirmed) - Number(!!b.confirmed)))
const columns = computed(() => [t('cases.field.name'), t('cases.field.unit'), t('word.time')])

/**
 * Opens the dialog that records a confirmation given by telephone. In the case entry, `what` is the event and `said`
 * holds its parameters. `foreign` means that the user records the act of another party.
 */
function confirmByPhone(p: Person) {
  const entry = { what: 'confirmed', to: [p.code], said: { via: 'phone' } }
  const action = { name: { zh: '确认收到', en: 'confirmed' }, entry, foreign: true }
  caseDetails.begin(action, p.name, t('warnings.by_phone'))
}
</script>

<template>
  <ContentSection
    :title="t('warnings.local_acknowledgements')"
    :note="`${people.filter((p) => p.confirmed).length} / ${people.length}`"
  >
    <DataTable v-slot="{ row: p }" :columns :rows="sorted" row-key="code">
      <td>{{ displayName({ name: p.name }) }}</td>
      <td class="second">{{ p.unit }}</td>
      <td v-if="p.confirmed" class="second">
        {{ formatMinute(p.confirmed) }}
        <span v-if="p.via" class="tag">{{ t('cases.field.phone') }}</span>
      </td>
      <td v-else>
        <button class="link" @click="confirmByPhone(p)">{{ t('warnings.by_phone') }}…</button>
      </td>
    </DataTable>
  </ContentSection>
</template>
