<script setup lang="ts">
import qrcode from 'qrcode-generator'
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap } from '../../api/client'
import { useAction, useLoad } from '../../load'
import CodeInput from '../../parts/CodeInput.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { refreshSession } from '../../session'
import FactorTabs, { type Way } from './FactorTabs.vue'
import { createPasskey, passkeysSupported } from './passkey'

/**
 * Adds a second factor to the user's account: one-time codes, a certificate or a passkey. For the account's first
 * factor, the node returns recovery codes, which `bound` passes on.
 */
const emit = defineEmits<{ bound: [codes: string[]] }>()
const { t } = useI18n()
const { run, busy, error } = useAction()
const factorType = ref<Way>('code')
const useSm3 = ref(false)
const showSecret = ref(false)
const code = ref('')

const totpKind = computed(() => (useSm3.value ? 'totp-sm3' : 'totp'))
// The node proposes a secret for the authenticator app, with the URL for its QR code.
const { data: offer, error: offerError } = useLoad(
  (o) => unwrap(client.POST('/api/v1/me/factors/offer', { ...o, body: { kind: totpKind.value } })),
  {
    watch: () => totpKind.value,
  },
)
const qrCode = computed(() => {
  const qr = qrcode(0, 'L')
  qr.addData(offer.value?.url ?? '')
  qr.make()
  const size = qr.getModuleCount()
  let path = ''
  for (let y = 0; y < size; y++) for (let x = 0; x < size; x++) if (qr.isDark(y, x)) path += `M${x} ${y}h1v1h-1z`
  return { size, path }
})

const binders = {
  code: () =>
    unwrap(
      client.POST('/api/v1/me/factors', {
        body: { kind: totpKind.value, secret: offer.value?.secret, code: code.value },
      }),
    ),
  certificate: () => unwrap(client.POST('/api/v1/me/factors/certificate', { body: {} })),
  passkey: async () =>
    unwrap(
      client.POST('/api/v1/me/passkeys', {
        body: await createPasskey(await unwrap(client.POST('/api/v1/me/passkeys/offer'))),
      }),
    ),
}
async function bind() {
  await run(async () => {
    emit('bound', (await binders[factorType.value]()).codes)
    await refreshSession()
  })
  code.value = ''
}
</script>

<template>
  <div class="bind">
    <FactorTabs v-model="factorType" @update:model-value="error = ''" />
    <div v-if="factorType === 'code' && offer" class="scan">
      <svg :viewBox="`-3 -3 ${qrCode.size + 6} ${qrCode.size + 6}`" role="img" :aria-label="t('welcome.qr_code')">
        <path :d="qrCode.path" />
      </svg>
      <div>
        <p>{{ t('welcome.help.code') }}</p>
        <CodeInput
          v-model="code"
          class="small"
          :label="t('login.second_step.code')"
          :invalid="!!error"
          @complete="bind"
        />
        <code v-if="showSecret" class="secret">{{ offer.secret }}</code>
        <button v-else type="button" class="link" @click="showSecret = true">{{ t('welcome.cannot_scan') }}</button>
        <label class="inline note">
          <input v-model="useSm3" type="checkbox" />
          {{ t('welcome.sm3') }}
        </label>
      </div>
    </div>
    <p v-else-if="factorType === 'passkey' && !passkeysSupported" class="second">
      {{ t('login.passkeys_need_host_name') }}
    </p>
    <template v-else-if="factorType !== 'code'">
      <p>{{ t(`welcome.help.${factorType}`) }}</p>
      <p>
        <button type="button" class="button main" :disabled="busy" @click="bind">
          {{ t(`welcome.register.${factorType}`) }}
        </button>
      </p>
    </template>
    <ErrorMessage :text="error || offerError" />
  </div>
</template>

<style scoped>
.bind {
  display: grid;
  gap: 14px;
}
.scan {
  display: flex;
  gap: 18px;
}
.scan > div {
  display: grid;
  gap: 8px;
  justify-items: start;
}
svg {
  width: 132px;
  height: 132px;
  flex: none;
  background: #fff; /* scanners need a white background in both themes */
  border: 1px solid var(--line2);
  border-radius: 8px;
}
.scan .small {
  gap: 5px;
}
.scan .small :deep(span) {
  width: 34px;
  height: 42px;
  margin: 0;
  font-size: 18px;
}
.secret {
  word-break: break-all;
}
label {
  margin: 0;
}
</style>
