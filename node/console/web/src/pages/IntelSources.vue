<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useParam } from '../url-state'
import { client, unwrap, type Schemas } from '../api/client'
import { download, useAction, useLoad } from '../load'
import AddButton from '../parts/AddButton.vue'
import CloseButton from '../parts/CloseButton.vue'
import DataTable from '../parts/DataTable.vue'
import EmptyState from '../parts/EmptyState.vue'
import SplitView from '../parts/SplitView.vue'
import Tabs from '../parts/Tabs.vue'
import ContentSection from '../parts/ContentSection.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { hasRight } from '../session'
import { toast } from '../toast'
import { nameOf } from '../tree'
import { formatBytes, formatCount, formatNames } from '../words/format'
import { formatMinute } from '../words/time'
import ImportButtons from './intel/ImportButtons.vue'
import { shareIndicator, sourceName, trimmed, type IntelSource } from './intel/intel'
import ImportResult from './intel/ImportResult.vue'
import EditDialog, { type Field } from './dispatch/EditDialog.vue'
import { translateServerText } from '../words/node'

/**
 * The threat intelligence sources and their status. The side panel shows one source, or else the number of indicators
 * of each type.
 *
 * Fields of a source:
 * - `claims` counts its statements about indicators that have not expired.
 * - `trust` is how often it is right, in per cent.
 * - `heard` is the time of its last update, and `last` is the result of that update.
 * - `silent` is true if it has not been updated for too long.
 * - `mine` is true if it belongs to this site.
 * - `private` is true if its indicators are neither sent to the sites below nor served by TAXII.
 * - `shared` is true if its indicators are reported to the sites above.
 * - `parts` counts the files that store its claims.
 * - `own` lists the domains and networks of a source of the kind 'own'.
 */
type Draft = Schemas['IntelSource']
const { t } = useI18n()
const { run, busy, error: actionError } = useAction()
const { data, error, reload } = useLoad((o) => unwrap(client.GET('/api/v1/intel/sources', o)), { every: 5000 })
// Only the counts by type are needed, so the request asks for a single indicator.
const { data: indicatorStats } = useLoad(
  (o) => unwrap(client.GET('/api/v1/intel', { ...o, params: { query: { limit: 1 } } })),
  { watch: () => data.value },
)
const chosenId = useParam('source')
const idOf = (s: IntelSource) => `${s.site}/${s.name}`
const chosen = computed(() => data.value?.find((s) => idOf(s) === chosenId.value))
/** The sources that the node keeps by itself have names such as '@adopted'. */
const isBuiltIn = (s: IntelSource) => s.name.startsWith('@')
const editing = ref<Partial<Draft>>()
// Cloud sources are lookup services, and feeds are pulled on a schedule. The kind 'own' lists the site's own domains
// and networks, which never become indicators. The kind 'hand' holds the indicators that users entered.
const cloudKinds = ['threatbook', 'virustotal']
const feedKinds = ['taxii', 'misp-feed', 'url', 'warninglist']
const formats = { stix: 'STIX 2.1', gbt36643: 'GB/T 36643', misp: 'MISP', csv: 'CSV' }
const taxiiDiscoveryUrl = `${location.origin}/taxii2/`

/** Returns the fields that only a new source has. */
function identityFields(): Field[] {
  const kinds = [...feedKinds, 'file', 'own', ...cloudKinds]
  const options = kinds.map((value) => ({ value, label: t(`intel.source_type.${value}`) }))
  return [
    { name: 'name', required: true },
    { name: 'kind', required: true, options },
  ]
}
const feedFields: Field[] = [
  { name: 'user' },
  { name: 'header' }, // the HTTP header that carries the secret
  { name: 'roots', type: 'long' }, // root certificates in PEM
  { name: 'hours', type: 'number', required: true }, // the interval between pulls
]
/** Returns the form's fields for a kind of source. */
function fields({ kind = '' }: Draft): Field[] {
  const isNew = !editing.value?.name
  const list = isNew ? identityFields() : []
  if (kind === 'own') {
    list.push({ name: 'own', type: 'long', required: true, example: 'gd.gov.cn, 203.0.113.0/24' })
    return list
  }
  if (kind !== 'file')
    list.push(
      { name: 'url', wide: true, example: isNew ? 'https://' : t('intel.form.url_help') },
      { name: 'secret', type: 'password' },
      { name: 'proxy' },
    )
  if (feedKinds.includes(kind)) list.push(...feedFields)
  if (!cloudKinds.includes(kind))
    list.push({ name: 'trust', type: 'number', required: true }, { name: 'private', type: 'checkbox' })
  return list
}
const edit = (s: IntelSource) =>
  (editing.value = { name: s.name, kind: s.kind, trust: s.trust, hours: s.hours ?? 6, own: s.own, private: s.private })
function save(draft: Draft) {
  // `own` is a list when it comes from the API, and one text after the user has edited it.
  const own = draft.kind === 'own' ? trimmed(String(draft.own).split(/[\s,，、]/)) : undefined
  return unwrap(client.POST('/api/v1/intel/sources', { body: { ...draft, own } }))
}
const chosenSourceParams = () => ({ params: { path: { name: chosen.value!.name } } })
const remove = () => unwrap(client.DELETE('/api/v1/intel/sources/{name}', chosenSourceParams()))
const pull = () => unwrap(client.POST('/api/v1/intel/sources/{name}/pull', chosenSourceParams())).finally(reload)

/** Shares a source's indicators, or withdraws them if they are already shared. */
const toggleSharing = (s: IntelSource) => shareIndicator({ source: s.name, withdraw: s.shared }).then(reload)

async function undoLastUpdate() {
  const requestOptions = chosenSourceParams()
  // A second call undoes the first, so the same call serves as the toast's undo action.
  const toggleLastUpdate = () => unwrap(client.POST('/api/v1/intel/sources/{name}/undo', requestOptions)).then(reload)
  await toggleLastUpdate()
  toast(t('intel.undone'), toggleLastUpdate)
}
async function exportIndicators(format: keyof typeof formats) {
  const source = chosen.value!.name
  const { content, indicators, losses } = await unwrap(
    client.POST('/api/v1/intel/export', { body: { format, source } }),
  )
  const fileName = format === 'csv' ? `${source}.csv` : `${source}.${format}.json`
  const bytes = Uint8Array.from(atob(content), (c) => c.charCodeAt(0))
  download(fileName, new Blob([bytes]))
  // `losses` lists the data that the export had to leave out.
  toast(
    t(losses ? 'intel.exported_partly' : 'intel.exported', {
      n: formatCount(indicators),
      lost: formatNames(losses?.map((l) => l.what) ?? []),
    }),
  )
}
const sourceLabel = (name: string) => (name === 'hand' ? t('intel.source_type.hand') : name)
const columns = computed(() => [
  { label: t('intel.source'), width: '42%' },
  t('intel.site'),
  ...['trust', 'claims', 'heard'].map((word) => ({ label: t(`intel.${word}`), number: true })),
])
</script>

<template>
  <SplitView :side="t('intel.source')" :width="440">
    <Tabs>
      <ImportButtons v-if="hasRight('triage')" @done="reload" />
      <!-- Managing sources needs "issue", the right to issue policies. -->
      <AddButton v-if="hasRight('issue')" @click="editing = { kind: 'taxii', trust: 90, hours: 6 }">
        {{ t('intel.add_source') }}
      </AddButton>
    </Tabs>
    <ErrorMessage :text="error" />
    <EmptyState v-if="data?.length === 0" :title="t('intel.none')" :help="t('intel.none_help')" manual="threat-intel" />
    <DataTable
      v-else
      v-slot="{ row: s }"
      class="list"
      :columns
      :rows="data"
      :row-key="idOf"
      :selected="(s) => s === chosen"
      @pick="(s) => (chosenId = idOf(s))"
    >
      <td>
        <button>{{ sourceName(s.site, s.name) }}</button>
        <p class="note clip" :class="{ bad: s.error }">
          {{ isBuiltIn(s) ? '' : t(`intel.source_type.${s.kind}`) }}
          {{ translateServerText(s.error) || s.url || formatNames(s.own ?? []) }}
        </p>
      </td>
      <td class="second">
        {{ nameOf(s.site) }}
        <span v-if="s.private" class="tag">{{ t('intel.private') }}</span>
        <span v-if="s.shared" class="tag">{{ t('sharing.shared') }}</span>
      </td>
      <td class="number">{{ s.claims ? `${s.trust}%` : '—' }}</td>
      <td class="number">{{ s.claims ? formatCount(s.claims) : '—' }}</td>
      <td class="number second">
        {{ s.heard ? formatMinute(s.heard) : '—' }}
        <b v-if="s.silent" class="bad">{{ t('intel.silent') }}</b>
      </td>
    </DataTable>
    <EditDialog
      v-if="editing"
      :title="editing.name ?? t('intel.add_source')"
      label-group="intel.form"
      :value="editing"
      :fields
      :save
      :remove="editing.name ? remove : undefined"
      @done="reload"
      @close="editing = undefined"
    />
    <template v-if="chosen" #side>
      <ContentSection>
        <p class="spread second">
          {{ t(`intel.source_type.${chosen.kind}`) }}
          <CloseButton @click="chosenId = ''" />
        </p>
        <h2 class="title">{{ sourceName(chosen.site, chosen.name) }}</h2>
        <p class="second">
          {{
            chosen.parts
              ? t('intel.size_note', { n: chosen.parts, size: formatBytes(chosen.bytes) })
              : chosen.own?.join(', ')
          }}
        </p>
        <p class="inline wrap">
          <RouterLink v-if="chosen.claims" class="button main" :to="{ path: '/intel', query: { source: chosen.name } }">
            {{ t('intel.view_indicators') }}
          </RouterLink>
          <template v-if="chosen.mine && chosen.kind !== 'hand' && hasRight('issue')">
            <button
              v-if="chosen.url && feedKinds.includes(chosen.kind!)"
              class="button"
              :disabled="busy"
              @click="run(pull)"
            >
              {{ t(busy ? 'intel.reading' : 'intel.update_now') }}
            </button>
            <button v-if="chosen.last" class="button" @click="run(undoLastUpdate)">{{ t('intel.undo') }}</button>
            <button
              v-if="chosen.kind === 'file' && !chosen.private"
              class="button"
              @click="run(() => toggleSharing(chosen!))"
            >
              {{ t(chosen.shared ? 'sharing.unshare' : 'sharing.share') }}
            </button>
            <button class="button" @click="edit(chosen)">{{ t('assets.edit') }}</button>
          </template>
        </p>
        <ErrorMessage :text="actionError || translateServerText(chosen.error)" />
      </ContentSection>
      <ContentSection v-if="chosen.last" :title="t('intel.heard')" :note="formatMinute(chosen.heard!)">
        <ImportResult :update="chosen.last" />
      </ContentSection>
      <ContentSection v-if="chosen.claims" :title="t('intel.export')">
        <p class="inline">
          <button
            v-for="(label, format) in formats"
            :key="format"
            class="button small"
            @click="run(() => exportIndicators(format))"
          >
            {{ label }}
          </button>
        </p>
      </ContentSection>
    </template>
    <template v-else #side>
      <ContentSection :title="t('intel.libraries')">
        <RouterLink
          v-for="typeCount in indicatorStats?.types"
          :key="typeCount.type"
          class="plain library"
          :to="{ path: '/intel', query: { type: typeCount.type } }"
        >
          {{ t(`intel.type.${typeCount.type}`) }}
          <span class="note clip">
            {{ typeCount.sources ? formatNames(typeCount.sources.map(sourceLabel)) : t('intel.no_source') }}
          </span>
          {{ formatCount(typeCount.count) }}
        </RouterLink>
      </ContentSection>
      <ContentSection :title="t('intel.sharing')">
        <p class="second">{{ t('intel.sharing_help') }}</p>
        <code>{{ taxiiDiscoveryUrl }}</code>
      </ContentSection>
    </template>
  </SplitView>
</template>

<style scoped src="./dispatch/dispatch.css"></style>
<style scoped>
.wrap {
  flex-wrap: wrap;
}
.library {
  display: grid;
  grid-template-columns: 110px minmax(0, 1fr) auto;
  align-items: center;
  gap: 8px;
}
</style>
