<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { Orders } from './orders'
import type { Schemas } from '../../api/client'
import SideSection from '../../parts/SideSection.vue'
import StepMark from '../../parts/StepMark.vue'
import { hasRight } from '../../session'
import { localizedWording } from '../../words/wording'

type NextStep = Schemas['CompromiseNextAct']

/** The recommended steps for a compromised host, in order. */
defineProps<{ steps: NextStep[]; orders: Orders }>()
const { t } = useI18n()

function noteOf(step: NextStep) {
  if (step.done) return step.action === 'block' ? t('alerts.blocked') : ''
  // The console can isolate a host only through an alert group that has its address.
  if (step.action === 'isolate' && !step.group && hasRight('triage')) return t('compromised.next.isolate_by_hand')
  return ''
}
const canBlock = (step: NextStep) => step.action === 'block' && step.group && !step.done && hasRight('triage')
</script>

<template>
  <SideSection :title="t('compromised.next.title')">
    <ol class="next-steps">
      <li v-for="(step, i) in steps" :key="i">
        <StepMark v-if="step.done" state="done" />
        <span v-else class="order note" aria-hidden="true">{{ i + 1 }}</span>
        <div>
          <!-- These two steps list names of accounts or hosts, which the browser must not translate. -->
          <p :translate="step.action === 'passwords' || step.action === 'check_others' ? 'no' : undefined">
            {{ localizedWording(step.text) }}
          </p>
          <p v-if="step.note && !step.done" class="note">{{ localizedWording(step.note) }}</p>
          <p class="note">{{ noteOf(step) }}</p>
        </div>
        <button v-if="canBlock(step)" class="button small" @click="orders.begin('block', step)">
          {{ t('compromised.action.block') }}
        </button>
      </li>
    </ol>
  </SideSection>
</template>

<style scoped>
li {
  display: grid;
  grid-template-columns: 18px minmax(0, 1fr) auto;
  align-items: start;
  gap: 10px;
  padding-block: 5px;
}
.order {
  margin-top: 1px;
  border-radius: 50%;
  background: var(--sunken);
  text-align: center;
}
.button {
  margin-block: -3px;
}
</style>
