<script setup lang="ts">
import { Ellipsis } from '@lucide/vue'
import { computed, ref, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { useExplorer } from './explorer'
import type { SearchState } from './search'
import { formatValue } from './values'
import type { Schemas } from '../../api/client'
import { useLoad } from '../../load'
import ClippedText from '../../parts/ClippedText.vue'
import SegmentedControl from '../../parts/SegmentedControl.vue'
import { nameOf } from '../../tree'
import { formatCount, formatNames } from '../../words/format'
import { translateServerText } from '../../words/node'

/** The most or least frequent values of a field among all matches of the search. Ticking one filters the search. */
const { search, field, limit, startsRare } = defineProps<{
  search: SearchState
  field: string
  limit: number
  startsRare?: boolean
}>()
const emit = defineEmits<{ ticked: [] }>()
const { t } = useI18n()
const explorer = useExplorer()
const orders = ['frequent', 'rare'] as const
const order = ref<(typeof orders)[number]>(startsRare ? 'rare' : 'frequent')

/** While a new search runs, the last count stays, so that the list does not jump under the pointer. */
const lastCount = shallowRef<{ order: string; result: Schemas['QueryResult'] }>()
const { data, error, busy } = useLoad(
  async (o) => {
    if (!search.result) return undefined
    const countedOrder = order.value
    // One more is asked for, because records without the field are counted as an empty value.
    const result = await search.countValues(field, { rare: countedOrder === 'rare', limit: limit + 1 }, o)
    lastCount.value = { order: countedOrder, result }
    return result
  },
  { watch: () => [search.result?.id, order.value] },
)
const result = computed(() =>
  lastCount.value?.order === order.value && !error.value ? lastCount.value.result : undefined,
)
const values = computed(() => (result.value?.top ?? []).filter((v) => v.value).slice(0, limit))
const maxCount = computed(() => Math.max(...values.value.map((v) => v.count), 1))
const missingSites = computed(() => result.value?.sites.filter((s) => s.status !== 'answered') ?? [])
const remarks = computed(() => {
  const sites = formatNames(missingSites.value.map((s) => nameOf(s.site)))
  const refusal = missingSites.value.find((s) => s.status === 'refused')?.reason
  return [
    sites && t('search.values.without_sites', { sites }),
    refusal && translateServerText(refusal),
    ...(result.value?.notes ?? []).filter((note) => !note.site).map((note) => translateServerText(note.text)),
  ].filter((remark): remark is string => !!remark)
})

/** Formats a count. If a site's list left it uncertain, it is a range. */
const formatRange = ({ count, more }: Schemas['ValueCount']) =>
  more ? `${formatCount(count)}–${formatCount(count + more)}` : formatCount(count)

function toggle(value: string) {
  const chosen = search.chosen(field)
  search.choose(field, chosen.includes(value) ? chosen.filter((v) => v !== value) : [...chosen, value])
  emit('ticked')
}
</script>

<template>
  <div class="field-values" :aria-busy="busy">
    <div class="spread">
      <SegmentedControl
        v-model="order"
        :options="orders.map((value) => ({ value, label: t(`search.values.${value}`) }))"
        :label="t('search.values.order')"
      />
      <slot :rare="order === 'rare'" />
    </div>
    <ul :class="{ stale: busy || !data }">
      <li v-for="v in values" :key="v.value">
        <label :style="{ '--share': `${(100 * v.count) / maxCount}%` }">
          <input type="checkbox" :checked="search.chosen(field).includes(v.value)" @change="toggle(v.value)" />
          <ClippedText translate="no" :text="formatValue(field, v.value)" />
          <span class="note">{{ formatRange(v) }}</span>
        </label>
        <button
          class="tool second"
          aria-haspopup="dialog"
          :aria-label="t('search.menu.open')"
          @click="explorer.openMenu($event, { field, value: v.value })"
        >
          <Ellipsis class="icon" />
        </button>
      </li>
    </ul>
    <p v-if="error" class="note bad" role="alert">{{ error }}</p>
    <p v-else-if="!result && busy" class="note">{{ t('word.loading') }}</p>
    <p v-else-if="result && !values.length && !missingSites.length" class="note">{{ t('search.values.none') }}</p>
    <p v-for="remark in remarks" :key="remark" class="note warn">{{ remark }}</p>
  </div>
</template>

<style scoped>
.field-values {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: 4px;
}
.spread {
  font-size: 12px;
}
li {
  display: flex;
  align-items: center;
  gap: 2px;
}
label {
  display: grid;
  flex: 1;
  grid-template-columns: auto minmax(0, 1fr) auto;
  align-items: center;
  gap: 8px;
  min-width: 0;
  min-height: 26px;
  margin: 0;
  background: linear-gradient(var(--line2), var(--line2)) 0 100% / var(--share) 2px no-repeat;
  color: var(--ink);
  cursor: pointer;
}
.stale label {
  color: var(--ink3);
}
p {
  overflow-wrap: anywhere;
}
@media (max-width: 700px) {
  label {
    min-height: 40px;
  }
}
</style>
