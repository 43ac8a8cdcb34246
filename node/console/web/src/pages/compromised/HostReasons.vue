<script setup lang="ts">
import { ref } from 'vue'
import { useI18n } from 'vue-i18n'
import type { HostStory } from './story'
import { describeSender } from '../../compromised'
import OptionalLink from '../../parts/OptionalLink.vue'
import SideSection from '../../parts/SideSection.vue'
import { hasRight } from '../../session'
import { localizedWording } from '../../words/wording'

/**
 * Lists the findings (`reasons`) that decided how certain it is that a host is compromised. Each finding links to its
 * alert group. The prop holds the server's whole analysis of the host.
 */
defineProps<{ story: HostStory }>()
const { t } = useI18n()
const limit = ref(4)
</script>

<template>
  <SideSection :title="t(`compromised.why.${story.host.certainty}`)">
    <ul>
      <li v-for="(reason, i) in story.reasons.slice(0, limit)" :key="i">
        <span class="tag">
          {{ t(reason.outdated ? 'compromised.outdated' : `compromised.strength.${reason.strength}`) }}
        </span>
        <div>
          <OptionalLink class="plain" :to="reason.group && hasRight('alerts') ? `/alerts/${reason.group}` : undefined">
            {{ localizedWording(reason.text) }}
          </OptionalLink>
          <p
            v-for="(sender, n) in reason.senders"
            :key="n"
            class="note"
            :class="{ warn: sender.trust === 'unverified' }"
            translate="no"
          >
            {{ describeSender(sender) }}
          </p>
        </div>
      </li>
    </ul>
    <button v-if="story.reasons.length > limit" class="link" @click="limit = Infinity">
      {{ t('compromised.why.all', { n: story.reasons.length }) }}
    </button>
  </SideSection>
</template>

<style scoped>
li {
  display: flex;
  align-items: baseline;
  gap: 10px;
  padding-block: 4px;
}
li > div {
  min-width: 0;
  overflow-wrap: anywhere;
}
</style>
