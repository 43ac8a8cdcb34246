<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { levelByAction, serviceLabels } from './activity'
import { client, unwrap } from '../../api/client'
import { useLoad } from '../../load'
import CloseButton from '../../parts/CloseButton.vue'
import SeverityIcon from '../../parts/SeverityIcon.vue'
import ContentSection from '../../parts/ContentSection.vue'
import Transcript from '../../parts/Transcript.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { formatTime, formatLatency } from '../../words/format'

/**
 * One connection to a honeypot. Its transcript grows while the connection is open.
 *
 * In the API, `decoy` is the honeypot and `deed` is the kind of attacker action. The connection's own `deed` is the
 * most severe one. `more` counts the transcript lines that were not kept.
 */
const { id } = defineProps<{ id: string }>()
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const { data: connection, error } = useLoad(
  (o) => unwrap(client.GET('/api/v1/decoy-touches/{id}', { ...o, params: { path: { id } } })),
  { every: 2000 },
)
/** The transcript's lines. `said` is the attacker's input, and `grave` highlights a critical action (level 1). */
const turns = computed(() =>
  connection.value?.lines?.map((l) => ({
    label: t(`honeypots.activity.${l.deed}`),
    said: l.text,
    answer: l.answer,
    grave: levelByAction[l.deed] === 1,
  })),
)
</script>

<template>
  <ContentSection>
    <p class="spread second">
      <span v-if="connection" class="inline">
        <SeverityIcon :severity="levelByAction[connection.deed]" show-label />
        {{ connection.decoy }}
        <span class="tag">{{ serviceLabels[connection.service] }}</span>
      </span>
      <CloseButton @click="emit('close')" />
    </p>
    <template v-if="connection">
      <h2 class="title">{{ connection.source }}</h2>
      <p class="second">
        {{
          t(connection.ended ? 'honeypots.session_ended' : 'honeypots.session_open', {
            at: formatTime(connection.began),
            time: connection.ended && formatLatency(connection.began, connection.ended),
          })
        }}
      </p>
      <p class="inline">
        <RouterLink class="button main" :to="{ path: '/alerts', query: { q: connection.source } }">
          {{ t('honeypots.view_alerts') }}
        </RouterLink>
        <RouterLink
          class="button"
          :to="{ path: '/search', query: { in: 'events', q: `source.ip:='${connection.source}'` } }"
        >
          {{ t('honeypots.search_traffic') }}
        </RouterLink>
      </p>
    </template>
    <ErrorMessage :text="error" />
  </ContentSection>
  <ContentSection v-if="connection" :title="t('honeypots.transcript')" :note="t('honeypots.emulated_note')">
    <Transcript v-if="turns" :turns />
    <p v-else class="note">{{ t('honeypots.no_data_sent') }}</p>
    <p v-if="connection.more" class="note">{{ t('honeypots.lines_not_saved', { n: connection.more }) }}</p>
  </ContentSection>
</template>
