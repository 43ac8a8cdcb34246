<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import IncidentFilter from './cases/IncidentFilter.vue'
import ListFooter from './cases/ListFooter.vue'
import { useCaseList } from './cases/case-list'
import NewCaseDialog from './cases/NewCaseDialog.vue'
import {
  casePath,
  formatPeriodDates,
  formatObligation,
  formatTermHeading,
  isStaff,
  joinParts,
  deadlineTimesOf,
  type CaseKind,
  type CaseRow,
} from '../cases'
import { useKeys } from '../keys'
import SegmentedControl from '../parts/SegmentedControl.vue'
import Deadline from '../parts/Deadline.vue'
import LevelFlag from '../parts/LevelFlag.vue'
import Tabs from '../parts/Tabs.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { placeOf } from '../tree'
import { formatMinute } from '../words/time'

/**
 * Lists the cases of one `kind`: incidents, warnings or key periods (times of heightened protection). Each row shows
 * the next obligation of its case, which is the open deadline that ends first (`urgent`). `late` counts the deadlines
 * that were met late or are overdue.
 *
 * A case's `class` and `stage` are terms that the emergency plan defines, and `formatTermHeading` gives their display
 * names. Its `unit` is the monitored organisation concerned.
 */
const { kind } = defineProps<{ kind: CaseKind }>()
const { t } = useI18n()
const router = useRouter()
/**
 * The rows and their filters. `list.text` is the search text, and `list.show` is the selected one of `list.options`.
 */
const list = useCaseList(() => kind)
const creatingCase = ref(false)
const [searchInput, tableBody] = [ref<HTMLElement>(), ref<HTMLElement>()]

/** Formats the first source, target and asset of an incident. Returns false for other kinds of case. */
const describeEndpoints = (c: CaseRow) =>
  kind === 'incident' &&
  joinParts([c.source_ips?.[0], c.target_ips?.[0]].filter(Boolean).join(' → '), c.asset_names?.[0])

/** Staff of the security centre may create any case. A user of a monitored organisation may only report an incident. */
const mayCreateCase = computed(() => isStaff() || kind === 'incident')

function moveFocus(by: number) {
  const links = [...(tableBody.value?.querySelectorAll('a') ?? [])]
  links[links.findIndex((a) => a === document.activeElement) + by]?.focus()
}
useKeys([
  { keys: ['j', 'ArrowDown'], labelKey: 'keys.next', handler: () => moveFocus(1) },
  { keys: ['k', 'ArrowUp'], labelKey: 'keys.previous', handler: () => moveFocus(-1) },
  { keys: ['/'], labelKey: 'keys.filter', handler: () => searchInput.value?.focus() },
])
</script>

<template>
  <div class="case-page">
    <Tabs>
      <input
        ref="searchInput"
        v-model.lazy.trim="list.text"
        type="search"
        maxlength="200"
        :placeholder="t('cases.search_placeholder')"
        :aria-label="t('cases.search_placeholder')"
      />
      <SegmentedControl v-model="list.show" :options="list.options" :label="t('alerts.filter')" />
      <button v-if="mayCreateCase" class="button main" @click="creatingCase = true">
        {{ t(`cases.create.${kind}`) }}…
      </button>
    </Tabs>
    <ErrorMessage :text="list.error" />
    <div>
      <IncidentFilter v-if="kind === 'incident' && isStaff()" :model-value="list.criteria" />
      <table v-if="list.rows.length">
        <thead>
          <tr>
            <th>{{ t('word.time') }}</th>
            <th>{{ t('cases.field.title') }}</th>
            <th>{{ t('cases.field.site') }}</th>
            <th>{{ t('cases.next_deadline') }}</th>
            <th>{{ t('cases.stage') }}</th>
          </tr>
        </thead>
        <tbody ref="tableBody">
          <tr
            v-for="c in list.rows"
            :key="c.number"
            class="row"
            :class="{ second: c.closed }"
            @click.exact="router.push(casePath(c))"
          >
            <td class="second">{{ formatMinute(c.occurred ?? c.opened) }}</td>
            <td class="what">
              <div class="case-item">
                <span><LevelFlag v-if="kind !== 'period'" :level="c.level?.rank" :warning="kind === 'warning'" /></span>
                <div>
                  <RouterLink class="plain clip" :class="{ open: !c.closed }" :to="casePath(c)" @click.stop>
                    {{ c.title }}
                  </RouterLink>
                  <p class="note clip">
                    {{ joinParts(c.number, formatTermHeading(c.class), formatPeriodDates(c), describeEndpoints(c)) }}
                  </p>
                </div>
              </div>
            </td>
            <td>
              {{ placeOf(c.site) }}
              <p class="note">{{ c.unit?.name }}</p>
            </td>
            <td>
              <template v-if="c.urgent">
                <Deadline v-bind="deadlineTimesOf(c.urgent)" small />
                <p class="note">{{ formatObligation(c.urgent) }}</p>
              </template>
            </td>
            <td>
              {{ formatTermHeading(c.stage) }}
              <p v-if="c.late" class="note bad">{{ t('cases.missed_deadlines', c.late) }}</p>
            </td>
          </tr>
        </tbody>
      </table>
      <ListFooter :list :kind />
    </div>
    <NewCaseDialog v-if="creatingCase" :kind @close="creatingCase = false" />
  </div>
</template>

<style scoped>
input {
  width: 200px;
  height: 30px;
}
td {
  height: 56px;
}
tr:focus-within {
  background: var(--hover);
}
.what {
  width: 48%;
  max-width: 0;
}
.what a {
  display: block;
}
.open {
  font-weight: 600;
}
@media (max-width: 700px) {
  input {
    width: 100%;
  }
  /* Each case is a block: its title, then its next obligation beside its stage. */
  table,
  tbody {
    display: block;
    min-width: 0;
  }
  thead,
  td:first-child {
    display: none;
  }
  tr {
    display: grid;
    grid-template-columns: repeat(3, auto);
    justify-content: space-between;
    gap: 2px 12px;
    padding: 8px 16px;
    border-bottom: 1px solid var(--line);
  }
  tr td {
    height: auto;
    padding: 0;
    border: 0;
    white-space: normal;
  }
  .what {
    grid-column: 1 / -1;
    width: calc(100vw - 32px);
    max-width: none;
  }
}
</style>
