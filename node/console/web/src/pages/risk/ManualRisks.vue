<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import RiskGrade from './RiskGrade.vue'
import EditDialog, { type Field } from '../dispatch/EditDialog.vue'
import { dayOf, optionsOf } from '../dispatch/dispatch'
import { client, unwrap, type Schemas } from '../../api/client'
import { joinParts } from '../../cases'
import { useLoad } from '../../load'
import AddButton from '../../parts/AddButton.vue'
import DataTable from '../../parts/DataTable.vue'
import EmptyState from '../../parts/EmptyState.vue'
import Tabs from '../../parts/Tabs.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight } from '../../session'

type Entry = Schemas['PostureEntry']

/**
 * The register of risks that users enter by hand, because no tool detects them. The node rates them with the same risk
 * matrices as detected risks. An entry's `weakness` describes the vulnerability, and `stale` means that a new
 * assessment is due.
 */
const { t } = useI18n()
const { data, error, reload } = useLoad((o) => unwrap(client.GET('/api/v1/risk/entries', o)))
const editing = ref<Partial<Entry>>()
const newEntry: Partial<Entry> = {
  treatment: 'reduce',
  factors: { confidentiality: 3, integrity: 3, availability: 3, threat: 3, weakness: 3 },
}
/**
 * The factors that the user grades from 1 to 5. The further factor `controls` is the number of grades by which existing
 * controls reduce the vulnerability. Each factor is a number in the entry's `factors`. The entry's own fields of the
 * same names, such as `threat` and `controls`, describe the factors in words.
 */
const gradedFactors = ['confidentiality', 'integrity', 'availability', 'threat', 'weakness'] as const
const fields = (): Field[] => [
  { name: 'asset', required: true },
  {
    name: 'threat',
    required: true,
    options: optionsOf('assessment.threats', ['people', 'system', 'environment', 'nature']),
  },
  { name: 'weakness', required: true },
  { name: 'kind', required: true, options: optionsOf('assessment.kinds', ['technical', 'operational', 'managerial']) },
  { name: 'controls' },
  {
    name: 'treatment',
    required: true,
    options: optionsOf('assessment.treatments', ['reduce', 'avoid', 'transfer', 'accept']),
  },
  { name: 'plan' },
  { name: 'owner' },
]
const save = (body: Entry) => unwrap(client.POST('/api/v1/risk/entries', { body }))
const remove = () =>
  unwrap(client.DELETE('/api/v1/risk/entries/{id}', { params: { path: { id: editing.value!.id! } } }))
const columns = computed(() => [
  { label: t('rail.risk'), width: '130px' },
  ...['asset', 'weakness', 'plan'].map((name) => t(`assessment.form.${name}`)),
  { label: t('assessment.last_assessed'), width: '130px', number: true },
])
</script>

<template>
  <div>
    <Tabs>
      <AddButton v-if="hasRight('triage')" @click="editing = newEntry">{{ t('assessment.add') }}</AddButton>
    </Tabs>
    <ErrorMessage :text="error" />
    <EmptyState v-if="data && !data.length" :title="t('assessment.none')" :help="t('assessment.none_help')" />
    <DataTable
      v-else-if="data"
      v-slot="{ row: { entry: e, rating, stale } }"
      class="list"
      :columns
      :rows="data"
      :row-key="({ entry: e }) => e.id"
      :pickable="() => hasRight('triage')"
      @pick="({ entry: e }) => (editing = e)"
    >
      <td><RiskGrade :risk="rating.risk" /></td>
      <td>
        <component :is="hasRight('triage') ? 'button' : 'span'">{{ e.asset }}</component>
        <p class="note">{{ t('assessment.grades', rating) }}</p>
      </td>
      <td>
        {{ e.weakness }}
        <p class="note">
          {{ joinParts(t(`assessment.kinds.${e.kind}`), t(`assessment.threats.${e.threat}`), e.controls) }}
        </p>
      </td>
      <td>
        {{ e.plan }}
        <p class="note">{{ joinParts(t(`assessment.treatments.${e.treatment}`), e.owner) }}</p>
      </td>
      <td class="number second">
        {{ dayOf(e.changed!) }}
        <p v-if="stale" class="warn">{{ t('assessment.review_due') }}</p>
      </td>
    </DataTable>
    <EditDialog
      v-if="editing"
      v-slot="{ draft }"
      :title="editing.asset ?? t('assessment.add')"
      label-group="assessment.form"
      :value="editing"
      :fields="fields"
      :save="save"
      :remove="editing.id ? remove : undefined"
      @done="reload"
      @close="editing = undefined"
    >
      <div class="factors">
        <label v-for="name in gradedFactors" :key="name" class="labelled">
          {{ t(`assessment.factor.${name}`) }}
          <select v-model="draft.factors[name]" :name="`factors.${name}`">
            <option v-for="n in 5" :key="n" :value="n">{{ n }} {{ t(`risk.grade.${n}`) }}</option>
          </select>
        </label>
        <label class="labelled">
          {{ t('assessment.factor.controls') }}
          <select v-model="draft.factors.controls">
            <option :value="undefined">0</option>
            <option v-for="n in 4" :key="n" :value="n">{{ n }}</option>
          </select>
        </label>
      </div>
    </EditDialog>
  </div>
</template>

<style scoped src="../dispatch/dispatch.css"></style>
<style scoped>
.factors {
  display: grid;
  grid-template-columns: repeat(3, 1fr);
  gap: 10px 16px;
}
</style>
