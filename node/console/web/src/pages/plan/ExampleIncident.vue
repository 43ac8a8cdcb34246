<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import LevelFlag from '../../parts/LevelFlag.vue'
import SideSection from '../../parts/SideSection.vue'
import { readablePlanText } from '../../plan-labels'
import { toBeijingTime } from '../../words/format'
import { formatMinute, markProvisional } from '../../words/time'
import { translateServerText } from '../../words/server-text'
import { localizedWording } from '../../words/wording'

/**
 * A form for trying out a response plan on an example incident. `outline` supplies the plan's incident classes and the
 * facts by which it grades an incident.
 *
 * `trial` is the result: the level, the `clause` of the plan that decided it, and the deadlines (`clocks`). Each
 * deadline says who (`from`) must do which action (`what`) towards whom (`to`). One without a `due` time shows the
 * plan's wording instead (`soon`).
 */
defineProps<{ outline: Schemas['PlanOutline']; trial?: Schemas['PlanTrial'] }>()
const example = defineModel<Schemas['PlanExample']>({ required: true })
const { t } = useI18n()
const timeFields = ['occurred', 'verified'] as const
const valueOf = (e: Event) => (e.target as HTMLInputElement).value
function setFact(fact: string, e: Event) {
  example.value = { ...example.value, facts: { ...example.value.facts, [fact]: valueOf(e) } }
}
function setTime(field: string, e: Event) {
  const beijingTime = valueOf(e)
  if (beijingTime) example.value = { ...example.value, [field]: `${beijingTime}:00+08:00` }
}
</script>

<template>
  <SideSection :title="t('plan.try_example')">
    <div class="example">
      <label v-if="outline.classes">
        <span>{{ t('plan.category') }}</span>
        <select name="class" :value="example.facts['class']" @change="setFact('class', $event)">
          <optgroup v-for="g in outline.classes" :key="g.name.en" :label="localizedWording(g.name)">
            <option v-for="v in g.values" :key="v.en" :value="v.en">{{ localizedWording(v) }}</option>
          </optgroup>
        </select>
      </label>
      <label v-for="f in outline.facts" :key="f.name.en">
        <span>{{ readablePlanText(f.name) }}</span>
        <select
          v-if="f.values"
          :name="f.name.en"
          :value="example.facts[f.name.en] ?? ''"
          @change="setFact(f.name.en, $event)"
        >
          <option value="">–</option>
          <option v-for="v in f.values" :key="v.en" :value="v.en">{{ readablePlanText(v) }}</option>
        </select>
        <input v-else type="number" min="0" @change="setFact(f.name.en, $event)" />
      </label>
      <label v-for="field in timeFields" :key="field">
        <span>{{ t(`plan.${field}`) }}</span>
        <input
          type="datetime-local"
          :value="toBeijingTime(example[field]).slice(0, 16)"
          @change="setTime(field, $event)"
        />
      </label>
      <p v-if="trial?.refused" class="bad" role="status">{{ translateServerText(trial.refused) }}</p>
      <template v-else-if="trial">
        <div class="verdict" role="status">
          <LevelFlag :level="trial.level" />
          <div>
            <p class="page-title">
              {{ trial.level ? readablePlanText(outline.levels![trial.level - 1]!, 'level') : t('level_flag.none') }}
            </p>
            <p v-if="trial.clause" class="note">{{ t('plan.based_on', { clause: trial.clause }) }}</p>
          </div>
        </div>
        <h3 class="region">{{ t('plan.example_deadlines') }}</h3>
        <p v-for="(deadline, i) in trial.clocks" :key="i" class="owed" :title="localizedWording(deadline.to)">
          <span>{{ localizedWording(deadline.what) }}</span>
          <b>
            {{ deadline.due ? markProvisional(formatMinute(deadline.due), deadline) : localizedWording(deadline.soon) }}
          </b>
          <span class="note number">{{ localizedWording(deadline.from) }}</span>
        </p>
      </template>
    </div>
  </SideSection>
</template>

<style scoped>
.example {
  display: grid;
  gap: 5px;
}
label,
.owed {
  display: grid;
  grid-template-columns: 88px minmax(0, 1fr);
  align-items: center;
  margin: 0;
}
.owed {
  grid-template-columns: 88px 96px 1fr;
}
input,
select {
  height: 30px;
}
.verdict {
  display: flex;
  align-items: center;
  gap: 10px;
  margin: 6px 0;
  padding: 10px 14px;
  border-radius: 8px;
  background: var(--sunken);
}
</style>
