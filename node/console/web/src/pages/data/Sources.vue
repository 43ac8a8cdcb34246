<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { countSensitiveAssets, isStalled, viewLink } from './data'
import SourceForm from './SourceForm.vue'
import { client, unwrap, type Schemas } from '../../api/client'
import { sum } from '../../alert-stats'
import { useAction, useLoad } from '../../load'
import AddButton from '../../parts/AddButton.vue'
import DataTable from '../../parts/DataTable.vue'
import EmptyState from '../../parts/EmptyState.vue'
import OptionalLink from '../../parts/OptionalLink.vue'
import SplitView from '../../parts/SplitView.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight } from '../../session'
import { nameOf, tree } from '../../tree'
import { translateServerText, translateValue } from '../../words/node'
import { formatCount } from '../../words/format'
import { formatDateTime } from '../../words/time'

/**
 * The data sources of this site and those below, and the result of the last scan of each for sensitive data. In a
 * summary, `read` counts the tables or files that were scanned, and `flaws` counts the vulnerabilities of an API.
 * `assets` counts the items found in a source, such as tables and files, and `unread` those that were unreadable.
 *
 * The state 'unauthorised' means that no permit to scan covers the source. A source is stalled if it is in that state
 * or its scan has failed.
 */
const { summaries } = defineProps<{ summaries: Schemas['DataSummary'][] }>()
const emit = defineEmits<{ done: [] }>()
const { t } = useI18n()
const {
  data: localSources,
  error: loadError,
  reload,
} = useLoad((o) => unwrap(client.GET('/api/v1/data/sources', o)), { every: 10_000 })
const { run, error } = useAction()
/** Only a source of this site has `settings`, so only those sources can be edited or scanned here. */
const rows = computed(() =>
  summaries.map((s) => ({
    ...s,
    settings: localSources.value?.find((o) => o.id === s.name && s.site === tree.root?.site),
  })),
)
/** The source that is open in the form. Its `days` is the interval between scans. */
const editing = ref<Partial<Schemas['DataSource']>>()

async function reloadAndNotify() {
  emit('done')
  await reload()
}
const startScan = (id: string) =>
  run(() => unwrap(client.POST('/api/v1/data/sources/{id}/search', { params: { path: { id } } })).then(reloadAndNotify))
const columns = computed(() => [
  t('data.source.id'),
  t('data.type'),
  { label: t('data.state'), width: '24%' },
  { label: t('data.view.assets'), number: true },
  { label: t('data.sensitive'), number: true },
  { label: t('data.weaknesses'), number: true },
  { label: t('data.actions'), width: '190px', number: true },
])
</script>

<template>
  <SplitView :side="t('data.view.sources')">
    <div class="bar">
      <span class="second">{{ t('data.source_help') }}</span>
      <AddButton v-if="hasRight('triage')" class="push" @click="editing = { kind: 'postgresql', days: 7 }">
        {{ t('data.add') }}
      </AddButton>
    </div>
    <ErrorMessage :text="error || loadError" />
    <EmptyState v-if="!rows.length" :title="t('data.no_sources')" :help="t('data.no_sources_help')" manual="data" />
    <DataTable v-else v-slot="{ row: s }" class="list" :columns :rows :row-key="(s) => s.site + s.name">
      <td>
        <OptionalLink :to="s.settings && viewLink('assets', { q: `${s.name}/` })">{{ s.name }}</OptionalLink>
        <p class="note">{{ nameOf(s.site) }}</p>
      </td>
      <td>
        {{ translateValue('data.kinds', s.kind) }}
        <p class="note">{{ s.settings?.address }}</p>
      </td>
      <td>
        <p :class="isStalled(s) ? 'warn' : 'second'">{{ t(`data.states.${s.state}`, { n: formatCount(s.read) }) }}</p>
        <RouterLink
          v-if="s.settings && s.state === 'unauthorised'"
          to="/assets/scans"
          :title="translateServerText(s.error)"
        >
          {{ t('data.view_authorisations') }}
        </RouterLink>
        <p v-else class="note">{{ s.ended && formatDateTime(s.ended) }} {{ translateServerText(s.error) }}</p>
      </td>
      <td class="number">
        {{ formatCount(s.assets) }}
        <p v-if="s.unread" class="note warn">{{ t('data.only.unread') }} {{ formatCount(s.unread) }}</p>
      </td>
      <td class="number">{{ formatCount(countSensitiveAssets(s)) }}</td>
      <td class="number">{{ s.kind === 'api' ? formatCount(sum(Object.values(s.flaws ?? {}))) : '—' }}</td>
      <td class="number">
        <span v-if="s.settings && hasRight('triage')" class="inline">
          <button v-if="s.kind !== 'api'" class="button small" @click="startScan(s.name)">
            {{ t('data.scan_now') }}
          </button>
          <button class="button small" @click="editing = s.settings">{{ t('data.edit') }}</button>
        </span>
      </td>
    </DataTable>
    <SourceForm v-if="editing" :source="editing" @done="reloadAndNotify" @close="editing = undefined" />
  </SplitView>
</template>

<style scoped src="../dispatch/dispatch.css"></style>
