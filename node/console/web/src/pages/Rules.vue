<script setup lang="ts">
import { Plus } from '@lucide/vue'
import { computed, onScopeDispose, ref, shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter } from 'vue-router'
import { useOneOf, useParam } from '../address'
import { client, unwrap } from '../api/client'
import { serverTime } from '../clock'
import { useKeys } from '../keys'
import { useLoad } from '../load'
import Choice from '../parts/Choice.vue'
import Empty from '../parts/Empty.vue'
import SeverityIcon from '../parts/SeverityIcon.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { hasRight } from '../session'
import { nameOf } from '../tree'
import { formatCount, formatNames, titleOf } from '../words/format'
import RuleEditor from './policies/RuleEditor.vue'

/** The rules of all rule sets, with an editor for one of them. */
const { sid } = defineProps<{ sid?: string }>()
const { t } = useI18n()
const route = useRoute()
const router = useRouter()
const q = useParam('q')
const state = useOneOf('state', ['', 'on', 'off'])
const typed = ref(q.value)
let typing = 0
watch(q, (now) => (typed.value = now))
watch(typed, (now) => {
  clearTimeout(typing)
  typing = window.setTimeout(() => (q.value = now), 250)
})
onScopeDispose(() => clearTimeout(typing))

const query = computed(() => ({ q: q.value, state: state.value }))
const {
  data: list,
  error,
  reload,
} = useLoad((o) => unwrap(client.GET('/api/v1/rules', { ...o, params: { query: query.value } })), {
  watch: () => query.value,
})
const found = computed(() => {
  const { on = 0, off = 0 } = list.value ?? {}
  return { '': on + off, on, off }
})
const filters = computed(() =>
  (['', 'on', 'off'] as const).map((value) => ({
    value,
    label: `${t(`rules.${value || 'all'}`)} ${formatCount(found.value[value])}`,
  })),
)

const chosen = useLoad(
  async (o) =>
    Number(sid) ? unwrap(client.GET('/api/v1/rules', { ...o, params: { query: { sid: Number(sid) } } })) : undefined,
  {
    watch: () => sid,
  },
)
const rule = computed(() => chosen.data.value?.rules.find((r) => !r.off) ?? chosen.data.value?.rules[0])
const capture = shallowRef<File>()

const counted = 1000
const { data: day } = useLoad(async (o) => {
  const body = {
    expr: '*',
    scope: 'subtree',
    top: 'rule.id',
    limit: counted,
    since: new Date(serverTime() - 86_400_000).toJSON(),
  }
  return hasRight('alerts') ? unwrap(client.POST('/api/v1/query', { ...o, body })) : undefined
})
const silent = computed(() => day.value?.sites.filter((s) => s.status !== 'answered').map((s) => nameOf(s.site)) ?? [])
function hitsOf(id: number): string {
  if (!day.value) return ''
  const { top = [], complete } = day.value
  const n = top.find((v) => v.value === String(id))?.count
  if (complete && (n || top.length < counted)) return formatCount(n)
  return n ? `≥ ${formatCount(n)}` : ''
}

const addressOf = (id: number | string) => ({ path: `/policies/rules/sid/${id}`, query: route.query })
async function issued(id: string) {
  await router.replace(addressOf(id))
  await Promise.all([reload(), chosen.reload()])
}
function walk(by: number) {
  const rules = list.value?.rules ?? []
  const next = rules[rules.findIndex((r) => r.sid === Number(sid)) + by]
  if (next) void router.replace(addressOf(next.sid))
}
const field = ref<HTMLInputElement>()
useKeys([
  { keys: ['j'], labelKey: 'rules.next', handler: () => walk(1) },
  { keys: ['k'], labelKey: 'rules.previous', handler: () => walk(-1) },
  { keys: ['/'], labelKey: 'rules.find', handler: () => field.value?.focus() },
])
</script>

<template>
  <div class="page">
    <div class="list">
      <header>
        <div class="spread">
          <h1 class="page-title">{{ t('rules.title') }}</h1>
          <span class="second total">{{ list && t('rules.total', { n: formatCount(list.total) }) }}</span>
          <RouterLink class="button small" :to="addressOf('new')">
            <Plus class="icon" aria-hidden="true" />
            {{ t('rules.write') }}
          </RouterLink>
        </div>
        <input
          ref="field"
          v-model="typed"
          type="search"
          maxlength="200"
          :aria-label="t('rules.find')"
          :placeholder="t('rules.find')"
        />
        <p><Choice v-model="state" :options="filters" :label="t('policies.state')" /></p>
        <ErrorMessage :text="error || chosen.error.value" />
      </header>
      <p class="spread note columns">
        <span v-if="silent.length" class="warn">{{ t('rules.without', { names: formatNames(silent, 1) }) }}</span>
        <span v-else>{{ t('rules.title') }}</span>
        <span v-if="day">{{ t('rules.hits') }}</span>
      </p>
      <ul>
        <li v-for="(r, i) in list?.rules" :key="i">
          <RouterLink class="plain" :class="{ chosen: r.sid === Number(sid) }" :to="addressOf(r.sid)">
            <SeverityIcon :severity="r.level" />
            <span class="clip name">{{ titleOf(r) || r.text }}</span>
            <span>{{ r.off ? t('rules.off') : hitsOf(r.sid) }}</span>
            <span class="note clip">{{ r.sid }}:{{ r.rev }} · {{ r.builtin ? t('overrides.builtin') : r.name }}</span>
          </RouterLink>
        </li>
        <li v-if="list && found[state] > list.rules.length" class="note end">
          {{ t('rules.more', { n: formatCount(found[state] - list.rules.length) }) }}
        </li>
        <li v-if="list && !found[state]" class="second end">
          {{ t(list.total ? 'rules.no_match' : 'policies.none_help') }}
        </li>
      </ul>
    </div>
    <RuleEditor v-if="sid === 'new'" v-model:capture="capture" @issued="issued" />
    <RuleEditor
      v-else-if="rule"
      :key="`${rule.sid}/${rule.version}`"
      v-model:capture="capture"
      :rule="rule"
      :hits="hitsOf(rule.sid)"
      @issued="issued"
    />
    <div v-else-if="!chosen.busy.value">
      <Empty :title="t(sid ? 'rules.unknown' : 'rules.pick', { sid })" :help="t('rules.pick_help')" />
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
