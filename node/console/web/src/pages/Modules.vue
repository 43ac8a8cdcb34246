<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { listOfferedModules } from '../frame/menu'
import { moduleUsage } from '../frame/modules'
import ContentSection from '../parts/ContentSection.vue'
import ManualLink from '../parts/ManualLink.vue'
import PageSummary from '../parts/PageSummary.vue'

/** Offers the modules that are not in the menu because the site does not use them yet. */
const { t } = useI18n()
const modules = computed(listOfferedModules)
const entries = computed(() => [...new Set(modules.value.map((module) => module.entry))])
const summary = computed(() =>
  modules.value.length ? t('modules.summary', modules.value.length) : t('modules.all_in_use'),
)
</script>

<template>
  <header>
    <h1 class="page-title">{{ t('modules.title') }}</h1>
  </header>
  <template v-if="moduleUsage">
    <PageSummary :text="summary">{{ t('modules.help') }}</PageSummary>
    <ContentSection v-for="entry in entries" :key="entry" :title="t(`rail.${entry}`)">
      <ul>
        <li v-for="module in modules.filter((m) => m.entry === entry)" :key="module.name" :data-module="module.name">
          <b>{{ t(`modules.${module.name}.title`) }}</b>
          <div>
            <p>{{ t(`modules.${module.name}.purpose`) }}</p>
            <p class="second">{{ t(`modules.${module.name}.step`) }}</p>
          </div>
          <ManualLink :page="module.manual" />
          <RouterLink
            class="button small"
            :to="module.to"
            :aria-label="t('modules.open_named', { name: t(`modules.${module.name}.title`) })"
          >
            {{ t('modules.open') }}
          </RouterLink>
        </li>
      </ul>
    </ContentSection>
  </template>
</template>

<style scoped>
header {
  padding: 12px 20px;
  border-bottom: 1px solid var(--line);
}
li {
  display: grid;
  grid-template-columns: 11em minmax(0, 720px) auto auto;
  justify-content: start;
  align-items: baseline;
  gap: 4px 16px;
  padding: 8px 0;
}
li + li {
  border-top: 1px solid var(--line);
}
@media (max-width: 700px) {
  li {
    grid-template-columns: minmax(0, 1fr) auto auto;
  }
  li > div {
    grid-area: 2 / 1 / auto / -1;
  }
}
</style>
