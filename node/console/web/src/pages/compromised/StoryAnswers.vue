<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import { hasRight } from '../../session'
import { localizedWording } from '../../words/wording'

/** The five answers with which the story of a host begins. Each links to the first alert group that shows it. */
defineProps<{ answers: Schemas['CompromiseAnswer'][] }>()
const { t } = useI18n()
</script>

<template>
  <dl class="story-answers">
    <template v-for="answer in answers" :key="answer.question">
      <dt>{{ localizedWording(answer.title) }}</dt>
      <dd :class="{ second: !answer.known }">
        <span translate="no">{{ localizedWording(answer.text) }}</span>
        <RouterLink v-if="answer.groups?.length && hasRight('alerts')" :to="`/alerts/${answer.groups[0]}`">
          {{ t('compromised.open_alert') }}
        </RouterLink>
      </dd>
    </template>
  </dl>
</template>

<style scoped>
dl {
  display: grid;
  grid-template-columns: fit-content(30%) minmax(0, 1fr);
  gap: 6px 20px;
  overflow-wrap: anywhere;
}
dl.story-answers dd {
  text-align: left;
}
dt {
  color: var(--ink3);
}
a {
  margin-left: 10px;
  text-decoration: underline;
  white-space: nowrap;
}
</style>
