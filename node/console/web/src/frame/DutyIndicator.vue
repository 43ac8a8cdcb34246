<script setup lang="ts">
import { Inbox } from '@lucide/vue'
import { computed, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap } from '../api/client'
import { useLoad } from '../load'
import { officerOf } from '../pages/dispatch/dispatch'
import { hasRight } from '../session'
import { lastToast } from '../toast'

/**
 * Shows who is on duty, and how many messages in the user's inbox are unread or await a confirmation (`awaited`). The
 * count is red while a confirmation is awaited. The duty roster needs the right `look`, the right to view the site.
 */
const { t } = useI18n()
const { data: overview, refresh: refreshOverview } = useLoad(
  async (o) => (hasRight('look') ? unwrap(client.GET('/api/v1/duty', o)) : undefined),
  {
    every: 60_000,
  },
)
const { data: inbox, refresh } = useLoad((o) => unwrap(client.GET('/api/v1/me/inbox', o)), { every: 4000 })
const inboxCount = computed(() => inbox.value?.items.filter((i) => i.awaited || !i.read).length)
// A toast means that the user has just completed an action, which may have changed the inbox or the duty roster.
watch(lastToast, (done) => done && Promise.all([refresh(), refreshOverview()]))
</script>

<template>
  <RouterLink v-if="overview" class="second on-duty wide-only" to="/duty">
    {{ t('duty.title') }} {{ overview.now && (officerOf(overview.now) ?? t('duty.vacant')) }}
  </RouterLink>
  <RouterLink class="tool plain" to="/inbox" :title="t('inbox.title')">
    <Inbox class="icon" aria-hidden="true" />
    <span class="visually-hidden">{{ t('inbox.title') }}</span>
    <b v-if="inboxCount" :class="{ awaited: inbox?.awaited }">{{ inboxCount > 99 ? '99+' : inboxCount }}</b>
  </RouterLink>
</template>

<style scoped>
.on-duty {
  white-space: nowrap;
}
.tool {
  position: relative;
}
b {
  position: absolute;
  top: -5px;
  left: 14px;
  min-width: 16px;
  padding: 0 3px;
  border-radius: 8px;
  background: var(--accent);
  color: var(--on-accent);
  font-size: 12px;
  line-height: 16px;
  text-align: center;
}
.awaited {
  background: var(--critical-fill);
  color: #fff;
}
@media (max-width: 700px) {
  b {
    top: 2px;
    left: 20px;
  }
}
</style>
