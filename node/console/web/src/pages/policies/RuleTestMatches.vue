<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import DataTable from '../../parts/DataTable.vue'
import { formatCount } from '../../words/format'

/**
 * Shows the matches of a rule in a test capture. A hit is flagged `before` if the rule matched before the edit, and
 * `draft` if the edited rule matches. `lead` and `trail` are the bytes before and after the `matched` ones.
 *
 * Without a match, `trial.miss` is the condition that failed where the rule came closest. `trial.cut` means that the
 * test reached a limit and is incomplete.
 */
const { trial } = defineProps<{ trial: Schemas['Trial'] }>()
const { t } = useI18n()
const hitsShownPerKind = 3
const sides = ['before', 'draft'] as const
const countHits = (side: (typeof sides)[number]) => trial.hits.filter((h) => h[side]).length

/** Show only a few matches of each kind at first, so that gained and lost matches are not hidden among unchanged ones. */
const showAll = ref(false)
const shown = computed(() => {
  if (showAll.value) return trial.hits
  const countByKind = new Map<string, number>()
  return trial.hits.filter((hit) => {
    const kind = `${hit.before} ${hit.draft}`
    const count = (countByKind.get(kind) ?? 0) + 1
    countByKind.set(kind, count)
    return count <= hitsShownPerKind
  })
})
const columns = computed(() => [
  t('rules.packet'),
  { label: t('rules.bytes'), class: 'bytes' },
  ...sides.map((s) => t(`rules.${s}`)),
  { label: t('rules.difference'), number: true },
])
</script>

<template>
  <DataTable v-if="trial.hits.length" v-slot="{ row: h }" class="hits" :columns :rows="shown">
    <td class="second">{{ formatCount(h.packet) }}</td>
    <td class="bytes">
      <p class="note clip">{{ h.src }} → {{ h.dest }}</p>
      <p class="mono clip">
        <span v-text="h.lead" />
        <mark v-text="h.matched" />
        <span v-text="h.trail" />
      </p>
    </td>
    <td v-for="s in sides" :key="s" class="second">{{ h[s] ? '✓' : '—' }}</td>
    <td class="number">
      <b v-if="h.before !== h.draft" :class="{ bad: h.before }">
        {{ t(h.draft ? 'rules.new_match' : 'rules.lost_match') }}
      </b>
    </td>
  </DataTable>
  <div class="spread">
    <p role="status">{{ t('rules.outcome', { before: countHits('before'), draft: countHits('draft') }) }}</p>
    <button v-if="shown.length < trial.hits.length" class="link" @click="showAll = true">
      {{ t('word.more', { n: trial.hits.length - shown.length }) }}
    </button>
  </div>
  <p v-if="trial.miss" class="second">{{ t('rules.closest_match', trial) }}</p>
  <p v-if="trial.cut" class="warn">{{ t('rules.cut') }}</p>
</template>

<style scoped>
td {
  height: 50px;
}
.hits :deep(:is(th, td).bytes) {
  width: 100%;
  max-width: 0;
}
mark {
  background: var(--medium-soft);
  color: var(--high-text);
}
</style>
