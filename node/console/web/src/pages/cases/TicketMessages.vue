<script setup lang="ts">
import { SendHorizontal } from '@lucide/vue'
import { computed, ref, watchPostEffect } from 'vue'
import { useI18n } from 'vue-i18n'
import { displayName, useCaseDetails, type CaseLine, type CaseView } from './case-details'
import { isStaff, joinParts } from '../../cases'
import { useAction } from '../../load'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { formatMinute } from '../../words/time'

/**
 * The conversation about a ticket between the security centre's staff and the unit, which is the organisation that must
 * fix the problem. Each message is a "noted" event in the ticket's timeline.
 */
const { view } = defineProps<{ view: CaseView }>()
const { t } = useI18n()
const caseDetails = useCaseDetails()
const { run, busy, error } = useAction()
const title = computed(() => t(isStaff() ? 'tickets.comments_for_staff' : 'tickets.comments_for_unit'))
const messages = computed(() => view.timeline.filter((message) => message.what.en === 'noted'))
const newestId = computed(() => messages.value.at(-1)?.id)
const list = ref<HTMLElement>()
// Scroll to the end when a message arrives.
watchPostEffect(() => newestId.value && list.value?.scrollTo(0, list.value.scrollHeight))

/** Staff see the centre's messages as their own, and a unit's users see the unit's messages as their own. */
const isFromOwnSide = (message: CaseLine) => (isStaff() ? !message.of_unit : !!message.of_unit)

const text = ref('')
async function send() {
  if (!text.value) return
  const sent = await run(() => caseDetails.post({ what: 'noted', text: text.value }))
  if (sent) text.value = ''
}
</script>

<template>
  <section class="talk">
    <h2 class="region">{{ title }}</h2>
    <ol ref="list" tabindex="0" aria-live="polite">
      <li v-for="message in messages" :key="message.id" :class="{ ours: isFromOwnSide(message) }">
        <span class="note">{{ joinParts(displayName(message.who), formatMinute(message.at)) }}</span>
        <p class="prose" translate="no">{{ message.text }}</p>
      </li>
    </ol>
    <ErrorMessage :text="error" />
    <form v-if="!view.closed" class="inline" @submit.prevent="send">
      <input
        v-model.trim="text"
        maxlength="4000"
        autocomplete="off"
        :readonly="busy"
        :aria-label="title"
        :placeholder="t('tickets.comment_placeholder')"
      />
      <button class="tool" :aria-label="t('cases.send')" :title="t('cases.send')">
        <SendHorizontal class="icon" />
      </button>
    </form>
  </section>
</template>

<style scoped>
.talk {
  display: flex;
  flex: 1;
  flex-direction: column;
  gap: 8px;
  min-height: 240px;
  padding: 12px 20px 16px;
  border-top: 1px solid var(--line);
}
ol {
  flex: 1;
  overflow: auto;
}
li {
  display: grid;
  justify-items: start;
  gap: 3px;
  margin-bottom: 14px;
}
li p {
  max-width: 88%;
  padding: 8px 12px;
  border-radius: 6px;
  background: var(--sunken);
}
.ours {
  justify-items: end;
}
.ours p {
  background: var(--soft);
}
@media (max-width: 700px) {
  .talk {
    min-height: 0;
    padding-inline: 16px;
  }
}
</style>
