<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import OptionalLink from '../../parts/OptionalLink.vue'
import { siteOnly } from '../../scope'
import { nameOf } from '../../tree'
import { formatMinute } from '../../words/time'
import { addressLink } from '../assets/assets'

type Match = Schemas['HostMatch']

/** The hosts that a search has found. With `listed`, their sites list them, and each links to its entry there. */
const { hosts, listed } = defineProps<{ hosts: Match[]; listed?: boolean }>()
const { t } = useI18n()

const maxFoldedHosts = 5
const showsAll = ref(false)
const shown = computed(() => (showsAll.value ? hosts : hosts.slice(0, maxFoldedHosts)))

function linkToHost({ site, address, name }: Match) {
  if (listed) return { name: 'compromised', query: { scope: siteOnly(site), q: name?.split('.')[0] ?? address } }
  return address ? addressLink(address, site) : undefined
}
</script>

<template>
  <div>
    <ul :aria-label="t('who_else.hosts')">
      <li v-for="(host, i) in shown" :key="i">
        <span>{{ nameOf(host.site) }}</span>
        <OptionalLink :to="linkToHost(host)" translate="no">
          {{ [host.name, host.address].filter(Boolean).join(' ') }}
        </OptionalLink>
        <time class="note" :datetime="host.first">{{ formatMinute(host.first) }}</time>
      </li>
    </ul>
    <button v-if="shown.length < hosts.length" type="button" class="button small" @click="showsAll = true">
      {{ t('who_else.show_all', { n: hosts.length }) }}
    </button>
  </div>
</template>

<style scoped>
li {
  display: flex;
  flex-wrap: wrap;
  align-items: baseline;
  column-gap: 12px;
  min-height: 24px;
}
a {
  text-decoration: underline;
}
</style>
