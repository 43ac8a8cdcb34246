<script setup lang="ts">
import { onBeforeUnmount, ref, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { bindings, singleKeyShortcutsOn, handleKey, useKeys, type Binding } from '../keys'

/** Handles keyboard shortcuts, and lists those of the page when `?` is pressed. */
const { t } = useI18n()
const dialog = ref<HTMLDialogElement>()
const listed = shallowRef<Binding[]>([])
const keyLabels: Record<string, string> = { ArrowDown: '↓', ArrowUp: '↑', Escape: 'Esc' }
const labelOfKey = (key: string) => keyLabels[key] ?? key.replace(/\b[a-z]\b/g, (c) => c.toUpperCase())

function show() {
  listed.value = [...new Map(bindings().map((b) => [b.labelKey, b])).values()]
  dialog.value?.showModal()
}
useKeys([{ keys: ['?'], labelKey: 'keys.title', handler: show }])
window.addEventListener('keydown', handleKey)
onBeforeUnmount(() => window.removeEventListener('keydown', handleKey))
defineExpose({ show })
</script>

<template>
  <dialog ref="dialog" class="floating keys" :aria-label="t('keys.title')" @close="listed = []">
    <form v-if="listed.length" method="dialog">
      <h2 class="region">{{ t('keys.title') }}</h2>
      <dl>
        <div v-for="b in listed" :key="b.labelKey" class="spread">
          <dt>{{ t(b.labelKey) }}</dt>
          <dd class="inline">
            <kbd v-for="k in b.keys" :key="k">{{ labelOfKey(k) }}</kbd>
          </dd>
        </div>
      </dl>
      <p class="spread">
        <label class="inline">
          <input v-model="singleKeyShortcutsOn" type="checkbox" />
          {{ t('keys.enable_single_key') }}
        </label>
        <button class="button">{{ t('word.close') }}</button>
      </p>
    </form>
  </dialog>
</template>

<style scoped>
form {
  width: 640px;
  padding: 20px;
}
dl {
  columns: 2;
  column-gap: 32px;
  margin: 8px 0 16px;
}
dl div {
  min-height: 32px;
  border-bottom: 1px solid var(--line);
  break-inside: avoid;
}
kbd {
  white-space: nowrap;
}
@media (max-width: 700px) {
  form {
    width: auto;
  }
  dl {
    columns: 1;
  }
}
</style>
