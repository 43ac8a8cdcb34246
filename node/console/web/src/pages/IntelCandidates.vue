<script setup lang="ts">
import { computed, reactive, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { useEnumParam, useParam } from '../url-state'
import { client, unwrap, type Schemas } from '../api/client'
import { useOffset } from '../list'
import { useAction, useLoad } from '../load'
import SegmentedControl from '../parts/SegmentedControl.vue'
import CloseButton from '../parts/CloseButton.vue'
import DataTable from '../parts/DataTable.vue'
import EmptyState from '../parts/EmptyState.vue'
import SplitView from '../parts/SplitView.vue'
import Tabs from '../parts/Tabs.vue'
import ContentSection from '../parts/ContentSection.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { hasRight } from '../session'
import { nameOf } from '../tree'
import { formatCount, formatNames } from '../words/format'
import { formatMinute } from '../words/time'
import { indicatorLink, trimmed } from './intel/intel'
import SharedIndicators from './intel/SharedIndicators.vue'
import EditDialog, { type Field } from './dispatch/EditDialog.vue'

// Lists the threat indicators that sites have reported, as candidates for this site's intelligence store. The side
// panel shows the selected candidate, or else the sharing rules and the indicators that this site has shared.

/**
 * The form for the sharing rules. A candidate is adopted automatically when `sites` independent sites report it, or
 * when one of the `trusted` sites does. Each flag makes this site share one kind of its own findings automatically.
 */
interface RulesDraft {
  sites: number
  trusted: string[]
  alert: boolean
  honeypot: boolean
  file: boolean
}
const { t, locale } = useI18n()
const { run, busy, error: actionError } = useAction()
/** A "held" candidate is held back to prevent false alarms. */
const stateFilters = ['all', 'new', 'adopted', 'rejected', 'held'] as const
const filter = reactive({ state: useEnumParam('state', stateFilters), q: useParam('q') })
const selectedKey = useParam('key')
const offset = useOffset(() => filter)
const pageSize = 100
const query = () => ({
  q: filter.q,
  state: filter.state === 'all' ? undefined : filter.state,
  skip: offset.value,
  limit: pageSize,
})
// `data.refused` counts, for each child site, the reports that were refused, for example because they were forged.
const { data, error, reload } = useLoad(
  (o) => unwrap(client.GET('/api/v1/intel/candidates', { ...o, params: { query: query() } })),
  {
    every: 2000,
    watch: query,
  },
)
const { data: rules, reload: reloadRules } = useLoad((o) => unwrap(client.GET('/api/v1/intel/sharing', o)), {
  every: 30_000,
})
/**
 * The selected candidate. `why` is the reason for holding it back. `rule` is the rule that adopted it automatically,
 * and `by` is the user who adopted or rejected it. A sighting sums up the indicator's matches at one site: `hits`
 * counts those since the indicator became known, and `stored` those in earlier events.
 *
 * `independent` counts how many of this site and its direct children have reported the indicator. `alert_only` means
 * that its alerts trigger no automatic response. A report's `basis` is how its site found the indicator.
 */
const candidate = computed(() => data.value?.rows.find((c) => c.key === selectedKey.value))
function isAdoptable(c: Schemas['IntelCandidate']) {
  const isHeldBack = !!c.why
  const isAdoptedByUser = c.state === 'adopted' && !c.rule
  return !isHeldBack && !isAdoptedByUser
}
const options = computed(() =>
  stateFilters.map((value) => ({ value, label: `${t(`sharing.state.${value}`)} ${data.value?.states[value] ?? ''}` })),
)
const decide = (act: 'adopt' | 'reject') =>
  run(() => unwrap(client.POST('/api/v1/intel/candidates', { body: { key: selectedKey.value, act } })).then(reload))
const describeReport = (r: Schemas['IntelReport']) =>
  (locale.value === 'zh' && r.title_zh) || r.title || r.description || r.source

const findingKinds = ['alert', 'honeypot', 'file'] as const
const rulesDraft = shallowRef<Partial<RulesDraft>>()
const fields: Field[] = [
  { name: 'sites', type: 'number', required: true },
  { name: 'trusted', type: 'list', example: '440106, 440300' },
  ...findingKinds.map((name): Field => ({ name, type: 'checkbox' })),
]
/** The API stores the opposite of the form's flags: `withhold` lists the kinds that are not shared automatically. */
const autoSharedKinds = computed(() => findingKinds.filter((name) => !rules.value?.withhold?.includes(name)))
function editRules() {
  const flags = Object.fromEntries(autoSharedKinds.value.map((name) => [name, true]))
  rulesDraft.value = { ...rules.value, ...flags }
}
const save = (draft: RulesDraft) =>
  unwrap(
    client.PUT('/api/v1/intel/sharing', {
      body: {
        sites: draft.sites,
        trusted: trimmed(draft.trusted),
        withhold: findingKinds.filter((name) => !draft[name]),
      },
    }),
  )
const columns = computed(() => [
  { label: t('intel.indicator'), width: '42%' },
  t('sharing.origin'),
  { label: t('sharing.independent'), number: true },
  { label: t('sharing.status'), number: true },
])
</script>

<template>
  <SplitView :side="t('sharing.candidates')" :width="460">
    <Tabs />
    <div class="bar">
      <SegmentedControl v-model="filter.state" :label="t('editing.show')" :options />
      <input
        v-model.lazy.trim="filter.q"
        class="push"
        type="search"
        :aria-label="t('intel.find')"
        :placeholder="t('intel.find')"
      />
    </div>
    <ErrorMessage :text="error" />
    <p v-for="r in data?.refused" :key="r.child" class="bar" :class="r.forged ? 'bad' : 'warn'">
      {{ t('sharing.refused', { ...r, child: nameOf(r.child) }) }}
    </p>
    <EmptyState v-if="data?.rows.length === 0" :title="t('sharing.none')" :help="t('sharing.none_help')" />
    <DataTable v-else v-model="selectedKey" v-slot="{ row: c }" class="list" :columns :rows="data?.rows" row-key="key">
      <td>
        <button class="clip" :title="c.value">{{ c.value }}</button>
        <p class="note clip">{{ c.name || c.family || t(`sharing.basis.${c.reports[0]!.basis}`) }}</p>
      </td>
      <td class="second">{{ formatNames(c.reports.map((r) => nameOf(r.origin))) }}</td>
      <td class="number">{{ c.independent }}</td>
      <td class="number" :class="{ second: c.state !== 'new' }">{{ t(`sharing.state.${c.state}`) }}</td>
    </DataTable>
    <p v-if="data && data.total > pageSize" class="bar">
      <button class="button small" :disabled="!offset" @click="offset -= pageSize">{{ t('editing.previous') }}</button>
      <button class="button small" :disabled="offset + pageSize >= data.total" @click="offset += pageSize">
        {{ t('editing.next') }}
      </button>
    </p>
    <EditDialog
      v-if="rulesDraft"
      :title="t('sharing.rules')"
      :help="t('sharing.rules_help')"
      label-group="sharing.form"
      :value="rulesDraft"
      :fields
      :save
      @done="reloadRules"
      @close="rulesDraft = undefined"
    />
    <template v-if="candidate" #side>
      <ContentSection>
        <p class="spread second">
          {{ t(`sharing.state.${candidate.state}`) }}
          {{ candidate.rule ? t(`sharing.adopted_by_rule.${candidate.rule}`) : candidate.by }}
          <CloseButton @click="selectedKey = ''" />
        </p>
        <h2 class="title">{{ candidate.value }}</h2>
        <p v-if="candidate.why" class="warn">{{ t('intel.state_help.held', { why: candidate.why }) }}</p>
        <p v-else-if="candidate.state !== 'rejected'" class="second">
          {{ t(candidate.alert_only ? 'sharing.alert_only' : 'sharing.adopt_help') }}
        </p>
        <p class="inline">
          <template v-if="hasRight('triage')">
            <button v-if="isAdoptable(candidate)" class="button main" :disabled="busy" @click="decide('adopt')">
              {{ t('sharing.adopt') }}
            </button>
            <button v-if="candidate.state !== 'rejected'" class="button" :disabled="busy" @click="decide('reject')">
              {{ t('sharing.reject') }}
            </button>
          </template>
          <RouterLink v-if="candidate.state === 'adopted'" class="button" :to="indicatorLink(candidate.key)">
            {{ t('sharing.view_in_library') }}
          </RouterLink>
        </p>
        <ErrorMessage :text="actionError" />
      </ContentSection>
      <ContentSection :title="t('sharing.reports')" :note="t('sharing.signatures_verified')">
        <div v-for="r in candidate.reports" :key="r.origin">
          <p class="spread">
            {{ nameOf(r.origin) }} · {{ t(`sharing.basis.${r.basis}`) }} · {{ t('intel.field.confidence') }}
            {{ r.confidence }}
            <span class="note">{{ formatMinute(r.last ?? r.received) }}</span>
          </p>
          <RouterLink v-if="r.alert" :to="`/alerts/${encodeURIComponent(r.alert)}`">
            {{ describeReport(r) || r.alert }}
          </RouterLink>
          <p v-else class="note">{{ describeReport(r) }}</p>
        </div>
      </ContentSection>
      <ContentSection :title="t('intel.sightings')">
        <p v-for="s in candidate.sightings" :key="s.site" class="spread">
          {{ nameOf(s.site!) }} ×{{ formatCount(s.hits + s.stored) }}
          <span class="note">{{ formatMinute(s.first) }} – {{ formatMinute(s.last) }}</span>
        </p>
        <p v-if="!candidate.sightings" class="note">{{ t('sharing.no_hits') }}</p>
      </ContentSection>
    </template>
    <template v-else #side>
      <ContentSection v-if="rules" :title="t('sharing.rules')">
        <template v-if="hasRight('issue')" #end>
          <button class="link" @click="editRules">{{ t('assets.edit') }}</button>
        </template>
        <p v-if="rules.sites">{{ t('sharing.site_threshold', { n: rules.sites }) }}</p>
        <p v-if="rules.trusted">
          {{ t('sharing.trusted_sites', { sites: formatNames(rules.trusted.map((code) => nameOf(code))) }) }}
        </p>
        <p v-if="!rules.sites && !rules.trusted" class="second">{{ t('sharing.no_rule') }}</p>
        <p v-if="autoSharedKinds.length" class="second">
          {{
            t('sharing.shared_automatically', {
              list: formatNames(autoSharedKinds.map((name) => t(`sharing.basis.${name}`))),
            })
          }}
        </p>
      </ContentSection>
      <SharedIndicators />
    </template>
  </SplitView>
</template>

<style scoped src="./dispatch/dispatch.css"></style>
