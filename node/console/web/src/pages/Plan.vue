<script setup lang="ts">
import { Pencil } from '@lucide/vue'
import { computed, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import GradingTable from './plan/GradingTable.vue'
import Differences from './plan/Differences.vue'
import ExampleIncident from './plan/ExampleIncident.vue'
import { policyLink, encodeBase64 } from './policies/policy'
import { useEnumParam, useParam } from '../url-state'
import { client, unwrap, type Schemas } from '../api/client'
import { serverTime } from '../clock'
import { decodeText } from '../decode'
import { download, useAction, useLoad } from '../load'
import ConfirmDialog from '../parts/ConfirmDialog.vue'
import SegmentedControl from '../parts/SegmentedControl.vue'
import PageHeader from '../parts/PageHeader.vue'
import SourceError from '../parts/SourceError.vue'
import FilePicker from '../parts/FilePicker.vue'
import SideSection from '../parts/SideSection.vue'
import SplitView from '../parts/SplitView.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { hasRight, session } from '../session'
import { toast } from '../toast'
import { nameOf, tree } from '../tree'
import { formatDateTime } from '../words/time'
import { localizedWording } from '../words/wording'

/**
 * The emergency plan in force, an earlier version or a draft. Each can be shown as tables, tried on an example
 * incident, and compared with its predecessor.
 *
 * The node's response (`plan`) contains:
 * - `outline`: the plan's text and tables.
 * - `mistakes`: the errors in a plan that does not parse. `outline` then shows the plan in force.
 * - `versions`: the issued versions of the policy that carries the plan, newest first. Their numbers are independent of
 *   `outline.version`, which is written in the plan's text.
 * - `trial`: the result for the example incident.
 * - `issuer`: the site that issued the plan; absent for the plan from the node's configuration.
 * - `calendar`: the last day for which holidays are known.
 * - `before`: the version that `changes` compares it with.
 * - `vacant`: the roles that nobody at this site holds.
 */
const { t } = useI18n()
const views = ['table', 'text'] as const
const view = useEnumParam('view', views)
const version = useParam('version')
const example = ref<Schemas['PlanExample']>({
  facts: { class: 'backdoor implantation', object: 'important', loss: 'fairly_large' },
  occurred: new Date(serverTime() - 30 * 60_000).toJSON(),
  verified: new Date(serverTime()).toJSON(),
})

// A draft survives a reload. The node parses it when typing pauses.
const draftStorageKey = `fengsui.plan.${session.me?.name}`
/**
 * The draft's YAML `text`, the `name` of the policy that it is issued as, and the policy version that it `replaces`.
 */
const draft = ref<{ text: string; name: string; replaces?: number } | null>(
  JSON.parse(sessionStorage.getItem(draftStorageKey) ?? 'null'),
)
const debouncedText = ref(draft.value?.text)
watch(
  () => draft.value?.text,
  (text, _, onCleanup) => {
    sessionStorage.setItem(draftStorageKey, JSON.stringify(draft.value))
    const timer = setTimeout(() => (debouncedText.value = text), text ? 500 : 0)
    onCleanup(() => clearTimeout(timer))
  },
)
/** The request that asks the node to parse the draft or a stored version, and to try it on the example. */
const studyRequest = () => ({ draft: debouncedText.value, version: Number(version.value) || 0, example: example.value })
const {
  data: plan,
  error,
  busy: parsing,
} = useLoad((o) => unwrap(client.POST('/api/v1/plan/study', { ...o, body: studyRequest() })), {
  every: 10_000,
  watch: studyRequest,
})
const draftIsValid = computed(
  () =>
    !!debouncedText.value &&
    debouncedText.value === draft.value?.text &&
    !parsing.value &&
    !error.value &&
    !plan.value?.mistakes,
)
const statusLabel = computed(() => {
  if (draft.value) return t('periodic.state.draft')
  return t(plan.value?.in_force ? 'plan.in_force' : 'plan.not_in_force')
})
const endsWithin60Days = (lastDay: string) => Date.parse(lastDay) < serverTime() + 60 * 86_400_000

function startDraft() {
  const { outline, issuer, name, versions } = plan.value!
  const text = outline.text.replace(/^version: *\d+/m, `version: ${outline.version + 1}`)
  fileError.value = ''
  draft.value = {
    text,
    name: name ?? 'emergency',
    // A site can replace only a plan that it issued itself.
    replaces: issuer === tree.root?.site ? versions?.[0]?.version : undefined,
  }
  view.value = 'text'
  version.value = ''
}
const fileError = ref('')
async function loadDraftFile(file: File) {
  const text = decodeText(new Uint8Array(await file.arrayBuffer()))
  fileError.value = text === undefined ? t('imports.not_text', { name: file.name }) : ''
  if (text !== undefined) draft.value!.text = text
}
const downloadDraft = () => download('plan.yaml', new Blob([draft.value!.text]))
function discardDraft() {
  const discarded = draft.value
  draft.value = null
  const undo = async () => void (draft.value = discarded)
  toast(t('plan.discarded'), undo)
}

const confirmingIssue = ref(false)
const { run, busy, error: actionError } = useAction()
async function issue() {
  const { text, ...policyFields } = draft.value!
  await unwrap(
    client.POST('/api/v1/policies', {
      // `shrink` allows the new version to be much shorter than the one that it replaces.
      body: { ...policyFields, kind: 'plan', body: await encodeBase64(new Blob([text])), shrink: true },
    }),
  )
  draft.value = null
  confirmingIssue.value = false
  view.value = 'table'
  toast(t('plan.issued'))
}
</script>

<template>
  <div class="plan">
    <ErrorMessage :text="error" />
    <template v-if="plan">
      <PageHeader
        :title="localizedWording(plan.outline.name)"
        :crumbs="[
          { text: t('rail.incidents'), to: hasRight('cases') ? '/incidents' : undefined },
          { text: t('plan.title') },
        ]"
      >
        <template #tags>
          <span class="tag">
            {{ t('periodic.version', { n: plan.outline.version }) }} ·
            {{ statusLabel }}
          </span>
        </template>
        {{ plan.issuer ? t('plan.issued_by', { site: nameOf(plan.issuer) }) : t('plan.from_configuration') }}
        <span :class="{ warn: endsWithin60Days(plan.calendar) }">
          {{ t('plan.calendar', { day: plan.calendar }) }}
        </span>
        <template #end>
          <SegmentedControl
            v-model="view"
            :label="t('plan.title')"
            :options="views.map((value) => ({ value, label: t(`plan.view.${value}`) }))"
          />
          <button v-if="!draft" class="button" @click="startDraft">
            <Pencil class="icon" aria-hidden="true" />
            {{ t('plan.draft', { n: plan.outline.version + 1 }) }}
          </button>
          <template v-else>
            <button class="button" @click="discardDraft">{{ t('plan.discard') }}</button>
            <button
              v-if="hasRight('issue')"
              class="button main"
              :disabled="!draftIsValid"
              @click="confirmingIssue = true"
            >
              {{ t('plan.issue') }}…
            </button>
            <span v-if="plan.mistakes" class="bad">{{ t('plan.error_count', { n: plan.mistakes.length }) }}</span>
            <span v-else-if="!hasRight('issue')" class="second">{{ t('plan.no_permission') }}</span>
          </template>
        </template>
      </PageHeader>
      <SplitView class="body" :side="t('plan.try_example')" :width="364">
        <GradingTable v-if="view === 'table' && !plan.mistakes" :outline="plan.outline" :trial="plan.trial" />
        <div v-else-if="draft" class="source">
          <p class="inline">
            <FilePicker @picked="loadDraftFile">{{ t('plan.open') }}</FilePicker>
            <button class="button small" @click="downloadDraft">{{ t('plan.save_as_file') }}</button>
          </p>
          <ErrorMessage :text="fileError" />
          <textarea
            v-model="draft.text"
            class="mono"
            rows="22"
            wrap="off"
            spellcheck="false"
            :aria-label="t('plan.view.text')"
          />
          <SourceError
            v-for="(m, i) in plan.mistakes"
            :key="i"
            :source="debouncedText ?? ''"
            :line="m.line"
            :column="m.column"
            :text="m.text"
          />
        </div>
        <pre v-else class="source mono">{{ plan.outline.text }}</pre>
        <Differences v-if="plan.changes" :title="t('plan.changes_since', { n: plan.before })" :changes="plan.changes" />
        <Differences
          v-if="plan.correction"
          :title="t('plan.correction', { name: plan.correction.plan })"
          :changes="plan.correction.changes ?? []"
        />
        <template #side>
          <ExampleIncident v-model="example" :outline="plan.outline" :trial="plan.trial" />
          <SideSection :title="t('plan.versions')">
            <template #note>
              <!-- The link leads to the policy's status at each site. -->
              <RouterLink
                v-if="plan.issuer && hasRight('policies')"
                :to="policyLink({ issuer: plan.issuer, kind: 'plan', name: plan.name! })"
              >
                {{ t('plan.reach') }}
              </RouterLink>
            </template>
            <p v-for="v in plan.versions" :key="v.version" class="spread version">
              <RouterLink :to="{ query: { version: v.version } }">
                {{ t('plan.release_number', { n: v.version }) }}
              </RouterLink>
              <span class="note">{{ formatDateTime(v.at) }}</span>
            </p>
            <p v-if="!plan.versions" class="second">{{ t('plan.never_issued') }}</p>
          </SideSection>
          <SideSection v-if="plan.vacant" :title="t('plan.vacant_roles')">
            <p class="warn">{{ plan.vacant.map(localizedWording).join(t('word.comma')) }}</p>
          </SideSection>
        </template>
      </SplitView>
      <ConfirmDialog
        v-if="confirmingIssue"
        :title="t('plan.confirm_title', { n: plan.outline.version })"
        :consequences="[
          t('plan.confirm_text.scope', { n: plan.changes?.length ?? 0 }),
          t('plan.confirm_text.open_cases'),
        ]"
        :confirm-label="t('plan.issue')"
        :error="actionError"
        :ready="!busy"
        @confirmed="run(issue)"
        @cancel="confirmingIssue = false"
      />
    </template>
  </div>
</template>

<style scoped>
.plan {
  display: flex;
  flex-direction: column;
  height: 100%;
}
.body {
  flex: 1;
  min-height: 0;
}
.source {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: 8px;
  margin: 12px 20px;
}
pre {
  white-space: pre-wrap;
  overflow-wrap: anywhere;
}
.version {
  line-height: 26px;
}
</style>
