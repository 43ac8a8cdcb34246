<script setup lang="ts">
export interface Turn {
  label: string
  /** The input that was sent. */
  said: string
  answer?: string
  /** Whether the label is shown in the colour for errors. */
  grave?: boolean
}

/** The input sent to a machine, with the response below each turn. */
defineProps<{ turns: Turn[] }>()
</script>

<template>
  <ol class="transcript">
    <li v-for="(turn, i) in turns" :key="i">
      <span class="note" :class="{ bad: turn.grave }">{{ turn.label }}</span>
      <div class="mono">
        <p>{{ turn.said }}</p>
        <p v-if="turn.answer" class="answer second">{{ turn.answer }}</p>
      </div>
    </li>
  </ol>
</template>

<style scoped>
li {
  display: grid;
  grid-template-columns: 68px minmax(0, 1fr);
  align-items: baseline;
  margin-bottom: 6px;
}
.mono {
  padding: 6px 10px;
  border-radius: 6px;
  background: var(--sunken);
  white-space: pre-wrap;
  tab-size: 2;
}
.answer {
  margin-top: 4px;
  padding-left: 8px;
  border-left: 2px solid var(--line2);
}
</style>
