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

/** Whether the packets behind alerts are kept. */
defineProps<{ evidence: Schemas['EvidenceSetting'] }>()
const emit = defineEmits<{ changed: [] }>()
const { t } = useI18n()
const { run, error } = useAction()
const kept = computed(() => tree.status?.evidence)
const set = (choice: string) =>
  run(async () => {
    await unwrapSettingsChange(client.PUT('/api/v1/settings/evidence', { body: { keep: choice === 'on' } }))
    toast(t('office.saved'))
    emit('changed')
  })
</script>

<template>
  <div class="evidence">
    <p v-if="evidence.origin === 'file'" class="inline">
      {{ t('collect.evidence.on') }}
      <span class="tag" :title="t('collect.from_file_help')">{{ t('collect.from_file') }}</span>
    </p>
    <p v-else-if="evidence.origin === 'default'" class="inline">
      <button class="button main" @click="set('on')">{{ t('collect.evidence.on') }}</button>
      <button class="button" @click="set('off')">{{ t('collect.evidence.off') }}</button>
    </p>
    <SegmentedControl
      v-else
      :model-value="evidence.keep ? 'on' : 'off'"
      :label="t('collect.evidence.title')"
      :options="['on', 'off'].map((value) => ({ value, label: t(`collect.evidence.${value}`) }))"
      @update:model-value="set"
    />
    <p v-if="kept?.oldest" class="note">
      {{
        t('collect.evidence.reach', {
          used: formatBytes(kept.bytes),
          most: formatBytes(kept.bytes_max ?? 0),
          oldest: formatTime(kept.oldest),
        })
      }}
    </p>
    <p v-if="kept?.not_kept" class="note bad">
      {{ t('collect.evidence.not_kept', { n: formatCount(kept.not_kept) }) }}
    </p>
    <p v-if="kept?.displaced" class="note bad">
      {{ t('collect.evidence.displaced', { n: formatCount(kept.displaced) }) }}
    </p>
    <ErrorMessage :text="error" />
  </div>
</template>
