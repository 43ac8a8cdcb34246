<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap, type Schemas } from '../../api/client'
import { useAction } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import DataTable from '../../parts/DataTable.vue'
import { hasRight } from '../../session'
import { nameOf } from '../../tree'
import { formatNames } from '../../words/format'
import { formatMinute } from '../../words/time'

type Scanner = Schemas['RelayScanner']

/** Lists the scanners that this site, or one above, has declared for all its sites. */
defineProps<{ scanners: Scanner[] }>()
const emit = defineEmits<{ changed: [] }>()
const { t } = useI18n()
const columns = computed(() => [
  t('scanners.title'),
  t('scanners.declared_by'),
  t('scanners.state'),
  { label: t('scanners.withdraw'), width: '104px', hidden: true },
])

const selected = ref<Scanner>()
const { run, busy, error } = useAction()
async function withdrawSelected() {
  await unwrap(client.DELETE('/api/v1/scanners/{id}', { params: { path: { id: selected.value!.id } } }))
  selected.value = undefined
  emit('changed')
}
</script>

<template>
  <DataTable v-slot="{ row }" class="list" :columns :rows="scanners" row-key="id">
    <td>
      <span class="mono">{{ row.address }}</span>
      <p class="note" translate="no">{{ row.note }}</p>
    </td>
    <td>
      {{ nameOf(row.site) }}
      <p class="note">{{ formatMinute(row.at) }}</p>
    </td>
    <td v-if="row.pending" class="warn">
      {{ t('scanners.pending', { sites: formatNames(row.pending.map(nameOf), 3) }) }}
    </td>
    <td v-else class="second">{{ t('scanners.in_force') }}</td>
    <td class="number">
      <button v-if="hasRight('issue') && !row.inherited" class="button small" @click="selected = row">
        {{ t('scanners.withdraw') }}
      </button>
    </td>
  </DataTable>
  <ConfirmDialog
    v-if="selected"
    :title="selected.address"
    :consequences="[t('scanners.withdraw_effect')]"
    :confirm-label="t('scanners.withdraw')"
    :ready="!busy"
    :error
    @confirmed="run(withdrawSelected)"
    @cancel="selected = undefined"
  />
</template>

<style scoped src="../dispatch/dispatch.css"></style>
