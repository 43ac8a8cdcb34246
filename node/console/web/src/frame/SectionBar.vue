<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute } from 'vue-router'
import { findEntry } from './menu'
import MenuBadge from './MenuBadge.vue'

/**
 * The sections of the current entry of the menu. The bar is hidden if the user may open only one. `route.meta.rail` is
 * the name of the section that the current page belongs to.
 */
const { t } = useI18n()
const route = useRoute()
const entry = computed(() => findEntry(route.meta.rail))
</script>

<template>
  <nav v-if="entry && entry.sections.length > 1" :aria-label="t('frame.sections', { entry: t(`rail.${entry.name}`) })">
    <RouterLink
      v-for="section in entry.sections"
      :key="section.name"
      :to="section.to"
      :aria-current="route.meta.rail === section.name && 'page'"
    >
      {{ t(`rail.${section.name}`) }}
      <MenuBadge :sections="[section]" />
    </RouterLink>
  </nav>
</template>

<style scoped>
nav {
  display: flex;
  flex-wrap: wrap;
  padding: 0 8px;
  border-bottom: 1px solid var(--line);
  background: var(--surface);
  white-space: nowrap;
}
a {
  display: flex;
  align-items: center;
  gap: 4px;
  height: 36px;
  padding: 2px 12px 0;
  border-bottom: 2px solid transparent;
  color: var(--ink2);
  outline-offset: -2px;
}
a:hover {
  background: var(--hover);
  text-decoration: none;
}
a[aria-current='page'] {
  border-color: var(--accent);
  color: var(--accent);
  font-weight: 600;
}
@media (max-width: 700px) {
  nav {
    padding: 0 8px;
  }
  a {
    height: 40px;
    padding-inline: 8px;
  }
}
</style>
