<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { unwrapSettingsChange } from './settings'
import { client, type Schemas } from '../../api/client'
import { useAction } from '../../load'
import SegmentedControl from '../../parts/SegmentedControl.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { toast } from '../../toast'
import { tree } from '../../tree'
import { formatBytes, formatTime, formatCount } from '../../words/format'

/**
 * Lets the user choose whether the packets behind alerts are kept. `evidence.origin` is "file" if the configuration
 * file has fixed the setting, and "default" if no choice has been made yet.
 */
defineProps<{ evidence: Schemas['EvidenceSetting'] }>()
const emit = defineEmits<{ changed: [] }>()
const { t } = useI18n()
const { run, error } = useAction()
/**
 * The status of the packet store. `not_kept` counts the alerts whose packets could not be stored. `displaced` counts
 * the files of open alerts or incidents that were deleted because the store was full.
 */
const storage = computed(() => tree.status?.evidence)
const saveChoice = (choice: string) =>
  run(async () => {
    await unwrapSettingsChange(client.PUT('/api/v1/settings/evidence', { body: { keep: choice === 'on' } }))
    toast(t('editing.saved'))
    emit('changed')
  })
</script>

<template>
  <div class="evidence">
    <p v-if="evidence.origin === 'file'" class="inline">
      {{ t('collection.evidence.on') }}
      <span class="tag" :title="t('collection.from_file_help')">{{ t('collection.from_file') }}</span>
    </p>
    <p v-else-if="evidence.origin === 'policy'" class="inline">
      {{ t(evidence.keep ? 'collection.evidence.on' : 'collection.evidence.off') }}
      <span class="tag">{{ t('collection.from_policy') }}</span>
    </p>
    <SegmentedControl
      v-else
      :model-value="evidence.keep ? 'on' : 'off'"
      :label="t('collection.evidence.title')"
      :options="['on', 'off'].map((value) => ({ value, label: t(`collection.evidence.${value}`) }))"
      @update:model-value="saveChoice"
    />
    <p v-if="storage?.oldest" class="note">
      {{
        t('collection.evidence.usage', {
          used: formatBytes(storage.bytes),
          most: formatBytes(storage.bytes_max ?? 0),
          oldest: formatTime(storage.oldest),
        })
      }}
    </p>
    <p v-if="storage?.not_kept" class="note bad">
      {{ t('collection.evidence.not_kept', { n: formatCount(storage.not_kept) }) }}
    </p>
    <p v-if="storage?.displaced" class="note bad">
      {{ t('collection.evidence.evicted', { n: formatCount(storage.displaced) }) }}
    </p>
    <ErrorMessage :text="error" />
  </div>
</template>
