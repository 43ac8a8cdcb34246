<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import HostLogs from './HostLogs.vue'
import type { HostStory } from './story'
import { casePath, joinParts } from '../../cases'
import { accountLink, formatSource } from '../../compromised'
import OptionalLink from '../../parts/OptionalLink.vue'
import SideSection from '../../parts/SideSection.vue'
import { hasRight } from '../../session'
import { placeOf, tree } from '../../tree'
import { localizedWording } from '../../words/wording'
import { addressLink } from '../assets/assets'
import { formatList } from '../dispatch/dispatch'

/**
 * Shows a suspect host's addresses, owner, threats, accounts and case. The prop holds the host and its timeline.
 *
 * `host.derived` means that the host's site reports no verdicts, so this site derived the verdict from the alerts.
 * `host.behind_relay` means that the address is that of a relay, such as a proxy, and the suspect host is behind it.
 *
 * `HostLogs` shows whether the host sends logs, which only its own site knows. It needs the right 'look', which allows
 * viewing the site and its statistics.
 */
const { story } = defineProps<{ story: HostStory }>()
const { t } = useI18n()
const host = computed(() => story.host)
const sources = computed(() => [...new Set(story.steps.flatMap((step) => step.sources))].map(formatSource))
/** The host's site, unit (owning organisation) and remarks. The site is shown only if this site has sites below it. */
const owner = computed(() =>
  joinParts(
    !!tree.root?.children.length && placeOf(host.value.site),
    host.value.unit,
    host.value.important && t('compromised.facts.important'),
    !host.value.registered && t('compromised.unregistered'), // the host is not in the asset directory
  ),
)
/** Returns the link only if the user may open it. The site's staff have the right 'alerts'; a unit's users do not. */
const ifStaff = <T,>(link: T) => (hasRight('alerts') ? link : undefined)
</script>

<template>
  <SideSection :title="t('compromised.facts.title')">
    <dl>
      <template v-if="story.addresses.length">
        <dt>{{ t('compromised.identity.address') }}</dt>
        <dd>
          <p v-for="address in story.addresses" :key="address">
            <OptionalLink :to="ifStaff(addressLink(address, host.site))">{{ address }}</OptionalLink>
          </p>
        </dd>
      </template>
      <template v-if="host.host_name">
        <dt>{{ t('compromised.identity.name') }}</dt>
        <dd translate="no">{{ host.host_name }}</dd>
      </template>
      <template v-if="owner">
        <dt>{{ t('compromised.facts.owner') }}</dt>
        <dd>{{ owner }}</dd>
      </template>
      <dt>{{ t('compromised.column.threat') }}</dt>
      <dd>
        <p v-for="{ name } in host.threats" :key="name.en">{{ localizedWording(name) }}</p>
      </dd>
      <template v-if="story.accounts.length">
        <dt>{{ t('compromised.tab.accounts') }}</dt>
        <dd translate="no">
          <p v-for="account in story.accounts" :key="account">
            <OptionalLink :to="ifStaff(accountLink(account, host.site))">{{ account }}</OptionalLink>
          </p>
        </dd>
      </template>
      <dt>{{ t('compromised.facts.sources') }}</dt>
      <dd>{{ formatList(sources) }}</dd>
      <HostLogs v-if="host.site === tree.root?.site && !host.behind_relay && hasRight('look')" :story />
      <template v-if="host.case && host.case_kind">
        <dt>{{ t(`compromised.in_case.${host.case_kind}`) }}</dt>
        <dd>
          <OptionalLink :to="hasRight('cases') ? casePath({ kind: host.case_kind, number: host.case }) : undefined">
            {{ host.case }}
          </OptionalLink>
        </dd>
      </template>
    </dl>
    <p v-if="host.derived" class="note">{{ t('compromised.facts.derived') }}</p>
  </SideSection>
</template>
