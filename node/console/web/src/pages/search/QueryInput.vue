<script setup lang="ts">
import { Search } from '@lucide/vue'
import { computed, nextTick, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { applySuggestion, suggestFields, suggestValues, type Suggestion } from './completion'
import { useKnownValues } from './known-values'
import { tokenizeQuery } from './query-syntax'
import type { SearchState } from './search'
import { useTypedSlot } from './typed-slot'
import { useKeys } from '../../keys'
import ClippedText from '../../parts/ClippedText.vue'

/**
 * The query field, which suggests fields and values. The visible text is a highlighted copy under a real input with
 * transparent text.
 */
const { search } = defineProps<{ search: SearchState; form: string; invalid: boolean }>()
const text = defineModel<string>({ required: true })
const { t } = useI18n()
const input = ref<HTMLInputElement>()
const scrolled = ref(0)
useKeys([{ keys: ['/'], labelKey: 'keys.filter', handler: () => input.value?.select() }])

/** What is being completed. The list is closed while this is undefined. */
const { slot, update, close, settle } = useTypedSlot(() => input.value!)
const knownValues = useKnownValues(search, () => slot.value)
const suggestions = computed(() => {
  if (!slot.value) return []
  return slot.value.field ? suggestValues(slot.value, knownValues.value) : suggestFields(slot.value, search.fieldNames)
})
/** The text of the suggestion that the arrow keys have chosen. Without one, Enter runs the query as it is typed. */
const activeText = ref<string>()
const activeIndex = computed(() => suggestions.value.findIndex((s) => s.text === activeText.value))
watch(slot, () => (activeText.value = undefined), { flush: 'sync' })

function onInput(e: Event) {
  text.value = input.value!.value
  activeText.value = undefined
  // An input method shows its own candidates in the same place.
  if ((e as InputEvent).isComposing) close()
  else update()
}

async function accept(suggestion: Suggestion) {
  await settle()
  if (!slot.value || !suggestions.value.some((s) => s.text === suggestion.text)) return
  const { query, caret } = applySuggestion(slot.value, suggestion)
  close()
  text.value = query
  await nextTick()
  input.value!.setSelectionRange(caret, caret)
  if (suggestion.text.endsWith(':')) update()
}

async function moveActive(by: 1 | -1) {
  if (!slot.value) update(true)
  await settle()
  const from = activeIndex.value < 0 && by < 0 ? 0 : activeIndex.value
  activeText.value = suggestions.value.at((from + by) % suggestions.value.length)?.text
}

function onKey(e: KeyboardEvent) {
  // Safari ends a composition before the key that ends it, and marks that key only by this code.
  const inputMethodKeyCode = 229
  if (e.isComposing || e.keyCode === inputMethodKeyCode) return
  const active = suggestions.value[activeIndex.value]
  if (e.key === 'ArrowDown' || e.key === 'ArrowUp') void moveActive(e.key === 'ArrowDown' ? 1 : -1)
  else if (active && (e.key === 'Enter' || (e.key === 'Tab' && !e.shiftKey))) void accept(active)
  else if (e.key === 'Escape' && suggestions.value.length) close()
  else if (e.key === 'Escape') input.value!.blur()
  else {
    if (['Enter', 'ArrowLeft', 'ArrowRight', 'Home', 'End'].includes(e.key)) close()
    return
  }
  e.preventDefault()
}
</script>

<template>
  <div class="box" :class="{ invalid }">
    <Search class="icon second" aria-hidden="true" />
    <div class="letters mono">
      <p aria-hidden="true" :style="{ textIndent: `${-scrolled}px` }">
        <span v-for="(p, i) in tokenizeQuery(text)" :key="i" :class="p.kind">{{ p.text }}</span>
      </p>
      <!-- Not v-model: it withholds the text that an input method is composing, which would then be invisible. -->
      <input
        id="query"
        ref="input"
        :value="text"
        :form="form"
        spellcheck="false"
        autocomplete="off"
        role="combobox"
        aria-autocomplete="list"
        aria-controls="query-suggestions"
        :aria-expanded="suggestions.length > 0"
        :aria-activedescendant="activeIndex < 0 ? undefined : `query-suggestion-${activeIndex}`"
        :aria-label="t('search.query')"
        :aria-invalid="invalid"
        :placeholder="t('search.example')"
        @input="onInput"
        @compositionend="update()"
        @blur="close"
        @pointerdown="close"
        @scroll="scrolled = input!.scrollLeft"
        @keydown="onKey"
      />
    </div>
    <slot />
    <!-- A press on the list must not take the focus from the input. -->
    <div v-show="suggestions.length" class="suggestions floating" @mousedown.prevent>
      <ul id="query-suggestions" role="listbox" translate="no" :aria-label="t('search.suggestions.title')">
        <li
          v-for="(s, i) in suggestions"
          :id="`query-suggestion-${i}`"
          :key="s.text"
          role="option"
          :aria-selected="i === activeIndex"
          @click="accept(s)"
        >
          <ClippedText :text="s.label" />
          <span v-if="s.note" class="mono second clip">{{ s.note }}</span>
        </li>
      </ul>
      <div class="note wide-only">{{ t('search.suggestions.keys') }}</div>
    </div>
    <span class="visually-hidden" aria-live="polite">
      {{ suggestions.length ? t('search.suggestions.count', { n: suggestions.length }) : '' }}
    </span>
  </div>
</template>

<style scoped>
.box {
  position: relative;
  flex: 1;
  display: flex;
  align-items: center;
  gap: 4px;
  min-width: 0;
  padding: 0 6px 0 12px;
  border: 1px solid var(--edge);
  border-radius: 6px;
}
.box:focus-within {
  border-color: var(--accent);
  outline: 3px solid var(--soft);
}
.box.invalid {
  border-color: var(--critical);
  outline-color: var(--critical-soft);
}
.letters {
  position: relative;
  flex: 1;
  min-width: 0;
  margin-left: 6px;
  font-size: 13px;
  line-height: 36px;
}
p {
  position: absolute;
  inset: 0;
  overflow: hidden;
  white-space: pre;
}
input {
  position: relative;
  display: block;
  height: 36px;
  padding: 0;
  border: 0;
  outline: 0;
  background: none;
  -webkit-text-fill-color: transparent;
}
input::placeholder {
  -webkit-text-fill-color: var(--ink3);
}
.suggestions {
  position: absolute;
  inset: calc(100% + 6px) 0 auto;
  z-index: 50;
  padding: 6px;
}
.suggestions li {
  display: flex;
  align-items: center;
  justify-content: space-between;
  gap: 16px;
  min-height: 30px;
  padding: 0 10px;
  border-radius: 6px;
  cursor: pointer;
}
.suggestions li:hover {
  background: var(--hover);
}
.suggestions li[aria-selected='true'] {
  background: var(--soft);
  box-shadow: inset 2px 0 var(--accent);
}
.suggestions .note {
  padding: 4px 10px 0;
}
.field {
  color: var(--accent);
}
.joint {
  color: var(--ink3);
}
@media (max-width: 700px) {
  /* The copy must have the size that phones give the input, or the caret would stand in the wrong place. */
  .letters {
    font-size: 16px;
    line-height: 40px;
  }
  /* The search button stands below the field, so the list opens below the whole form. */
  .box {
    position: static;
  }
  .suggestions {
    inset: 100% 16px auto;
  }
  .suggestions li {
    min-height: 40px;
  }
}
</style>
