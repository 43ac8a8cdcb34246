<script setup lang="ts">
import { Ellipsis } from '@lucide/vue'
import { useI18n } from 'vue-i18n'
import { isBlocked, refusalText, useCaseDetails, offerLabel, type CaseView } from './case-details'
import { isStaff } from '../../cases'
import DropdownMenu from '../../parts/DropdownMenu.vue'

/**
 * A menu of the further actions that the response plan offers on a case (`view.offers`). An action that is not allowed
 * yet shows the reason. The security centre's staff also get the items of the slots and an export link.
 */
defineProps<{ view: CaseView }>()
const { t } = useI18n()
const caseDetails = useCaseDetails()
</script>

<template>
  <DropdownMenu v-if="isStaff() || view.offers?.length" class="button" :label="t('cases.more_actions')">
    <template #button><Ellipsis class="icon" /></template>
    <button v-for="(offer, i) in view.offers" :key="i" :disabled="isBlocked(offer)" @click="caseDetails.begin(offer)">
      {{ offerLabel(offer) }}…
      <span v-if="isBlocked(offer)" class="note clip" :title="refusalText(offer)">{{ refusalText(offer) }}</span>
    </button>
    <template v-if="isStaff()">
      <hr v-if="view.offers?.length" />
      <slot v-if="!view.closed" />
      <slot name="also-when-closed" />
      <a :href="`/api/v1/cases/${view.number}/export`" download>{{ t('cases.export') }}</a>
    </template>
  </DropdownMenu>
</template>

<style scoped>
button:disabled {
  color: var(--ink3);
  cursor: default;
  white-space: nowrap;
}
</style>
