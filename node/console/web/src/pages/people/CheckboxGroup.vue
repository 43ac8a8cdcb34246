<script setup lang="ts">
import { translateValue } from '../../words/node'

/** A group of checkboxes. `labelGroup` is the translation group of the values; without it they are shown as they are. */
defineProps<{ title: string; values: string[]; labelGroup?: string }>()
const ticked = defineModel<string[]>({ required: true })
</script>

<template>
  <fieldset v-if="values.length">
    <legend>{{ title }}</legend>
    <label v-for="v in values" :key="v" class="inline">
      <input v-model="ticked" type="checkbox" :value="v" />
      {{ labelGroup ? translateValue(labelGroup, v) : v }}
    </label>
  </fieldset>
</template>

<style scoped>
fieldset {
  display: grid;
  grid-template-columns: 1fr 1fr;
  margin: 0;
  padding: 0;
  border: 0;
}
legend {
  margin-bottom: 4px;
  padding: 0;
  color: var(--ink2);
}
label {
  margin: 3px 0;
  color: var(--ink);
}
input {
  flex: none;
}
</style>
