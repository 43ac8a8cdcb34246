<script setup lang="ts">
import { computed, ref, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { useEnumParam, useParam } from '../url-state'
import { client, unwrap, type Schemas } from '../api/client'
import { useSelectedRow } from '../list'
import { useAction, useLoad } from '../load'
import ConfirmDialog from '../parts/ConfirmDialog.vue'
import SegmentedControl from '../parts/SegmentedControl.vue'
import CloseButton from '../parts/CloseButton.vue'
import DataTable from '../parts/DataTable.vue'
import EmptyState from '../parts/EmptyState.vue'
import SeverityIcon from '../parts/SeverityIcon.vue'
import PageSummary from '../parts/PageSummary.vue'
import SplitView from '../parts/SplitView.vue'
import ContentSection from '../parts/ContentSection.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { hasRight } from '../session'
import { toast } from '../toast'
import { nameOf, tree } from '../tree'
import { translateValue } from '../words/node'
import { localized } from './dispatch/dispatch'
import Guidance from './policies/Guidance.vue'
import RetractionOffer from './policies/RetractionOffer.vue'

type Detection = Schemas['BuiltinDetection']

/**
 * Lists the detections that are built into the program, and lets the user switch them on or off. The state "offered"
 * means that the site was upgraded from a release without them, and nobody has switched them on yet. Switching needs
 * the right to issue policies ("issue").
 */
const { t } = useI18n()
const { data, error, reload } = useLoad((o) =>
  unwrap(client.GET('/api/v1/builtin', { ...o, params: { query: { select: 'all' } } })),
)
const all = computed(() => data.value?.detections ?? [])
const countEnabled = (list: Detection[]) => list.filter((d) => d.on).length

/** The top-level groups of detections. Each part is divided into categories. */
const parts = ['all', 'signatures', 'web', 'scenarios', 'sigma'] as const
const part = useEnumParam('part', parts)
const categoryParam = useParam('category')
const text = useParam('text')
const detectionsOfPart = computed(() => all.value.filter((d) => part.value === 'all' || d.part === part.value))
const categories = computed(() =>
  part.value === 'all' ? [] : [...new Set(detectionsOfPart.value.map((d) => d.category))],
)
const category = computed({
  get: () => (categories.value.includes(categoryParam.value) ? categoryParam.value : ''),
  set: (v) => (categoryParam.value = v),
})
const shown = computed(() => {
  const words = text.value.toLowerCase().split(/\s+/)
  const matchesText = (d: Detection) =>
    words.every((w) => [d.id, d.title.zh, d.title.en, ...d.techniques].join(' ').toLowerCase().includes(w))
  return detectionsOfPart.value.filter((d) => (!category.value || d.category === category.value) && matchesText(d))
})
const id = useSelectedRow('id', () => shown.value.map((d) => d.id))
const chosen = computed(() => all.value.find((d) => d.id === id.value))
/** `off_by` is the policy that switches a detection off, written ISSUER/KIND/NAME. The issuer is a site code. */
function describeDisabled(d: Detection) {
  if (!d.off_by) return t('builtin.state.off')
  const [issuer, kind, name] = d.off_by.split('/')
  return t(kind === 'overrides' ? 'builtin.disabled_by_override' : 'builtin.disabled_by', {
    site: nameOf(issuer!),
    name,
  })
}

/**
 * Identifies the shown detections for the API. The results of a text search are listed by ID. Otherwise the name of the
 * part or category is sent, so that the setting also covers detections that later versions add to it.
 */
const shownSelectors = computed(() => {
  if (text.value.trim()) return shown.value.map((d) => d.id)
  return [category.value ? `${part.value}/${category.value}` : part.value]
})
/** The change that awaits confirmation. `select` names the detections, and `n` counts them. */
const pendingChange = shallowRef<{ on: boolean; select: string[]; n: number }>()
/** Whether the change also applies to the sites below. */
const subtree = ref(false)
/** The name of the policy by which the user has just switched detections off. */
const changedPolicy = ref<string>()
const action = useAction()
function askToConfirm(on: boolean, select: string[], n: number) {
  pendingChange.value = { on, select, n }
  subtree.value = false
  action.error.value = ''
}
const applyChange = ({ on, select }: { on: boolean; select: string[] }) =>
  action.run(async () => {
    changedPolicy.value = undefined
    const after = await unwrap(client.POST('/api/v1/builtin', { body: { on, select, subtree: subtree.value } }))
    if (!on) changedPolicy.value = subtree.value ? 'subtree' : 'site'
    // Another policy can keep a detection switched off.
    const unchangedCount = after.detections.filter((d) => d.on !== on).length
    toast(
      unchangedCount
        ? t('builtin.still_disabled', { n: unchangedCount })
        : t(on ? 'builtin.done.on' : 'builtin.done.off', { n: after.detections.length }),
    )
    pendingChange.value = undefined
    await reload()
  })
const columns = computed(() => [
  { label: t('builtin.column.level'), width: '110px' },
  t('builtin.column.title'),
  { label: t('builtin.column.category'), width: '30%' },
  { label: t('builtin.column.state'), width: '150px' },
])
</script>

<template>
  <SplitView :side="t('builtin.detection')">
    <h1 class="page-title heading">{{ t('builtin.title') }}</h1>
    <PageSummary
      v-if="data"
      :text="
        data.state === 'offered'
          ? t('builtin.not_enabled')
          : t('builtin.summary', { on: countEnabled(all), all: all.length })
      "
    >
      {{ t('builtin.version', { version: data.version, digest: data.digest }) }}
    </PageSummary>
    <RetractionOffer
      v-if="changedPolicy && tree.root"
      :policy="{ issuer: tree.root.site, kind: 'builtin', name: changedPolicy }"
    />
    <div class="bar">
      <SegmentedControl
        v-model="part"
        :label="t('builtin.column.category')"
        :options="parts.map((value) => ({ value, label: t(`builtin.part.${value}`) }))"
      />
      <select v-if="categories.length" v-model="category" :aria-label="t('builtin.column.category')">
        <option value="">{{ t('builtin.part.all') }}</option>
        <option v-for="c in categories" :key="c" :value="c">{{ translateValue('builtin.category', c) }}</option>
      </select>
      <input
        v-model.lazy="text"
        type="search"
        :aria-label="t('builtin.search_placeholder')"
        :placeholder="t('builtin.search_placeholder')"
      />
      <span class="push" />
      <template v-if="hasRight('issue')">
        <button v-if="countEnabled(shown)" class="button" @click="askToConfirm(false, shownSelectors, shown.length)">
          {{ t('builtin.bulk_action.off', { n: shown.length }) }}…
        </button>
        <button
          v-if="countEnabled(shown) < shown.length"
          class="button main"
          @click="askToConfirm(true, shownSelectors, shown.length)"
        >
          {{ t('builtin.bulk_action.on', { n: shown.length }) }}…
        </button>
      </template>
    </div>
    <ErrorMessage :text="error" />
    <EmptyState v-if="data && !shown.length" :title="t('builtin.no_match')" :help="t('builtin.no_match_help')" />
    <DataTable v-else v-model="id" v-slot="{ row: d }" class="list" :columns :rows="shown" row-key="id">
      <td><SeverityIcon :severity="d.level" show-label /></td>
      <td>
        <button>{{ localized(d.title) }}</button>
      </td>
      <td class="second">{{ t(`builtin.part.${d.part}`) }} · {{ translateValue('builtin.category', d.category) }}</td>
      <td :class="d.on ? 'second' : 'warn'">{{ d.on ? t('builtin.state.on') : describeDisabled(d) }}</td>
    </DataTable>
    <ConfirmDialog
      v-if="pendingChange"
      :title="t(pendingChange.on ? 'builtin.bulk_action.on' : 'builtin.bulk_action.off', { n: pendingChange.n })"
      :consequences="[t(pendingChange.on ? 'builtin.confirm_text.on' : 'builtin.confirm_text.off')]"
      :confirm-label="t(pendingChange.on ? 'builtin.action.on' : 'builtin.action.off')"
      :danger="!pendingChange.on"
      :ready="!action.busy.value"
      :error="action.error.value"
      @confirmed="applyChange(pendingChange)"
      @cancel="pendingChange = undefined"
    >
      <label v-if="tree.root?.children?.length" class="inline">
        <input v-model="subtree" type="checkbox" />
        {{ t('builtin.apply_to_child_sites') }}
      </label>
    </ConfirmDialog>
    <template v-if="chosen" #side>
      <ContentSection>
        <p class="spread">
          <SeverityIcon :severity="chosen.level" show-label />
          <CloseButton @click="id = ''" />
        </p>
        <h2 class="title">{{ localized(chosen.title) }}</h2>
        <p class="note mono">{{ chosen.id }}</p>
      </ContentSection>
      <ContentSection><Guidance :detection="chosen" /></ContentSection>
      <ContentSection>
        <p class="spread">
          <span :class="{ warn: !chosen.on }">{{ chosen.on ? t('builtin.state.on') : describeDisabled(chosen) }}</span>
          <button v-if="hasRight('issue')" class="button" @click="askToConfirm(!chosen.on, [chosen.id], 1)">
            {{ t(chosen.on ? 'builtin.action.off' : 'builtin.action.on') }}…
          </button>
        </p>
      </ContentSection>
    </template>
  </SplitView>
</template>

<style scoped src="./dispatch/dispatch.css"></style>
<style scoped>
.retraction {
  padding-inline: 20px;
}
.heading {
  padding: 12px 20px 0;
}
</style>
