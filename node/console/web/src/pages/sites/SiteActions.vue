<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap, type Schemas } from '../../api/client'
import { now } from '../../clock'
import { useLoad } from '../../load'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { nameOf } from '../../tree'
import { formatAge, formatNames } from '../../words/format'
import { localizedWording } from '../../words/wording'
import type { ActionItem } from '../situation/action-items'
import ActionItemList from '../situation/ActionItemList.vue'

/** What needs action at a site and those below it: each cause once, with its sites and its remedy. */
const { code } = defineProps<{ code: string }>()
const { t } = useI18n()
const { data: actions, error } = useLoad(
  (o) => unwrap(client.GET('/api/v1/topology/actions', { ...o, params: { query: { site: code } } })),
  { every: 10_000, watch: () => code },
)

function itemOf({ id, level, title, remedy, since, sites }: Schemas['SiteAction']): ActionItem {
  return {
    key: id,
    urgent: level === 'stuck' || level === 'blind',
    amount: t('site_health.actions.sites', sites.length),
    state: since ? t('site_health.actions.age', { age: formatAge(since, now.value) }) : t(`site_health.state.${level}`),
    title: t('site_health.actions.cause_at', {
      cause: localizedWording(title),
      sites: formatNames(sites.map((s) => nameOf(s.site))),
    }),
    help: localizedWording(remedy),
    to: { path: '/sites/health', query: { scope: sites.length === 1 ? sites[0]!.site : code } },
  }
}
const items = computed(() => (actions.value ?? []).map(itemOf))
</script>

<template>
  <section class="site-actions">
    <h2 class="region">{{ t('site_health.actions.title') }}</h2>
    <ErrorMessage v-if="error" :text="error" />
    <ActionItemList v-else :items :is-loaded="!!actions" />
  </section>
</template>

<style scoped>
.site-actions {
  margin: 0 4px 12px;
}
h2 {
  padding: 0 16px;
}
</style>
