<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { sensitive, stalled, toView } from './data'
import SourceForm from './SourceForm.vue'
import { client, take, type Schemas } from '../../api/client'
import { sum } from '../../figures'
import { useAction, useLoad } from '../../load'
import AddButton from '../../parts/AddButton.vue'
import DataTable from '../../parts/DataTable.vue'
import Empty from '../../parts/Empty.vue'
import Lead from '../../parts/Lead.vue'
import Split from '../../parts/Split.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { may } from '../../session'
import { nameOf, tree } from '../../tree'
import { translateServerText, word } from '../../words/node'
import { count } from '../../words/say'
import { dated } from '../../words/time'

/** Where data lies, here and below, and how the last search of each place went. */
const { summaries } = defineProps<{ summaries: Schemas['DataSummary'][] }>()
const emit = defineEmits<{ done: [] }>()
const { t } = useI18n()
const { data: own, error: unread, reload } = useLoad((o) => take(client.GET('/api/v1/data/sources', o)), { every: 10_000 })
const { run, error } = useAction()
const rows = computed(() => summaries.map((s) => ({ ...s, own: own.value?.find((o) => o.id === s.name && s.site === tree.root?.site) })))
const editing = ref<Partial<Schemas['DataSource']>>()

async function changed() {
  emit('done')
  await reload()
}
const search = (id: string) => run(() => take(client.POST('/api/v1/data/sources/{id}/search', { params: { path: { id } } })).then(changed))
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
  <Split :side="t('data.view.sources')">
    <div class="bar">
      <span class="second">{{ t('data.source_help') }}</span>
      <AddButton v-if="may('triage')" class="push" @click="editing = { kind: 'postgresql', days: 7 }">{{ t('data.add') }}</AddButton>
    </div>
    <ErrorMessage :text="error || unread" />
    <Empty v-if="!rows.length" :title="t('data.no_sources')" />
    <DataTable v-else v-slot="{ row: s }" class="list" :columns :rows :row-key="(s) => s.site + s.name">
      <td>
        <Lead :to="s.own && toView('assets', { q: `${s.name}/` })">{{ s.name }}</Lead>
        <p class="note">{{ nameOf(s.site) }}</p>
      </td>
      <td>
        {{ word('data.kinds', s.kind) }}
        <p class="note">{{ s.own?.address }}</p>
      </td>
      <td>
        <p :class="stalled(s) ? 'warn' : 'second'">{{ t(`data.states.${s.state}`, { n: count(s.read) }) }}</p>
        <RouterLink v-if="s.own && s.state === 'unauthorised'" to="/assets/scans" :title="translateServerText(s.error)">{{ t('data.authorise') }}</RouterLink>
        <p v-else class="note">{{ s.ended && dated(s.ended) }} {{ translateServerText(s.error) }}</p>
      </td>
      <td class="number">
        {{ count(s.assets) }}
        <p v-if="s.unread" class="note warn">{{ t('data.only.unread') }} {{ count(s.unread) }}</p>
      </td>
      <td class="number">{{ count(sensitive(s)) }}</td>
      <td class="number">{{ s.kind === 'api' ? count(sum(Object.values(s.flaws ?? {}))) : '—' }}</td>
      <td class="number">
        <span v-if="s.own && may('triage')" class="inline">
          <button v-if="s.kind !== 'api'" class="button small" @click="search(s.name)">{{ t('data.search') }}</button>
          <button class="button small" @click="editing = s.own">{{ t('data.edit') }}</button>
        </span>
      </td>
    </DataTable>
    <SourceForm v-if="editing" :source="editing" @done="changed" @close="editing = undefined" />
  </Split>
</template>

<style scoped src="../office/office.css"></style>
