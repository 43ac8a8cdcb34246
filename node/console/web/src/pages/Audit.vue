<script setup lang="ts">
import { Search } from '@lucide/vue'
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter } from 'vue-router'
import { useEnumParam, useParam } from '../url-state'
import { client, unwrap, type Schemas } from '../api/client'
import { serverTime } from '../clock'
import { useKeys } from '../keys'
import { useLoad } from '../load'
import SegmentedControl from '../parts/SegmentedControl.vue'
import DataTable from '../parts/DataTable.vue'
import EmptyState from '../parts/EmptyState.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { describeAuditEntry } from '../words/audit'
import { toBeijingTime, formatCount } from '../words/format'
import AuditExport from './people/AuditExport.vue'
import AuditChains from './people/AuditChains.vue'
import { parseBeijingTime, formatRoles } from './people/people'

type Line = Schemas['AuditLine']

/** The audit log, and the proof that it has not been altered. */
const { t } = useI18n()
const route = useRoute()
const router = useRouter()
const topics = ['notable', 'all', 'login', 'rights', 'policy', 'data', 'export', 'refused'] as const
const today = toBeijingTime(serverTime()).slice(0, 10)
const topic = useEnumParam('topic', topics)
const day = useParam('day', today) // empty means all days
const site = useParam('site')
const searchText = useParam('q')
/** The position in the log before which entries are listed. It is empty for the newest page. */
const before = useParam('before')
const searchInput = ref<HTMLInputElement>()
const limit = 200

const range = computed(() => ({
  site: site.value || undefined,
  q: searchText.value || undefined,
  ...(day.value && { since: parseBeijingTime(`${day.value}T00:00`), until: parseBeijingTime(`${day.value}T24:00`) }),
}))
const query = computed(() => ({
  ...range.value,
  limit,
  topic: topic.value === 'all' ? undefined : topic.value,
  before: Number(before.value) || undefined,
}))
// The response always includes the English text, so a change of language needs no new request.
const chinese = { 'Accept-Language': 'zh' }
const { data: lines, error } = useLoad(
  (o) =>
    unwrap(
      client.GET('/api/v1/audit', { ...o, headers: { ...o.headers, ...chinese }, params: { query: query.value } }),
    ),
  {
    watch: () => query.value,
    every: 30_000,
  },
)
const { data: summary, refresh: refreshSummary } = useLoad(
  (o) => unwrap(client.GET('/api/v1/audit/summary', { ...o, params: { query: range.value } })),
  {
    watch: () => range.value,
    every: 30_000,
  },
)
const options = computed(() =>
  topics.map((value) => ({
    value,
    label: `${t(`audit.topic.${value}`)} ${formatCount(value === 'all' ? summary.value?.lines : summary.value?.topics[value])}`,
  })),
)

/** Formats an entry in the user's language. For a site below, only numbers are known, because names stay at the site that recorded them. */
function formatEntry(l: Line) {
  const [kind = '', n = ''] = l.actor.split(' ')
  // Each site has its own hash chain, and this site's comes first.
  const chain = summary.value?.chains.find((c) => c.site === l.site)
  const isFromLowerSite = chain !== summary.value?.chains[0]
  const text = describeAuditEntry(l)
  const who =
    kind === 'user' && text.name ? text.name.replace(/^\S+ (?!by token)/, '') : t(`audit.${kind || 'part'}`, { n })
  return {
    ...l,
    ...text,
    who,
    office: kind === 'user' ? formatRoles(l.roles) : text.name,
    place: chain?.name ?? l.site,
    where: isFromLowerSite ? chain?.name : l.from,
  }
}
const rows = computed(() => lines.value?.map(formatEntry) ?? [])

const position = computed(() => Number(route.params.seq) || 0)
const { data: chosen } = useLoad(
  async (o) => {
    const listed = lines.value?.find((l) => l.position === position.value)
    if (listed || !position.value) return listed
    return (
      await unwrap(client.GET('/api/v1/audit', { ...o, params: { query: { before: position.value + 1, limit: 1 } } }))
    ).find((l) => l.position === position.value)
  },
  { watch: () => position.value },
)
const selectedEntry = computed(() => chosen.value && formatEntry(chosen.value))
const selectEntry = (l?: Line) => router.replace({ path: l ? `/audit/${l.position}` : '/audit', query: route.query })
async function moveSelection(by: number) {
  await selectEntry(rows.value[rows.value.findIndex((l) => l.position === position.value) + by] ?? chosen.value)
  document.querySelector<HTMLElement>('.row[aria-selected=true]')?.focus()
}
useKeys([
  { keys: ['j', 'ArrowDown'], labelKey: 'audit.next', handler: () => moveSelection(1) },
  { keys: ['k', 'ArrowUp'], labelKey: 'audit.previous', handler: () => moveSelection(-1) },
  { keys: ['/'], labelKey: 'audit.find', handler: () => searchInput.value?.focus() },
  { keys: ['Escape'], labelKey: 'word.close', handler: () => selectEntry() },
])
const abbreviateHash = (hash: string) => `${hash.slice(0, 8)}…${hash.slice(-8)}`
const columns = computed(() => [
  { label: t('audit.time'), width: day.value ? '96px' : '176px' },
  { label: t('audit.who'), width: '17%' },
  { label: t('audit.what'), width: '16%' },
  t('audit.object'),
  { label: t('audit.from'), width: '104px' },
  { label: t('audit.result'), width: '76px', number: true },
])
</script>

<template>
  <div class="people audit">
    <div class="list">
      <header class="head" @change="before = ''">
        <h1 class="lead">{{ t('audit.title') }}</h1>
        <span v-if="summary" class="second clip">
          {{
            t('audit.sum', {
              day: day === today ? t('audit.today') : day,
              n: formatCount(summary.lines),
              refused: formatCount(summary.topics['refused']),
              locked: summary.locked,
            })
          }}
        </span>
        <select v-model="site" class="end" :aria-label="t('audit.site')">
          <option value="">{{ t('audit.all_sites') }}</option>
          <option v-for="c in summary?.chains" :key="c.site" :value="c.site">{{ c.name }}</option>
        </select>
        <input v-model="day" type="date" :aria-label="t('audit.day')" />
      </header>
      <div class="head acts topics">
        <SegmentedControl
          v-model="topic"
          :options="options"
          :label="t('audit.what')"
          @update:model-value="before = ''"
        />
        <span class="filter end">
          <Search class="icon" aria-hidden="true" />
          <input
            ref="searchInput"
            v-model.lazy="searchText"
            :placeholder="t('audit.find')"
            :aria-label="t('audit.find')"
            @change="before = ''"
          />
        </span>
      </div>
      <ErrorMessage :text="error" />
      <DataTable
        v-if="rows.length"
        v-slot="{ row: l }"
        :columns
        :rows
        row-key="position"
        :selected="(l) => position === l.position"
        focusable
        @pick="selectEntry"
      >
        <td class="second">
          {{
            toBeijingTime(l.at)
              .slice(day ? 11 : 0, 19)
              .replace('T', ' ')
          }}
        </td>
        <td>
          {{ l.who }}
          <span class="note">{{ l.office }}</span>
        </td>
        <td>{{ l.verb }}</td>
        <td class="second">{{ l.about || '—' }}</td>
        <td class="second">{{ l.where || '—' }}</td>
        <td class="number" :class="l.result === 'ok' ? 'second' : 'bad'">{{ t(`audit.${l.result}`) }}</td>
      </DataTable>
      <EmptyState v-else-if="lines" :title="t('audit.none')">
        <RouterLink to="/audit?topic=all&day=">{{ t('audit.everything') }}</RouterLink>
      </EmptyState>
      <p class="head">
        <button v-if="before" class="button" @click="before = ''">{{ t('audit.newest') }}</button>
        <button v-if="rows.length === limit" class="button" @click="before = String(rows.at(-1)?.position)">
          {{ t('audit.older') }}
        </button>
      </p>
    </div>
    <div class="side">
      <AuditChains
        v-if="summary?.chains[0]"
        :own="summary.chains[0]"
        :below="summary.chains.slice(1)"
        @checked="refreshSummary"
      />
      <section v-if="selectedEntry" class="block">
        <header class="head">
          <h2 class="region">{{ t('audit.chosen') }}</h2>
          <span class="note clip">
            {{ t('audit.seq', { site: selectedEntry.place, n: formatCount(selectedEntry.seq) }) }}
          </span>
          <RouterLink
            class="link end"
            :to="{
              query: {
                topic: 'all',
                day: toBeijingTime(selectedEntry.at).slice(0, 10),
                before: selectedEntry.position + 11,
              },
            }"
          >
            {{ t('audit.around') }}
          </RouterLink>
        </header>
        <dl class="facts">
          <dt>{{ t('audit.time') }}</dt>
          <dd>{{ toBeijingTime(selectedEntry.at).replace('T', ' ') }} +08:00</dd>
          <dt>{{ t('audit.who') }}</dt>
          <dd>
            {{ selectedEntry.name || selectedEntry.who }}
            <span class="note">{{ formatRoles(selectedEntry.roles) }}</span>
          </dd>
          <dt>{{ t('audit.what') }}</dt>
          <dd>{{ selectedEntry.verb }}</dd>
          <dt>{{ t('audit.object') }}</dt>
          <dd>
            <RouterLink
              v-if="selectedEntry.name && selectedEntry.object?.startsWith('request ')"
              :to="`/me?request=${selectedEntry.object.slice('request '.length)}`"
            >
              {{ selectedEntry.about }}
            </RouterLink>
            <template v-else>{{ selectedEntry.about || '—' }}</template>
          </dd>
          <dt>{{ t('audit.from') }}</dt>
          <dd>{{ selectedEntry.where || '—' }}</dd>
          <dt>{{ t('audit.result') }}</dt>
          <dd>{{ t(`audit.${selectedEntry.result}`) }}</dd>
          <dt>{{ t('audit.after') }}</dt>
          <dd class="mono" :title="selectedEntry.after">{{ abbreviateHash(selectedEntry.after) }}</dd>
          <dt>{{ t('audit.before') }}</dt>
          <dd class="mono" :title="selectedEntry.before">{{ abbreviateHash(selectedEntry.before) }}</dd>
        </dl>
      </section>
      <AuditExport :day="day || today" :site="site" />
    </div>
  </div>
</template>

<style scoped>
.audit {
  --side: 448px;
  --row: 42px;
}
header > select,
header > input {
  width: auto;
  height: 28px;
  border-color: var(--line2);
  font-size: 12px;
}
.audit .list .topics {
  padding-block: 6px 10px;
  border-bottom: 1px solid var(--line);
}
td.bad {
  font-weight: 600;
}
</style>
