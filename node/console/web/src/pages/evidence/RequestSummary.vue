<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { SessionEvents } from './events'
import type { Evidence } from './evidence'
import { escapeText } from './text'

/**
 * Shows the method, URL, host and status of an alert's HTTP request. They come from the captured packets once those are
 * loaded. Until then, and for users who may not see packets, they come from the session's stored events, in which
 * sensitive values are masked. `among` is the number of requests in that session.
 */
const { evidence, events } = defineProps<{ evidence: Evidence; events: SessionEvents }>()
const { t } = useI18n()
const capturedRequest = computed(() => {
  const exchange = evidence.fetched?.transcript?.exchanges?.[0]
  return exchange?.method ? exchange : undefined
})
const request = computed(() => capturedRequest.value ?? events.request)
</script>

<template>
  <dl v-if="request" class="request-line">
    <div class="url">
      <dt class="visually-hidden">{{ t('evidence.request') }}</dt>
      <dd class="mono" :title="escapeText(request.url)">
        <b>{{ escapeText(request.method) }}</b>
        {{ escapeText(request.url) }}
      </dd>
    </div>
    <div>
      <dt class="note">{{ t('evidence.host') }}</dt>
      <dd class="mono host">{{ escapeText(request.host) || '—' }}</dd>
    </div>
    <div>
      <dt class="note">{{ t('evidence.status') }}</dt>
      <dd class="status" :class="request.status ? 'mono' : 'second'">
        {{ request.status || t('evidence.unanswered') }}
      </dd>
      <dd v-if="!capturedRequest && events.request && events.request.among > 1" class="note">
        {{ t('evidence.nearest', { n: events.request.among }) }}
      </dd>
    </div>
  </dl>
</template>

<style scoped>
dl,
dl > div {
  display: flex;
  flex-wrap: wrap;
  align-items: baseline;
  gap: 0 8px;
  min-width: 0;
}
dl {
  column-gap: 20px;
  margin-bottom: 6px;
}
dd {
  word-break: break-all;
  unicode-bidi: bidi-override;
}
.url {
  flex-basis: 100%;
}
.url dd,
.host {
  display: -webkit-box;
  overflow: hidden;
  -webkit-box-orient: vertical;
  -webkit-line-clamp: 2;
}
</style>
