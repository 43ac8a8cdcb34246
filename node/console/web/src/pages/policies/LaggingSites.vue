<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useParam } from '../../url-state'
import { useAction } from '../../load'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight } from '../../session'
import { nameOf, placeOf } from '../../tree'
import { translateServerText } from '../../words/node'
import { formatAge, formatTime, formatNames } from '../../words/format'
import PolicyStateIcon from './PolicyStateIcon.vue'
import { repairPolicies, sitesInStates, type PolicySiteStatus } from './policy'

/** The sites where a policy is not in force, those that need attention first. Sites with the same status are grouped. */
const { sites } = defineProps<{ sites: PolicySiteStatus[] }>()
const { t } = useI18n()
const showsTable = useParam('table')
/**
 * The sites that have not applied the newest version. The version is 'issued' until it reaches a site, and then
 * 'received'. 'waiting' means that the site is not meant to apply it yet, and 'held' that a user has pinned the site to
 * an earlier version. 'ended' means that the policy has ceased to be in force there, and 'unknown' that the site cannot
 * report its state. 'declined' means that it has chosen not to block.
 */
const lagging = computed(() =>
  sitesInStates(sites, 'refused', 'held', 'unknown', 'issued', 'received', 'waiting', 'ended', 'declined'),
)
/**
 * The lagging sites, grouped by status. `holds` is the version that a site still runs. For an unknown state, `at` is
 * the time since when it is unknown. `codes` lists the sites of a group.
 */
const groups = computed(() => {
  const groupByStatus = new Map<string, PolicySiteStatus & { codes: string[] }>()
  for (const s of lagging.value) {
    const key = [s.state, s.holds, s.reason, s.state === 'unknown' && s.at].join()
    if (!groupByStatus.has(key)) groupByStatus.set(key, { ...s, codes: [] })
    groupByStatus.get(key)!.codes.push(s.site)
  }
  return [...groupByStatus.values()]
})

// The English reasons that nodes give for not applying a policy (see cascade/issue), by their translation key.
// A wave is a stage of a roll-out. `need` means that the node waits for a version of another policy.
const reasonPatterns = {
  wave: /^for wave (\d+)$/,
  need: /^for (.+) version \d+$/,
  until: /^until (.+)/,
  expired: /^expired at (.+)/,
  withdrawn: /^withdrawn$/,
  overridden: /^overridden by (\d+)/,
}
function reasonOf({ state, reason }: PolicySiteStatus) {
  if (!reason) return t(state === 'unknown' ? 'policies.lag_reason.offline' : 'policies.lag_reason.pending')
  for (const [reasonKey, pattern] of Object.entries(reasonPatterns)) {
    const [match, captured = ''] = pattern.exec(reason) ?? []
    if (!match || state === 'held') continue // the reason for a hold is a user's own text
    const capturesTime = ['until', 'expired'].includes(reasonKey)
    // `nameOf` turns a site code into its name, and returns any other text unchanged.
    return t(`rollout.inactive_reason.${reasonKey}`, { what: capturesTime ? formatTime(captured) : nameOf(captured) })
  }
  return translateServerText(reason)
}
const { run, busy, error } = useAction()
</script>

<template>
  <ContentSection :title="t('policies.not_active')" :note="String(lagging.length)">
    <template #end>
      <button v-if="lagging.length > groups.length && !showsTable" class="link" @click="showsTable = '1'">
        {{ t('rollout.list_sites') }}
      </button>
    </template>
    <p v-if="!lagging.length" class="second">{{ t(sites.length ? 'policies.whole' : 'policies.no_target_sites') }}</p>
    <ErrorMessage :text="error" />
  </ContentSection>
  <ContentSection v-for="g in groups" :key="g.site" class="lagging">
    <p class="spread">
      <RouterLink class="inline plain" :to="`/sites/${g.site}`">
        <PolicyStateIcon :state="g.state" />
        <b>{{ g.codes.length > 1 ? formatNames(g.codes.map(nameOf), 2) : placeOf(g.site) }}</b>
      </RouterLink>
      <span class="note when">
        {{ t(`policies.site_state.${g.state}`) }}
        {{ g.at && (g.state === 'unknown' ? formatAge(g.at) : formatTime(g.at)) }}
      </span>
    </p>
    <p class="second">{{ g.holds && t('policies.still_on_version', g) }}{{ reasonOf(g) }}</p>
    <p v-if="g.state === 'refused' && hasRight('issue')">
      <button class="button small main" :disabled="busy" @click="run(() => repairPolicies(g.codes))">
        {{ t('rollout.retry') }}
      </button>
    </p>
  </ContentSection>
</template>

<style scoped>
.when {
  flex: none;
}
</style>
