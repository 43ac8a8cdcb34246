<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Group } from './group'
import RelayNote from './RelayNote.vue'
import { attackerLink } from '../../compromised'
import OptionalLink from '../../parts/OptionalLink.vue'
import { entityOf } from '../../words/node'
import VerdictLink from '../compromised/VerdictLink.vue'

/**
 * Shows the attacker, the victim and the outcome of an alert group. For a party inside the site, `VerdictLink` links to
 * the verdict on whether that host is compromised, if there is one.
 */
const { group: g } = defineProps<{ group: Group }>()
const { t } = useI18n()
const internalHostLabel = (inside?: boolean, asset?: string) => (inside ? asset || t('alerts.roles.internal') : '')
/** If an attack has no victim address, its victim is the group's entity, such as an account. */
const victim = computed(() => g.victim || (g.attacker && entityOf(g.entity)))
/** `behind_relay` is the address of a relay, such as a proxy, that stands in for an unknown host behind it. */
const partyText = (party: string) => (party === g.behind_relay ? t('relays.host_behind', { address: party }) : party)
const attackerPage = computed(() =>
  g.attacker && !g.attacker_inside && g.attacker !== g.behind_relay ? attackerLink(g.attacker) : undefined,
)
</script>

<template>
  <dl class="roles">
    <div class="attacker">
      <dt class="note">{{ t(g.called ? `alerts.called.${g.called}` : 'alerts.column.attacker') }}</dt>
      <dd :class="g.attacker ? 'mono' : 'second'">
        <OptionalLink :to="attackerPage">
          {{ g.attacker ? partyText(g.attacker) : t('alerts.roles.unknown') }}
        </OptionalLink>
      </dd>
      <dd class="note">
        {{ internalHostLabel(g.attacker_inside, g.attacker_asset) }}
        <VerdictLink v-if="g.attacker && g.attacker_inside" :key="g.id" :site="g.origin" :address="g.attacker" />
      </dd>
    </div>
    <div class="victim">
      <dt class="note">{{ t('alerts.column.victim') }}</dt>
      <dd :class="victim ? 'mono' : 'second'">{{ victim ? partyText(victim) : t('alerts.roles.unknown') }}</dd>
      <dd class="note">
        {{ internalHostLabel(g.victim_inside, g.victim_asset) }}
        <VerdictLink v-if="g.victim && g.victim_inside" :key="g.id" :site="g.origin" :address="g.victim" />
      </dd>
    </div>
    <div class="outcome">
      <dt class="note">{{ t('alerts.column.outcome') }}</dt>
      <dd :class="{ bad: g.outcome === 'likely_succeeded', second: !g.outcome }">
        {{ t(g.outcome ? `alerts.outcome.${g.outcome}` : 'alerts.roles.unknown') }}
      </dd>
      <dd class="note">
        <RouterLink v-if="g.outcome_from" class="link" :to="`/alerts/${g.outcome_from}`">
          {{ t('alerts.roles.from_later_alert') }}
        </RouterLink>
        <template v-else-if="g.http_status">HTTP {{ g.http_status }}</template>
      </dd>
    </div>
  </dl>
  <RelayNote :group="g" />
</template>

<style scoped>
.roles {
  display: grid;
  grid-template-columns: repeat(3, minmax(0, 1fr));
  gap: 12px;
  margin-block: 8px;
  padding: 8px 12px;
  border-radius: 6px;
  background: var(--sunken);
}
dd {
  margin: 0;
}
.bad {
  font-weight: 600;
}
@media (max-width: 700px) {
  .roles {
    grid-template-columns: repeat(2, minmax(0, 1fr));
    row-gap: 4px;
  }
  .outcome {
    display: flex;
    align-items: baseline;
    grid-column: 1 / -1;
    gap: 8px;
  }
}
</style>
