<script setup lang="ts" generic="T extends Signature">
import StepMark, { type StepState } from './StepMark.vue'
import { formatMinute } from '../words/time'

/** One step of the list. It need not be a signature. */
export interface Signature {
  /** The name of the step. */
  what: string
  state: StepState
  /** The person who takes the step. */
  who?: string
  /** The role or organisation of that person. */
  office?: string
  /** When the step was taken. */
  at?: string
}

/** Sequential steps from top to bottom, such as signatures or calls. The slot is rendered at the right of each. */
defineProps<{ steps: T[] }>()
</script>

<template>
  <ol class="signatures">
    <li v-for="(s, i) in steps" :key="i" :class="s.state">
      <StepMark :state="s.state" />
      <span class="second">{{ s.what }}</span>
      <span>
        <b v-if="s.who" :class="{ bad: s.state === 'missed' }">{{ s.who }}</b>
        <span class="note">{{ s.office }}</span>
      </span>
      <span class="inline note">
        <slot :step="s" />
        {{ s.at && formatMinute(s.at) }}
      </span>
    </li>
  </ol>
</template>

<style scoped>
.signatures {
  display: grid;
  grid-template-columns: 18px fit-content(30%) minmax(0, 1fr) auto;
  column-gap: 10px;
}
li {
  position: relative;
  display: grid;
  grid-column: 1 / -1;
  grid-template-columns: subgrid;
  align-items: start;
  padding: 5px 0;
}
li:not(:last-child)::before {
  content: '';
  position: absolute;
  inset: 20px auto -8px 8px;
  border-left: 2px solid var(--line2);
}
li.done:not(:last-child)::before {
  border-color: var(--ink2);
}
b {
  margin-right: 6px;
}
.inline {
  justify-content: end;
  height: 20px;
  white-space: nowrap;
}
@media (max-width: 700px) {
  .inline {
    height: auto;
  }
  .signatures {
    column-gap: 8px;
  }
  .inline > :deep(.link) {
    margin-block: -9px;
  }
}
</style>
