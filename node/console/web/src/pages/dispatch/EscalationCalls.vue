<script setup lang="ts">
import { PhoneOff } from '@lucide/vue'
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import EditDialog from './EditDialog.vue'
import { formatList, localized, type Notice } from './dispatch'
import DeliveryLog from './DeliveryLog.vue'
import { client, unwrap, type Schemas } from '../../api/client'
import { now } from '../../clock'
import { useLoad } from '../../load'
import OptionalLink from '../../parts/OptionalLink.vue'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight } from '../../session'
import { formatCountdown, formatMinute } from '../../words/time'

/**
 * Shows the most pressing call, the escalation rules, and the result of the last test.
 *
 * A call is a notice that needs a confirmation (`confirm`). It goes to one person after another, in `rounds`, until one
 * of them confirms it. A round's `at` is set once the round has started, and `next` is when the next round starts.
 */
const { t } = useI18n()
const pollNotices = (only: 'calling' | 'test') =>
  useLoad((o) => unwrap(client.GET('/api/v1/notify/notices', { ...o, params: { query: { only } } })), { every: 4000 })
const { data: calling, error, reload } = pollNotices('calling')
const { data: tests, reload: reloadTests } = pollNotices('test')
const { data: rules } = useLoad((o) => unwrap(client.GET('/api/v1/notify/rules', o)))
/** The oldest urgent call, or else the oldest call. The node lists notices newest first. */
const shownCall = computed(() => calling.value?.notices.filter((n) => n.urgent).at(-1) ?? calling.value?.notices.at(-1))
/** The calls of the latest test. The notices of one test share a `key`. */
const lastTestNotices = computed(() => {
  const testCalls = tests.value?.notices.filter((n) => n.confirm) ?? []
  const newestKey = testCalls[0]?.key
  return testCalls.filter((n) => n.key === newestKey)
})
/** The test calls that got no answer, or had to be escalated to a second round. */
const missedTestNotices = computed(() => lastTestNotices.value.filter((n) => !n.answer || n.rounds[1]?.at))

function describeNextRound(call: Notice) {
  const lastRoundStarted = !!call.rounds.at(-1)!.at
  return t(lastRoundStarted ? 'deliveries.last_recipient' : 'deliveries.escalates_at', { at: formatMinute(call.next!) })
}
/** Returns the name of the first person whom a call went to. */
const firstRecipientOf = (call: Notice) => call.rounds[0]?.people?.[0]?.name ?? t('duty.vacant')

/** The minutes of each escalation rule, by message key. The text of the rule "order" has no number. */
const minutesByRule = (r: Schemas['NotifyRules']) => ({
  urgent: r.wait_minutes, // the wait for a confirmation of an urgent call, before the next person is called
  other: r.patience_minutes, // the same wait for any other call
  order: 0, // the order in which people are called
  below: r.climb_minutes, // the time that each tier below has to claim a critical alert
})

/** The call that the user is about to end. */
const ending = ref<Notice>()
const testing = ref(false)
/** Ends a call by confirming its notice, which stops the escalation. */
const endCall = (body: { text: string }) =>
  unwrap(client.POST('/api/v1/notify/notices/{id}/confirm', { params: { path: { id: ending.value!.id! } }, body }))
const sendTest = () => unwrap(client.POST('/api/v1/notify/tests', { body: {} }))
</script>

<template>
  <ContentSection class="call" :title="t('deliveries.calling')">
    <template v-if="shownCall && hasRight('triage')" #end>
      <button class="button small" @click="ending = shownCall">
        <PhoneOff class="icon" aria-hidden="true" />
        {{ t('deliveries.stop_calling') }}
      </button>
    </template>
    <ErrorMessage :text="error" />
    <template v-if="shownCall">
      <p class="note">{{ localized(shownCall.body) }}</p>
      <OptionalLink class="plain" :to="shownCall.link">
        <b>{{ localized(shownCall.title) }}</b>
      </OptionalLink>
      <p class="spread">
        <b class="title" :class="{ bad: shownCall.urgent }">
          {{ formatCountdown(Math.max(0, now - Date.parse(shownCall.at))) }}
        </b>
        <span class="note">
          {{ describeNextRound(shownCall) }}
        </span>
      </p>
      <DeliveryLog :notice="shownCall" />
    </template>
    <p v-else-if="calling" class="second">{{ t('deliveries.no_calls') }}</p>
    <p class="spread">
      <RouterLink to="/duty/notices">{{ t('deliveries.title') }}</RouterLink>
      <RouterLink v-if="calling && calling.total > 1" to="/duty/notices?only=calling">
        {{ t('deliveries.more_calls', { n: calling.total - 1 }) }}
      </RouterLink>
    </p>
  </ContentSection>
  <ContentSection v-if="rules" :title="t('deliveries.escalation')">
    <template v-if="hasRight('system')" #end>
      <RouterLink class="note link" to="/admin/notify">{{ t('channels.edit_rules') }}</RouterLink>
    </template>
    <dl>
      <template v-for="(n, name) in minutesByRule(rules)" :key="name">
        <dt>{{ t(`deliveries.escalation_rule.${name}`) }}</dt>
        <dd>{{ t(`deliveries.escalation_action.${name}`, { n }) }}</dd>
      </template>
    </dl>
  </ContentSection>
  <ContentSection
    class="test"
    :title="t('deliveries.last_test')"
    :note="lastTestNotices[0] && formatMinute(lastTestNotices[0].at)"
  >
    <template v-if="hasRight('triage') || hasRight('system')" #end>
      <button class="note link" @click="testing = true">{{ t('deliveries.test') }}…</button>
    </template>
    <p class="second">
      {{
        lastTestNotices[0]
          ? t('deliveries.test_result', {
              n: lastTestNotices.length - missedTestNotices.length,
              all: lastTestNotices.length,
            })
          : t('deliveries.never_tested')
      }}
      <RouterLink v-if="missedTestNotices[0]" class="figure" to="/duty/notices?only=test">
        {{
          t('deliveries.no_response', {
            names: formatList(missedTestNotices.map(firstRecipientOf)),
          })
        }}
      </RouterLink>
    </p>
  </ContentSection>
  <EditDialog
    v-if="ending"
    :title="t('deliveries.stop_calling')"
    :confirm-label="t('deliveries.stop_calling')"
    :help="localized(ending.title)"
    label-group="deliveries.field"
    :value="{ text: '' }"
    :fields="[{ name: 'text', required: true, wide: true }]"
    :save="endCall"
    @done="reload"
    @close="ending = undefined"
  />
  <EditDialog
    v-if="testing"
    :title="t('deliveries.test')"
    :confirm-label="t('deliveries.test')"
    :help="t('deliveries.test_help')"
    label-group=""
    :value="{}"
    :fields="[]"
    :save="sendTest"
    @done="reloadTests"
    @close="testing = false"
  />
</template>
