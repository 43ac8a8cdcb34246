<script setup lang="ts">
import { X } from '@lucide/vue'
import { computed, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { decoders, textToBinary, binaryToText, type Encoding } from './decoding'
import CapturedText from './CapturedText.vue'
import { escapeRuns } from './text'

/** Decodes text that the user has selected. The user picks each decoding, which applies to the previous result. */
const text = defineModel<string>({ required: true })
defineEmits<{ close: [] }>()
const { t } = useI18n()
const stepsMax = 16
/** The decodings applied so far. `bytes` is a step's output, as a string with one character for each byte. */
const steps = ref<{ encoding: Encoding; bytes: string }[]>([])
/** The decoding that was just tried, if it gave no output or changed nothing. */
const failed = ref<Encoding>()
/**
 * The last step's output, as a list of runs (pieces of text). `escapeRuns` makes it safe to show: control,
 * bidirectional and invisible characters become escape sequences.
 */
const result = computed(() => escapeRuns([{ text: binaryToText(steps.value.at(-1)?.bytes ?? '') }]))

/** Keeps the first `to` steps. As in `slice`, -1 drops only the last step. */
function truncateSteps(to: number) {
  steps.value = steps.value.slice(0, to)
  failed.value = undefined
}
watch(text, () => truncateSteps(0))

function decode(encoding: Encoding) {
  const before = steps.value.at(-1)?.bytes ?? textToBinary(text.value)
  const bytes = decoders[encoding](before)
  failed.value = !bytes || bytes === before ? encoding : undefined
  if (bytes && !failed.value) steps.value.push({ encoding, bytes })
}
</script>

<template>
  <div class="decoder" role="group" :aria-label="t('evidence.decode.title')">
    <p class="steps">
      <b>{{ t('evidence.decode.title') }}</b>
      <button
        v-for="(_, name) in decoders"
        :key="name"
        class="button small"
        :disabled="!text || steps.length === stepsMax"
        @click="decode(name)"
      >
        {{ t(`evidence.decode.${name}`) }}
      </button>
      <button class="tool" :aria-label="t('word.close')" :title="t('word.close')" @click="$emit('close')">
        <X class="icon" />
      </button>
    </p>
    <textarea
      v-model="text"
      class="mono"
      rows="1"
      spellcheck="false"
      :aria-label="t('evidence.decode.input')"
      :placeholder="t('evidence.decode.input')"
    />
    <template v-if="steps.length">
      <p class="note spread">
        {{ steps.map((s) => t(`evidence.decode.${s.encoding}`)).join(' → ') }}
        <button class="link" @click="truncateSteps(-1)">{{ t('evidence.decode.undo') }}</button>
      </p>
      <output class="mono" tabindex="0"><CapturedText :runs="result" /></output>
    </template>
    <p v-if="failed" class="warn" role="status">
      {{ t('evidence.decode.failed', { name: t(`evidence.decode.${failed}`) }) }}
    </p>
  </div>
</template>

<style scoped>
.decoder {
  position: sticky;
  bottom: 8px;
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: 6px;
  padding: 8px 10px;
  border: 1px solid var(--line2);
  border-radius: 6px;
  background: var(--surface);
}
.steps {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 6px;
}
.tool {
  margin-left: auto;
}
textarea {
  padding-block: 4px;
  resize: vertical;
}
output {
  max-height: 140px;
  padding: 4px 10px;
  overflow: auto;
  border-radius: 6px;
  background: var(--sunken);
  white-space: pre-wrap;
  word-break: break-all;
  /* Right-to-left characters stay in the order in which they were sent. */
  unicode-bidi: bidi-override;
}
</style>
