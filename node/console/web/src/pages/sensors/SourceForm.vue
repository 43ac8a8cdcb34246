<script setup lang="ts">
import { computed, reactive, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { saveCollector, type Collected } from './settings'
import { client, unwrap, type Schemas } from '../../api/client'
import { useAction, useLoad } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import DataTable from '../../parts/DataTable.vue'
import { toast } from '../../toast'
import { formatCount } from '../../words/format'

/**
 * A dialog that adds or edits a capture source on one of the machine's network interfaces. It shows the packet rate of
 * each interface, so that the user can recognize the mirror port.
 */
const { source } = defineProps<{ source?: Collected }>()
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const { run, busy, error } = useAction()
const form = reactive({ interface: '', name: '', filter: '', promiscuous: true, ...source?.settings })
const packetRates = ref<Record<string, number>>({})
let lastSample: { at: number; list: Schemas['NetworkInterface'][] } | undefined
const { data, error: loadError } = useLoad(
  async (o) => {
    const list = await unwrap(client.GET('/api/v1/settings/interfaces', o))
    const at = performance.now()
    for (const old of lastSample?.list ?? []) {
      const received = list.find((i) => i.name === old.name)?.received ?? 0
      packetRates.value[old.name] = Math.max(0, Math.round(((received - old.received) * 1000) / (at - lastSample!.at)))
    }
    lastSample = { at, list }
    return list.sort((a, b) => Number(a.loopback) - Number(b.loopback))
  },
  { every: 1500 },
)
const isUsedByOtherSource = (i: Schemas['NetworkInterface']) => !!i.source && i.source !== source?.name
function stateOf(i: Schemas['NetworkInterface']) {
  if (isUsedByOtherSource(i)) return 'taken'
  if (!i.up) return 'down'
  if (i.loopback) return 'loopback'
  return i.carrier ? 'up' : 'no_link'
}

const save = () =>
  run(async () => {
    toast(t('collection.capturing', await saveCollector('sources', source?.name, form)))
    emit('close')
  })
const columns = computed(() => [
  ...['interface', 'addresses', 'state'].map((h) => t(`collection.column.${h}`)),
  { label: t('collection.column.rate'), number: true },
])
</script>

<template>
  <ConfirmDialog
    class="wide"
    :title="source?.name ?? t('collection.sources.add')"
    :confirm-label="t(source ? 'editing.save' : 'collection.start_capturing')"
    :error="error || loadError"
    :ready="!busy && !!form.interface"
    @confirmed="save"
    @cancel="emit('close')"
  >
    <p class="second">{{ t('collection.interface_help') }}</p>
    <div class="interfaces">
      <DataTable
        v-slot="{ row: i }"
        :columns
        :rows="data"
        row-key="name"
        :selected="(i) => form.interface === i.name"
        @pick="(i) => isUsedByOtherSource(i) || (form.interface = i.name)"
      >
        <td>
          <label class="inline">
            <input
              v-model="form.interface"
              type="radio"
              name="interface"
              :value="i.name"
              :disabled="isUsedByOtherSource(i)"
            />
            <b>{{ i.name }}</b>
          </label>
        </td>
        <td class="mono clip addresses">{{ i.addresses.join(' ') || t('collection.no_address') }}</td>
        <td class="second">{{ t(`collection.link.${stateOf(i)}`) }}</td>
        <td class="number">{{ i.name in packetRates ? formatCount(packetRates[i.name]) : '…' }}</td>
      </DataTable>
    </div>
    <div class="pair">
      <label class="labelled">
        {{ t('collection.field.name') }}
        <input v-model.trim="form.name" name="name" :placeholder="form.interface" maxlength="64" autocomplete="off" />
      </label>
      <label class="labelled">
        {{ t('collection.field.filter') }}
        <input v-model.trim="form.filter" name="filter" placeholder="not port 22" autocomplete="off" />
      </label>
    </div>
    <label class="inline">
      <input v-model="form.promiscuous" type="checkbox" />
      {{ t('collection.field.promiscuous') }}
    </label>
  </ConfirmDialog>
</template>

<style scoped src="./form.css"></style>
<style scoped>
.interfaces {
  max-height: 250px;
  margin: 0 -20px;
  overflow: auto;
}
input[type='radio'] {
  width: 16px;
  height: 16px;
  margin: 0;
  accent-color: var(--accent);
}
.addresses {
  max-width: 220px;
}
</style>
