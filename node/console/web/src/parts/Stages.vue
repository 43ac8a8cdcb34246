<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import StepMark, { type StepState } from './StepMark.vue'
import { formatMinute } from '../words/time'

export interface Stage {
  what: string
  state: StepState
  at?: string
}

/** The progress through stages, from left to right. */
defineProps<{ stages: Stage[] }>()
const { t } = useI18n()
</script>

<template>
  <ol class="stages">
    <li v-for="s in stages" :key="s.what" :class="s.state" :aria-current="s.state === 'now' && 'step'">
      <StepMark :state="s.state" />
      <component :is="s.state === 'now' ? 'b' : 'span'">{{ s.what }}</component>
      <span v-if="s.at || s.state === 'now'" class="note">{{ s.at ? formatMinute(s.at) : t('step.now') }}</span>
    </li>
  </ol>
</template>

<style scoped>
.stages,
li {
  display: flex;
  align-items: center;
  gap: 6px;
  white-space: nowrap;
}
.stages {
  flex-wrap: wrap;
}
li:not(.now) {
  color: var(--ink2);
}
li:not(:last-child) {
  flex: auto;
}
li:not(:last-child)::after {
  content: '';
  flex: 1;
  min-width: 6px;
  margin-inline: 2px;
  border-top: 2px solid var(--line2);
}
li.done:not(:last-child)::after {
  border-color: var(--ink2);
}
@media (max-width: 700px) {
  /* Each label is below its mark. */
  .stages {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(68px, 1fr));
    align-items: start;
    gap: 10px 0;
  }
  li {
    display: grid;
    grid-template-columns: auto 1fr;
    gap: 0 4px;
    font-size: 12px;
    line-height: 18px;
    white-space: normal;
  }
  li > :not(.step-mark) {
    grid-column: 1 / -1;
  }
  li:not(:last-child)::after {
    grid-area: 1 / 2;
    margin-right: 4px;
  }
}
</style>
