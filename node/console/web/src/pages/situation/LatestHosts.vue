<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import { joinParts } from '../../cases'
import { formatHostState, hostLink } from '../../compromised'
import CertaintyMark from '../../parts/CertaintyMark.vue'
import OptionalLink from '../../parts/OptionalLink.vue'
import { placeOf, tree } from '../../tree'
import { formatMinute } from '../../words/time'
import { localizedWording } from '../../words/wording'

type LatestHost = Schemas['CompromiseLatestThreat']

/**
 * Lists the newest compromised and highly suspect hosts. Each row shows the threat and the organisation (`unit`) that
 * owns the host, but not the host's address or name. With `linked`, each row links to the page of its host. With `stacked`, a
 * host takes two lines of a narrow column.
 */
defineProps<{ hosts?: LatestHost[]; linked?: boolean; stacked?: boolean }>()
const { t } = useI18n()

function describeOwner(host: LatestHost) {
  const isOwnUnit = host.unit && host.site === tree.root?.site
  return joinParts(!isOwnUnit && placeOf(host.site), host.unit)
}
const progressOf = (host: LatestHost) =>
  host.state === 'open' && host.certainty === 'highly_suspect'
    ? t('latest_hosts.unverified')
    : formatHostState(host.state)
</script>

<template>
  <ul v-if="hosts?.length" class="latest" :class="{ stacked }">
    <li v-for="(host, i) in hosts" :key="host.id ?? i">
      <span class="second when">{{ formatMinute(host.first) }}</span>
      <span><CertaintyMark :certainty="host.certainty" /></span>
      <OptionalLink class="plain clip threat" :to="linked ? hostLink(host.id) : undefined">
        <b>{{ localizedWording(host.threat) }}</b>
      </OptionalLink>
      <span class="second clip owner">{{ describeOwner(host) }}</span>
      <span class="second number">{{ progressOf(host) }}</span>
    </li>
  </ul>
  <p v-else class="second">{{ t(hosts ? 'latest_hosts.none' : 'situation.loading') }}</p>
</template>

<style scoped>
li {
  display: grid;
  grid-template-columns: 6.2em 5em minmax(0, 1fr) minmax(0, 1fr) 6em;
  align-items: center;
  column-gap: 12px;
  min-height: var(--row, 36px);
  white-space: nowrap;
}
li:lang(en) {
  grid-template-columns: 6.2em 8.5em minmax(0, 1fr) minmax(0, 1fr) 7.5em;
}
.latest.stacked li {
  grid-template-columns: auto minmax(0, 1fr) auto;
  row-gap: 4px;
  padding: 6px 0;
}
.stacked .when {
  grid-area: 2 / 1;
}
.stacked .owner {
  grid-area: 2 / 2 / 3 / 4;
}
@media (max-width: 700px) {
  .latest li {
    grid-template-columns: auto minmax(0, 1fr) auto;
    padding: 6px 0;
  }
  .when {
    grid-area: 2 / 1;
  }
  .owner {
    grid-area: 2 / 2 / 3 / 4;
  }
}
</style>
