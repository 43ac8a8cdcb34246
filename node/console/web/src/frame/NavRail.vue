<script setup lang="ts">
import { ChevronDown, CircleHelp, Ellipsis } from '@lucide/vue'
import { ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter } from 'vue-router'
import Logo from './Logo.vue'
import { navSections } from './pages'
import { client, unwrap } from '../api/client'
import { countWaitingCases } from '../cases'
import { useKeys } from '../keys'
import { useLoad } from '../load'
import { homePath } from '../router'
import { hasRight, session } from '../session'
import { unclaimedGroups } from '../polling'

/**
 * The navigation rail: the sections that the user may open, with counts of waiting items. On a phone it is a bottom bar
 * that shows the first five sections until it is expanded.
 */
const { t } = useI18n()
const route = useRoute()
const router = useRouter()
// Some actions need a second person's approval. The right "roles" allows a user to give it.
const { data: requests } = useLoad(async (o) => (hasRight('roles') ? unwrap(client.GET('/api/v1/requests', o)) : []), {
  every: 10_000,
})
/**
 * Counts the approval requests that wait for this user. `asked.number` is the requester's user number; users cannot
 * approve their own requests.
 */
const countUndecidedRequests = () =>
  requests.value?.filter((r) => r.state === 'waiting' && r.asked.number !== session.me?.number).length
/** Counts the waiting items of a section: unclaimed alert groups, approval requests, or else cases. */
function badgeCountOf(section: string) {
  const unclaimedAlertCount = section === 'alerts' && hasRight('triage') && unclaimedGroups.value?.count
  const requestCount = section === 'admin' && countUndecidedRequests()
  return unclaimedAlertCount || requestCount || countWaitingCases(section)
}
function badgeTitleKeyOf(section: string) {
  if (section === 'admin') return 'requests.awaiting_you'
  return section === 'alerts' ? 'top_bar.unassigned_count' : 'cases.pending_count'
}
const collapsedItemCount = 5
const open = ref(false)
// A section's `key` is its keyboard shortcut, if it has one.
useKeys(
  navSections.value.flatMap((section) =>
    section.key
      ? [{ keys: [section.key], labelKey: `keys.${section.name}`, handler: () => router.push(section.to) }]
      : [],
  ),
)
</script>

<template>
  <nav :class="{ open }" :aria-label="t('rail.pages')" @click="open = false">
    <RouterLink class="mark wide-only" :to="homePath()" :aria-label="t('name')" :aria-current="false">
      <Logo />
    </RouterLink>
    <template v-for="(section, i) in navSections" :key="section.name">
      <hr v-if="i && navSections[i - 1]!.group !== section.group" class="wide-only" />
      <RouterLink
        :class="{ 'wide-only': !open && i >= collapsedItemCount }"
        :to="section.to"
        :aria-current="route.meta.rail === section.name && 'page'"
      >
        <component :is="section.icon" class="icon" aria-hidden="true" />
        {{ t(`rail.${section.name}`) }}
        <b
          v-if="badgeCountOf(section.name)"
          class="badge"
          :title="t(badgeTitleKeyOf(section.name), { n: badgeCountOf(section.name) })"
        >
          {{ badgeCountOf(section.name) > 99 ? '99+' : badgeCountOf(section.name) }}
        </b>
      </RouterLink>
    </template>
    <RouterLink class="help" :class="{ 'wide-only': !open && navSections.length > collapsedItemCount }" to="/help">
      <CircleHelp class="icon" aria-hidden="true" />
      {{ t('help.title') }}
    </RouterLink>
    <button
      v-if="navSections.length > collapsedItemCount"
      class="phone-only"
      :aria-expanded="open"
      @click.stop="open = !open"
    >
      <component :is="open ? ChevronDown : Ellipsis" class="icon" aria-hidden="true" />
      {{ t(open ? 'frame.less' : 'frame.more') }}
    </button>
  </nav>
</template>

<style scoped>
nav {
  display: flex;
  flex-direction: column;
  align-items: center;
  gap: 2px;
  padding: 4px 2px 8px;
  border-right: 1px solid var(--line);
  overflow: hidden auto;
  scrollbar-width: thin;
}
a,
button {
  position: relative;
  display: grid;
  justify-items: center;
  gap: 2px;
  min-width: 54px;
  padding: 4px 1px;
  border: 1px solid transparent;
  border-radius: 8px;
  color: var(--ink2);
  font-size: 12px;
  line-height: 16px;
}
a:hover {
  background: var(--surface);
  text-decoration: none;
}
a[aria-current='page'] {
  background: var(--surface);
  border-color: var(--line);
  color: var(--accent);
  font-weight: 600;
}
.mark {
  margin: 2px 0 4px;
  color: var(--ink);
}
.help {
  margin-top: auto;
}
svg.icon {
  width: 18px;
  height: 18px;
}
.badge {
  position: absolute;
  top: -5px;
  left: calc(50% + 3px);
  min-width: 16px;
  padding: 0 2px;
  letter-spacing: -0.5px;
  border-radius: 8px;
  background: var(--critical-fill);
  color: #fff;
  text-align: center;
}
hr {
  width: 24px;
  margin: 5px 0;
  border: 0;
  border-top: 1px solid var(--line2);
}
/* In a short window the entries are closer together, so that the last ones stay visible. */
@media (max-height: 880px) and (min-width: 701px) {
  nav {
    gap: 0;
    padding-bottom: 4px;
  }
  a:not(.mark) {
    flex: 0 1 48px;
    align-content: center;
    gap: 0;
    padding-block: 0;
  }
  .badge {
    top: calc(50% - 21px);
  }
}
@media (max-width: 700px) {
  nav {
    display: grid;
    grid-auto-flow: column;
    grid-auto-columns: minmax(0, 1fr);
    gap: 4px 0;
    padding: 4px;
    border-top: 1px solid var(--line);
    border-right: 0;
    overflow: visible;
  }
  nav.open {
    grid-auto-flow: row;
    grid-template-columns: repeat(6, minmax(0, 1fr));
  }
  nav.open button {
    grid-column: 6;
  }
  a,
  button {
    align-content: center;
    min-width: 0;
    height: 48px;
  }
  .help {
    margin: 0;
  }
  .badge {
    top: 0;
  }
}
</style>
