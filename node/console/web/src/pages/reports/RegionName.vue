<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute } from 'vue-router'
import { sitesInScope, type Stats } from './report'
import type { Schemas } from '../../api/client'
import OptionalLink from '../../parts/OptionalLink.vue'
import { isUnreachable } from '../../tree'

/** A region's name. It links to the same page for that region, and shows when part of the region is offline. */
const { stats, row } = defineProps<{ stats: Stats; row: Schemas['StatsRow'] }>()
const { t } = useI18n()
const route = useRoute()
const sites = computed(() => sitesInScope(row.scope))
const offline = computed(() => sites.value.filter(isUnreachable).length)
const to = computed(() =>
  sites.value.length && stats.regions.length > 1 ? { query: { ...route.query, scope: row.scope } } : undefined,
)
</script>

<template>
  <OptionalLink :to>{{ row.name || t('periodic.unlisted') }}</OptionalLink>
  <span v-if="offline" class="note bad">
    {{ offline === sites.length ? t('periodic.offline') : t('periodic.partly_offline', offline) }}
  </span>
</template>

<style scoped>
.bad {
  margin-left: 8px;
  color: var(--critical);
}
</style>
