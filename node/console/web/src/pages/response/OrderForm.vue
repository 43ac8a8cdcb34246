<script setup lang="ts">
import { ref, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { fetchAffectedAssets } from './coverage'
import EditDialog, { type Field } from '../dispatch/EditDialog.vue'
import AffectedAssets from '../policies/AffectedAssets.vue'
import { client, unwrap, type Schemas } from '../../api/client'
import { formatDuration } from '../../words/time'

type Device = Schemas['LinkageDevice']
type Draft = Omit<Schemas['LinkageRequest'], 'for_ns'> & { minutes: string }

/** A manual order or, with `trial`, a dry run for that device. */
const { devices, trial } = defineProps<{ devices: Device[]; trial?: Device }>()
const emit = defineEmits<{ submitted: [id: string] }>()
const { t } = useI18n()
const acts = (['block', 'isolate'] as const).filter((act) =>
  (trial ? [trial] : devices).some((d) => d.acts?.includes(act)),
)
const blank: Partial<Draft> = { act: acts[0], minutes: '60', reason: trial && t('linkage.try') }
const targetFields: Field[] = [
  { name: 'act', required: true, options: acts.map((value) => ({ value, label: t(`linkage.act.${value}`) })) },
  { name: 'target', required: true, example: '203.0.113.9' },
]
const orderFields: Field[] = [
  {
    name: 'minutes',
    required: true,
    options: [10, 60, 480, 1440, 7 * 1440, 30 * 1440].map((n) => ({
      value: String(n),
      label: formatDuration(n * 60_000),
    })),
  },
  { name: 'reason', required: true },
  { name: 'devices', type: 'several', options: devices.map((d) => ({ value: d.id!, label: d.id! })) },
  { name: 'dry', type: 'checkbox' },
]

const lastChecked = shallowRef<{ act: string; target: string; covers?: Schemas['Coverage'] }>()
const confirmed = ref(false)
/**
 * Returns the site's own networks and assets that a draft would cut off, if its action and target have been
 * checked.
 */
const coversOf = (d: Partial<Draft>) =>
  !d.dry && d.act === lastChecked.value?.act && d.target?.trim() === lastChecked.value?.target
    ? lastChecked.value?.covers
    : undefined

/** An address of the site's own needs confirmation first. A confirmation applies only to that address and action. */
async function requireConfirmation({ act, target }: Pick<Draft, 'act' | 'target'>) {
  if (!coversOf({ act, target })) {
    confirmed.value = false
    lastChecked.value = { act, target, covers: await fetchAffectedAssets(target) }
  }
  if (lastChecked.value?.covers && !confirmed.value)
    throw Object.assign(new Error(t('covers.unconfirmed')), { name: '' }) // a request for confirmation, not a failure
}

async function save({ minutes, ...draft }: Draft) {
  const body = { ...draft, target: draft.target.trim(), for_ns: Number(minutes) * 60e9 }
  if (!trial && !body.dry) await requireConfirmation(body)
  const [first] = trial
    ? await unwrap(client.POST('/api/v1/linkage/devices/{id}/trials', { params: { path: { id: trial.id! } }, body }))
    : await unwrap(client.POST('/api/v1/linkage/orders', { body }))
  emit('submitted', first!.id!)
}
</script>

<template>
  <EditDialog
    v-slot="{ draft }"
    label-group="linkage.field"
    :title="trial?.id ?? t('linkage.give')"
    :confirm-label="t(trial ? 'linkage.try' : 'linkage.give')"
    :help="t(trial ? 'linkage.try_help' : 'linkage.give_help')"
    :value="blank"
    :fields="trial ? targetFields : [...targetFields, ...orderFields]"
    :save
  >
    <AffectedAssets v-if="coversOf(draft)" v-model="confirmed" :covers="coversOf(draft)!" :act="draft.act" />
  </EditDialog>
</template>
