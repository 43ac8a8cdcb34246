<script setup lang="ts">
import { Plus } from '@lucide/vue'
import { computed, onScopeDispose, ref, shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter } from 'vue-router'
import { useEnumParam, useParam } from '../url-state'
import { client, unwrap } from '../api/client'
import { serverTime } from '../clock'
import { useKeys } from '../keys'
import { useLoad } from '../load'
import SegmentedControl from '../parts/SegmentedControl.vue'
import EmptyState from '../parts/EmptyState.vue'
import SeverityIcon from '../parts/SeverityIcon.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { hasRight } from '../session'
import { nameOf } from '../tree'
import { formatCount, formatNames, alertTitle } from '../words/format'
import { changedOverrides } from './policies/overrides'
import RetractionOffer from './policies/RetractionOffer.vue'
import RuleEditor from './policies/RuleEditor.vue'
import SigmaRules from './policies/hunt/SigmaRules.vue'

/**
 * Lists the detection rules of all rule sets, beside an editor for the selected rule. `sid` is the ID of that rule, or
 * "new" for a new rule, or "sigma" for the Sigma rules. Of a rule, `rev` is its revision, and `name` and `version` are
 * those of its rule set.
 */
const { sid } = defineProps<{ sid?: string }>()
const { t } = useI18n()
const route = useRoute()
const router = useRouter()
const q = useParam('q')
const state = useEnumParam('state', ['', 'on', 'off'])
const typedSearch = ref(q.value)
let debounceTimer = 0
watch(q, (text) => (typedSearch.value = text))
watch(typedSearch, (text) => {
  clearTimeout(debounceTimer)
  debounceTimer = window.setTimeout(() => (q.value = text), 250)
})
onScopeDispose(() => clearTimeout(debounceTimer))

const query = computed(() => ({ q: q.value, state: state.value }))
const {
  data: list,
  error,
  reload,
} = useLoad((o) => unwrap(client.GET('/api/v1/rules', { ...o, params: { query: query.value } })), {
  watch: () => query.value,
})
/** The numbers of matching rules, by value of the state filter. In contrast, `list.total` counts all enabled rules. */
const countByState = computed(() => {
  const { on = 0, off = 0 } = list.value ?? {}
  return { '': on + off, on, off }
})
const filters = computed(() =>
  (['', 'on', 'off'] as const).map((value) => ({
    value,
    label: `${t(`rules.${value || 'all'}`)} ${formatCount(countByState.value[value])}`,
  })),
)

const ruleRequest = useLoad(
  async (o) =>
    Number(sid) ? unwrap(client.GET('/api/v1/rules', { ...o, params: { query: { sid: Number(sid) } } })) : undefined,
  {
    watch: () => sid,
  },
)
/** If several rules have the selected ID, an enabled one is preferred. */
const rule = computed(() => ruleRequest.data.value?.rules.find((r) => !r.off) ?? ruleRequest.data.value?.rules[0])
/** The packet capture on which rules are tested. It is kept here so that it outlives the editor of one rule. */
const capture = shallowRef<File>()

const maxCountedRules = 1000
/**
 * Counts the last day's alerts by rule. `top` lists the rules with the most, and `complete` is false if results are
 * missing.
 */
const { data: hitsLastDay } = useLoad(async (o) => {
  const body = {
    expr: '*',
    scope: 'subtree',
    top: 'rule.id',
    limit: maxCountedRules,
    since: new Date(serverTime() - 86_400_000).toJSON(),
  }
  return hasRight('alerts') ? unwrap(client.POST('/api/v1/query', { ...o, body })) : undefined
})
const unansweredSites = computed(
  () => hitsLastDay.value?.sites.filter((s) => s.status !== 'answered').map((s) => nameOf(s.site)) ?? [],
)
/** Formats a rule's hits in the last day. Incomplete results give a lower bound, and an unknown count gives ''. */
function formatHits(id: number): string {
  if (!hitsLastDay.value) return ''
  const { top = [], complete } = hitsLastDay.value
  const count = top.find((v) => v.value === String(id))?.count
  // A rule that is absent from `top` has no hits, unless that list was cut off at its limit.
  const isCutOff = top.length >= maxCountedRules
  const isExact = complete && (count || !isCutOff)
  if (isExact) return formatCount(count)
  return count ? `≥ ${formatCount(count)}` : ''
}

const ruleLink = (id: number | string) => ({ path: `/policies/rules/sid/${id}`, query: route.query })
async function showIssuedRule(id: string) {
  await router.replace(ruleLink(id))
  await Promise.all([reload(), ruleRequest.reload()])
}
function moveSelection(by: number) {
  const rules = list.value?.rules ?? []
  const next = rules[rules.findIndex((r) => r.sid === Number(sid)) + by]
  if (next) void router.replace(ruleLink(next.sid))
}
const searchInput = ref<HTMLInputElement>()
useKeys([
  { keys: ['j'], labelKey: 'rules.next', handler: () => moveSelection(1) },
  { keys: ['k'], labelKey: 'rules.previous', handler: () => moveSelection(-1) },
  { keys: ['/'], labelKey: 'rules.find', handler: () => searchInput.value?.focus() },
])
</script>

<template>
  <div class="page">
    <div class="list">
      <header>
        <div class="spread">
          <h1 class="page-title">{{ t('rules.title') }}</h1>
          <span class="second total">{{ list && t('rules.enabled_count', { n: formatCount(list.total) }) }}</span>
          <RouterLink class="button small" :to="ruleLink('new')">
            <Plus class="icon" aria-hidden="true" />
            {{ t('rules.create') }}
          </RouterLink>
        </div>
        <input
          ref="searchInput"
          v-model="typedSearch"
          type="search"
          maxlength="200"
          :aria-label="t('rules.find')"
          :placeholder="t('rules.find')"
        />
        <p><SegmentedControl v-model="state" :options="filters" :label="t('policies.state')" /></p>
        <RouterLink :to="ruleLink('sigma')">{{ t('retro_hunt.sigma_rules') }}</RouterLink>
        <ErrorMessage :text="error || ruleRequest.error.value" />
        <RetractionOffer v-if="changedOverrides" :policy="changedOverrides" />
      </header>
      <p class="spread note columns">
        <span v-if="unansweredSites.length" class="warn">
          {{ t('rules.incomplete_response', { names: formatNames(unansweredSites, 1) }) }}
        </span>
        <span v-else>{{ t('rules.title') }}</span>
        <span v-if="hitsLastDay">{{ t('rules.alerts_24h') }}</span>
      </p>
      <ul>
        <li v-for="(r, i) in list?.rules" :key="i">
          <RouterLink class="plain" :class="{ chosen: r.sid === Number(sid) }" :to="ruleLink(r.sid)">
            <SeverityIcon :severity="r.level" />
            <span class="clip name">{{ alertTitle(r) || r.text }}</span>
            <span>{{ r.off ? t('rules.off') : formatHits(r.sid) }}</span>
            <span class="note clip">{{ r.sid }}:{{ r.rev }} · {{ r.builtin ? t('overrides.builtin') : r.name }}</span>
          </RouterLink>
        </li>
        <li v-if="list && countByState[state] > list.rules.length" class="note end">
          {{ t('rules.more', { n: formatCount(countByState[state] - list.rules.length) }) }}
        </li>
        <li v-if="list && !countByState[state]" class="second end">
          {{ t(list.total ? 'rules.no_match' : 'policies.none_help') }}
        </li>
      </ul>
    </div>
    <RuleEditor v-if="sid === 'new'" v-model:capture="capture" @issued="showIssuedRule" />
    <SigmaRules v-else-if="sid === 'sigma'" />
    <RuleEditor
      v-else-if="rule"
      :key="`${rule.sid}/${rule.version}`"
      v-model:capture="capture"
      :rule="rule"
      :hits="formatHits(rule.sid)"
      @issued="showIssuedRule"
    />
    <div v-else-if="!ruleRequest.busy.value">
      <EmptyState :title="t(sid ? 'rules.unknown' : 'rules.select', { sid })" :help="t('rules.select_help')" />
    </div>
  </div>
</template>

<style scoped>
.page {
  display: grid;
  grid-template: minmax(0, 1fr) / 336px minmax(0, 1fr);
  height: 100%;
}
.list {
  display: flex;
  flex-direction: column;
  border-right: 1px solid var(--line);
}
header {
  display: grid;
  gap: 8px;
  padding: 12px 16px;
}
.total {
  flex: 1;
}
.columns {
  padding: 4px 16px;
  border-block: 1px solid var(--line);
}
ul {
  overflow: auto;
}
li a {
  display: grid;
  grid-template-columns: auto minmax(0, 1fr) auto;
  align-items: center;
  gap: 0 10px;
  padding: 7px 16px;
  border-bottom: 1px solid var(--line);
}
li a:hover {
  background: var(--hover);
  text-decoration: none;
}
li a.chosen {
  background: var(--soft);
  box-shadow: inset 2px 0 var(--accent);
}
.chosen .name {
  font-weight: 600;
}
li a .note {
  grid-column: 2;
}
.end {
  padding: 12px 16px;
}
</style>
