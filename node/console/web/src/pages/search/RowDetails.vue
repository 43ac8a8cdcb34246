<script setup lang="ts">
import { Columns3, Eye, Minus, Plus } from '@lucide/vue'
import { computed, ref, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { buildOneOfCondition } from './query-syntax'
import { maskEncrypted, type Fields, type ResultRow } from './rows'
import { client, Problem, unwrap } from '../../api/client'
import { useAction } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import { hasRight } from '../../session'
import { tree } from '../../tree'
import { fieldLabel } from '../../words/event-fields'
import { valueLabel } from '../../words/event-values'

/**
 * All fields of a row, and its raw line. Each value can narrow the search. An encrypted value is revealed when the user
 * gives a reason.
 */
const { row, store } = defineProps<{ row: ResultRow; store: 'events' | 'logs' | 'alerts' }>()
const emit = defineEmits<{ narrow: [condition: string]; column: [field: string] }>()
const { t } = useI18n()
const { run, error } = useAction()
const decryptedFields = shallowRef<Fields>()
/** The reason for revealing encrypted values. It is undefined while the dialog is closed. */
const reason = ref<string>()

/** The row's field names, except those that begin with "_", the timestamp, and the raw line (`event.original`). */
const names = computed(() =>
  Object.keys(row.fields)
    .filter((name) => !/^(_|@timestamp$|event\.original$)/.test(name))
    .sort(),
)
// Fields that the row already shows, and bookkeeping fields, are hidden behind a button.
const hiddenFields =
  /^(event\.(category|dataset|ingested|sequence)|fengsui\.(collector|flow|http|node|site|tx|zone)|network\.|http\.version|url\.path|source\.port)/
const showAll = ref(false)
const listed = computed(() => names.value.filter((name) => showAll.value || !hiddenFields.test(name)))
const displayValue = (name: string) => maskEncrypted(decryptedFields.value?.[name] ?? row.fields[name])
const hasEncryptedValues = computed(
  () => !decryptedFields.value && Object.values(row.fields).some((v) => maskEncrypted(v) !== v),
)
/** Builds the search condition for a field. It uses the encrypted value, because plaintext would appear in the URL. */
const condition = (name: string) => buildOneOfCondition(name, [row.fields[name]!])

/** Only the values of this site's own rows can be revealed. "raw" is the right to see packets and masked values. */
const mayUnmask = computed(() => hasRight('raw') && row.fields['fengsui.site'] === tree.root?.site)

async function unmask() {
  if (store === 'alerts') return
  const { events } = await unwrap(
    client.POST('/api/v1/events/unmask', { body: { store, events: [row.id], why: reason.value! } }),
  )
  if (!events[0]) throw new Problem('not_found', t('search.expired'))
  decryptedFields.value = events[0]
  reason.value = undefined
}
</script>

<template>
  <div class="detail">
    <pre v-if="row.fields['event.original']" class="mono raw">{{ displayValue('event.original') }}</pre>
    <dl>
      <div v-for="name in listed" :key="name">
        <dt class="note clip" :class="{ mono: fieldLabel(name) === name }" :title="name">{{ fieldLabel(name) }}</dt>
        <dd>{{ valueLabel(name, displayValue(name)) }}</dd>
        <dd class="acts">
          <button
            class="tool"
            :title="t('search.filter_for', { name: fieldLabel(name) })"
            @click="emit('narrow', condition(name))"
          >
            <Plus class="icon" />
          </button>
          <button
            class="tool"
            :title="t('search.filter_out', { name: fieldLabel(name) })"
            @click="emit('narrow', `!${condition(name)}`)"
          >
            <Minus class="icon" />
          </button>
          <button
            class="tool"
            :title="t('search.add_column', { name: fieldLabel(name) })"
            @click="emit('column', name)"
          >
            <Columns3 class="icon" />
          </button>
        </dd>
      </div>
    </dl>
    <p class="inline">
      <button v-if="listed.length < names.length" class="button small" @click="showAll = true">
        {{ t('search.fields', names.length) }}
      </button>
      <RouterLink v-if="store === 'alerts'" class="button small" :to="`/alerts/${row.id}`">
        {{ t('search.open_alert') }}
      </RouterLink>
      <button v-else-if="hasEncryptedValues && mayUnmask" class="button small" @click="reason = ''">
        <Eye class="icon" />
        {{ t('search.unmask') }}…
      </button>
      <span v-else-if="hasEncryptedValues" class="note">{{ t('search.encrypted') }}</span>
    </p>
    <ConfirmDialog
      v-if="reason !== undefined"
      :title="t('search.unmask')"
      :consequences="[t('search.unmask_audited')]"
      :confirm-label="t('search.unmask')"
      :error="error"
      @confirmed="run(unmask)"
      @cancel="reason = undefined"
    >
      <label class="labelled">
        {{ t('search.reason') }}
        <input v-model.trim="reason" required maxlength="500" />
      </label>
    </ConfirmDialog>
  </div>
</template>

<style scoped>
.detail {
  display: grid;
  gap: 8px;
  padding: 12px 0;
  white-space: normal;
  overflow-wrap: anywhere;
}
.raw {
  margin: 0;
  padding: 8px 10px;
  border: 1px solid var(--line);
  border-radius: 6px;
  background: var(--surface);
  white-space: pre-wrap;
}
dl {
  columns: 420px;
  column-gap: 24px;
  font-size: 12px;
}
dl div {
  position: relative;
  display: grid;
  grid-template-columns: 200px minmax(0, 1fr);
  align-items: baseline;
  gap: 8px;
  padding: 1px 0;
  break-inside: avoid;
}
.acts {
  position: absolute;
  top: -2px;
  right: 0;
  display: flex;
  border-radius: 6px;
  background: var(--soft);
  opacity: 0;
}
div:is(:hover, :focus-within) > .acts {
  opacity: 1;
}
</style>
