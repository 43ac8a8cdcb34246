<script setup lang="ts">
import { ref } from 'vue'
import { useI18n } from 'vue-i18n'
import CorrectionForm from './CorrectionForm.vue'
import { dataAlertCategory, className, type DataClass } from './data'
import Grade from './Grade.vue'
import { client, unwrap, type Schemas } from '../../api/client'
import { useLoad } from '../../load'
import CloseButton from '../../parts/CloseButton.vue'
import SeverityIcon from '../../parts/SeverityIcon.vue'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight } from '../../session'
import { formatCount } from '../../words/format'
import { formatDateTime } from '../../words/time'

/**
 * Shows one data asset: its sensitivity grade, its vulnerabilities (`flaws`), and the class of data in each field. Each
 * grade and class comes with its reason, and a user can correct it. `asset.unread` is the reason why the asset's
 * content could not be read in full.
 */
const { id } = defineProps<{ id: string; classes: DataClass[] }>()
const emit = defineEmits<{ done: []; close: [] }>()
const { t } = useI18n()
const {
  data: asset,
  error,
  reload,
} = useLoad((o) => unwrap(client.GET('/api/v1/data/assets/{id}', { ...o, params: { path: { id } } })), {
  every: 10_000,
})
/** The field that is being corrected. A field without a name stands for the whole asset. */
const correcting = ref<Schemas['DataField']>()

const describeCorrection = (fix?: Schemas['DataCorrection']) =>
  fix && t('data.class_reason.person', { reason: fix.reason })
/** Explains a field's class: by a user's correction, or by its `basis`, such as its name or sampled values. */
const describeBasis = (f: Schemas['DataField']) =>
  describeCorrection(f.correction) ??
  (f.basis && t(`data.class_reason.${f.basis}`, { n: formatCount(f.matched ?? 1), all: f.sampled }))

function describeGrade(a: Schemas['DataAsset']) {
  // `bulk` means that the grade was raised because the asset holds the data of many people.
  if (a.bulk) return t('data.grade_reason.bulk')
  return t(a.grade ? 'data.grade_reason.fields' : 'data.grade_reason.none')
}

async function reloadAndNotify() {
  emit('done')
  await reload()
}
</script>

<template>
  <ContentSection>
    <p class="spread second">
      <span>
        {{
          asset &&
          [asset.source, t(`data.only.${asset.kind}`), t('data.last_seen', { at: formatDateTime(asset.seen) })].join(
            ' · ',
          )
        }}
      </span>
      <CloseButton @click="emit('close')" />
    </p>
    <ErrorMessage :text="error" />
    <template v-if="asset">
      <h2 class="title">{{ asset.name }}</h2>
      <p class="second">
        <Grade :grade="asset.grade" />
        {{ describeCorrection(asset.correction) ?? describeGrade(asset) }}
      </p>
      <p v-if="asset.unread" class="warn">{{ t('data.unread_note', { why: t(`data.unread.${asset.unread}`) }) }}</p>
      <p class="inline">
        <RouterLink
          class="button main"
          :to="{
            path: '/alerts',
            query: { span: '30d', kind: dataAlertCategory, q: asset.kind === 'file' ? asset.source : asset.name },
          }"
        >
          {{ t('assets.alerts') }}
        </RouterLink>
        <button
          v-if="hasRight('triage')"
          class="button"
          @click="correcting = { name: '', correction: asset.correction }"
        >
          {{ t('data.regrade') }}
        </button>
      </p>
    </template>
  </ContentSection>
  <ContentSection v-if="asset?.flaws" :title="t('data.weaknesses')">
    <p v-for="f in asset.flaws" :key="f.type" class="spread">
      <span class="inline">
        <SeverityIcon :severity="f.level" />
        {{ t(`data.vulnerability_type.${f.type}`) }}
        <code class="second">{{ f.parameter }}</code>
      </span>
      <span class="note">{{ formatDateTime(f.since) }}</span>
    </p>
  </ContentSection>
  <ContentSection v-if="asset?.fields" :title="t('data.fields')" :note="t('data.no_values')">
    <ul>
      <li v-for="f in asset.fields" :key="f.name" class="field">
        <code>{{ f.name }}</code>
        <div>
          {{ className(classes, f.class) || '—' }}
          <p class="note">{{ describeBasis(f) }}</p>
        </div>
        <span><Grade v-if="f.grade" :grade="f.grade" /></span>
        <button
          v-if="hasRight('triage')"
          class="button small quiet"
          :aria-label="t('data.correct_title', { name: f.name })"
          @click="correcting = f"
        >
          {{ t('data.correct') }}
        </button>
      </li>
    </ul>
  </ContentSection>
  <CorrectionForm
    v-if="asset && correcting"
    :asset="asset"
    :field="correcting"
    :classes="classes"
    @done="reloadAndNotify"
    @close="correcting = undefined"
  />
</template>

<style scoped>
.field {
  display: grid;
  grid-template-columns: 100px 1fr auto auto;
  align-items: center;
  gap: 8px;
  padding-block: 6px;
  border-top: 1px solid var(--line);
}
</style>
