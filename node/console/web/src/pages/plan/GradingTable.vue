<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import LevelFlag from '../../parts/LevelFlag.vue'
import { planWord, readablePlanText } from '../../plan-labels'

/**
 * The emergency plan as a table, with a column for each incident level, the most severe on the right. Its rows are the
 * grading criteria, the time limits, and the final approver of each approval chain.
 *
 * `trial` is the result of grading an example incident. The column of its level is tinted, the cell that decided the
 * level is framed, and its procedures are listed below the table.
 *
 * The plan's texts are bilingual. `planWord` picks the user's language, and `readablePlanText` also replaces
 * identifiers with words. A `clause` cites the regulation on which a rule or a procedure is based.
 */
const { outline, trial } = defineProps<{ outline: Schemas['PlanOutline']; trial?: Schemas['PlanTrial'] }>()
const { t } = useI18n()
const showsUntimedRows = ref(false)
const showsAllProcedures = ref(false)
/** The levels in column order. Rank 1 is the most severe. */
const levels = computed(() => (outline.levels ?? []).map((name, i) => ({ name, rank: i + 1 })).reverse())
const rowsByGroup = computed(() => ({
  criteria: outline.criteria,
  // A row is `timed` if the plan gives a number for it, rather than words such as "promptly".
  times: outline.times?.filter((r) => r.timed || showsUntimedRows.value),
  chains: outline.chains,
}))
const procedures = computed(() =>
  outline.procedures?.filter((p) => showsAllProcedures.value || trial?.procedures?.includes(p.id)),
)
const cellsAt = (row: Schemas['PlanRow'], rank: number) => row.cells.filter((c) => c.level === rank)
/** Joins the distinct texts (`say`) of a row's cells for one level. */
const cellText = (row: Schemas['PlanRow'], rank: number) =>
  [...new Set(cellsAt(row, rank).map((c) => readablePlanText(c.say)))].join(' / ') || '–'
/** Reports whether a cell holds the grading rule that gave the example incident its level. */
const decidedTheLevel = (row: Schemas['PlanRow'], rank: number) =>
  cellsAt(row, rank).some((c) => c.rule && c.rule === trial?.rule)
</script>

<template>
  <table>
    <tbody v-for="(rows, group) in rowsByGroup" :key="group">
      <tr v-if="group !== 'chains'" class="head">
        <th>
          <span class="spread">
            <span class="region">{{ t(`plan.${group}`) }}</span>
            <button v-if="group === 'times'" class="link note" @click="showsUntimedRows = !showsUntimedRows">
              {{ t(showsUntimedRows ? 'plan.show_timed_only' : 'plan.show_untimed') }}
            </button>
          </span>
        </th>
        <th v-for="l in levels" :key="l.rank" :class="{ applies: l.rank === trial?.level }">
          <!-- Only the first heading row shows the levels. The second keeps them for screen readers. -->
          <b :class="group === 'criteria' ? 'inline' : 'visually-hidden'">
            <LevelFlag :level="l.rank" />
            {{ readablePlanText(l.name, 'level') }}
          </b>
        </th>
      </tr>
      <tr v-for="(row, i) in rows" :key="i">
        <td>
          {{ readablePlanText(row.name) }}
          <span class="note">{{ readablePlanText(row.note) }}</span>
        </td>
        <td
          v-for="l in levels"
          :key="l.rank"
          class="second"
          :title="cellsAt(row, l.rank)[0]?.clause"
          :class="{
            applies: l.rank === trial?.level,
            decides: decidedTheLevel(row, l.rank),
          }"
        >
          {{ cellText(row, l.rank) }}
        </td>
      </tr>
    </tbody>
  </table>
  <div v-if="outline.procedures" class="procedures">
    <button class="link note" @click="showsAllProcedures = !showsAllProcedures">
      {{ showsAllProcedures ? t('plan.example_steps') : t('plan.all_steps', { n: outline.procedures.length }) }}
    </button>
    <template v-for="p in procedures" :key="p.id">
      <h2>
        <span class="region">{{ t('plan.steps', { name: planWord(p.name), n: p.steps?.length ?? 0 }) }}</span>
        <span class="note">{{ p.clause }}</span>
      </h2>
      <ol>
        <li v-for="(s, i) in p.steps" :key="i">
          <span class="note">{{ i + 1 }}</span>
          <b>{{ planWord(s) }}</b>
        </li>
      </ol>
    </template>
  </div>
</template>

<style scoped>
td,
th {
  position: relative;
  height: 32px;
  padding: 4px 10px;
  white-space: normal;
}
tr > :first-child {
  padding-left: 20px;
}
.head b {
  vertical-align: middle;
}
.head th {
  height: 40px;
  color: var(--ink);
}
.head th:first-child {
  width: 27%;
}
.applies {
  background: var(--soft);
  color: var(--ink);
}
td.applies {
  font-weight: 600;
}
.decides {
  box-shadow: inset 0 0 0 2px var(--accent);
}
.procedures {
  display: flow-root;
  padding: 10px 20px 4px;
  border-bottom: 1px solid var(--line);
}
.procedures > button {
  float: right;
  min-height: 24px;
}
h2 .note {
  margin-left: 8px;
}
ol {
  display: flex;
  flex-wrap: wrap;
  gap: 8px;
  margin: 10px 0;
}
li {
  display: flex;
  align-items: center;
  gap: 7px;
}
li span {
  flex: none;
  width: 20px;
  border: 1px solid var(--line2);
  border-radius: 50%;
  text-align: center;
}
li:not(:last-child)::after {
  content: '';
  width: 40px;
  border-top: 1px solid var(--line2);
}
</style>
