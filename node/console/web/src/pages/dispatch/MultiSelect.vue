<script setup lang="ts">
import { X } from '@lucide/vue'
import { useI18n } from 'vue-i18n'
import type { Option } from './dispatch'

/** A multiple selection that keeps the order of choosing. With `allowRepeats`, an option may be chosen more than once. */
const { options } = defineProps<{ label: string; options: Option[]; allowRepeats?: boolean }>()
const chosen = defineModel<string[]>({ default: () => [] })
const { t } = useI18n()
const labelOf = (value: string) => options.find((o) => o.value === value)?.label ?? value

function add(e: Event) {
  const select = e.target as HTMLSelectElement
  chosen.value = [...chosen.value, select.value]
  select.selectedIndex = 0
}
</script>

<template>
  <div class="several">
    <button
      v-for="(value, i) in chosen"
      :key="i"
      type="button"
      class="tag inline"
      :title="t('editing.remove')"
      @click="chosen = chosen.filter((_, j) => j !== i)"
    >
      {{ labelOf(value) }}
      <X :size="12" aria-hidden="true" />
    </button>
    <select :aria-label="label" @change="add">
      <option disabled selected>{{ t('editing.add') }}…</option>
      <option
        v-for="o in options"
        :key="o.value"
        :value="o.value"
        :disabled="!allowRepeats && chosen.includes(o.value)"
      >
        {{ o.label }}
      </option>
    </select>
  </div>
</template>

<style scoped>
.several {
  display: flex;
  flex-wrap: wrap;
  gap: 6px;
}
.tag,
select {
  height: 26px;
}
select {
  width: 88px;
  padding: 0 4px;
}
</style>
