<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { formatCount } from '../words/format'

/**
 * A filter that lists the values of one field with their counts. It shows the first five values, and the rest on
 * request. A selected value is always shown; any other value is hidden if its count is zero.
 */
const props = defineProps<{
  title: string
  values: { value: string; label?: string; count: number }[]
  labelOf?: (value: string) => string
}>()
const chosen = defineModel<string[]>({ required: true })
const { t } = useI18n()
const showAll = ref(false)
const present = computed<typeof props.values>(() => [
  ...props.values.filter((v) => v.count || chosen.value.includes(v.value)),
  ...chosen.value.filter((value) => !props.values.some((v) => v.value === value)).map((value) => ({ value, count: 0 })),
])
const displayLabel = (v: (typeof props.values)[number]) => v.label ?? props.labelOf?.(v.value) ?? v.value
const shortList = computed(() => present.value.filter((v, i) => i < 5 || chosen.value.includes(v.value)))
</script>

<template>
  <fieldset v-if="present.length" class="facet">
    <legend class="note">{{ title }}</legend>
    <label v-for="v in showAll ? present : shortList" :key="v.value">
      <input v-model="chosen" type="checkbox" :value="v.value" />
      <span class="clip" :title="displayLabel(v)">
        <slot :value="v.value">{{ displayLabel(v) }}</slot>
      </span>
      <span class="note">{{ formatCount(v.count) }}</span>
    </label>
    <button v-if="shortList.length < present.length" type="button" class="link" @click="showAll = !showAll">
      {{ showAll ? t('word.less') : t('word.show_more', { n: present.length - shortList.length }) }}
    </button>
  </fieldset>
</template>

<style scoped>
fieldset {
  min-width: 0;
  margin: 0 0 14px;
  padding: 0;
  border: 0;
}
legend {
  padding: 0 0 4px;
}
label {
  display: grid;
  grid-template-columns: auto 1fr auto;
  align-items: center;
  gap: 8px;
  height: 26px;
  margin: 0;
  color: var(--ink);
  cursor: pointer;
}
button {
  height: 24px;
  margin-left: 24px;
  font-size: 12px;
}
</style>
