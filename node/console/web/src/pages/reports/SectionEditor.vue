<script setup lang="ts">
import { Hash } from '@lucide/vue'
import { computed, nextTick, onBeforeUnmount, ref, useId } from 'vue'
import { useI18n } from 'vue-i18n'
import { onBeforeRouteLeave, onBeforeRouteUpdate } from 'vue-router'
import { drillDownLink, type Report } from './report'
import { client, unwrap, type Schemas } from '../../api/client'
import { useAction } from '../../load'
import OptionalLink from '../../parts/OptionalLink.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { formatMinute } from '../../words/time'
import { localizedWording } from '../../words/wording'
import { displayName } from '../../words/node'

/**
 * Shows and edits one section of a report. The text is saved automatically, and stays in the field until the node has
 * stored it.
 *
 * The text can contain placeholders such as `{name}`, which show the report's statistics (`report.numbers`). Typing `#`
 * suggests them. If `linked` is set, each value links to the records behind it. The link is built from the report's
 * full statistics, in which the value's `measure` names one count.
 */
const { report, section } = defineProps<{
  report: Report
  section: Schemas['ReportSection']
  heading: string
  linked: boolean
}>()
const emit = defineEmits<{ saved: [Report] }>()
const { t } = useI18n()
const { run, error } = useAction()
const id = useId()
const field = ref<HTMLTextAreaElement>()
// `gap` is set if the section is incomplete and keeps the report from being submitted. It then opens for editing.
const editing = ref(report.state === 'draft' && !!section.gap)
const text = ref(section.body)
const lastSaved = ref({ body: section.body, version: section.version })
const dirty = computed(() => text.value !== lastSaved.value.body)
/** Splits a paragraph into plain text and placeholders. `statistic` is set for a placeholder with a known name. */
function splitParagraph(paragraph: string) {
  const fragments = paragraph.split(/(\{[^{}]+\})/) // the group keeps the placeholders in the result
  return fragments.map((fragment) => ({ fragment, statistic: report.numbers.find((n) => fragment === `{${n.name}}`) }))
}
const paragraphs = computed(() => section.body.split('\n').filter(Boolean).map(splitParagraph))

async function edit() {
  lastSaved.value = section
  text.value = section.body
  editing.value = true
  await nextTick(() => field.value?.focus())
}

async function sendSection() {
  if (!dirty.value) return
  const body = text.value
  const path = { id: report.id, section: section.id }
  const savedReport = await unwrap(
    client.PUT('/api/v1/reports/{id}/sections/{section}', {
      params: { path },
      // If another user has saved since the version `seen`, the node merges both texts and sets `merged`.
      body: { body, seen: lastSaved.value.version },
    }),
  )
  const savedSection = savedReport.sections.find((s) => s.id === section.id)!
  const typedDuringSave = text.value !== body
  if (!typedDuringSave) text.value = savedSection.body
  // If the user typed during the save, the field did not receive the merged text. `lastSaved` then stays at the old
  // version, so that the node merges again on the next save instead of overwriting the other user's text.
  const lacksMergedText = savedSection.merged && text.value !== savedSection.body
  if (!lacksMergedText) lastSaved.value = savedSection
  emit('saved', savedReport)
}
let saving = Promise.resolve(true)
/** Queues a save behind the one in progress, and resolves to whether it succeeded. */
const save = () => (saving = saving.then(() => run(sendSection)))
/** Saves the text and closes the editor, unless the save fails. Returns whether the editor is still open. */
async function finish() {
  const staysOpen = !(await save())
  editing.value = staysOpen
  return staysOpen
}
defineExpose({ finish })

const warnIfUnsaved = (e: Event) => dirty.value && e.preventDefault()
const mayLeave = async () => (await save()) || window.confirm(t('periodic.unsaved'))
window.addEventListener('beforeunload', warnIfUnsaved)
onBeforeUnmount(() => window.removeEventListener('beforeunload', warnIfUnsaved))
onBeforeRouteLeave(mayLeave)
onBeforeRouteUpdate(mayLeave)

/** The `#` and the characters after it, up to the caret; undefined while no suggestions are wanted. */
const typedHashtag = ref<string>()
const selectedIndex = ref(0)
const suggestions = computed(() =>
  report.numbers.filter(
    (n) => !n.former && typedHashtag.value !== undefined && n.name.includes(typedHashtag.value.slice(1)),
  ),
)
let autosaveTimer = 0
function onInput() {
  typedHashtag.value = /[#＃][^\s#＃]*$/.exec(text.value.slice(0, field.value!.selectionStart))?.[0]
  selectedIndex.value = 0
  clearTimeout(autosaveTimer)
  autosaveTimer = window.setTimeout(save, 2000)
}
/** Inserts text at the caret. While suggestions are shown, it replaces the typed hashtag. */
function insert(inserted: string) {
  const textarea = field.value!
  const replacedLength = suggestions.value.length ? typedHashtag.value!.length : 0
  textarea.setRangeText(inserted, textarea.selectionStart - replacedLength, textarea.selectionEnd, 'end')
  textarea.focus()
  text.value = textarea.value
  onInput()
}
function onSuggestionKey(e: KeyboardEvent) {
  const count = suggestions.value.length
  if (!count || e.isComposing) return
  if (e.key === 'Enter') insert(`{${suggestions.value[selectedIndex.value]!.name}}`)
  else if (e.key === 'ArrowDown') selectedIndex.value = (selectedIndex.value + 1) % count
  else if (e.key === 'ArrowUp') selectedIndex.value = (selectedIndex.value + count - 1) % count
  else {
    typedHashtag.value = undefined // any other key closes the suggestions and keeps its normal effect
    return
  }
  e.preventDefault()
}

/** Names the last author. A text that nobody has saved was suggested by the node. */
const authorNote = computed(() => {
  if (section.at) return `${displayName(section.who)} ${formatMinute(section.at)}`
  return section.body ? t('periodic.suggested') : ''
})
</script>

<template>
  <div class="spread">
    <h2 class="page-title">{{ heading }}</h2>
    <span v-if="report.state === 'draft' && !editing && !section.left_out" class="note inline">
      {{ authorNote }}
      <button class="link" @click="edit">{{ t('periodic.edit') }}</button>
    </span>
  </div>
  <div v-if="editing && (report.state === 'draft' || dirty)" class="editor">
    <p class="spread note">
      <button class="inline second" @click="insert('#')">
        <Hash class="icon" aria-hidden="true" />
        {{ t('periodic.insert') }}
      </button>
      <span class="inline">
        <span role="status">
          {{ dirty ? t('periodic.editing') : section.at && t('periodic.saved', { at: formatMinute(section.at) }) }}
        </span>
        <button class="link" @click="finish">{{ t('periodic.finish') }}</button>
      </span>
    </p>
    <textarea
      ref="field"
      v-model="text"
      rows="3"
      maxlength="8000"
      :aria-label="localizedWording(section.title)"
      :aria-activedescendant="suggestions.length ? `${id}-${selectedIndex}` : undefined"
      @input="onInput"
      @keydown="onSuggestionKey"
      @click="typedHashtag = undefined"
      @blur="save"
    />
    <ul v-if="suggestions.length" class="floating" role="listbox" :aria-label="t('periodic.insert')">
      <li
        v-for="(n, i) in suggestions"
        :id="`${id}-${i}`"
        :key="n.name"
        class="spread"
        role="option"
        :aria-selected="i === selectedIndex"
        @mousedown.prevent="insert(`{${n.name}}`)"
      >
        {{ n.name }}
        <b>{{ n.value }}</b>
      </li>
    </ul>
  </div>
  <template v-else>
    <p v-for="(parts, i) in paragraphs" :key="i" class="text" lang="zh-CN">
      <template v-for="({ fragment, statistic }, k) in parts" :key="k">
        <OptionalLink
          v-if="statistic"
          class="counted figure"
          :to="linked ? drillDownLink(report.figures, statistic.measure) : undefined"
        >
          {{ statistic.value }}
        </OptionalLink>
        <template v-else>{{ fragment }}</template>
      </template>
    </p>
  </template>
  <p v-if="section.merged && report.state === 'draft'" class="warn" role="status">{{ t('periodic.edit_conflict') }}</p>
  <ErrorMessage :text="error" />
</template>

<style scoped>
.text,
textarea {
  font-size: 14px;
  line-height: 25px;
  overflow-wrap: anywhere;
}
.editor {
  position: relative;
  margin: 4px -14px 0;
  border: 1px solid var(--edge);
  border-radius: 6px;
}
.editor:focus-within {
  border-color: var(--accent);
  outline: 3px solid var(--soft);
}
.editor > p {
  padding: 0 14px;
  border-bottom: 1px solid var(--line);
  line-height: 34px;
}
textarea {
  display: block;
  min-height: 66px;
  padding: 8px 14px;
  border: 0;
  outline: none;
  resize: vertical;
  field-sizing: content;
}
ul {
  position: absolute;
  z-index: 2;
  bottom: calc(100% - 30px);
  left: 120px;
  width: 560px;
  padding: 4px;
  columns: 3;
}
li {
  padding: 5px 10px;
  border-radius: 4px;
  cursor: pointer;
}
li:hover,
li[aria-selected='true'] {
  background: var(--soft);
}
</style>
