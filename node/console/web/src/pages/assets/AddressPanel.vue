<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { assetTitle, addressLink } from './assets'
import MachineHistory from './MachineHistory.vue'
import ServedAPIs from './ServedAPIs.vue'
import Services from './Services.vue'
import StoredEvents from './StoredEvents.vue'
import { creditedTitle } from '../alerts/group'
import VerdictLink from '../compromised/VerdictLink.vue'
import Verdict from '../intel/Verdict.vue'
import AssetForm from '../dispatch/AssetForm.vue'
import { formatList, useContacts } from '../dispatch/dispatch'
import { useAddressBlocks } from '../orders/address-blocks'
import AddressBlocks from '../orders/AddressBlocks.vue'
import HostVulnerabilities from '../risk/HostVulnerabilities.vue'
import { client, unwrap, type Schemas } from '../../api/client'
import { casePath, formatTermHeading, sectionOf } from '../../cases'
import { attackerLink } from '../../compromised'
import { useAction, useLoad, type CallOptions } from '../../load'
import CloseButton from '../../parts/CloseButton.vue'
import SeverityIcon from '../../parts/SeverityIcon.vue'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight } from '../../session'
import { toast } from '../../toast'
import { nameOf, tree } from '../../tree'
import { formatTime, formatCount } from '../../words/format'
import { formatDateTime } from '../../words/time'

/**
 * The details of an IP address. For an internal address it shows the asset, services, alerts, vulnerabilities, logins
 * and connections. For an external address it shows the threat, verdict, logins and when it was first seen.
 *
 * `scope` selects the sites whose data is searched. `done` is emitted after the user has changed the inventory.
 */
const { ip, scope } = defineProps<{ ip: string; scope: string }>()
const emit = defineEmits<{ done: []; close: [] }>()
const { t } = useI18n()
const { run, error } = useAction()
/**
 * Loads the profile of the address. `inside` is true for an internal address. `groups` counts its alert groups of the
 * last day, and `elsewhere` lists the other sites that have an asset with this address.
 */
const loadProfile = (o: CallOptions) =>
  unwrap(client.GET('/api/v1/inventory/{ip}', { ...o, params: { path: { ip }, query: { scope } } }))
const { data: profile, error: loadError, reload } = useLoad(loadProfile, { every: 10_000 })
const { blocks, ...blockList } = useAddressBlocks(
  () => ip,
  () => scope,
)
/**
 * The inventory row. `asset` is the entry that a user has registered, and `machine` is the host that was discovered on
 * the network. `standing` is 'known' if both exist, and otherwise says which is missing. `twins` are further
 * registered assets that are the same machine. An asset's `cii` marks critical information infrastructure.
 */
const row = computed(() => profile.value?.row)
const registeredAsset = computed(() => row.value?.asset)
/** Only a row of this console's own site, `tree.root`, can be edited. */
const canEdit = computed(() => row.value && row.value.site === tree.root?.site && hasRight('triage'))
const { data: contacts } = useContacts(() => row.value?.site ?? '')
/** The unit is the organisation that owns the asset. */
const unitId = computed(() => contacts.value?.units.find((u) => u.name === row.value?.unit)?.id)
/** The persons to call. `filed` indicates whether a person is registered as the unit's leader or as its responder. */
const unitContacts = computed(
  () => contacts.value?.persons.filter((p) => p.filed && p.unit && p.unit === unitId.value) ?? [],
)

async function loadOpenCases(o: CallOptions) {
  if (!hasRight('cases')) return
  const { rows } = await unwrap(
    client.GET('/api/v1/cases', { ...o, params: { query: { scope, q: ip, state: 'open', limit: 500 } } }),
  )
  return rows.filter((c) => c.address === ip)
}
const { data: openCases } = useLoad(loadOpenCases)
const incident = computed(() => openCases.value?.find((c) => c.kind === 'incident'))
/** The site at which to look up whether this internal host is rated as compromised; falsy if no rating is shown. */
const verdictSite = computed(() => hasRight('alerts') && profile.value?.inside && (row.value?.site ?? tree.root?.site))
const isOutsideAttacker = computed(() => profile.value?.alerts.some((g) => g.attacker === ip && !g.attacker_inside))
/** Counts the open alert groups of level 1 (critical) or 2 (high). */
const severeAlertCount = computed(() => profile.value?.alerts.filter((g) => g.level <= 2 && g.state === 'open').length)
/** An address without an inventory row has room for more alert groups. */
const maxAlertGroups = computed(() => (row.value ? 4 : 8))
/** Pairs of a translation key and a value. Empty values are left out. */
const facts = computed(() => {
  const { asset, machine, twins, unit } = row.value ?? {}
  return Object.entries({
    'entry.type': asset?.type,
    'entry.place': asset?.place,
    'entry.system': asset?.system,
    'entry.owner': asset?.owner,
    'entry.unit': unit,
    'entry.data': formatList(asset?.data?.map((d) => t(`assets.data_label.${d}`))),
    'entry.tags': formatList(asset?.tags),
    'discovery.os': machine?.os,
    'discovery.zone': machine?.zone,
    'discovery.host_names': formatList(machine?.names?.slice(0, 3)),
    'discovery.other_addresses': formatList(
      [...new Set([asset?.ip, ...(machine?.addresses ?? [])])].filter((other) => other !== ip),
    ),
    'discovery.also_registered_as': formatList(twins?.map((twin) => twin.name)),
    'discovery.first_seen': machine && formatDateTime(machine.first),
  }).filter(([, value]) => value)
})
const registrationText = computed(() => {
  const asset = registeredAsset.value
  if (!row.value || !asset) return ''
  const { site } = row.value
  return t(site === tree.root?.site ? 'assets.version' : 'assets.version_from_child', {
    n: asset.version,
    at: formatDateTime(asset.changed!),
    site: nameOf(site),
  })
})

const editing = ref<Partial<Schemas['DirectoryAsset']>>()
const registerAsset = () =>
  (editing.value = {
    ip,
    name: row.value?.machine?.names?.[0],
    place: row.value?.machine?.zone,
    unit: unitId.value,
    importance: 'general',
  })
function reloadAndNotify() {
  void reload()
  emit('done')
}
/** Saves the asset unchanged, which records that a user has checked the entry. */
async function markAsChecked() {
  await unwrap(client.POST('/api/v1/directory/assets', { body: registeredAsset.value! }))
  toast(t('assets.details_confirmed'))
  reloadAndNotify()
}
/** Removes a discovered machine that is not registered from the inventory. */
async function forgetMachine() {
  await unwrap(client.DELETE('/api/v1/inventory/{ip}', { params: { path: { ip } } }))
  toast(t('discovery.removed'))
  reloadAndNotify()
}
</script>

<template>
  <ContentSection>
    <p class="spread second">
      <span class="inline">
        {{ profile && !row ? t(profile.inside ? 'discovery.no_host' : 'discovery.external') : ip }}
        <span v-if="registeredAsset" class="tag">
          {{ t(`assets.importance.${registeredAsset.importance || 'general'}`) }}
        </span>
        <span v-if="registeredAsset?.cii" class="tag">{{ t('assets.filter.cii') }}</span>
      </span>
      <span class="inline">
        <slot />
        <CloseButton @click="emit('close')" />
      </span>
    </p>
    <template v-if="profile">
      <h2 class="title">{{ row ? assetTitle(row) : ip }}</h2>
      <VerdictLink v-if="verdictSite" :key="verdictSite" :site="verdictSite" :address="ip" show-threat />
      <p class="second">
        <b v-if="severeAlertCount" class="bad">{{ t('assets.severe_alerts', { n: severeAlertCount }) }}</b>
        {{ row && row.standing !== 'known' ? t(`discovery.status_help.${row.standing}`) : '' }}
        {{ registrationText }}
      </p>
      <p class="inline wraps">
        <button v-if="canEdit && !registeredAsset" class="button main" @click="registerAsset">
          {{ t('discovery.claim') }}
        </button>
        <RouterLink v-else-if="incident" class="button main" :to="casePath(incident)">
          {{ t('discovery.open_incident') }}
        </RouterLink>
        <RouterLink
          v-if="hasRight('alerts')"
          class="button"
          :to="{ path: '/search', query: { scope, in: 'events', span: '24h', q: profile.searches.traffic } }"
        >
          {{ t('assets.traffic') }}
        </RouterLink>
        <RouterLink v-if="isOutsideAttacker" class="button" :to="attackerLink(ip)">
          {{ t('compromised.view.story') }}
        </RouterLink>
        <template v-if="canEdit && registeredAsset">
          <button class="button" @click="editing = registeredAsset">{{ t('assets.edit') }}</button>
          <button class="button" @click="run(markAsChecked)">{{ t('assets.confirm_details') }}</button>
        </template>
        <button v-else-if="canEdit" class="button" @click="run(forgetMachine)">{{ t('discovery.remove') }}</button>
      </p>
      <p v-if="profile.elsewhere" class="inline wraps note">
        {{ t('discovery.same_address') }}
        <RouterLink v-for="site in profile.elsewhere" :key="site" :to="addressLink(ip, site)">
          {{ nameOf(site) }}
        </RouterLink>
      </p>
    </template>
    <ErrorMessage :text="error || loadError" />
  </ContentSection>
  <div v-if="profile" class="blocks">
    <ContentSection v-if="blocks || blockList.error.value" :title="t('orders.blocks')">
      <ErrorMessage :text="blockList.error.value" />
      <AddressBlocks v-if="blocks" :blocks @changed="blockList.reload" />
    </ContentSection>
    <ContentSection v-if="row">
      <ul class="facts">
        <li v-for="[name, value] in facts" :key="name">
          <span class="second">{{ t(name) }}</span>
          {{ value }}
        </li>
      </ul>
    </ContentSection>
    <Services v-if="row" :row :scannable="!!canEdit" />
    <ServedAPIs v-if="profile.apis" :apis="profile.apis" :count="profile.api_count" />
    <template v-if="hasRight('alerts')">
      <ContentSection v-if="!profile.inside" :title="t('discovery.intel_verdict')">
        <Verdict :value="ip">
          <p class="note">{{ t('discovery.not_in_intel') }}</p>
        </Verdict>
      </ContentSection>
      <ContentSection class="alerts" :title="t('rail.alerts')" :note="t('assets.groups_24h', { n: profile.groups })">
        <template #end>
          <RouterLink v-if="profile.groups" :to="{ path: '/alerts', query: { scope, q: ip } }">
            {{ t('assets.alerts') }}
          </RouterLink>
        </template>
        <RouterLink
          v-for="g in profile.alerts.slice(0, maxAlertGroups)"
          :key="g.id"
          class="plain line"
          :to="`/alerts/${g.id}`"
        >
          <SeverityIcon :severity="g.level" />
          <span>
            {{ creditedTitle(g) }}{{ g.count > 1 ? ` ×${formatCount(g.count)}` : '' }}
            <span v-if="g.state === 'false'" class="tag">{{ t('alerts.state.false') }}</span>
          </span>
          <span class="note">{{ formatTime(g.last) }}</span>
        </RouterLink>
      </ContentSection>
      <HostVulnerabilities v-if="row" :site="row.site" :host="ip" />
      <StoredEvents :page="profile" />
    </template>
    <ContentSection v-if="openCases?.length" :title="t('assets.cases')">
      <RouterLink v-for="c in openCases" :key="c.number" class="line" :to="casePath(c)">
        <span class="second">{{ t(`rail.${sectionOf(c.kind)}`) }}</span>
        <span>{{ c.title }}</span>
        <span class="note">{{ formatTermHeading(c.stage) }}</span>
      </RouterLink>
    </ContentSection>
    <ContentSection v-if="unitContacts.length" :title="t('assets.emergency_contacts')" :note="row?.unit">
      <p v-for="p in unitContacts" :key="p.id" class="line">
        <span class="second">{{ t(`contacts.registered_as.${p.filed}`) }}</span>
        <span>{{ p.name }} {{ p.title }}</span>
        <a v-if="p.phone" :href="`tel:${p.phone}`">{{ p.phone }}</a>
      </p>
    </ContentSection>
    <MachineHistory v-if="row?.machine" :machine="row.machine" />
  </div>
  <AssetForm v-if="editing" :asset="editing" @done="reloadAndNotify" @close="editing = undefined" />
</template>

<style scoped src="./address.css"></style>
<style scoped>
.blocks {
  padding-block: 6px;
  border-top: 1px solid var(--line);
}
div.blocks :deep(.topic) {
  gap: 6px;
  padding-block: 9px;
  border: 0;
}
.wraps {
  flex-wrap: wrap;
}
.facts {
  display: grid;
  grid-template-columns: 1fr 1fr;
  gap: 5px 16px;
}
.facts li {
  display: grid;
  grid-template-columns: 68px 1fr;
  gap: 4px;
}
</style>
