<script setup lang="ts">
import { RefreshCw, ShieldCheck, ShieldOff } from '@lucide/vue'
import { computed, nextTick, onMounted, reactive, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter } from 'vue-router'
import { client, Problem, unwrap, type Schemas } from '../api/client'
import { now } from '../clock'
import LoginLayout from '../frame/LoginLayout.vue'
import { useAction, useLoad } from '../load'
import BeaconArtwork from '../parts/BeaconArtwork.vue'
import CodeInput from '../parts/CodeInput.vue'
import Meter from '../parts/Meter.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { homePath } from '../router'
import { refreshSession } from '../session'
import { formatTime } from '../words/format'
import FactorTabs, { type Way } from './people/FactorTabs.vue'
import { passkeysSupported, signWithPasskey } from './people/passkey'

type Step = Schemas['LoginStep']

/**
 * The login page. A user logs in with a password and a captcha followed by a second factor, or through an identity
 * provider. A user of a site above logs in with a pass, which is a token from that site.
 *
 * The API calls the captcha "picture".
 */
const { t } = useI18n()
const route = useRoute()
const router = useRouter()
const { run, busy, error } = useAction()
const { data: loginOptions } = useLoad((o) => unwrap(client.GET('/api/v1/login/ways', o)))
const {
  data: captcha,
  error: captchaError,
  reload: reloadCaptcha,
} = useLoad((o) => unwrap(client.GET('/api/v1/login/picture', o)))

/** The user's input. `letters` is the solution of the captcha, and `code` is a one-time or recovery code. */
const typed = reactive({ name: '', password: '', letters: '', code: '', pass: '' })
/** The node's response to a correct password: the user's `kinds` of factor, and a `ticket` for the next request. */
const secondStep = ref<Step>()
const factorMethod = ref<Way>('code')
const usesRecoveryCode = ref(false)
const usesPass = ref(false)
const triesLeft = ref('')
const form = ref<HTMLFormElement>()
const isHttps = location.protocol === 'https:'
/** The key in session storage for the ticket that ties a login at the identity provider to this tab. */
const providerTicketKey = 'fengsui.provider'

/** Returns the tab of the second step that serves a kind of factor. */
function methodOf(kind = ''): Way {
  if (kind.startsWith('totp')) return 'code'
  return kind === 'passkey' ? 'passkey' : 'certificate'
}
const methodIsEnrolled = computed(() => secondStep.value?.kinds?.map(methodOf).includes(factorMethod.value))
const userName = computed(() => secondStep.value?.name || typed.name)
const codeSecondsLeft = computed(() => 30 - (Math.floor(now.value / 1000) % 30))
const lockoutNote = computed(
  () =>
    loginOptions.value &&
    t(triesLeft.value ? 'login.attempts_left' : 'login.lock_rule', { ...loginOptions.value, left: triesLeft.value }),
)

/** Moves the focus to the first unfilled field, input for a one-time code, or main button. */
const focus = () => nextTick(() => form.value?.querySelector<HTMLElement>(':invalid, .digits input, .main')?.focus())

function startOver({ keepPassword = false } = {}) {
  Object.assign(typed, { letters: '', password: keepPassword ? typed.password : '' })
  secondStep.value = undefined
  usesRecoveryCode.value = false
  void reloadCaptcha()
}
/** Resets the form after a refused step, and rethrows the error so that it is shown. */
function handleRefusal(e: Problem): never {
  triesLeft.value = /(\d+) tries left/.exec(e.message)?.[1] ?? ''
  typed.code = ''
  const isCaptchaWrong = e.hint === 'picture'
  // In the second step, the code `login` means that the user must log in again.
  if (!secondStep.value || e.code === 'login') startOver({ keepPassword: isCaptchaWrong })
  throw e
}
async function runLoginStep(call: () => Promise<Step>) {
  await run(async () => {
    const step = await call().catch(handleRefusal)
    const needsSecondFactor = step.next === 'code' // the node says 'code' for every kind of factor
    if (needsSecondFactor) {
      secondStep.value = step
      factorMethod.value = methodOf(step.kinds?.[0])
      return
    }
    await refreshSession()
    const back = String(route.query.back ?? '')
    const isLocalPath = /^\/[^/\\]/.test(back)
    await router.replace(isLocalPath ? back : homePath())
  })
  await focus()
}

function submitCredentials() {
  const { name, password, letters, pass } = typed
  if (usesPass.value) return unwrap(client.POST('/api/v1/login/pass', { body: { pass } }))
  return unwrap(client.POST('/api/v1/login', { body: { name, password, letters, picture: captcha.value?.id ?? '' } }))
}
async function submitSecondFactor() {
  const body = { ticket: secondStep.value?.ticket ?? '' }
  if (usesRecoveryCode.value || factorMethod.value === 'code')
    return unwrap(client.POST('/api/v1/login/code', { body: { ...body, code: typed.code } }))
  if (factorMethod.value === 'certificate') return unwrap(client.POST('/api/v1/login/certificate', { body }))
  const signed = await signWithPasskey(await unwrap(client.POST('/api/v1/login/challenge', { body })))
  return unwrap(client.POST('/api/v1/login/passkey', { body: { ...body, ...signed } }))
}
function setRecoveryMode(byRecovery: boolean) {
  usesRecoveryCode.value = byRecovery
  typed.code = error.value = ''
  void focus()
}

// The login ticket is stored only in this tab, so only a login that this tab started can be completed here.
async function redirectToProvider() {
  const { ticket, url = '' } = await unwrap(client.POST('/api/v1/login/provider'))
  sessionStorage.setItem(providerTicketKey, ticket)
  location.assign(url)
}
// Completes the login when the browser returns from the identity provider.
onMounted(async () => {
  const body = {
    ticket: sessionStorage.getItem(providerTicketKey) ?? '',
    state: String(route.query.state ?? ''),
    code: String(route.query.code ?? ''),
  }
  sessionStorage.removeItem(providerTicketKey)
  if (!body.ticket || !body.state) return focus()
  await router.replace('/login')
  await runLoginStep(() => unwrap(client.POST('/api/v1/login/provider/return', { body })))
})
</script>

<template>
  <LoginLayout>
    <template #picture>
      <BeaconArtwork :title="t('motto')" :help="loginOptions ? t('purpose', { site: loginOptions.site }) : ''" />
    </template>
    <form v-if="!secondStep" ref="form" @submit.prevent="runLoginStep(submitCredentials)">
      <header>
        <p v-if="!usesPass" class="note">{{ t('login.step', { n: 1 }) }}</p>
        <h1>{{ t(usesPass ? 'login.with_pass' : 'login.title') }}</h1>
      </header>
      <label v-if="usesPass" class="labelled">
        {{ t('login.pass_help') }}
        <textarea v-model.trim="typed.pass" class="mono" rows="5" spellcheck="false" required />
      </label>
      <template v-else>
        <label class="labelled">
          {{ t('login.name') }}
          <input id="name" v-model.trim="typed.name" autocomplete="username" spellcheck="false" required />
        </label>
        <label class="labelled">
          {{ t('login.password') }}
          <input id="password" v-model="typed.password" type="password" autocomplete="current-password" required />
        </label>
        <p>
          <label for="letters">{{ t('login.captcha') }}</label>
          <span class="picture">
            <input id="letters" v-model="typed.letters" inputmode="numeric" autocomplete="off" required />
            <img
              v-if="captcha"
              :src="'data:image/png;base64,' + captcha.png"
              :alt="t('login.captcha_alt')"
              width="160"
              height="56"
            />
            <button
              type="button"
              class="button"
              :aria-label="t('login.new_captcha')"
              :title="t('login.new_captcha')"
              @click="reloadCaptcha"
            >
              <RefreshCw class="icon" />
            </button>
          </span>
        </p>
      </template>
      <ErrorMessage :text="error || captchaError" />
      <button class="button main large" :disabled="busy">{{ t(usesPass ? 'login.submit' : 'login.next') }}</button>
      <button v-if="loginOptions?.provider" type="button" class="button large" @click="run(redirectToProvider)">
        {{ t('login.with_provider', { name: loginOptions.provider }) }}
      </button>
      <p class="spread">
        <button type="button" class="link" @click="usesPass = !usesPass">
          {{ t(usesPass ? 'login.with_local_account' : 'login.with_pass') }}
        </button>
        <span class="note">{{ lockoutNote }}</span>
      </p>
    </form>
    <form v-else ref="form" @submit.prevent="runLoginStep(submitSecondFactor)">
      <header>
        <p class="note">{{ t('login.step', { n: 2 }) }}</p>
        <h1>{{ t(`login.second_step.${usesRecoveryCode ? 'recovery' : factorMethod}`) }}</h1>
      </header>
      <p class="who">
        <i aria-hidden="true">{{ userName.slice(0, 1) }}</i>
        <span>
          {{ userName }}
          <span class="note">{{ t('login.first_step_done') }}</span>
        </span>
        <button type="button" class="link" @click="startOver()">{{ t('login.switch_account') }}</button>
      </p>
      <template v-if="usesRecoveryCode">
        <label class="labelled">
          {{ t('factor.recovery') }}
          <input v-model="typed.code" class="mono" autocomplete="off" spellcheck="false" required />
        </label>
        <button class="button main large" :disabled="busy">{{ t('login.submit') }}</button>
      </template>
      <template v-else>
        <FactorTabs v-model="factorMethod" class="tabs" @update:model-value="setRecoveryMode(false)" />
        <p v-if="!methodIsEnrolled" class="second">{{ t('login.method_not_set_up') }}</p>
        <p v-else-if="factorMethod === 'passkey' && !passkeysSupported" class="second">
          {{ t('login.passkeys_need_host_name') }}
        </p>
        <div v-else class="proof">
          <CodeInput
            v-if="factorMethod === 'code'"
            v-model="typed.code"
            :label="t('login.second_step.code')"
            :invalid="!!error"
            @complete="runLoginStep(submitSecondFactor)"
          />
          <button v-else class="button main large" :disabled="busy">
            {{ t(`login.second_step.${factorMethod}`) }}
          </button>
          <p class="second">{{ t(`login.help.${factorMethod}`) }}</p>
          <div v-if="factorMethod === 'code'" class="note seconds">
            <Meter :fraction="codeSecondsLeft / 30" />
            {{ t('login.code_countdown', { n: codeSecondsLeft }) }}
          </div>
        </div>
      </template>
      <ErrorMessage :text="error" />
      <p class="spread">
        <button type="button" class="link" @click="setRecoveryMode(!usesRecoveryCode)">
          {{ t(usesRecoveryCode ? 'login.use_second_factor' : 'login.recovery') }}
        </button>
        <span class="note">{{ lockoutNote }}</span>
      </p>
    </form>
    <template #foot>
      <p class="inline">
        <component :is="isHttps ? ShieldCheck : ShieldOff" class="icon" aria-hidden="true" />
        {{ t(isHttps ? 'login.encrypted' : 'login.unencrypted') }}
      </p>
      <p v-if="secondStep?.last_login" class="second">
        {{ t('login.last_login', { at: formatTime(secondStep.last_login), from: secondStep.last_from }) }}
      </p>
    </template>
  </LoginLayout>
</template>

<style scoped>
form {
  display: grid;
  gap: 20px;
  max-width: 416px;
}
h1 {
  font-size: 24px;
  line-height: 36px;
  font-weight: 600;
}
.labelled input {
  height: 40px;
}
.picture {
  display: flex;
  gap: 10px;
  align-items: center;
}
.picture input {
  height: 56px;
  font-size: 20px;
  letter-spacing: 0.2em;
}
.picture .button {
  height: 56px;
}
.picture img {
  border: 1px solid var(--line2);
  border-radius: 6px;
}
.who {
  display: flex;
  align-items: center;
  gap: 10px;
  padding: 10px 12px;
  background: var(--sunken);
  border-radius: 6px;
}
.who > span {
  display: grid;
  flex: 1;
}
.who i {
  display: grid;
  place-items: center;
  width: 26px;
  height: 26px;
  border-radius: 50%;
  font-style: normal;
  background: var(--ink2);
  color: var(--surface);
}
.tabs {
  font-size: 14px;
}
.proof {
  display: grid;
  gap: 10px;
  margin: 4px 0 12px;
}
.proof .digits {
  justify-content: space-between;
}
.seconds {
  display: grid;
  grid-template-columns: 96px 1fr;
  align-items: center;
  gap: 8px;
}
@media (max-width: 700px) {
  form {
    grid-template-columns: minmax(0, 1fr);
  }
  .picture input {
    min-width: 0;
  }
  .picture img {
    width: 128px;
    height: auto;
  }
  .spread {
    flex-wrap: wrap;
    gap: 0 12px;
  }
}
</style>
