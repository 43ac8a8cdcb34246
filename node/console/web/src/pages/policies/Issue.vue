<script setup lang="ts">
import { X } from '@lucide/vue'
import { computed, reactive, ref, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { client, take, type Schemas } from '../../api/client'
import { useAction } from '../../load'
import Ask from '../../parts/Ask.vue'
import PickFile from '../../parts/PickFile.vue'
import Trouble from '../../parts/Trouble.vue'
import { toast } from '../../toast'
import { everySite, nameOf, placeOf } from '../../tree'
import { told } from '../../words/node'
import { bytes, count, some } from '../../words/say'
import Changes from './Changes.vue'
import Foresight from './Foresight.vue'
import Planner from './Planner.vue'
import { addressOf, base64, contentOf, filesOf, labelOf, termsOf, usualPlan, type Policy } from './policy'
import Skipped from './Skipped.vue'
import Working from './Working.vue'

/** A new document, or the next version of one: first what it holds, then what that would change. */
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
const editableBytes = 256 << 10
const uploadBytesMax = 32 << 20

const base = props.after // as it was when the form opened: the node refuses if another version has come since
const form = reactive({ kind: base?.kind ?? props.kind ?? 'ruleset', name: base?.name ?? '', targets: base?.targets ?? [], text: '' })
const terms = ref({ ...base?.terms })
const plan = ref(base?.rollout && usualPlan()) // what went in waves must not go everywhere at once by oversight
const files = shallowRef<File[]>([])
const tooLarge = computed(() => files.value.reduce((n, f) => n + f.size, 0) > uploadBytesMax)
const choose = (file: File) => (files.value = [...files.value.filter((f) => f.name !== file.name), file])
const draft = shallowRef<{ request: Schemas['PolicyRequest']; changes: Schemas['PolicyChanges'] }>()
const meant = ref(false)
const { run, busy, wrong } = useAction()

if (base && base.bytes <= editableBytes)
  void run(async () => {
    const text = new TextDecoder().decode(await contentOf(base))
    if (!text.includes('\0')) form.text = text // else it is packed
  })

const reach = (targets: string[]) => (targets.length ? t('policies.below', { names: some(targets.map(nameOf)) }) : t('policies.everywhere'))
const consequences = computed(() => {
  const c = draft.value?.changes
  const where = [reach(form.targets), ...termsOf(terms.value)].join(' · ')
  return c && [t('policies.sum', { ...c, n: count(c.entries_after) }), t(plan.value ? 'rollout.goes' : 'policies.goes', { where })]
})
const loses = computed(() => !!draft.value?.changes.shrinks || !!draft.value?.changes.leaves)
const refusal = computed(() => draft.value?.changes.refusal ?? '')
const maySkip = computed(() => refusal.value && ['ruleset', 'sigma'].includes(form.kind) && !draft.value?.request.skip_refused)
const ready = computed(() => !busy.value && (draft.value ? !refusal.value && (!loses.value || meant.value) : !tooLarge.value))
const step = ref<'checking' | 'signing'>()

async function preview(skip_refused = false) {
  step.value = 'checking'
  const request = {
    kind: form.kind,
    name: form.name,
    targets: form.targets,
    terms: terms.value,
    rollout: plan.value,
    skip_refused,
    ...(files.value.length ? { files: await filesOf(files.value) } : { body: await base64(new Blob([form.text])) }),
  }
  meant.value = false
  draft.value = { request, changes: await take(client.POST('/api/v1/policy-preview', { body: request })) }
}

async function issue() {
  step.value = 'signing'
  const { request, changes } = draft.value!
  const p = await take(
    client.POST('/api/v1/policies', { body: { ...request, replaces: base?.version ?? changes.from, shrink: meant.value, empty: meant.value } }),
  )
  toast(t('policies.done', { n: p.version }))
  emit('done')
  await router.push(addressOf(p))
}
</script>

<template>
  <Ask
    class="issue"
    :title="draft ? t('policies.ask', { name: labelOf({ ...form, issuer: '' }) }) : base ? labelOf(base) : t('policies.fresh')"
    :then="consequences"
    :verb="t(draft ? 'policies.sign' : 'policies.preview')"
    :ready="ready"
    :wrong="wrong"
    :danger="loses"
    @yes="run(draft ? issue : preview)"
    @no="emit('done')"
  >
    <template v-if="draft">
      <Changes :changes="draft.changes" :most="6" />
      <Trouble
        v-for="m in draft.changes.mistakes?.slice(0, 3)"
        :key="m.line"
        :text="t('word.place', m) + t('policies.mistake', { what: `${m.keyword ?? ''} ${m.reason}` })"
      />
      <Trouble v-if="refusal" :text="draft.changes.mistakes?.length ? t('updates.not_signed') : t('updates.refusal', { why: told(refusal) })" />
      <p v-if="maySkip">
        <button type="button" class="button small" :disabled="busy" @click="run(() => preview(true))">{{ t('updates.skip') }}</button>
      </p>
      <Skipped :skipped="draft.changes.skipped" />
      <Foresight v-if="!refusal" :request="draft.request" />
      <label v-if="draft.changes.shrinks" class="inline bad">
        <input v-model="meant" type="checkbox" />
        {{ t('policies.shrinks', draft.changes) }}
      </label>
      <label v-if="draft.changes.leaves" class="inline bad">
        <input v-model="meant" type="checkbox" />
        {{ t('policies.leaves', { names: some(draft.changes.leaves.map(nameOf)) }) }}
      </label>
      <p>
        <button type="button" class="link" @click="draft = undefined">{{ t('policies.edit') }}</button>
      </p>
    </template>
    <template v-else>
      <template v-if="!base">
        <label class="labelled">
          {{ t('policies.which') }}
          <select v-model="form.kind" name="kind">
            <option v-for="k in kinds" :key="k" :value="k">{{ t(`policies.kind.${k}`) }}</option>
          </select>
        </label>
        <label class="labelled">
          {{ t('policies.name') }}
          <input v-model.trim="form.name" name="name" required autocomplete="off" />
        </label>
      </template>
      <label class="labelled">
        {{ t('policies.targets') }}
        <select v-model="form.targets">
          <option :value="[]">{{ reach([]) }}</option>
          <option v-if="base?.targets.length" :value="base.targets">{{ reach(base.targets) }}</option>
          <option v-for="s in everySite().slice(1)" :key="s.site" :value="[s.site]">{{ placeOf(s.site) }}</option>
        </select>
      </label>
      <label v-if="!files.length" class="labelled">
        {{ t('policies.content') }}
        <textarea v-model="form.text" class="mono" rows="8" wrap="off" spellcheck="false" :disabled="busy" />
      </label>
      <p class="inline">
        <PickFile multiple @picked="choose">{{ t('policies.choose') }}</PickFile>
        <span class="note">{{ t('updates.formats') }}</span>
      </p>
      <p v-if="files.length" class="inline files">
        <button v-for="f in files" :key="f.name" type="button" class="button small" @click="files = files.filter((other) => other !== f)">
          {{ f.name }} · {{ bytes(f.size) }}
          <X class="icon" role="img" :aria-label="t('rollout.remove')" />
        </button>
      </p>
      <Trouble :text="tooLarge ? t('updates.too_large', { size: bytes(uploadBytesMax) }) : ''" />
      <Planner v-model:terms="terms" v-model:plan="plan" />
    </template>
    <Working v-if="busy && step" :title="t(`updates.${step}`)" />
  </Ask>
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
