<script setup lang="ts">
import { computed, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { useParam } from '../url-state'
import { client, unwrap, type Schemas } from '../api/client'
import { useAction, useLoad } from '../load'
import AddButton from '../parts/AddButton.vue'
import CloseButton from '../parts/CloseButton.vue'
import DataTable from '../parts/DataTable.vue'
import EmptyState from '../parts/EmptyState.vue'
import SplitView from '../parts/SplitView.vue'
import Tabs from '../parts/Tabs.vue'
import ContentSection from '../parts/ContentSection.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { hasRight } from '../session'
import { nameOf } from '../tree'
import { formatMinute } from '../words/time'
import EditDialog, { type Field } from './dispatch/EditDialog.vue'

type Lesson = Schemas['Lesson']

/**
 * The lessons learned from closed incidents. A lesson is identified by the number of its case. This site can edit its
 * `own` lessons and read those `received` from above. A lesson from a site below is `new` until this site adopts or
 * rejects it. An adopted lesson is passed down. `revised` means that the author has changed a lesson since it was
 * adopted.
 */
const { t } = useI18n()
const { run, busy, error: actionError } = useAction()
const searchText = useParam('q')
const selectedCase = useParam('case')
const { data, error, reload } = useLoad(
  (o) => unwrap(client.GET('/api/v1/lessons', { ...o, params: { query: { q: searchText.value, limit: 200 } } })),
  {
    every: 5000,
    watch: () => searchText.value,
  },
)
const chosen = computed(() => data.value?.rows.find((l) => l.case === selectedCase.value))
const textFields = ['summary', 'cause', 'handling', 'advice'] as const
const editing = shallowRef<Partial<Lesson>>()
const fields: Field[] = [
  { name: 'case', required: true, example: '440106-2026-0042' },
  { name: 'title' },
  ...textFields.map((name): Field => ({ name, type: 'long', required: name === 'advice' })),
]
/** Opens the dialog. The incident's `class` has no input there, and is copied so that saving keeps it. */
const edit = (l: Lesson) =>
  (editing.value = {
    case: l.case,
    title: l.title,
    class: l.class,
    ...Object.fromEntries(textFields.map((name) => [name, l[name]])),
  })
const save = (body: Lesson) => unwrap(client.POST('/api/v1/lessons', { body }))
const remove = () =>
  unwrap(client.DELETE('/api/v1/lessons/{case}', { params: { path: { case: editing.value!.case! } } }))
const decide = (act: 'adopt' | 'reject') =>
  run(() => unwrap(client.POST('/api/v1/lessons/decisions', { body: { key: selectedCase.value, act } })).then(reload))
const columns = computed(() => [
  { label: t('sharing.lesson.title'), width: '46%' },
  t('sharing.origin'),
  { label: t('sharing.added'), number: true },
  { label: t('sharing.status'), number: true },
])
</script>

<template>
  <SplitView :side="t('sharing.lessons')" :width="520">
    <Tabs>
      <AddButton v-if="hasRight('triage')" @click="editing = {}">{{ t('sharing.write_lesson') }}</AddButton>
    </Tabs>
    <div class="bar">
      <input
        v-model.lazy.trim="searchText"
        type="search"
        :aria-label="t('sharing.search_lessons')"
        :placeholder="t('sharing.search_lessons')"
      />
      <span v-if="data && data.total > data.rows.length" class="note">
        {{ t('sharing.more', { n: data.rows.length, of: data.total }) }}
      </span>
    </div>
    <ErrorMessage :text="error" />
    <EmptyState v-if="data?.rows.length === 0" :title="t('sharing.no_lesson')" :help="t('sharing.write_lesson_help')" />
    <DataTable
      v-else
      v-model="selectedCase"
      v-slot="{ row: l }"
      class="list"
      :columns
      :rows="data?.rows"
      row-key="case"
    >
      <td>
        <button class="clip">{{ l.title || l.case }}</button>
        <p class="note clip">{{ l.case }} {{ l.class }}</p>
      </td>
      <td class="second">{{ nameOf(l.origin) }}</td>
      <td class="number second">{{ formatMinute(l.added) }}</td>
      <td class="number" :class="{ second: l.state !== 'new' }">{{ t(`sharing.state.${l.state}`) }}</td>
    </DataTable>
    <EditDialog
      v-if="editing"
      :title="t('sharing.write_lesson')"
      :help="t('sharing.write_lesson_help')"
      label-group="sharing.lesson"
      :value="editing"
      :fields
      :save
      :remove="editing.case ? remove : undefined"
      @done="reload"
      @close="editing = undefined"
    />
    <template v-if="chosen" #side>
      <ContentSection>
        <p class="spread second">
          {{ nameOf(chosen.origin) }} · {{ chosen.case }} · {{ t(`sharing.state.${chosen.state}`) }}
          <CloseButton @click="selectedCase = ''" />
        </p>
        <h2 class="title">{{ chosen.title }}</h2>
        <p v-if="chosen.revised" class="warn">{{ t('sharing.revised') }}</p>
        <p v-if="hasRight('triage') && chosen.state !== 'received'" class="inline">
          <button v-if="chosen.state === 'own'" class="button" @click="edit(chosen)">{{ t('assets.edit') }}</button>
          <template v-else>
            <button
              v-if="chosen.state !== 'adopted' || chosen.revised"
              class="button main"
              :disabled="busy"
              @click="decide('adopt')"
            >
              {{ t('sharing.adopt') }}
            </button>
            <button v-if="chosen.state !== 'rejected'" class="button" :disabled="busy" @click="decide('reject')">
              {{ t('sharing.reject') }}
            </button>
          </template>
        </p>
        <ErrorMessage :text="actionError" />
      </ContentSection>
      <ContentSection v-for="name in textFields" :key="name" :title="t(`sharing.lesson.${name}`)">
        <p class="text">{{ chosen[name] || '—' }}</p>
      </ContentSection>
    </template>
  </SplitView>
</template>

<style scoped src="./dispatch/dispatch.css"></style>
<style scoped>
.text {
  overflow-wrap: anywhere;
  white-space: pre-wrap;
}
</style>
