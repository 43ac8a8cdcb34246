<script setup lang="ts">
import { ChevronRight, ChevronsUpDown, Unplug } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { isPhone } from './phone'
import { useScope } from '../url-state'
import { useKeys } from '../keys'
import DropdownMenu from '../parts/DropdownMenu.vue'
import SiteStatusBars from '../parts/SiteStatusBars.vue'
import { siteOnly } from '../scope'
import { childrenOf, disconnectedSince, nameOf, pathTo, childStatesOf, kindOfChildren, type TreeSite } from '../tree'

/**
 * Selects the scope, which is the part of the tree whose data the pages show. It shows the path from this site down to
 * the selected site, and the state of that site's children. A click on a name in the path selects that site, and the
 * menu selects a child. A site's code followed by "!" selects it `alone`, without the sites below it.
 */
const { root } = defineProps<{ root: TreeSite }>()
const { t } = useI18n()
const { scope, site, alone } = useScope()
const currentSite = computed(() => site.value ?? root)
const path = computed(() => pathTo(currentSite.value.site))
const childStates = computed(() => childStatesOf(currentSite.value))
const onlineCount = computed(() => currentSite.value.children.filter((s) => s.link === 'online').length)
const setScope = (code: string) => (scope.value = code === root.site ? '' : code)

function moveToSibling(e: KeyboardEvent) {
  const siblings = childrenOf(path.value.at(-2))
  const step = e.key === ']' ? 1 : -1
  const index = (siblings.indexOf(currentSite.value) + step) % siblings.length
  setScope(siblings.at(index)!.site)
}
useKeys([{ keys: ['[', ']'], labelKey: 'keys.sibling', handler: moveToSibling, when: () => path.value.length > 1 }])
</script>

<template>
  <div class="scope">
    <template v-for="(s, i) in path" :key="s.site">
      <ChevronRight v-if="i" class="icon second" aria-hidden="true" />
      <button class="clip" :class="{ region: s === currentSite }" @click="setScope(s.site)">
        {{ nameOf(s.site) }}
      </button>
    </template>
    <span class="second wide-only">{{ currentSite.site }}</span>
    <template v-if="childStates.length">
      <ChevronRight class="icon second wide-only" aria-hidden="true" />
      <DropdownMenu class="inline" align-left>
        <template #button>
          <span :class="{ 'visually-hidden': isPhone && !alone }">
            {{ t(alone ? 'top_bar.scope_this_site' : 'top_bar.scope_all_sites') }}
          </span>
          <ChevronsUpDown class="icon second" aria-hidden="true" />
        </template>
        <button :aria-pressed="!alone" @click="setScope(currentSite.site)">{{ t('top_bar.scope_all_sites') }}</button>
        <button :aria-pressed="alone" @click="setScope(siteOnly(currentSite.site))">
          {{ t('top_bar.scope_this_site') }}
        </button>
        <hr />
        <button v-for="s in childStates" :key="s.code" @click="setScope(s.code)">
          <SiteStatusBars :sites="[s]" aria-hidden="true" />
          {{ s.name }}
          <span class="note">{{ s.code }}</span>
        </button>
      </DropdownMenu>
      <RouterLink class="plain inline apart wide-only" :to="`/sites/${currentSite.site}`">
        <SiteStatusBars :sites="childStates" />
        <i18n-t :keypath="`tier.online.${kindOfChildren(currentSite)}`" tag="span" scope="global">
          <template #n>
            <b>{{ onlineCount }}</b>
          </template>
          <template #of>{{ childStates.length }}</template>
        </i18n-t>
      </RouterLink>
    </template>
    <RouterLink v-if="disconnectedSince" class="inline apart bad" to="/sites">
      <Unplug class="icon" aria-hidden="true" />
      <b :class="{ 'visually-hidden': isPhone }">{{ t('top_bar.parent_offline') }}</b>
    </RouterLink>
  </div>
</template>

<style scoped>
.scope {
  display: flex;
  align-items: center;
  gap: 8px;
}
.clip {
  max-width: 160px;
  min-height: 24px;
}
.apart {
  margin-left: 8px;
  padding-left: 16px;
  border-left: 1px solid var(--line2);
}
@media (max-width: 700px) {
  .scope {
    gap: 2px;
    min-width: 0;
  }
  .clip {
    min-height: 40px;
  }
  .apart {
    flex: none;
    justify-content: center;
    width: 32px;
    height: 40px;
    margin: 0;
    padding: 0;
    border: 0;
  }
}
</style>
