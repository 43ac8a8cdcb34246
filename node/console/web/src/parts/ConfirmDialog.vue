<script setup lang="ts">
import { onMounted, onUnmounted, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import ErrorMessage from './ErrorMessage.vue'

/** A dialog before an action that is irreversible or needs input. */
withDefaults(
  defineProps<{
    title: string
    consequences?: string[]
    confirmLabel: string
    cancelLabel?: string
    error?: string
    /** If false, the confirm button is disabled. */
    ready?: boolean
    danger?: boolean
    /** A text that the user must type to enable the confirm button. */
    confirm?: string
  }>(),
  {
    ready: true,
  },
)
const emit = defineEmits<{ confirmed: []; cancel: [] }>()
const { t } = useI18n()
const dialog = ref<HTMLDialogElement>()
const typed = ref('')
onMounted(() => dialog.value?.showModal())

// Remember the focus, because removing a dialog without closing it would move the focus to the top of the page.
const opener = document.activeElement as HTMLElement | null
onUnmounted(() => opener?.focus())
</script>

<template>
  <dialog ref="dialog" :aria-label="title" @close="emit('cancel')">
    <form method="dialog" @submit.prevent="emit('confirmed')">
      <h2>{{ title }}</h2>
      <ul v-if="consequences?.length">
        <li v-for="x in consequences" :key="x">{{ x }}</li>
      </ul>
      <slot />
      <label v-if="confirm" class="labelled">
        {{ t('word.type_to_confirm', { text: confirm }) }}
        <input v-model.trim="typed" autocomplete="off" />
      </label>
      <ErrorMessage :text="error ?? ''" />
      <p class="buttons">
        <button type="button" class="button" @click="emit('cancel')">{{ cancelLabel ?? t('word.cancel') }}</button>
        <button class="button main" :class="{ danger }" :disabled="!ready || typed !== (confirm ?? '')">
          {{ confirmLabel }}
        </button>
      </p>
    </form>
  </dialog>
</template>

<style scoped>
dialog {
  width: 420px;
  max-width: 92vw;
  padding: 0;
  border: 1px solid var(--line2);
  border-radius: 8px;
  background: var(--surface);
  color: var(--ink);
  box-shadow: var(--shadow);
}
dialog::backdrop {
  background: rgb(0 0 0 / 25%);
}
form {
  display: grid;
  gap: 12px;
  padding: 20px;
}
h2 {
  font-size: 16px;
  line-height: 24px;
  font-weight: 600;
}
ul {
  list-style: disc;
  padding-left: 20px;
  color: var(--ink2);
}
.buttons {
  display: flex;
  justify-content: flex-end;
  gap: 8px;
  margin-top: 8px;
}
.danger:enabled {
  background: var(--critical-fill);
  border-color: var(--critical-fill);
  color: #fff;
}
@media (max-width: 700px) {
  /* A bottom sheet, regardless of the width that a page requests. Its buttons stay reachable. */
  dialog {
    min-width: 100%;
    max-width: 100%;
    max-height: 92%;
    margin: auto 0 0;
    border-width: 1px 0 0;
    border-radius: 8px 8px 0 0;
  }
  form {
    grid-template-columns: minmax(0, 1fr);
    padding: 16px 16px 0;
    overflow-wrap: anywhere;
  }
  .buttons {
    position: sticky;
    bottom: 0;
    margin: 0;
    padding: 8px 0 16px;
    background: var(--surface);
  }
  .buttons .button {
    flex: auto;
    height: 44px;
  }
}
</style>
