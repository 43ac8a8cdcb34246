<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useParam } from '../url-state'
import { client, unwrap, type Schemas } from '../api/client'
import { useAction, useLoad } from '../load'
import AddButton from '../parts/AddButton.vue'
import CloseButton from '../parts/CloseButton.vue'
import DataTable from '../parts/DataTable.vue'
import SplitView from '../parts/SplitView.vue'
import ContentSection from '../parts/ContentSection.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { hasRight } from '../session'
import { toast } from '../toast'
import { tree } from '../tree'
import { translateServerText } from '../words/node'
import { formatCount } from '../words/format'
import { formatMinute } from '../words/time'
import EditDialog, { type Field } from './dispatch/EditDialog.vue'
import EnableSourceDialog from './policies/EnableSourceDialog.vue'
import OfflinePackages from './policies/OfflinePackages.vue'
import { policyLink } from './policies/policy'
import SkippedRules from './policies/SkippedRules.vue'
import { describeUpdateResult, licenceOf, titleOf } from './policies/updates'
import CompileProgress from './policies/CompileProgress.vue'

type Source = Schemas['UpdateSource']
type Settings = Schemas['UpdateSettings'] & { name: string }

/**
 * The update sources for rules and data, and the result of the last update from each. A `custom` source was added by
 * this site, and the others are built in. `own_url` means that the site has set the source's URL itself. Changes need
 * the right to issue policies (`issue`).
 */
const { t } = useI18n()
const { data, error, reload } = useLoad((o) => unwrap(client.GET('/api/v1/updates', o)), { every: 3000 })
const { run, busy, error: actionError } = useAction()
const chosenName = useParam('source')
const chosen = computed(() => data.value?.sources.find((s) => s.name === chosenName.value))
/** The source for which the dialog that confirms enabling it is open. */
const enabling = ref<Source>()
/** The values of the settings form while it is open. A new source has no name yet. */
const editing = ref<Partial<Settings>>()
const sourceParams = (source: string) => ({ params: { path: { name: source } } })
const save = ({ name: source, ...body }: Settings) =>
  unwrap(client.POST('/api/v1/updates/sources/{name}', { ...sourceParams(source), body }))
const remove = () => unwrap(client.DELETE('/api/v1/updates/sources/{name}', sourceParams(editing.value!.name!)))
const contentLinkOf = (s: Source) =>
  s.kind === 'indicators'
    ? { path: '/intel', query: { source: s.name } }
    : policyLink({ ...s, issuer: tree.root?.site ?? '' })

/**
 * Returns the fields of the settings form. `hours` is the interval between updates, and `roots` holds root
 * certificates in PEM. With `at_once`, an update goes to all sites together instead of in waves.
 */
function fields(): Field[] {
  const kinds = ['ruleset', 'sigma', 'catalog', 'indicators'].map((value) => ({
    value,
    label: t(`updates.kind.${value}`),
  }))
  const isNew = !editing.value?.name
  const commonFields: Field[] = [
    { name: 'url', wide: true, required: isNew, example: isNew ? 'https://' : t('updates.form.keep_hint') },
    { name: 'hours', type: 'number', required: true },
    { name: 'proxy', example: 'http://' },
    { name: 'user' },
    { name: 'secret', type: 'password' },
    { name: 'roots', type: 'long' },
    { name: 'at_once', type: 'checkbox' },
  ]
  if (isNew)
    return [
      { name: 'name', required: true, example: 'provincial-cert' },
      { name: 'kind', required: true, options: kinds },
      ...commonFields,
    ]
  // A built-in source that was given another URL or a proxy can be reset to the publisher's address.
  const canResetUrl = !chosen.value?.custom && (chosen.value?.own_url || chosen.value?.proxy)
  return canResetUrl ? [...commonFields, { name: 'default_url', type: 'checkbox' }] : commonFields
}

/** Disables a source at once, or asks for confirmation before enabling it. */
function toggleEnabled(s: Source) {
  if (s.enabled) void run(() => save({ name: s.name, enabled: false }).then(reload))
  else enabling.value = s
}

/** Updates a source now. With `acceptShrinkage`, the update is taken even if it is much smaller than the last one. */
async function pull(s: Source, acceptShrinkage = false) {
  chosenName.value = s.name
  const result = await unwrap(
    client.POST('/api/v1/updates/sources/{name}/pull', { ...sourceParams(s.name), body: { shrink: acceptShrinkage } }),
  ).finally(reload)
  if (result.state !== 'failed') toast(describeUpdateResult(result))
}
const columns = computed(() => [
  { label: t('updates.source'), width: '38%' },
  { label: t('updates.schedule'), width: '110px' },
  t('updates.last'),
  hasRight('issue') && { label: t('updates.actions'), width: '190px' },
])
</script>

<template>
  <SplitView :side="t('updates.source')" :width="380">
    <header class="bar">
      <RouterLink to="/policies">{{ t('policies.title') }}</RouterLink>
      <h1 class="page-title">{{ t('updates.title') }}</h1>
      <p class="second">{{ t('updates.intro') }}</p>
      <AddButton v-if="hasRight('issue')" class="push" @click="editing = { kind: 'ruleset', hours: 24, enabled: true }">
        {{ t('updates.add') }}
      </AddButton>
    </header>
    <ErrorMessage :text="error || actionError" />
    <DataTable
      v-if="data"
      v-slot="{ row: s }"
      class="list"
      :columns
      :rows="data.sources"
      row-key="name"
      :selected="(s) => s === chosen"
      @pick="(s) => (chosenName = s.name)"
    >
      <td>
        <button>{{ titleOf(s) }}</button>
        <p class="note">{{ [t(`updates.kind.${s.kind}`), s.licence && licenceOf(s)].filter(Boolean).join(' · ') }}</p>
      </td>
      <td :class="{ second: !s.enabled }">{{ s.enabled ? t('updates.every', { n: s.hours }) : t('updates.off') }}</td>
      <td>
        <span v-if="s.running">{{ t('updates.running') }}</span>
        <template v-else-if="s.last">
          <span :class="{ bad: s.last.state === 'failed' }">{{ describeUpdateResult(s.last) }}</span>
          <p class="note">{{ formatMinute(s.last.at) }} {{ s.last.offline ? t('updates.offline') : '' }}</p>
        </template>
        <span v-else class="second">—</span>
      </td>
      <td v-if="hasRight('issue')" @click.stop>
        <span class="inline">
          <button class="button small" :disabled="busy" @click="toggleEnabled(s)">
            {{ t(s.enabled ? 'updates.disable' : 'updates.enable') }}
          </button>
          <button v-if="s.enabled" class="button small" :disabled="busy || s.running" @click="run(() => pull(s))">
            {{ t('updates.update_now') }}
          </button>
        </span>
      </td>
    </DataTable>
    <EnableSourceDialog v-if="enabling" :source="enabling" @done="reload" @close="enabling = undefined" />
    <EditDialog
      v-if="editing"
      :title="editing.name ?? t('updates.add')"
      label-group="updates.form"
      :value="editing"
      :fields
      :save
      :remove="editing.name && chosen?.custom ? remove : undefined"
      @done="reload"
      @close="editing = undefined"
    />
    <template #side>
      <ContentSection v-if="chosen">
        <p class="spread second">
          {{ chosen.name }}
          <CloseButton @click="chosenName = ''" />
        </p>
        <h2 class="title">{{ titleOf(chosen) }}</h2>
        <p class="note long">{{ chosen.url }}</p>
        <dl v-if="chosen.updated">
          <dt>{{ t('updates.current_content') }}</dt>
          <dd>
            <RouterLink :to="contentLinkOf(chosen)">
              {{ t('updates.entries', { n: formatCount(chosen.entries), at: formatMinute(chosen.updated) }) }}
            </RouterLink>
          </dd>
        </dl>
        <dl v-if="chosen.next">
          <dt>{{ t('updates.next_update') }}</dt>
          <dd>{{ formatMinute(chosen.next) }}</dd>
        </dl>
        <CompileProgress v-if="chosen.running" :title="t('updates.running')" />
        <template v-else-if="chosen.last">
          <ErrorMessage
            v-if="chosen.last.error"
            :text="t('updates.version_kept', { result: describeUpdateResult(chosen.last) })"
          />
          <p class="note long">{{ translateServerText(chosen.last.error) }}</p>
          <SkippedRules :skipped="chosen.last.skipped" />
        </template>
        <p v-if="hasRight('issue')" class="inline">
          <button
            class="button"
            @click="editing = { name: chosen.name, hours: chosen.hours, at_once: !!chosen.at_once }"
          >
            {{ t('updates.settings') }}…
          </button>
          <button
            v-if="chosen.enabled && chosen.last?.failure === 'shrunk'"
            class="button"
            :disabled="busy"
            @click="run(() => pull(chosen!, true))"
          >
            {{ t('updates.update_anyway') }}
          </button>
        </p>
      </ContentSection>
      <OfflinePackages v-if="data" :updates="data" @changed="reload" />
    </template>
  </SplitView>
</template>

<style scoped src="./dispatch/dispatch.css"></style>
<style scoped>
.long {
  overflow-wrap: anywhere;
}
</style>
