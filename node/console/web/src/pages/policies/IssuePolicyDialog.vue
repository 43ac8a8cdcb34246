<script setup lang="ts">
import { X } from '@lucide/vue'
import { computed, nextTick, reactive, ref, shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { client, unwrap, type Schemas } from '../../api/client'
import { decodeText } from '../../decode'
import { useAction } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import FilePicker from '../../parts/FilePicker.vue'
import ImportRemarks from '../../parts/ImportRemarks.vue'
import TablePreview from '../../parts/TablePreview.vue'
import TemplateMenu from '../../parts/TemplateMenu.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { usePreview } from '../../preview'
import { toast } from '../../toast'
import { allSites, nameOf, placeOf } from '../../tree'
import { translateServerText } from '../../words/node'
import { formatBytes, formatCount, formatNames, describeError } from '../../words/format'
import Changes from './Changes.vue'
import AffectedAssets from './AffectedAssets.vue'
import ImpactPreview from './ImpactPreview.vue'
import RolloutPlanner from './RolloutPlanner.vue'
import {
  policyLink,
  encodeBase64,
  fetchPolicyContent,
  encodeFiles,
  policyLabel,
  describeTerms,
  defaultRolloutPlan,
  type Policy,
} from './policy'
import SkippedRules from './SkippedRules.vue'
import CompileProgress from './CompileProgress.vue'

/**
 * The dialog that issues a policy, which is a signed document that applies to this site and the sites below. The user
 * enters the content, previews the changes, and signs. Given `after`, it issues the next version of that policy.
 */
const props = defineProps<{ after?: Policy; kind?: string }>()
const emit = defineEmits<{ done: [] }>()
const { t } = useI18n()
const router = useRouter()
const kinds = [
  'ruleset',
  'sigma',
  'overrides',
  'scenario',
  'business',
  'websites',
  'model',
  'traits',
  'indicators',
  'blocklist',
  'suppress',
  'packs',
  'masking',
  'dataclasses',
  'plan',
  'calendar',
  'catalog',
]
/** The kinds that can be imported from a spreadsheet. */
const tableKinds = ['blocklist', 'calendar', 'websites']
/** The kinds of which all lists are in force together, so that a new list does not replace the others. */
const additiveKinds = ['blocklist', 'indicators', 'suppress']
const editableBytesMax = 256 << 10
const uploadBytesMax = 32 << 20

/** The version that was current when the dialog opened. The node refuses the new one if a later version exists. */
const previous = props.after
const form = reactive({
  kind: previous?.kind ?? props.kind ?? 'ruleset',
  name: previous?.name ?? '',
  targets: previous?.targets ?? [],
  text: '',
})
/** The conditions under which the policy applies, such as the tiers of sites and the period. */
const terms = ref({ ...previous?.terms })
/**
 * The plan for a rollout in waves. It is preset if the previous version had one, so that the policy does not go to all
 * sites at once by mistake.
 */
const rolloutPlan = ref(previous?.rollout && defaultRolloutPlan())
const files = shallowRef<File[]>([])
const tooLarge = computed(() => files.value.reduce((n, f) => n + f.size, 0) > uploadBytesMax)
const addFile = (file: File) => (files.value = [...files.value.filter((f) => f.name !== file.name), file])
const requestToPreview = shallowRef<Schemas['PolicyRequest']>()
/**
 * Previews the request whenever it changes. `preview.columns` holds the user's assignment of spreadsheet columns to
 * fields, and a change to it also repeats the preview.
 */
const preview = usePreview(
  () => requestToPreview.value,
  async (request) => ({ request, changes: await unwrap(client.POST('/api/v1/policy-preview', { body: request })) }),
)
/**
 * The previewed request and its `changes`; undefined while the user edits. In `changes`:
 * - `shrinks`: the policy would lose half or more of its entries.
 * - `leaves`: the sites at which it would no longer be in force.
 * - `reaches`, `loses_end`: the sites to which it would be widened, and whether it would no longer end.
 * - `scope`: its targets and terms, with those that it inherits from an earlier version of the same name.
 * - `account`: the counts and notes from converting the uploaded files.
 * - `refusal`: the reason why the node would not sign it.
 * - `from`: the version that it was compared with.
 * - `changes`: the list of individual changes.
 * - `mistakes`: the errors in individual rules.
 * - `table`: the columns that were detected in an uploaded spreadsheet.
 */
const previewed = computed(() => preview.answer)
const refusal = computed(() => previewed.value?.changes.refusal ?? '')
const lossConfirmed = ref(false)
const ownAddressesConfirmed = ref(false)
const wideningConfirmed = ref(false)
watch(previewed, () => (lossConfirmed.value = ownAddressesConfirmed.value = wideningConfirmed.value = false))
const { run, busy, error } = useAction()
// Discard the preview on an edit. Otherwise an edit made while it loads would be shown but not signed.
watch([form, files, terms, rolloutPlan], () => (requestToPreview.value = undefined), { deep: true })

if (previous && previous.bytes <= editableBytesMax)
  void run(async () => {
    form.text = decodeText(await fetchPolicyContent(previous)) ?? '' // empty if the content is not text
  })

const describeTargets = (targets: string[]) =>
  targets.length ? t('policies.with_children', { names: formatNames(targets.map(nameOf)) }) : t('policies.everywhere')
const consequences = computed(() => {
  const changes = previewed.value?.changes
  if (!changes || refusal.value) return undefined
  const scope = changes.scope ?? { targets: form.targets, terms: terms.value }
  const where = [describeTargets(scope.targets), ...describeTerms(scope.terms)].join(' · ')
  return [
    t('policies.change_summary', { ...changes, n: formatCount(changes.entries_after) }),
    t(rolloutPlan.value ? 'rollout.recipients' : 'policies.recipients', { where }),
  ]
})
const refusedEntries = computed(() => previewed.value?.changes.account?.refused?.map((text) => ({ text })) ?? [])
const losesEntriesOrSites = computed(() => !!previewed.value?.changes.shrinks || !!previewed.value?.changes.leaves)
/** Says how the policy would be widened, or is empty. */
const widening = computed(() => {
  const { reaches, loses_end: losesEnd } = previewed.value?.changes ?? {}
  const moreSites = reaches && t('policies.more_targets', { names: formatNames(reaches.map(nameOf)) })
  return [moreSites, losesEnd && t('policies.loses_end')].filter(Boolean).join(t('word.comma'))
})
/** Whether to offer another preview that leaves out the rules that the node cannot accept. */
const maySkipRefusedRules = computed(
  () => refusal.value && ['ruleset', 'sigma'].includes(form.kind) && !previewed.value?.request.skip_refused,
)
/** The site's own networks and assets that the policy would block. */
const blockedOwnAddresses = computed(() => (refusal.value ? undefined : previewed.value?.changes.covers))
// `preview.checked` is set once the current request has been previewed without an error.
const signable = computed(
  () =>
    !!preview.checked &&
    !refusal.value &&
    (!losesEntriesOrSites.value || lossConfirmed.value) &&
    (!widening.value || wideningConfirmed.value) &&
    (!blockedOwnAddresses.value || ownAddressesConfirmed.value),
)
const ready = computed(() => !busy.value && !preview.busy && (previewed.value ? signable.value : !tooLarge.value))
const isTable = computed(() => tableKinds.includes(form.kind))

// The node may refuse a table until the user has assigned its columns; that refusal mentions the option --column. If
// the detected assignment is already right, the user has nothing to change in the selects. A button therefore confirms
// the detected columns.
const detectedColumns = computed(
  () => previewed.value?.changes.table?.columns.filter((c) => !Object.hasOwn(preview.columns, c.heading)) ?? [],
)
const mayConfirmColumns = computed(() => refusal.value.includes('--column') && detectedColumns.value.length > 0)
const confirmColumns = () =>
  (preview.columns = {
    ...preview.columns,
    ...Object.fromEntries(detectedColumns.value.map((c) => [c.heading, c.field ?? ''])),
  })

async function startPreview() {
  const { tiers = [], labels = [], until } = terms.value
  requestToPreview.value = {
    kind: form.kind,
    name: form.name,
    targets: form.targets,
    terms: terms.value,
    // The form began with the previous version's sites and end, so an empty field is the user's choice.
    all_sites: !!previous && form.targets.length + tiers.length + labels.length === 0,
    no_end: !!previous && !until,
    rollout: rolloutPlan.value,
    ...(files.value.length
      ? { files: await encodeFiles(files.value) }
      : { body: await encodeBase64(new Blob([form.text])) }),
  }
}

async function previewInWaves() {
  const request = requestToPreview.value!
  rolloutPlan.value = defaultRolloutPlan()
  await nextTick() // the change of the plan discards the preview first
  requestToPreview.value = { ...request, rollout: rolloutPlan.value }
}

async function issue() {
  if (!signable.value) return
  const { request, changes } = previewed.value!
  const issued = await unwrap(
    client.POST('/api/v1/policies', {
      body: {
        ...request,
        // The node refuses the request unless this is still the newest version.
        replaces: previous?.version ?? changes.from,
        // These two confirm that the policy may lose half or all of its entries.
        shrink: lossConfirmed.value,
        empty: lossConfirmed.value,
        widen: wideningConfirmed.value,
      },
    }),
  )
  toast(t('policies.issue_done', { n: issued.version }))
  emit('done')
  await router.push(policyLink(issued))
}

const dialogTitle = computed(() => {
  if (previewed.value) return t('policies.confirm_issue', { name: policyLabel({ ...form, issuer: '' }) })
  return previous ? policyLabel(previous) : t('policies.create')
})
const conversionNotes = computed(() => previewed.value?.changes.account?.notes?.map((text) => ({ text })) ?? [])
/** Mistakes in rules are listed by themselves, so the node's reason is shown only if there are none. */
const refusalText = computed(() =>
  previewed.value?.changes.mistakes?.length
    ? t('updates.has_errors')
    : t('updates.refusal', { why: translateServerText(refusal.value) }),
)
function describeMistake(mistake: Schemas['RuleMistake']) {
  const position = t('word.line_and_column', mistake)
  return (
    position + t('policies.rule_error', { what: `${mistake.keyword ?? ''} ${translateServerText(mistake.reason)}` })
  )
}
</script>

<template>
  <ConfirmDialog
    class="issue"
    :title="dialogTitle"
    :consequences="consequences"
    :confirm-label="t(previewed ? 'policies.issue_button' : 'policies.preview')"
    :ready="ready"
    :error="preview.error ? describeError(preview.error) : error"
    :danger="losesEntriesOrSites || !!widening || !!blockedOwnAddresses"
    @confirmed="run(previewed ? issue : startPreview)"
    @cancel="emit('done')"
  >
    <template v-if="previewed">
      <TablePreview
        v-if="previewed.changes.table"
        v-model="preview.columns"
        :table="previewed.changes.table"
        :inert="busy"
      />
      <template v-if="previewed.changes.account && !refusal">
        <p>{{ t('imports.account', previewed.changes.account) }}</p>
        <template v-if="refusedEntries.length">
          <p class="bad">{{ t('imports.refused_entries', { n: refusedEntries.length }) }}</p>
          <ImportRemarks
            v-slot="{ row }"
            :rows="refusedEntries"
            :label="t('imports.refused_entries', { n: refusedEntries.length })"
          >
            {{ translateServerText(row.text) }}
          </ImportRemarks>
        </template>
        <ImportRemarks
          v-slot="{ row }"
          :rows="conversionNotes"
          :total="conversionNotes.length + (previewed.changes.account.more_notes ?? 0)"
          :label="t('imports.account', previewed.changes.account)"
        >
          {{ translateServerText(row.text) }}
        </ImportRemarks>
      </template>
      <Changes v-if="!refusal || previewed.changes.changes.length" :changes="previewed.changes" :limit="6" />
      <p v-if="!refusal && additiveKinds.includes(form.kind)" class="note">{{ t('block_impact.lists_combine') }}</p>
      <AffectedAssets
        v-if="blockedOwnAddresses"
        v-model="ownAddressesConfirmed"
        :covers="blockedOwnAddresses"
        act="block"
      />
      <ErrorMessage v-for="m in previewed.changes.mistakes?.slice(0, 3)" :key="m.line" :text="describeMistake(m)" />
      <ErrorMessage v-if="refusal" :text="refusalText" />
      <p v-if="mayConfirmColumns">
        <button type="button" class="button small" :disabled="preview.busy" @click="confirmColumns">
          {{ t('imports.confirm') }}
        </button>
      </p>
      <p v-if="maySkipRefusedRules">
        <button
          type="button"
          class="button small"
          :disabled="preview.busy"
          @click="requestToPreview = { ...requestToPreview!, skip_refused: true }"
        >
          {{ t('updates.skip') }}
        </button>
      </p>
      <p v-if="previewed.changes.sites_at_once && !refusal" class="inline">
        <span class="warn">{{ t('rollout.at_once', { n: previewed.changes.sites_at_once }) }}</span>
        <button type="button" class="button small" :disabled="busy || preview.busy" @click="previewInWaves">
          {{ t('rollout.use_waves') }}
        </button>
      </p>
      <SkippedRules :skipped="previewed.changes.skipped" />
      <ImpactPreview v-if="preview.checked && !refusal" :request="previewed.request" />
      <label v-if="previewed.changes.shrinks" class="inline bad">
        <input v-model="lossConfirmed" type="checkbox" />
        {{ t('policies.confirm_shrink', previewed.changes) }}
      </label>
      <label v-if="previewed.changes.leaves" class="inline bad">
        <input v-model="lossConfirmed" type="checkbox" />
        {{ t('policies.confirm_fewer_targets', { names: formatNames(previewed.changes.leaves.map(nameOf)) }) }}
      </label>
      <label v-if="widening" class="inline bad">
        <input v-model="wideningConfirmed" type="checkbox" />
        {{ t('policies.confirm_widening', { how: widening }) }}
      </label>
      <p>
        <button type="button" class="link" :disabled="busy" @click="requestToPreview = undefined">
          {{ t('policies.back_to_edit') }}
        </button>
      </p>
    </template>
    <template v-else>
      <template v-if="!previous">
        <label class="labelled">
          {{ t('policies.kind_label') }}
          <select v-model="form.kind" name="kind">
            <option v-for="k in kinds" :key="k" :value="k">{{ t(`policies.kind.${k}`) }}</option>
          </select>
        </label>
        <label class="labelled">
          {{ t('policies.name') }}
          <input v-model.trim="form.name" name="name" required autocomplete="off" />
        </label>
      </template>
      <!-- The first of allSites() is this site, which the empty list of targets already stands for. -->
      <label class="labelled">
        {{ t('policies.targets') }}
        <select v-model="form.targets">
          <option :value="[]">{{ describeTargets([]) }}</option>
          <option v-if="previous?.targets.length" :value="previous.targets">
            {{ describeTargets(previous.targets) }}
          </option>
          <option v-for="s in allSites().slice(1)" :key="s.site" :value="[s.site]">{{ placeOf(s.site) }}</option>
        </select>
      </label>
      <label v-if="!files.length" class="labelled">
        {{ t('policies.content') }}
        <textarea
          v-model="form.text"
          class="mono"
          rows="8"
          wrap="off"
          spellcheck="false"
          :disabled="busy || preview.busy"
        />
      </label>
      <div class="inline">
        <FilePicker multiple @picked="addFile">{{ t('policies.choose_files') }}</FilePicker>
        <TemplateMenu v-if="isTable" :path="`/api/v1/policy-templates/${form.kind}`" align-left />
        <span class="note">{{ t(isTable ? 'imports.formats' : 'updates.formats') }}</span>
      </div>
      <p v-if="files.length" class="inline files">
        <button
          v-for="f in files"
          :key="f.name"
          type="button"
          class="button small"
          @click="files = files.filter((other) => other !== f)"
        >
          {{ f.name }} · {{ formatBytes(f.size) }}
          <X class="icon" role="img" :aria-label="t('rollout.remove')" />
        </button>
      </p>
      <ErrorMessage :text="tooLarge ? t('updates.too_large', { size: formatBytes(uploadBytesMax) }) : ''" />
      <RolloutPlanner v-model:terms="terms" v-model:plan="rolloutPlan" />
    </template>
    <CompileProgress
      v-if="preview.busy || (busy && previewed)"
      :title="t(preview.busy ? 'updates.validating' : 'updates.issuing')"
    />
  </ConfirmDialog>
</template>

<style scoped>
dialog.issue {
  width: 720px;
}
.files {
  flex-wrap: wrap;
  max-height: 120px;
  overflow: auto;
}
</style>
