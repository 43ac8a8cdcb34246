<script setup lang="ts">
import type { PolicySiteStatus } from './policy'

/** An icon for the state of a policy at one site. Each state can be recognised without colour. */
defineProps<{ state: PolicySiteStatus['state']; wide?: boolean }>()
</script>

<template>
  <i class="cell" :class="[state, { wide }]" aria-hidden="true" />
</template>

<style scoped>
.cell {
  display: inline-block;
  flex: none;
  width: 14px;
  height: 14px;
  border-radius: 3px;
  background: var(--low);
}
.wide {
  width: 22px;
  margin-right: 3px;
}
.waiting,
.ended,
.declined,
.issued {
  border: 1px solid var(--edge);
  background: var(--surface);
}
.issued {
  border: 1.5px dashed var(--accent);
}
.ended,
.declined {
  background: linear-gradient(var(--edge) 0 0) center / 60% 2px no-repeat;
}
.held {
  border: 4px solid var(--medium);
  background: linear-gradient(var(--medium) 0 0) center / 2px 100% no-repeat var(--surface);
}
.received {
  border: 1.5px solid var(--accent);
  background: linear-gradient(90deg, var(--accent) 50%, var(--surface) 0);
}
.unknown {
  border: 1px solid var(--edge);
  background: repeating-linear-gradient(135deg, var(--edge) 0 1px, var(--surface) 0 3.5px);
}
.refused {
  background: var(--critical);
  color: var(--surface);
  font: 600 12px/14px var(--sans);
  text-align: center;
}
.refused::after {
  content: '!';
}
</style>
