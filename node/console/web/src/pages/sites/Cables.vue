<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { Cable } from './cables'

/**
 * Draws each capture source as a cable from a switch's mirror port (`from`) to the node or site that captures its
 * traffic (`to`). A cable without traffic is drawn as a dashed red line.
 */
defineProps<{ cables: Cable[] }>()
const { t } = useI18n()
</script>

<template>
  <ul :aria-label="t('coverage.cables')">
    <li v-for="(c, i) in cables" :key="i" :class="c.state">
      <span class="clip second">{{ t('coverage.mirror') }} {{ c.from }}</span>
      <span class="cable">
        <span :class="['up', 'unknown'].includes(c.state) ? 'note' : 'bad'">
          {{ t(`coverage.probe_state.${c.state}`) }}
        </span>
      </span>
      <span class="clip tag">{{ c.to }}</span>
    </li>
  </ul>
</template>

<style scoped>
li {
  display: grid;
  grid-template-columns: minmax(0, 1fr) minmax(0, 2fr) minmax(0, 1fr);
  align-items: center;
  gap: 8px;
  min-height: 30px;
}
li > :first-child {
  text-align: right;
}
.tag {
  justify-self: start;
  max-width: 100%;
}
.cable {
  --stroke: 2px dashed var(--critical);
  display: flex;
  align-items: center;
  gap: 8px;
  white-space: nowrap;
}
.up .cable {
  --stroke: 2px solid var(--accent);
}
.unknown .cable {
  --stroke: 2px dotted var(--edge);
}
.cable::before,
.cable::after {
  content: '';
  flex: 1;
  border-top: var(--stroke);
}
</style>
