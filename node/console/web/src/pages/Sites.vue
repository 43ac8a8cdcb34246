<script setup lang="ts">
import { Ellipsis, Radar } from '@lucide/vue'
import { computed, shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute } from 'vue-router'
import Reconciliation from './sites/Reconciliation.vue'
import { cablesOf } from './sites/cables'
import Cables from './sites/Cables.vue'
import SiteActions from './sites/SiteActions.vue'
import SiteDecisionDialog from './sites/SiteDecisionDialog.vue'
import {
  approveSiteDecision,
  describeRevocationWait,
  rejectSiteDecision,
  resumeStreamDecision,
  revokeSiteDecision,
  type SiteDecision,
} from './sites/decisions'
import SiteDetails from './sites/SiteDetails.vue'
import EnrolSiteDialog from './sites/EnrolSiteDialog.vue'
import OfflineCapabilities from './sites/OfflineCapabilities.vue'
import SiteMap from './sites/SiteMap.vue'
import SiteTree from './sites/SiteTree.vue'
import ChangeParentDialog from './sites/ChangeParentDialog.vue'
import { useParam, useScope } from '../url-state'
import { client, unwrap } from '../api/client'
import { placesBelow, useAlertStats, zonesOf } from '../alert-stats'
import { useLoad } from '../load'
import AddButton from '../parts/AddButton.vue'
import TableToggle from '../parts/TableToggle.vue'
import EmptyState from '../parts/EmptyState.vue'
import HourlyAlerts from '../parts/HourlyAlerts.vue'
import TierDiagram from '../parts/TierDiagram.vue'
import DropdownMenu from '../parts/DropdownMenu.vue'
import PlaceTable from '../parts/PlaceTable.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { hasRight } from '../session'
import {
  disconnectedSince,
  allSites,
  nameOf,
  siteOf,
  stateOf,
  tierOf,
  tree,
  isUnreachable,
  type TreeSite,
} from '../tree'
import { formatTime } from '../words/format'

/**
 * The tree of sites, and the details of one site: its link to the parent, the sites below it, and its reconciliation.
 * The reconciliation compares the records that were produced with those that were delivered.
 *
 * A site's `link` is 'self' for this site, and 'unknown' for one behind an offline site. A `foreign` site is a
 * third-party platform, and a `drained` site accepts no children. A `probe` site only monitors; its users and cases
 * are at its parent.
 */
const { t } = useI18n()
const route = useRoute()
const scope = useScope()
const showsTable = useParam('table')
const inviting = useParam('invite')
/** The action that waits for confirmation in a dialog, such as approving or revoking a site. */
const decision = shallowRef<SiteDecision>()
const reparentAction = shallowRef<'move' | 'backup'>()

/** The code of the shown site: the one in the URL, or else the one selected in the top bar, or else this site. */
const code = computed(() => String(route.params.code || (scope.site.value ?? tree.root)?.site))
const site = computed(() => siteOf(code.value) ?? null)
const codes = computed(() => allSites(site.value).map((s) => s.site))
const { data: stats } = useAlertStats(() => (site.value && site.value !== tree.root ? codes.value : undefined))
/** The enrolment records of this site's children, including the requests that await approval. */
const { data: registrations, error, reload } = useLoad((o) => unwrap(client.GET('/api/v1/sites', o)), { every: 5000 })
watch(decision, reload) // closing the dialog shows the effect of the decision at once
const { data: invited } = useLoad((o) => unwrap(client.GET('/api/v1/site-table', o)), {
  every: 15_000,
  watch: () => inviting.value,
})
const missingCount = computed(() => invited.value?.filter((s) => !['joined', 'withdrawn'].includes(s.state)).length)
const isOwnSite = () => site.value?.link === 'self'
const { data: coverage } = useLoad(async (o) => (isOwnSite() ? unwrap(client.GET('/api/v1/coverage', o)) : null), {
  every: 3000,
  watch: isOwnSite,
})
/**
 * The connections from the site's mirror ports to its capture sources. `coverage.probes` lists the captured interfaces
 * and the probe sites, and is loaded only for this site.
 */
const cables = computed(() => (site.value ? cablesOf(site.value, coverage.value?.probes) : []))

/** The parts of the site that the diagram shows: its child sites, or its network zones if it has no children. */
const diagramParts = computed(() =>
  site.value?.children.length
    ? placesBelow(site.value, stats.value, (c) => `/sites/${c}`)
    : zonesOf(stats.value, code.value),
)
const joinRequests = computed(() => (registrations.value ?? []).filter((s) => s.state === 'pending'))
/** One action for each halted stream of records. A halted stream accepts nothing until an operator resumes it. */
const resumeDecisions = computed(() =>
  tree.streams.filter((stream) => stream.halted && codes.value.includes(stream.origin)).map(resumeStreamDecision),
)
const waitingRevocations = computed(() => (registrations.value ?? []).filter((s) => s.waiting_for))
/** Whether the shown site can be revoked here. A site that only fails over to this one belongs to another parent. */
const revocable = computed(() => {
  const isWaiting = waitingRevocations.value.some((s) => s.site === code.value)
  const isGuest = !!tree.root?.parent && site.value?.role === 'backup' && site.value.parent === tree.root.site
  return hasRight('sites') && !isOwnSite() && !site.value?.foreign && !isWaiting && !isGuest
})
/**
 * Whether the shown site can be given another parent. Only the top site may do that, and only for a site at least two
 * tiers below it.
 */
const movable = computed(() => {
  const isAtTopSite = !tree.root?.parent
  const tiersBelow = tierOf(code.value) - tierOf(tree.root?.site ?? '')
  return hasRight('sites') && isAtTopSite && !site.value?.foreign && tiersBelow >= 2
})
/**
 * Describes a site that is not simply connected to its assigned parent, or returns undefined.
 *
 * `place` holds the assignment: the `parent`, the `next` parent during a move, and the `former` parent after one.
 * `shown.parent` is the site that it is connected to now. `role` is 'backup' if that site is the backup parent, and
 * 'direct' if it is the top site, which takes only urgent records.
 */
function describeRerouting(shown: TreeSite) {
  if (!shown.place || isUnreachable(shown)) return undefined
  const { next, former } = shown.place
  const parent = nameOf(shown.place.parent)
  if (shown.role === 'backup' || shown.role === 'direct')
    return t(`sites.status_text.${shown.role}`, { at: formatTime(shown.since), parent, other: nameOf(shown.parent!) })
  if (next) return t('sites.status_text.moving', { parent, other: nameOf(next) })
  if (former) return t('sites.status_text.moved', { parent, other: nameOf(former) })
  return undefined
}
function describeLink(shown: TreeSite) {
  if (shown.link === 'self') {
    if (disconnectedSince.value) return t('sites.status_text.cut', { at: formatTime(disconnectedSince.value) })
    return t(shown.parent ? 'sites.status_text.self' : 'sites.status_text.top')
  }
  const state = shown.link === 'unknown' ? 'hidden' : stateOf(shown)
  return t(`sites.status_text.${state}`, { at: formatTime(shown.since), parent: nameOf(shown.parent ?? '') })
}
const linkStatusText = computed(() => describeRerouting(site.value!) ?? describeLink(site.value!))
</script>

<template>
  <div v-if="tree.root" class="sites">
    <div class="tree">
      <div class="spread head">
        <div class="inline">
          <h1 class="region">{{ t('rail.sites') }}</h1>
          <span class="note">{{ allSites().length }}</span>
        </div>
        <AddButton v-if="hasRight('sites')" @click="inviting = '1'">{{ t('sites.invite.verb') }}</AddButton>
      </div>
      <RouterLink class="health" to="/sites/health">{{ t('site_health.title') }} →</RouterLink>
      <RouterLink class="health" to="/sites/joining">{{ t('site_table.title') }} →</RouterLink>
      <RouterLink v-if="missingCount" class="health warn missing" to="/sites/joining">
        {{ t('site_table.missing', { n: missingCount }) }}
      </RouterLink>
      <SiteTree :root="tree.root" :chosen="code" />
    </div>
    <div class="one">
      <p v-for="s in joinRequests" :key="s.site" class="waits">
        <b>{{ t('action_items.join_request', { site: s.name || s.site }) }}</b>
        <span class="second">{{ s.site }} · {{ formatTime(s.requested) }}</span>
        <template v-if="hasRight('sites')">
          <button class="button small" @click="decision = rejectSiteDecision(s)">{{ t('sites.reject.verb') }}…</button>
          <button class="button small main" @click="decision = approveSiteDecision(s)">
            {{ t('sites.approve.verb') }}…
          </button>
        </template>
      </p>
      <p v-for="s in waitingRevocations" :key="s.site" class="waits">
        <b>{{ t('sites.revoking.title', { name: s.name || s.site }) }}</b>
        <span class="second">{{ describeRevocationWait(s) }}</span>
      </p>
      <p v-for="(d, i) in resumeDecisions" :key="i" class="waits">
        <b>{{ d.name }}</b>
        <span class="second">{{ t('sites.halted') }}</span>
        <button v-if="hasRight('sites')" class="button small" @click="decision = d">
          {{ t('sites.resume.verb') }}…
        </button>
      </p>
      <template v-if="site">
        <div class="opening">
          <div class="name">
            <h2 class="title clip">{{ nameOf(code) }}</h2>
            <span class="second">
              {{ code }}
              <span v-if="site.foreign" class="tag">{{ t('sites.foreign') }}</span>
              <span v-if="site.probe" class="tag">{{ t('sites.probe') }}</span>
              <span v-if="site.place?.drained" class="tag">{{ t('sites.drained') }}</span>
            </span>
            <TableToggle icon />
            <RouterLink class="button small" :to="{ path: '/situation', query: { scope: code } }">
              <Radar class="icon" />
              {{ t('sites.situation') }}
            </RouterLink>
            <DropdownMenu v-if="revocable || movable" class="button small" :label="t('sites.more')">
              <template #button><Ellipsis class="icon" /></template>
              <button v-if="movable" @click="reparentAction = 'move'">{{ t('sites.move.verb') }}…</button>
              <button v-if="movable" @click="reparentAction = 'backup'">{{ t('sites.backup.verb') }}…</button>
              <button v-if="revocable" class="bad" @click="decision = revokeSiteDecision(site)">
                {{ t('sites.revoke.verb') }}…
              </button>
            </DropdownMenu>
          </div>
          <p :class="site.link === 'offline' ? 'bad' : 'second'">{{ linkStatusText }}</p>
          <ErrorMessage :text="error" />
        </div>
        <PlaceTable v-if="showsTable" :places="diagramParts" />
        <TierDiagram v-else class="drawing" :site="site" :places="diagramParts" />
        <Cables v-if="cables.length" class="cables" :cables />
        <SiteActions :code />
        <Reconciliation :site="site" />
      </template>
      <EmptyState v-else :title="t('sites.unknown', { code })" />
    </div>
    <div v-if="site" class="facts">
      <OfflineCapabilities v-if="disconnectedSince && tree.status && isOwnSite()" :status="tree.status" />
      <HourlyAlerts v-if="stats" class="hours" :stats="stats" :scope="code" :height="140" axis />
      <SiteDetails :site="site" :register="registrations ?? []" @decide="decision = $event" />
      <SiteMap v-if="site.link === 'self'" :site :places="site.children.length ? diagramParts : []" />
    </div>
    <EnrolSiteDialog v-if="inviting && hasRight('sites')" @close="inviting = ''" />
    <ChangeParentDialog
      v-else-if="reparentAction && site"
      :site="site"
      :verb="reparentAction"
      @close="reparentAction = undefined"
    />
    <SiteDecisionDialog v-else-if="decision" :decision="decision" @close="decision = undefined" />
  </div>
</template>

<style scoped>
.sites {
  display: grid;
  grid: minmax(0, 1fr) / 224px minmax(0, 1fr) clamp(300px, 27%, 440px);
  height: 100%;
}
.tree,
.one,
.facts {
  overflow: auto;
}
.one {
  border-inline: 1px solid var(--line);
}
.head {
  height: 46px;
  padding: 0 16px;
}
.health {
  display: block;
  padding: 4px 16px 8px;
}
.waits {
  display: flex;
  align-items: center;
  gap: 8px;
  padding: 8px 20px;
  background: var(--medium-soft);
}
.opening {
  padding: 12px 20px;
}
.name {
  display: flex;
  align-items: center;
  gap: 10px;
}
.waits > span,
.name > span {
  flex: 1;
}
.drawing {
  height: 340px;
  margin: 4px 20px 20px;
}
.cables {
  margin: 0 20px 20px;
}
.hours {
  padding: 11px 16px 8px;
  border-bottom: 1px solid var(--line);
}
@media (max-width: 700px) {
  .sites {
    display: block;
    height: auto;
  }
  .one {
    border-block: 1px solid var(--line);
    border-inline: 0;
  }
}
</style>
