<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { HostStory } from './story'
import SideSection from '../../parts/SideSection.vue'
import { formatNames } from '../../words/format'
import { translateServerText } from '../../words/server-text'
import { formatDateTime } from '../../words/time'
import { formatPerson } from '../alerts/group'

/** Shows where a host is cut off, from what, by whom and until when. */
defineProps<{ story: HostStory }>()
const { t } = useI18n()
const tones = { in_force: '', pending: 'second', unused: 'second', unconfirmed: 'warn', failed: 'bad' }
</script>

<template>
  <SideSection
    v-if="story.isolation || story.host.statement"
    class="isolation"
    :title="t('compromised.isolation.title')"
  >
    <p v-if="story.host.statement">
      {{ t('compromised.isolation.stated', { who: formatPerson(story.host.statement.by) }) }}
    </p>
    <template v-if="story.isolation">
      <p :class="tones[story.isolation.state]">{{ translateServerText(story.isolation.summary) }}</p>
      <p class="note">
        {{ t('compromised.isolation.until', { time: formatDateTime(story.isolation.until) }) }}
        <template v-if="story.isolation.by.length">
          · {{ t('compromised.isolation.by', { who: formatNames(story.isolation.by.map(formatPerson)) }) }}
        </template>
      </p>
      <div v-for="(place, i) in story.isolation.places" :key="i" class="place">
        <p class="spread">
          <span>{{ t(`compromised.isolation.kind.${place.kind}`, { name: place.name }) }}</span>
          <b :class="tones[place.state]">
            {{ t(`compromised.isolation.state.${place.state}`, { time: formatDateTime(place.until) }) }}
          </b>
        </p>
        <p class="note">{{ translateServerText(place.detail) }}</p>
      </div>
    </template>
  </SideSection>
</template>

<style scoped>
.place {
  padding-top: 8px;
  overflow-wrap: anywhere;
}
</style>
