<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap, type Schemas } from '../../api/client'
import { blindSpots } from '../../blind-spots'
import { serverTime } from '../../clock'
import { useLoad } from '../../load'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight, session } from '../../session'
import ChannelForm from '../dispatch/ChannelForm.vue'
import EditDialog from '../dispatch/EditDialog.vue'
import { dayOf, formatList, useContacts } from '../dispatch/dispatch'

/**
 * The setup step for notifications. An alert can reach a person only if there is a notification channel and a person is
 * on duty. This step lets the user add a channel and go on duty.
 */
const emit = defineEmits<{ changed: [] }>()
const { t } = useI18n()
const {
  data: channels,
  error,
  reload: reloadChannels,
} = useLoad((o) => unwrap(client.GET('/api/v1/notify/channels', o)))
const { data: duty, reload: reloadDuty } = useLoad((o) => unwrap(client.GET('/api/v1/duty', o)))
const { data: contacts, reload: reloadContacts } = useContacts()
const openDialog = ref<'channel' | 'duty'>()
const enabledChannels = computed(() => channels.value?.filter((s) => !s.channel.off).map((s) => s.channel.id) ?? [])
/** `count` is the number of channels that reach nobody. */
const lacksContact = computed(
  () => !!duty.value?.roster && blindSpots.value.some((spot) => spot.id === 'no_notification' && spot.count),
)
const ownContact = computed(() => contacts.value?.persons.find((p) => p.account === session.me?.name))

/** Returns the message key for a missing roster. A user who cannot create one is told who can. */
const noRosterKey = () =>
  hasRight('triage') ? 'setup.notification.no_roster' : 'setup.notification.no_roster_ask_others'

/** Saves the user's contact details, and creates a roster in which the user is the duty officer around the clock. */
async function takeDuty(person: Schemas['DirectoryPerson']) {
  // With an ID and a version, the request updates the user's existing contact instead of creating one.
  const existing = ownContact.value && { id: ownContact.value.id, version: ownContact.value.version }
  const { id } = await unwrap(client.POST('/api/v1/directory/persons', { body: { ...person, ...existing } }))
  const shifts = [
    { name: t('setup.notification.all_day'), start: '00:00', turns: [{ post: 'officer' as const, persons: [id!] }] },
  ]
  await unwrap(client.PUT('/api/v1/duty/roster', { body: { from: dayOf(serverTime()), shifts } }))
}
function reloadAll() {
  for (const reload of [reloadChannels, reloadDuty, reloadContacts]) reload()
  emit('changed')
}
</script>

<template>
  <ErrorMessage :text="error" />
  <p class="spread">
    <span>
      {{
        enabledChannels.length
          ? t('setup.notification.channels', { names: formatList(enabledChannels) })
          : t('setup.notification.no_channel')
      }}
    </span>
    <span class="inline">
      <RouterLink v-if="enabledChannels.length" to="/admin/notify">{{ t('setup.notification.test') }}</RouterLink>
      <button class="button" :class="{ main: !enabledChannels.length }" @click="openDialog = 'channel'">
        {{ t('setup.notification.add') }}
      </button>
    </span>
  </p>
  <p v-if="duty" class="spread">
    <span>
      {{ t(duty.roster ? 'setup.notification.roster_ready' : noRosterKey()) }}
    </span>
    <span class="inline">
      <RouterLink to="/duty">{{ t('setup.notification.roster_link') }}</RouterLink>
      <button v-if="!duty.roster && hasRight('triage')" class="button main" @click="openDialog = 'duty'">
        {{ t('setup.notification.notify_me') }}
      </button>
    </span>
  </p>
  <p v-if="lacksContact" class="spread warn">
    {{ t('site_health.actions.advice.no_contact') }}
    <RouterLink to="/assets/contacts">{{ t('site_health.actions.verb.contacts') }}</RouterLink>
  </p>
  <ChannelForm
    v-if="openDialog === 'channel'"
    :channel="{ kind: 'sms' }"
    @done="reloadAll"
    @close="openDialog = undefined"
  />
  <EditDialog
    v-if="openDialog === 'duty'"
    :title="t('setup.notification.notify_me')"
    :help="t('setup.notification.notify_me_help')"
    label-group="setup.notification.field"
    :value="ownContact ?? { name: session.me?.full, account: session.me?.name }"
    :fields="[
      { name: 'name', required: true, wide: true },
      { name: 'phone', type: 'tel' },
      { name: 'mail', type: 'email' },
    ]"
    :save="takeDuty"
    @done="reloadAll"
    @close="openDialog = undefined"
  />
</template>
