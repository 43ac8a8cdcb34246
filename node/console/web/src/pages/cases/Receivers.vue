<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { displayName, useCaseDetails } from './case-details'
import { receiverStatuses, type Receiver } from './receivers'
import DataTable from '../../parts/DataTable.vue'
import SiteStatusBars from '../../parts/SiteStatusBars.vue'
import ContentSection from '../../parts/ContentSection.vue'
import { tree } from '../../tree'
import { formatMinute } from '../../words/time'

/**
 * Shows which receivers have confirmed a warning, with the unconfirmed ones first. A receiver is a child site or, if it
 * has `unit`, an organisation that a site monitors. `below` lists the receivers to which it passed the warning on.
 */
const { receivers } = defineProps<{ receivers: Receiver[] }>()
const { t } = useI18n()
const caseDetails = useCaseDetails()
const sorted = computed(() => receivers.toSorted((a, b) => Number(!!a.confirmed) - Number(!!b.confirmed)))
const formatConfirmedCount = (all: { confirmed?: string }[]) =>
  `${all.filter((r) => r.confirmed).length} / ${all.length}`

/** Opens the dialog that records a confirmation that the receiver gave by phone. */
function confirmByPhone(r: Receiver) {
  // `what` is the type of the timeline entry, and `said` holds its values.
  const entry = { what: 'confirmed', to: [r.code], said: { via: 'phone' } }
  // `foreign` means that the user acts for another person, so the dialog asks for that person's name.
  const action = { name: { zh: '确认收到', en: 'confirmed' }, entry, foreign: true }
  caseDetails.begin(action, r.name, t('warnings.by_phone'))
}
/** A confirmation by phone can be recorded for a site, or for a unit of this site. */
const mayConfirmByPhone = (r: Receiver) => !r.unit || r.site === tree.root?.site

/** Returns the message key for the status of a receiver that has not confirmed. */
function unconfirmedKeyOf(r: Receiver) {
  if (r.delivered) return 'warnings.not_acknowledged'
  return r.offline ? 'warnings.offline' : 'warnings.in_transit'
}
const columns = computed(() => [
  t('cases.field.unit'),
  t('warnings.acknowledged_by'),
  t('word.time'),
  t('warnings.reminded'),
  { label: t('warnings.child_sites'), number: true },
])
</script>

<template>
  <ContentSection class="receivers" :title="t('warnings.acknowledgements')" :note="formatConfirmedCount(receivers)">
    <SiteStatusBars :sites="receiverStatuses(receivers, (r) => r.confirmed)" />
    <DataTable
      v-slot="{ row: r }"
      :columns
      :rows="sorted"
      row-key="code"
      :row-attrs="(r) => ({ class: { waits: !r.confirmed } })"
    >
      <td class="name">{{ r.name }}</td>
      <template v-if="r.confirmed">
        <td class="second">
          {{ displayName({ name: r.who }) }}
          <span v-if="r.via" class="tag">{{ t('cases.field.phone') }}</span>
        </td>
        <td class="second">{{ formatMinute(r.confirmed) }}</td>
      </template>
      <template v-else>
        <td :class="{ bad: r.offline }">
          {{ t(unconfirmedKeyOf(r)) }}
        </td>
        <td>
          <button v-if="mayConfirmByPhone(r)" class="link" @click="confirmByPhone(r)">
            {{ t('warnings.by_phone') }}…
          </button>
        </td>
      </template>
      <td class="second">{{ r.reminded?.length ? formatMinute(r.reminded.at(-1)!) : '' }}</td>
      <td class="number">
        <RouterLink v-if="r.below.length" class="plain figure" :to="{ query: { scope: r.site } }" :aria-current="false">
          {{ formatConfirmedCount(r.below) }}
        </RouterLink>
      </td>
    </DataTable>
  </ContentSection>
</template>

<style scoped>
td {
  height: 32px;
}
table :deep(tr.waits) {
  background: var(--hover);
}
.name {
  white-space: normal;
}
.waits .name {
  font-weight: 600;
}
</style>
