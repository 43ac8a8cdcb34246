<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { formatLinkKind, isAttack, type Member } from './campaign'
import MemberNumber from './MemberNumber.vue'
import { joinParts } from '../../cases'
import { formatHostName, formatHostState, hostLink } from '../../compromised'
import CertaintyMark from '../../parts/CertaintyMark.vue'
import DataTable from '../../parts/DataTable.vue'
import OptionalLink from '../../parts/OptionalLink.vue'
import { nameOf } from '../../tree'
import { formatMinute } from '../../words/time'
import { localizedWording } from '../../words/wording'

/** The hosts of a campaign in order of time. */
const { members } = defineProps<{ members: Member[] }>()
const { t } = useI18n()
const columns = computed(() => [
  { label: t('campaign.hosts.first'), width: '180px' },
  t('compromised.column.host'),
  { label: t('compromised.column.verdict'), width: '120px' },
  { label: t('campaign.hosts.link'), width: '36%' },
])

function describeLink(host: Member) {
  if (!host.link || !isAttack(host)) return formatLinkKind(host)
  return t(`campaign.link.${host.link.kind}`, { host: formatHostName(members[host.link.from]!) })
}
</script>

<template>
  <DataTable v-slot="{ row: host, index }" class="members" :columns :rows="members">
    <td class="second">
      <MemberNumber :index />
      {{ formatMinute(host.first) }}
    </td>
    <td class="host">
      <b translate="no">
        <OptionalLink :to="host.id ? hostLink(host.id) : undefined">{{ formatHostName(host) }}</OptionalLink>
      </b>
      <p class="note">{{ joinParts(nameOf(host.site), host.name && host.address, host.unit) }}</p>
    </td>
    <td class="verdict">
      <CertaintyMark v-if="host.certainty" :certainty="host.certainty" :state="host.state" />
      <span v-else class="second">{{ t('campaign.unlisted') }}</span>
      <p v-if="host.state === 'contained'" class="note">{{ formatHostState(host.state) }}</p>
    </td>
    <td class="reason">
      {{ describeLink(host) }}
      <p v-if="host.link?.fact" class="note" translate="no">{{ host.link.fact.value }}</p>
      <p v-else-if="host.threat" class="note">{{ localizedWording(host.threat) }}</p>
    </td>
  </DataTable>
</template>

<style scoped>
td {
  padding-block: 8px;
  white-space: normal;
}
@media (max-width: 700px) {
  .members :deep(thead) {
    display: none;
  }
  .members :deep(tr) {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    height: auto;
    padding: 8px 16px;
    border-top: 1px solid var(--line);
  }
  .members td {
    height: auto;
    padding: 2px 0;
    border: 0;
  }
  .verdict {
    grid-area: 1 / 2;
  }
  .host,
  .reason {
    grid-column: 1 / -1;
  }
}
</style>
