<script setup lang="ts">
import { computed, nextTick, ref } from 'vue'

/** Six boxes for a one-time code. They are backed by a single input, so that paste, autofill and delete work as usual. */
const props = defineProps<{ label: string; invalid?: boolean; disabled?: boolean }>()
const code = defineModel<string>({ required: true })
const emit = defineEmits<{ complete: [string] }>()
const input = ref<HTMLInputElement>()
const focused = ref(false)
const boxes = computed(() => Array.from({ length: 6 }, (_, i) => code.value[i] ?? ''))

function onInput() {
  code.value = code.value.replace(/\D/g, '').slice(0, 6)
  if (code.value.length === 6) emit('complete', code.value)
}
defineExpose({ focus: () => nextTick(() => input.value?.focus()) })
</script>

<template>
  <div class="digits" :class="{ wrong: props.invalid, focused }">
    <span
      v-for="(d, i) in boxes"
      :key="i"
      :class="{ now: focused && i === Math.min(code.length, 5), gap: i === 2 }"
      aria-hidden="true"
    >
      {{ d }}
    </span>
    <input
      ref="input"
      v-model="code"
      inputmode="numeric"
      autocomplete="one-time-code"
      maxlength="6"
      :aria-label="label"
      :aria-invalid="invalid"
      :disabled="disabled"
      @input="onInput"
      @focus="focused = true"
      @blur="focused = false"
    />
  </div>
</template>

<style scoped>
.digits {
  position: relative;
  display: flex;
  gap: 10px;
}
span {
  width: 56px;
  height: 58px;
  display: grid;
  place-items: center;
  font-size: 24px;
  font-weight: 600;
  border: 1px solid var(--edge);
  border-radius: 6px;
  background: var(--surface);
}
.gap {
  margin-right: 16px;
}
.now {
  border: 2px solid var(--accent);
  box-shadow: 0 0 0 3px var(--soft);
}
.wrong span {
  border-color: var(--critical);
}
input {
  position: absolute;
  inset: 0;
  height: 100%;
  opacity: 0;
}
@media (max-width: 700px) {
  .digits {
    gap: 6px;
  }
  span {
    flex: 1;
    width: auto;
  }
  .gap {
    margin-right: 8px;
  }
}
</style>
