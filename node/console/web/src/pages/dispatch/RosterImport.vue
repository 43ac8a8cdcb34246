<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { dayOf, formatTimeOfDay, dutyPosts } from './dispatch'
import { client, unwrap, type Schemas } from '../../api/client'
import { readAsBase64 } from '../../load'
import DataTable from '../../parts/DataTable.vue'
import ImportDialog from '../../parts/ImportDialog.vue'
import ImportRemarks from '../../parts/ImportRemarks.vue'
import { usePreview } from '../../preview'
import { toast } from '../../toast'
import { translateServerText } from '../../words/node'

/**
 * Previews the import of a duty roster: the shifts that it would set, or the rows that prevent it from being applied.
 * In the API, a watch is one shift on one day, and a seat is one post of a watch with the person who holds it.
 */
const { file } = defineProps<{ file: File }>()
const emit = defineEmits<{ done: []; close: [] }>()
const { t } = useI18n()
const content = readAsBase64(file)

type Request = Omit<Schemas['RosterImport'], 'content'>
const send = async (request: Request) =>
  unwrap(client.POST('/api/v1/duty/roster/import', { body: { ...request, content: await content } }))
// This import has no options. With `trial`, the node reports the result and stores nothing.
const preview = usePreview(
  () => ({}),
  (request) => send({ ...request, trial: true }),
)
async function store(request: Request) {
  const { applied } = await send(request)
  // The contact directory may have changed since the preview. A new preview names the affected rows.
  if (!applied) return preview.retry()
  toast(t('duty.import.done'))
  emit('done')
  emit('close')
}

const postsInRoster = computed(() =>
  dutyPosts.filter((post) => preview.answer?.watches.some((w) => w.seats.some((s) => s.post === post))),
)
const holderOf = (seat?: Schemas['DutySeat']) => seat && (seat.name ?? t('duty.vacant'))

/** A table of weekdays, or a JSON file, replaces the repeating roster. A table with dates sets only those days. */
function describeEffect({ weekly, table, watches }: Schemas['RosterImported']) {
  const repeats = weekly || !table
  return t(repeats ? 'duty.import.repeats' : 'duty.import.sets_shifts', { n: watches.length })
}
</script>

<template>
  <ImportDialog
    v-slot="{ answer }"
    v-model:columns="preview.columns"
    :title="file.name"
    :confirm-label="t('duty.import.title')"
    :preview
    :storable="!preview.answer?.faults.length"
    :store
    @close="emit('close')"
  >
    <template v-if="answer.faults.length">
      <b class="bad">{{ t('duty.import.has_errors') }}</b>
      <ImportRemarks v-slot="{ row: f }" class="faults" :rows="answer.faults" :label="t('duty.import.has_errors')">
        <span v-if="f.column || f.value">
          {{ t(f.value ? 'duty.import.cell' : 'duty.import.column', { column: f.column, value: f.value }) }}
        </span>
        {{ translateServerText(f.text) }}
      </ImportRemarks>
    </template>
    <template v-else>
      <p>
        {{ describeEffect(answer) }}
      </p>
      <div class="watches" tabindex="0" role="group" :aria-label="t('duty.roster_table')">
        <DataTable
          v-slot="{ row: w }"
          :columns="[
            t('duty.import.start'),
            t('duty.import.shift'),
            ...postsInRoster.map((post) => t(`duty.post.${post}`)),
          ]"
          :rows="answer.watches"
        >
          <td>{{ dayOf(w.start) }} {{ formatTimeOfDay(w.start) }}</td>
          <td>{{ w.shift }}</td>
          <td v-for="post in postsInRoster" :key="post">{{ holderOf(w.seats.find((s) => s.post === post)) }}</td>
        </DataTable>
      </div>
    </template>
    <p v-for="note in answer.notes" :key="note" class="second">{{ translateServerText(note) }}</p>
  </ImportDialog>
</template>

<style scoped>
.watches {
  max-height: 180px;
  overflow: auto;
  border: 1px solid var(--line);
  border-radius: 6px;
}
</style>
