<script setup lang="ts">
import { CircleAlert } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import { splitAtColumn } from './rule-text'
import { translateServerText } from '../../words/node'

/**
 * An editor for the text of a rule. It is a plain textarea, so that input methods, undo and screen readers work
 * natively. Line numbers, the highlight of changed lines and the underline of an error are drawn behind it.
 *
 * `original` is the text before editing. `mistake` is a syntax error that the node found. Its `instead` is the keyword
 * that was probably meant.
 */
const { original, mistake } = defineProps<{ original: string; mistake?: Schemas['RuleMistake'] }>()
const text = defineModel<string>({ required: true })
const { t } = useI18n()
/** The lines to draw. `parts` is the text before the wrong word, that word, and the text after it. */
const lines = computed(() =>
  text.value.split('\n').map((line, i) => ({
    changed: original && !original.split('\n').includes(line),
    parts: mistake?.line === i + 1 ? splitAtColumn(line, mistake.column) : [line, '', ''],
  })),
)
/** Replaces the wrong word with the suggested keyword. */
function applyFix() {
  text.value = lines.value
    .map(({ parts: [before, word, after] }) => `${before}${word ? mistake!.instead : ''}${after}`)
    .join('\n')
}
</script>

<template>
  <div class="editor">
    <div class="field mono">
      <ol aria-hidden="true">
        <li v-for="(l, i) in lines" :key="i" :class="{ changed: l.changed }" :data-line="i + 1">
          <span v-text="l.parts[0]" />
          <u v-text="l.parts[1]" />
          <span v-text="l.parts[2]" />
        </li>
      </ol>
      <textarea
        v-model="text"
        spellcheck="false"
        maxlength="16384"
        :aria-label="t('rules.text')"
        :aria-invalid="!!mistake"
      />
    </div>
    <p v-if="mistake" class="mistake bad" role="alert">
      <CircleAlert class="icon" aria-hidden="true" />
      <b>{{ t('word.line_and_column', mistake) }}</b>
      <span>
        {{
          mistake.instead
            ? t('rules.unknown_keyword', mistake)
            : [mistake.keyword, translateServerText(mistake.reason)].filter(Boolean).join(': ')
        }}
      </span>
      <button v-if="mistake.instead" class="button small" @click="applyFix">
        {{ t('rules.apply_suggestion', mistake) }}
      </button>
    </p>
  </div>
</template>

<style scoped>
.editor {
  border-radius: 6px;
  background: var(--sunken);
}
.field {
  position: relative;
  padding: 8px 0;
  line-height: 22px;
}
li,
textarea {
  white-space: pre-wrap;
  word-break: break-all;
}
li {
  position: relative;
  min-height: 22px;
  padding: 0 10px 0 36px;
  color: transparent;
}
li::before {
  content: attr(data-line);
  position: absolute;
  left: 0;
  width: 24px;
  color: var(--ink3);
  text-align: right;
}
.changed {
  background: var(--medium-soft);
}
u {
  text-decoration: underline wavy var(--critical);
  text-underline-offset: 3px;
}
textarea {
  position: absolute;
  inset: 0;
  height: 100%;
  padding: 7px 9px 7px 35px;
  overflow: hidden;
  border-color: transparent;
  background: none;
  resize: none;
}
.mistake {
  display: flex;
  align-items: center;
  gap: 6px;
  min-height: 44px;
  padding: 6px 12px;
  border-radius: 0 0 6px 6px;
  background: var(--critical-soft);
}
.mistake span {
  flex: 1;
}
</style>
