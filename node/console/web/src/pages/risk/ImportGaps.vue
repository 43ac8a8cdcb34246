<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import ImportRemarks from '../../parts/ImportRemarks.vue'
import { translateServerText } from '../../words/node'

/**
 * The parts of an imported vulnerability report that were not read. `gaps` may hide findings and keep the report from
 * counting as a retest, so they are shown expanded. `losses` are the other kinds of unread content.
 */
defineProps<{ report: Schemas['WeaknessImported'] }>()
const { t } = useI18n()
</script>

<template>
  <template v-for="kind in ['gaps', 'losses'] as const" :key="kind">
    <details v-if="report[kind]?.length" :open="kind === 'gaps'">
      <summary :class="{ warn: kind === 'gaps' }">
        {{ t(`vulnerabilities.${kind}`, { n: report[kind].length }) }}
      </summary>
      <ImportRemarks
        v-slot="{ row: remark }"
        :rows="report[kind]"
        :label="t(`vulnerabilities.${kind}`, { n: report[kind].length })"
      >
        {{ remark.count }} × {{ translateServerText(remark.what) }}: {{ translateServerText(remark.why) }}
        <span class="second">{{ remark.example }}</span>
      </ImportRemarks>
    </details>
  </template>
</template>
