<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import ErrorMessage from './ErrorMessage.vue'

/**
 * Shows the error message `text` below the line of `source` that caused it. The word that begins at `column` is
 * underlined. `line` and `column` start at 1, and `column` counts characters.
 */
const { source, column, line = 1 } = defineProps<{ source: string; line?: number; column: number; text: string }>()
const { t } = useI18n()
const parts = computed(() => {
  const characters = [...(source.split('\n')[line - 1] ?? '')]
  const at = Math.max(0, Math.min(column, characters.length) - 1)
  const rest = characters.slice(at).join('')
  const word = /^([\p{L}\d_.]+|.)/u.exec(rest)?.[0] ?? ''
  return { before: characters.slice(0, at).join(''), word, after: rest.slice(word.length) }
})
</script>

<template>
  <div class="mistake">
    <pre
      class="mono"
    ><span class="line">{{ line }}</span>{{ parts.before }}<u class="bad">{{ parts.word }}</u>{{ parts.after }}</pre>
    <ErrorMessage :text="t('word.line_and_column', { line, column }) + text" />
  </div>
</template>

<style scoped>
.mistake {
  border-radius: 6px;
  background: var(--critical-soft);
  overflow: hidden;
}
pre {
  margin: 0;
  padding: 8px 12px;
  background: var(--sunken);
  white-space: pre-wrap;
  overflow-wrap: anywhere;
}
.line {
  margin-right: 12px;
  color: var(--ink3);
}
u {
  text-decoration-style: wavy;
  text-underline-offset: 4px;
}
/* This class is on the root element of ErrorMessage. */
.trouble {
  padding: 0 12px;
}
</style>
