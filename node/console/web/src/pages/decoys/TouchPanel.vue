<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { levelOf, services } from './deed'
import { client, take } from '../../api/client'
import { useLoad } from '../../load'
import Close from '../../parts/Close.vue'
import Fires from '../../parts/Fires.vue'
import Topic from '../../parts/Topic.vue'
import Transcript from '../../parts/Transcript.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { clock, latency } from '../../words/say'

/** One connection to a decoy. It grows while the visitor stays. */
const { id } = defineProps<{ id: string }>()
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const { data: touch, error } = useLoad((o) => take(client.GET('/api/v1/decoy-touches/{id}', { ...o, params: { path: { id } } })), { every: 2000 })
const turns = computed(() =>
  touch.value?.lines?.map((l) => ({ label: t(`decoys.deed.${l.deed}`), said: l.text, answer: l.answer, grave: levelOf[l.deed] === 1 })),
)
</script>

<template>
  <Topic>
    <p class="spread second">
      <span v-if="touch" class="inline">
        <Fires :severity="levelOf[touch.deed]" word />
        {{ touch.decoy }}
        <span class="tag">{{ services[touch.service] }}</span>
      </span>
      <Close @click="emit('close')" />
    </p>
    <template v-if="touch">
      <h2 class="title">{{ touch.source }}</h2>
      <p class="second">
        {{ t(touch.ended ? 'decoys.stayed' : 'decoys.stays', { at: clock(touch.began), time: touch.ended && latency(touch.began, touch.ended) }) }}
      </p>
      <p class="inline">
        <RouterLink class="button main" :to="{ path: '/alerts', query: { q: touch.source } }">{{ t('decoys.alerts') }}</RouterLink>
        <RouterLink class="button" :to="{ path: '/search', query: { in: 'events', q: `source.ip:='${touch.source}'` } }">{{ t('decoys.traffic') }}</RouterLink>
      </p>
    </template>
    <ErrorMessage :text="error" />
  </Topic>
  <Topic v-if="touch" :title="t('decoys.transcript')" :note="t('decoys.played')">
    <Transcript v-if="turns" :turns />
    <p v-else class="note">{{ t('decoys.mute') }}</p>
    <p v-if="touch.more" class="note">{{ t('decoys.more', { n: touch.more }) }}</p>
  </Topic>
</template>
