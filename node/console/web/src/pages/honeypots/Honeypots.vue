<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useParam } from '../../url-state'
import { client, unwrap, type Schemas } from '../../api/client'
import { joinParts } from '../../cases'
import { useSelectedRow } from '../../list'
import { useLoad } from '../../load'
import AddButton from '../../parts/AddButton.vue'
import DataTable from '../../parts/DataTable.vue'
import EmptyState from '../../parts/EmptyState.vue'
import SeverityIcon from '../../parts/SeverityIcon.vue'
import PageSummary from '../../parts/PageSummary.vue'
import SplitView from '../../parts/SplitView.vue'
import Tabs from '../../parts/Tabs.vue'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight } from '../../session'
import { formatTime } from '../../words/format'
import { levelByAction, serviceLabels } from './activity'
import WeeklyActivity from './WeeklyActivity.vue'
import ConnectionPanel from './ConnectionPanel.vue'
import EditDialog, { type Field } from '../dispatch/EditDialog.vue'

type Honeypot = Schemas['DecoyDecoy']

/**
 * The connections to honeypots. The side panel shows the transcript of one connection, or else the honeypots and their
 * seven-day report. Editing a honeypot requires "issue", the right to issue policies.
 *
 * The API calls a honeypot `decoy` and a connection `touch`. A connection's `deed` is the most serious action in it,
 * and `gist` is the start of the first line with that action.
 */
const { t } = useI18n()
const q = useParam('q')
const limit = 200
const { data: honeypots, reload } = useLoad((o) => unwrap(client.GET('/api/v1/decoys', o)), { every: 3000 })
const { data: connections, error } = useLoad(
  (o) => unwrap(client.GET('/api/v1/decoy-touches', { ...o, params: { query: { q: q.value, limit } } })),
  {
    every: 5000,
    watch: () => q.value,
  },
)

const editing = ref<Partial<Honeypot>>()
/**
 * Returns the form's fields. A honeypot without a `version` is new. `host` is the host name that it presents, and
 * `ignore` lists addresses that raise no alert.
 */
const fields = (honeypot: Honeypot): Field[] => [
  ...(honeypot.version ? [] : [{ name: 'id', required: true }]),
  {
    name: 'service',
    required: true,
    options: Object.entries(serviceLabels).map(([value, label]) => ({ value, label })),
  },
  { name: 'listen', required: true, example: '10.0.0.99:22' },
  { name: 'node' },
  { name: 'host', example: 'app-02' },
  { name: 'ignore', type: 'list' },
  { name: 'off', type: 'checkbox' },
]
const save = (honeypot: Honeypot) =>
  unwrap(
    client.POST('/api/v1/decoys', {
      body: { ...honeypot, ignore: honeypot.ignore?.map((text) => text.trim()).filter(Boolean) },
    }),
  )
const remove = () => unwrap(client.DELETE('/api/v1/decoys/{id}', { params: { path: { id: editing.value!.id! } } }))
/**
 * Describes a honeypot's state: an error (`trouble`), switched off, no report from its node yet, or listening. A
 * listening honeypot is confined by a system call filter, and may have its own namespaces as well.
 */
function describeState({ off, state }: Honeypot) {
  if (state?.trouble !== undefined) return state.trouble
  if (off) return t('honeypots.state.off')
  if (!state) return t('honeypots.state.no_response')
  return t(state.namespaces ? 'honeypots.state.full_sandbox' : 'honeypots.state.seccomp_only')
}

const connectionId = useSelectedRow('touch', () => connections.value?.map((connection) => connection.id))
const columns = computed(() => [
  { label: t('word.time'), width: '13%' },
  { label: t('honeypots.source'), width: '18%' },
  { label: t('honeypots.honeypot'), width: '18%' },
  t('honeypots.attack_stage'),
])
</script>

<template>
  <SplitView :side="t(connectionId ? 'honeypots.transcript' : 'honeypots.title')" :width="480">
    <Tabs>
      <AddButton v-if="hasRight('issue')" @click="editing = { service: 'ssh' }">{{ t('honeypots.add') }}</AddButton>
    </Tabs>
    <PageSummary
      v-if="honeypots"
      :text="t('honeypots.summary', { n: honeypots.filter((honeypot) => honeypot.state?.address).length })"
    >
      {{ t('honeypots.always_alerts') }}
    </PageSummary>
    <div class="bar">
      <input
        v-model.lazy.trim="q"
        type="search"
        :aria-label="t('honeypots.search_placeholder')"
        :placeholder="t('honeypots.search_placeholder')"
      />
      <span v-if="connections?.length === limit" class="note">{{ t('honeypots.latest_only', { n: limit }) }}</span>
    </div>
    <ErrorMessage :text="error" />
    <EmptyState
      v-if="connections && !connections.length"
      :title="t(q ? 'honeypots.no_match' : 'honeypots.none')"
      :help="q ? '' : t('honeypots.none_help')"
      manual="honeypots"
    />
    <DataTable
      v-else
      v-model="connectionId"
      v-slot="{ row: connection }"
      class="list"
      :columns
      :rows="connections"
      row-key="id"
    >
      <td class="second">{{ formatTime(connection.began) }}</td>
      <td>
        <button>{{ connection.source }}</button>
      </td>
      <td>
        {{ connection.decoy }}
        <p class="note">{{ serviceLabels[connection.service] }}</p>
      </td>
      <td>
        <span class="inline">
          <SeverityIcon :severity="levelByAction[connection.deed]" />
          {{ t(`honeypots.activity.${connection.deed}`) }}
        </span>
        <p class="note mono">{{ connection.gist }}</p>
      </td>
    </DataTable>
    <EditDialog
      v-if="editing"
      label-group="honeypots.field"
      :title="editing.id ?? t('honeypots.add')"
      :help="t('honeypots.add_help')"
      :value="editing"
      :fields
      :save
      :remove="editing.id ? remove : undefined"
      @done="reload"
      @close="editing = undefined"
    />

    <template #side>
      <ConnectionPanel v-if="connectionId" :id="connectionId" :key="connectionId" @close="connectionId = ''" />
      <template v-else-if="honeypots">
        <WeeklyActivity v-if="honeypots.length || connections?.length" @source="q = $event" />
        <ContentSection :title="t('honeypots.title')">
          <p v-if="!honeypots.length" class="note">{{ t('honeypots.none_deployed') }}</p>
          <div v-for="honeypot in honeypots" :key="honeypot.id" class="decoy">
            <p class="spread">
              <span class="inline">
                <b>{{ honeypot.id }}</b>
                <span class="tag">{{ serviceLabels[honeypot.service] }}</span>
              </span>
              <button v-if="hasRight('issue')" class="button small quiet" @click="editing = honeypot">
                {{ t('honeypots.edit') }}
              </button>
            </p>
            <p class="note" :class="{ bad: honeypot.state?.trouble }">
              {{ joinParts(honeypot.node, honeypot.state?.address ?? honeypot.listen, describeState(honeypot)) }}
            </p>
          </div>
        </ContentSection>
      </template>
    </template>
  </SplitView>
</template>

<style scoped src="../dispatch/dispatch.css"></style>
