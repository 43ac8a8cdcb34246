<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { client, unwrap, type Schemas } from '../api/client'
import { useAction, useLoad } from '../load'
import EmptyState from '../parts/EmptyState.vue'
import SplitView from '../parts/SplitView.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { toast } from '../toast'
import { translateValue } from '../words/node'
import { formatMinute } from '../words/time'
import { localized } from './dispatch/dispatch'

/**
 * The user's notifications. A message is never marked as read merely because it was on screen. An `awaited` message
 * needs a confirmation, and `answer` says who confirmed it and when.
 */
type Item = Schemas['NotifyItem']
const { t } = useI18n()
const { data, error, reload } = useLoad((o) => unwrap(client.GET('/api/v1/me/inbox', o)), { every: 3000 })
const { run, error: actionError } = useAction()
const markRead = (items: Item[]) =>
  unwrap(client.POST('/api/v1/me/inbox/read', { body: { ids: items.map((i) => i.id) } }))

async function readAll() {
  await markRead(data.value!.items)
  toast(t('inbox.marked_all_read'))
  await reload()
}
async function confirm({ id }: Item) {
  await unwrap(client.POST('/api/v1/me/inbox/{id}/confirm', { params: { path: { id } } }))
  toast(t('inbox.acknowledged'))
  await reload()
}
</script>

<template>
  <SplitView side="">
    <header class="bar">
      <h1 class="page-title">{{ t('inbox.title') }}</h1>
      <span v-if="data" class="second">{{ t('inbox.unread', { n: data.unread }) }}</span>
      <b v-if="data?.awaited" class="bad">{{ t('inbox.to_acknowledge', { n: data.awaited }) }}</b>
      <button class="button small push" :disabled="!data?.unread" @click="run(readAll)">
        {{ t('inbox.mark_all_read') }}
      </button>
    </header>
    <ErrorMessage :text="error || actionError" />
    <EmptyState v-if="data && !data.items.length" :title="t('inbox.none')" :help="t('inbox.none_help')" />
    <ul class="inbox">
      <li v-for="i in data?.items" :key="i.id" class="spread" :class="{ unread: !i.read }">
        <span class="note when">
          <span>{{ formatMinute(i.at) }}</span>
          <span>{{ translateValue('deliveries.kind', i.kind) }}</span>
        </span>
        <div>
          <span :class="{ figure: !i.read }">{{ localized(i.title) }}</span>
          <p class="note body">{{ localized(i.body) }}</p>
        </div>
        <span v-if="i.answer" class="note">
          {{ t('deliveries.acknowledged_by', { by: i.answer.by, at: formatMinute(i.answer.at) }) }}
        </span>
        <button v-if="i.awaited" class="button small main" @click="run(() => confirm(i))">
          {{ t('inbox.acknowledge') }}
        </button>
        <RouterLink v-if="i.link" class="button small" :to="i.link" @click="run(() => markRead([i]))">
          {{ t('inbox.open') }}
        </RouterLink>
      </li>
    </ul>
  </SplitView>
</template>

<style scoped src="./dispatch/dispatch.css"></style>
<style scoped>
li {
  padding: 9px 20px;
  border-bottom: 1px solid var(--line);
}
li > div {
  flex: 1;
  overflow-wrap: anywhere;
}
.body {
  white-space: pre-line;
}
.when {
  display: grid;
  width: 88px;
}
.unread {
  box-shadow: inset 2px 0 var(--accent);
}
@media (max-width: 700px) {
  .bar {
    padding-inline: 16px;
  }
  li {
    flex-wrap: wrap;
    gap: 4px 8px;
    padding: 12px 16px;
  }
  li > div,
  .when {
    flex: 100%;
  }
  .when {
    display: flex;
    gap: 8px;
  }
  li .button {
    flex: 1;
    margin-top: 4px;
  }
}
</style>
