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

/** Requests that wait for an approver at the top, and the outcomes of earlier requests at the bottom. The page's other sections are between them. */
const emit = defineEmits<{ changed: [] }>()
const { t } = useI18n()
const { data, error, reload } = useLoad((o) => unwrap(client.GET('/api/v1/requests', o)), { every: 5000 })
const chosen = useParam('request')

const all = computed(() => data.value ?? [])
const isOwnRequest = (r: { asked: { number: number } }) => r.asked.number === session.me?.number
const actionable = computed(() =>
  all.value.filter(
    (r) =>
      (r.state === 'waiting' && (isOwnRequest(r) || hasRight('roles'))) || (r.state === 'agreed' && isOwnRequest(r)),
  ),
)
const shown = computed(() => all.value.find((r) => String(r.number) === chosen.value) ?? actionable.value.at(-1))
const listed = computed(() => all.value.filter((r, i) => i < 8 || actionable.value.includes(r)))

async function showChangedRequest(number: number) {
  chosen.value = String(number)
  emit('changed')
  await reload()
}
</script>

<template>
  <section v-if="shown || hasRight('roles')" class="block">
    <header class="head">
      <h2 class="region">
        {{ t(hasRight('roles') && !(shown && isOwnRequest(shown)) ? 'requests.for_you' : 'requests.for_another') }}
      </h2>
      <span class="note">{{ t('requests.count', { n: actionable.length }) }}</span>
    </header>
    <RequestCard v-if="shown" :key="shown.number" :request="shown" @changed="showChangedRequest" />
    <p v-else class="second">{{ t('requests.none') }}</p>
    <ErrorMessage :text="error" />
  </section>
  <slot />
  <section v-if="listed.length" class="block">
    <header class="head">
      <h2 class="region">{{ t('requests.lately') }}</h2>
      <span class="note end">{{ t('requests.count', { n: all.length }) }}</span>
    </header>
    <ul>
      <li v-for="r in listed" :key="r.number">
        <button class="head" @click="chosen = String(r.number)">
          <span class="note">{{ formatTime(r.asked.at) }}</span>
          <span class="clip">{{ r.asked.name }} {{ translateValue('call', r.operation) }}</span>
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
