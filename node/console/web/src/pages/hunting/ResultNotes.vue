<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { ChartResult } from './charts'
import QueryWarnings from '../search/QueryWarnings.vue'
import { nameOf } from '../../tree'
import { formatNames } from '../../words/format'
import { translateServerText } from '../../words/node'

/** Says what a result leaves out: sites that did not answer in full, estimates, and further rows. */
const { result } = defineProps<{ result: ChartResult }>()
const { t, te } = useI18n()

const missing = computed(() => result.answer.sites.filter((s) => s.status !== 'answered'))
const missingNames = computed(() =>
  missing.value.map((s) => t('charts.site_status', { site: nameOf(s.site), status: t(`charts.status.${s.status}`) })),
)
const refusal = computed(() => missing.value.find((s) => s.status === 'refused')?.reason)
const estimates = computed(() => {
  const notes = result.answer.notes ?? []
  return [...new Set(notes.map((n) => n.code))].map((code) => {
    const same = notes.filter((n) => n.code === code)
    const text = te(`charts.note.${code}`) ? t(`charts.note.${code}`) : translateServerText(same[0]?.text)
    const sites = same.flatMap((n) => (n.site ? nameOf(n.site) : []))
    return sites.length ? t('charts.site_status', { site: text, status: formatNames(sites) }) : text
  })
})
</script>

<template>
  <div class="result-notes" role="status">
    <p v-if="missing.length" class="bad">
      {{ t('charts.missing', { sites: formatNames(missingNames, 6) }) }}
      {{ translateServerText(refusal) }}
    </p>
    <p v-if="result.answer.approximate" class="warn">
      {{ t('charts.approximate') }}
      {{ estimates.join(t('charts.separator')) }}
    </p>
    <QueryWarnings :warnings="result.answer.warnings" />
    <p v-if="result.truncated" class="note">{{ t('charts.truncated', { n: result.rows.length }) }}</p>
  </div>
</template>

<style scoped>
p {
  margin: 4px 0;
  overflow-wrap: anywhere;
}
</style>
