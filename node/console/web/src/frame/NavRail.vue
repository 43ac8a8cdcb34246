<script setup lang="ts">
import { ChevronDown, CircleHelp, Ellipsis, Grid2x2Plus } from '@lucide/vue'
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter } from 'vue-router'
import Logo from './Logo.vue'
import { findEntry, listOfferedModules, menuEntries, navSections } from './menu'
import MenuBadge from './MenuBadge.vue'
import { moduleUsage } from './modules'
import { useKeys } from '../keys'
import { homePath } from '../router'

/**
 * The navigation rail: the entries of the user's menu, with counts of waiting items. On a phone it is a bottom bar
 * that shows the first five entries until it is expanded. Each entry holds one or more sections, and `route.meta.rail`
 * names the section of the current page.
 */
const { t } = useI18n()
const route = useRoute()
const router = useRouter()
const collapsedItemCount = 5
const open = ref(false)
const isCollapsed = computed(() => !open.value && menuEntries.value.length > collapsedItemCount)
const offersModules = computed(() => !!moduleUsage.value && listOfferedModules().length > 0)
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
    <template v-for="(entry, i) in menuEntries" :key="entry.name">
      <hr v-if="i && menuEntries[i - 1]!.group !== entry.group" class="wide-only" />
      <RouterLink
        :class="{ 'wide-only': !open && i >= collapsedItemCount }"
        :to="entry.to"
        :aria-current="findEntry(route.meta.rail) === entry && 'page'"
      >
        <component :is="entry.icon" class="icon" aria-hidden="true" />
        {{ t(`rail.${entry.name}`) }}
        <MenuBadge :sections="entry.sections" />
      </RouterLink>
    </template>
    <RouterLink v-if="offersModules" class="modules" :class="{ 'wide-only': isCollapsed }" to="/modules">
      <Grid2x2Plus class="icon" aria-hidden="true" />
      {{ t('modules.title') }}
    </RouterLink>
    <RouterLink class="help" :class="{ 'wide-only': isCollapsed }" to="/help">
      <CircleHelp class="icon" aria-hidden="true" />
      {{ t('help.title') }}
    </RouterLink>
    <button
      v-if="menuEntries.length > collapsedItemCount"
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
.modules,
.help {
  margin-top: auto;
}
.modules + .help {
  margin-top: 0;
}
svg.icon {
  width: 18px;
  height: 18px;
}
.badge {
  position: absolute;
  top: -5px;
  left: calc(50% + 3px);
}
hr {
  width: 24px;
  margin: 5px 0;
  border: 0;
  border-top: 1px solid var(--line2);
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
  .modules,
  .help {
    margin: 0;
  }
  .badge {
    top: 0;
  }
}
</style>
