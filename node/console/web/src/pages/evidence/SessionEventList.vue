<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { endpointsSearchLink, sessionSearchLink, eventTimeOf, type SessionEvents } from './events'
import type { PlacedAlert } from './evidence'
import { formatPreciseTime, escapeText } from './text'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { nameOf } from '../../tree'
import { formatCount } from '../../words/format'
import { maskEncrypted, type ResultRow } from '../search/rows'

/** The stored events of the alert's session, and a link to all other events between its two addresses. */
defineProps<{ alert: PlacedAlert; events: SessionEvents }>()
const { t } = useI18n()
/** Returns the tag of an event: a file, the summary of a flow (which has a Community ID), or else its protocol. */
function kindOf({ fields }: ResultRow) {
  if (fields['file.size']) return t('evidence.events.file')
  if (fields['network.community_id']) return t('evidence.events.flow')
  return fields['network.protocol']?.toUpperCase()
}
</script>

<template>
  <ErrorMessage :text="events.error" />
  <ol v-if="events.rows?.length" class="session-events" tabindex="0" :aria-label="t('evidence.view.events')">
    <li v-for="row in events.rows" :key="row.id">
      <span class="note">{{ formatPreciseTime(eventTimeOf(row.fields)) }}</span>
      <span class="tag">{{ kindOf(row) }}</span>
      <span class="mono clip">{{ escapeText(maskEncrypted(row.summary)) }}</span>
      <span>{{ row.fields['http.response.status_code'] ?? row.fields['dns.response_code'] }}</span>
    </li>
  </ol>
  <p v-if="events.rows && events.partial" class="warn">
    {{ t('evidence.events.partial', { site: nameOf(alert.origin) }) }}
  </p>
  <p v-else-if="events.rows && !events.rows.length" class="second">{{ t('evidence.events.none') }}</p>
  <p v-if="events.more" class="note">{{ t('evidence.events.more', { n: formatCount(events.more) }) }}</p>
  <p class="links">
    <RouterLink :to="sessionSearchLink(alert)">{{ t('evidence.events.search_session') }}</RouterLink>
    <RouterLink :to="endpointsSearchLink(alert)">{{ t('evidence.events.search_between') }}</RouterLink>
  </p>
</template>

<style scoped>
ol {
  max-height: 260px;
  overflow: auto;
}
li {
  display: flex;
  align-items: center;
  gap: 8px;
  min-height: 24px;
  white-space: nowrap;
}
.clip {
  flex: 1;
}
.links {
  display: flex;
  flex-wrap: wrap;
  gap: 4px 16px;
}
</style>
