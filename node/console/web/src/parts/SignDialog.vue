<script setup lang="ts">
import { nextTick, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import ConfirmDialog from './ConfirmDialog.vue'
import { client, Problem, unwrap } from '../api/client'
import { useAction } from '../load'
import { passkeysSupported, signWithPasskey } from '../pages/people/passkey'
import { session } from '../session'

/**
 * Asks for confirmation before `submit` signs with the user's own key. If the key is locked, `submit` fails with
 * `factor_needed`. The dialog then asks for a second factor, unlocks the key with it through the `/me/wake` routes,
 * and calls `submit` again.
 */
const { submit, ready = true } = defineProps<{
  title: string
  confirmLabel: string
  consequences?: string[]
  ready?: boolean
  submit: () => Promise<unknown>
}>()
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const { run, busy, error } = useAction()
const needsFactor = ref(false)
const code = ref('')
const input = ref<HTMLInputElement>()

/** Does nothing if no code has been entered, as on the first attempt. */
async function unlockWithCode() {
  const proof = code.value
  code.value = ''
  if (proof) await unwrap(client.POST('/api/v1/me/wake', { body: { proof } }))
}
const unlockWithPasskey = async () =>
  unwrap(
    client.POST('/api/v1/me/wake/passkey', {
      body: await signWithPasskey(await unwrap(client.POST('/api/v1/me/wake/challenge'))),
    }),
  )

const sign = (unlock: () => Promise<unknown>) =>
  run(async () => {
    await unlock()
    needsFactor.value = false
    try {
      await submit()
      emit('close')
    } catch (e) {
      if (!(e instanceof Problem && e.code === 'factor_needed')) throw e
      needsFactor.value = true
      await nextTick(() => input.value?.focus())
    }
  })
</script>

<template>
  <ConfirmDialog
    :title
    :confirm-label="confirmLabel"
    :consequences="consequences"
    :error
    :ready="ready && !busy"
    @confirmed="sign(unlockWithCode)"
    @cancel="emit('close')"
  >
    <slot />
    <template v-if="needsFactor">
      <label class="labelled">
        {{ t('signing.code') }}
        <input ref="input" v-model.trim="code" autocomplete="one-time-code" required />
      </label>
      <p class="note">
        {{ t('signing.help') }}
        <button
          v-if="passkeysSupported && session.me?.factors.some((f) => f.kind === 'passkey')"
          type="button"
          class="link"
          @click="sign(unlockWithPasskey)"
        >
          {{ t('login.method.passkey') }}
        </button>
      </p>
    </template>
  </ConfirmDialog>
</template>
