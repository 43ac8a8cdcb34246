<script setup lang="ts">
import { nextTick, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import ConfirmDialog from './ConfirmDialog.vue'
import { client, Problem, unwrap } from '../api/client'
import { useAction } from '../load'
import { passkeysWork, showPasskey } from '../pages/people/passkey'
import { session } from '../session'

/** Asks for confirmation before signing with the user's own key. If `act` finds the key locked, it asks for the second factor and calls `act` again. */
const { act, ready = true } = defineProps<{
  title: string
  verb: string
  then?: string[]
  ready?: boolean
  act: () => Promise<unknown>
}>()
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const { run, busy, error } = useAction()
const needsFactor = ref(false)
const code = ref('')
const input = ref<HTMLInputElement>()

async function unlockWithCode() {
  const proof = code.value
  code.value = ''
  if (proof) await unwrap(client.POST('/api/v1/me/wake', { body: { proof } }))
}
const unlockWithPasskey = async () =>
  unwrap(
    client.POST('/api/v1/me/wake/passkey', {
      body: await showPasskey(await unwrap(client.POST('/api/v1/me/wake/challenge'))),
    }),
  )

const sign = (unlock: () => Promise<unknown>) =>
  run(async () => {
    await unlock()
    needsFactor.value = false
    try {
      await act()
      emit('close')
    } catch (e) {
      if (!(e instanceof Problem && e.code === 'factor_needed')) throw e
      needsFactor.value = true
      await nextTick(() => input.value?.focus())
    }
  })
</script>

<template>
  <ConfirmDialog :title :verb :then :error :ready="ready && !busy" @yes="sign(unlockWithCode)" @no="emit('close')">
    <slot />
    <template v-if="needsFactor">
      <label class="labelled">
        {{ t('signing.code') }}
        <input ref="input" v-model.trim="code" autocomplete="one-time-code" required />
      </label>
      <p class="note">
        {{ t('signing.help') }}
        <button
          v-if="passkeysWork && session.me?.factors.some((f) => f.kind === 'passkey')"
          type="button"
          class="link"
          @click="sign(unlockWithPasskey)"
        >
          {{ t('login.way.passkey') }}
        </button>
      </p>
    </template>
  </ConfirmDialog>
</template>
