<script setup lang="ts">
import { computed, reactive, useId, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { conditionNames, type ConditionName, type Conditions } from './exception'
import type { Schemas } from '../../api/client'

/** Offers each detail that the selected alerts have as a condition, filled in with its most frequent value. */
const { variants } = defineProps<{ variants: Schemas['TriageVariant'][] }>()
const conditions = defineModel<Conditions>()
const { t } = useI18n()
const id = useId()

const listValues = (name: ConditionName) => [...new Set(variants.flatMap((v) => v.details[name] ?? []))]
const rows = reactive(
  conditionNames
    .filter((name) => listValues(name).length > 0)
    .map((name) => ({ name, isChosen: false, value: listValues(name)[0]! })),
)
const chosen = computed(() => rows.filter((row) => row.isChosen))
watch(rows, () => {
  const entries = chosen.value.map((row) => [row.name, row.value] as const)
  conditions.value = entries.length ? Object.fromEntries(entries) : undefined
})
</script>

<template>
  <div class="exception" role="group" :aria-label="t('false_alarm.except.title')">
    <p class="second">{{ t('false_alarm.except.title') }}</p>
    <template v-for="row in rows" :key="row.name">
      <label class="inline">
        <input v-model="row.isChosen" type="checkbox" :name="`except-${row.name}`" />
        {{ t(`false_alarm.except.${row.name}`) }}
      </label>
      <input
        v-model.lazy.trim="row.value"
        class="mono"
        :name="row.name"
        :list="`${id}-${row.name}`"
        :aria-label="t(`false_alarm.except.${row.name}`)"
        :disabled="!row.isChosen"
        maxlength="300"
        spellcheck="false"
        required
        @keydown.enter.prevent="($event.target as HTMLInputElement).blur()"
      />
      <datalist :id="`${id}-${row.name}`">
        <option v-for="value in listValues(row.name)" :key="value" :value />
      </datalist>
    </template>
    <p v-if="chosen.length" class="note">{{ t('false_alarm.except.help') }}</p>
  </div>
</template>

<style scoped>
.exception {
  display: grid;
  grid-template-columns: auto minmax(0, 1fr);
  align-items: center;
  gap: 4px 12px;
}
p {
  grid-column: 1 / -1;
}
.inline {
  margin: 0;
  color: var(--ink);
}
</style>
