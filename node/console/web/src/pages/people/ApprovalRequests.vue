<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useParam } from '../../url-state'
import { client, unwrap } from '../../api/client'
import { useLoad } from '../../load'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight, session } from '../../session'
import { translateValue } from '../../words/node'
import { formatTime } from '../../words/format'
import RequestCard from './RequestCard.vue'

/**
 * The requests for a second person's approval. One request is shown in full above the slot, and the recent requests are
 * listed below it. A request's `asked` says who made it and when; `asked.number` is that user's number.
 */
const emit = defineEmits<{ changed: [] }>()
const { t } = useI18n()
const { data, error, reload } = useLoad((o) => unwrap(client.GET('/api/v1/requests', o)), { every: 5000 })
const selectedNumber = useParam('request')

const all = computed(() => data.value ?? [])
const isOwnRequest = (r: { asked: { number: number } }) => r.asked.number === session.me?.number
/** The `roles` right allows a user to approve requests. */
const mayApprove = () => hasRight('roles')
/** The requests that wait for this user's decision, and the user's own that are waiting or have been approved. */
const actionable = computed(() =>
  all.value.filter((r) => {
    if (r.state === 'waiting') return isOwnRequest(r) || mayApprove()
    return r.state === 'agreed' && isOwnRequest(r)
  }),
)
/** The request named in the URL, or else the oldest actionable one. The node lists the requests newest first. */
const shownRequest = computed(
  () => all.value.find((r) => String(r.number) === selectedNumber.value) ?? actionable.value.at(-1),
)
const recentCount = 8
const listedRequests = computed(() => all.value.filter((r, i) => i < recentCount || actionable.value.includes(r)))
const heading = computed(() => {
  const showsOwnRequest = shownRequest.value && isOwnRequest(shownRequest.value)
  return t(mayApprove() && !showsOwnRequest ? 'requests.awaiting_you' : 'requests.needs_approval')
})

async function showChangedRequest(number: number) {
  selectedNumber.value = String(number)
  emit('changed')
  await reload()
}
</script>

<template>
  <section v-if="shownRequest || mayApprove()" class="block">
    <header class="head">
      <h2 class="region">
        {{ heading }}
      </h2>
      <span class="note">{{ t('requests.count', { n: actionable.length }) }}</span>
    </header>
    <RequestCard v-if="shownRequest" :key="shownRequest.number" :request="shownRequest" @changed="showChangedRequest" />
    <p v-else class="second">{{ t('requests.none') }}</p>
    <ErrorMessage :text="error" />
  </section>
  <slot />
  <section v-if="listedRequests.length" class="block">
    <header class="head">
      <h2 class="region">{{ t('requests.recent') }}</h2>
      <span class="note end">{{ t('requests.count', { n: all.length }) }}</span>
    </header>
    <ul>
      <li v-for="r in listedRequests" :key="r.number">
        <button class="head" @click="selectedNumber = String(r.number)">
          <span class="note">{{ formatTime(r.asked.at) }}</span>
          <span class="clip">{{ r.asked.name }} {{ translateValue('operation', r.operation) }}</span>
          <span class="note end" :class="{ bad: r.state === 'declined' || r.state === 'failed' }">
            {{ t(`requests.state.${r.state}`) }}
          </span>
        </button>
      </li>
    </ul>
  </section>
</template>

<style scoped>
li button {
  width: 100%;
  height: 24px;
  white-space: nowrap;
}
li button:hover {
  background: var(--hover);
}
</style>
