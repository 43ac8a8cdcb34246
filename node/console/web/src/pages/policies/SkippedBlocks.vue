<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import { nameOf } from '../../tree'
import { formatCount } from '../../words/format'
import { translateServerText } from '../../words/server-text'

/** The entries of a block list that one site spares as its own, or refuses. */
const { skipped } = defineProps<{ site: string; skipped: Schemas['SkippedBlocks'] }>()
const isOpen = defineModel<boolean>('open')
const { t } = useI18n()
const countUnlisted = () => skipped.spared + skipped.refused - skipped.entries.length
</script>

<template>
  <details class="skipped-blocks" :open="isOpen" @toggle="isOpen = ($event.target as HTMLDetailsElement).open">
    <summary :class="skipped.refused ? 'bad' : 'warn'">
      {{
        t('block_impact.skipped.summary', {
          site: nameOf(site),
          spared: formatCount(skipped.spared),
          refused: formatCount(skipped.refused),
        })
      }}
    </summary>
    <ul v-if="isOpen" tabindex="0">
      <li v-for="({ line, entry, spared, reason }, i) in skipped.entries" :key="i">
        <b class="mono">{{ entry }}</b>
        {{ t('block_impact.line', { n: line }) }} ·
        {{ t(`block_impact.skipped.${spared ? 'spared' : 'refused'}`, { why: translateServerText(reason) }) }}
      </li>
      <li v-if="countUnlisted() > 0">{{ t('block_impact.more_entries', { n: formatCount(countUnlisted()) }) }}</li>
    </ul>
  </details>
</template>

<style scoped>
summary {
  cursor: pointer;
}
ul {
  max-height: 150px;
  padding-left: 14px;
  overflow: auto;
  overflow-wrap: anywhere;
}
</style>
