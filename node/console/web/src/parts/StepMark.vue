<script setup lang="ts">
import { Check, X } from '@lucide/vue'
import { useI18n } from 'vue-i18n'

export type StepState = 'done' | 'now' | 'later' | 'missed'

/** The mark of a step: filled with a tick when done, a ring when current, and hollow when still to come. */
defineProps<{ state: StepState }>()
const { t } = useI18n()
</script>

<template>
  <span class="step-mark" :class="state" role="img" :aria-label="t(`step.${state}`)">
    <Check v-if="state === 'done'" :size="12" />
    <X v-else-if="state === 'missed'" :size="12" />
  </span>
</template>

<style scoped>
.step-mark {
  position: relative;
  display: grid;
  flex: none;
  place-items: center;
  width: 18px;
  height: 18px;
  border: 1px solid var(--line2);
  border-radius: 50%;
  background: var(--surface);
  color: var(--surface);
}
.done {
  border: 0;
  background: var(--ink2);
}
.now {
  border: 5px solid var(--accent);
}
.missed {
  border: 0;
  background: var(--critical);
}
</style>
