<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import ImportRemarks from '../../parts/ImportRemarks.vue'
import { translateServerText } from '../../words/node'

/** The parts of a report that were not read. Gaps may hide findings, so they are shown expanded. */
defineProps<{ report: Schemas['WeaknessImported'] }>()
const { t } = useI18n()
</script>

<template>
  <template v-for="kind in ['gaps', 'losses'] as const" :key="kind">
    <details v-if="report[kind]?.length" :open="kind === 'gaps'">
      <summary :class="{ warn: kind === 'gaps' }">{{ t(`weakness.${kind}`, { n: report[kind].length }) }}</summary>
      <ImportRemarks
        v-slot="{ row: l }"
        :rows="report[kind]"
        :label="t(`weakness.${kind}`, { n: report[kind].length })"
      >
        {{ l.count }} × {{ translateServerText(l.what) }}: {{ translateServerText(l.why) }}
        <span class="second">{{ l.example }}</span>
      </ImportRemarks>
    </details>
  </template>
</template>
