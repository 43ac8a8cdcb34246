<script setup lang="ts">
import { BellRing, Fingerprint } from '@lucide/vue'
import { computed, onBeforeUnmount, onMounted, onUnmounted, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap } from '../api/client'
import { subscribeToAlerts, live } from '../live'
import { useAction } from '../load'
import { passkeysSupported, signWithPasskey } from '../pages/people/passkey'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { logOut, refreshSession, hasRight, session } from '../session'
import { formatCount } from '../words/format'
import Logo from './Logo.vue'

/**
 * The lock screen of an idle session. One factor unlocks it. The page behind it keeps its state but cannot be read. The
 * screen is a modal dialog, so that it also covers other dialogs.
 */
const { t } = useI18n()
const { run, busy, error } = useAction()
const dialog = ref<HTMLDialogElement>()
/** The secret that the user types to unlock the session. */
const proof = ref('')
const newAlertCount = ref(0)
/** Whether the user handles alerts. `todo` lists the account setup steps that must be completed first. */
const onDuty = hasRight('triage') && !session.me?.todo.length

const showLockScreen = () => dialog.value?.showModal()
const previouslyFocused = document.activeElement as HTMLElement | null
onMounted(showLockScreen)
onUnmounted(() => previouslyFocused?.focus())
if (onDuty) onBeforeUnmount(subscribeToAlerts((fresh) => (newAlertCount.value += fresh.length)))
const alertStatus = computed(() => {
  if (live.broken) return t('lock.disconnected') // the alert stream is interrupted
  return newAlertCount.value ? t('lock.new_alerts', { n: formatCount(newAlertCount.value) }) : t('lock.still_receiving')
})

const unlockWithProof = () => unwrap(client.POST('/api/v1/me/wake', { body: { proof: proof.value } }))
const unlockWithPasskey = async () =>
  unwrap(
    client.POST('/api/v1/me/wake/passkey', {
      body: await signWithPasskey(await unwrap(client.POST('/api/v1/me/wake/challenge'))),
    }),
  )
async function unlock(sendFactor: () => Promise<unknown>) {
  await run(() => sendFactor().then(() => refreshSession()))
  proof.value = ''
}
</script>

<template>
  <dialog
    ref="dialog"
    class="locked"
    aria-labelledby="locked-title"
    @cancel.prevent
    @keydown.esc.prevent
    @close="showLockScreen"
  >
    <form class="floating" @submit.prevent="unlock(unlockWithProof)">
      <p class="inline second">
        <Logo />
        {{ session.me?.site }} · {{ session.me?.full || session.me?.name }}
      </p>
      <h1 id="locked-title" class="title">{{ t('lock.title') }}</h1>
      <p class="second">{{ t('lock.help') }}</p>
      <!-- A user from a site above has no password here, and unlocks with a pass: a token signed by that site. -->
      <label class="labelled">
        {{ t(session.me?.source === 'above' ? 'lock.pass_or_code' : 'lock.password_or_code') }}
        <input v-model="proof" type="password" autocomplete="off" required />
      </label>
      <ErrorMessage :text="error" />
      <p class="buttons">
        <button class="button main" :disabled="busy">{{ t('lock.unlock') }}</button>
        <button
          v-if="passkeysSupported && session.me?.factors.some((f) => f.kind === 'passkey')"
          type="button"
          class="button"
          @click="unlock(unlockWithPasskey)"
        >
          <Fingerprint class="icon" aria-hidden="true" />
          {{ t('login.method.passkey') }}
        </button>
        <button type="button" class="link" @click="logOut">{{ t('lock.switch_account') }}</button>
      </p>
      <p v-if="onDuty" class="inline bell" :class="live.broken || newAlertCount ? 'bad' : 'second'" role="status">
        <BellRing class="icon" aria-hidden="true" />
        {{ alertStatus }}
      </p>
    </form>
  </dialog>
</template>

<style scoped>
dialog[open] {
  display: grid;
  place-items: center;
  width: 100%;
  height: 100%;
  max-width: none;
  max-height: none;
  border: 0;
  background: var(--bg);
}
form {
  display: grid;
  gap: 12px;
  width: 420px;
  padding: 24px;
}
.buttons {
  display: flex;
  gap: 8px;
}
.link {
  margin-left: auto;
}
.bell {
  margin-top: 4px;
  padding-top: 14px;
  border-top: 1px solid var(--line);
}
@media (max-width: 700px) {
  form {
    width: 100%;
  }
  .buttons {
    flex-wrap: wrap;
  }
}
</style>
