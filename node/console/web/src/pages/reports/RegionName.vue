<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute } from 'vue-router'
import { sitesIn, type Figures } from './report'
import type { Schemas } from '../../api/client'
import Lead from '../../parts/Lead.vue'
import { unheard } from '../../tree'

/** A region's name, which leads to the same page for that region, and says when some of it is offline. */
const { figures, row } = defineProps<{ figures: Figures; row: Schemas['StatsRow'] }>()
const { t } = useI18n()
const route = useRoute()
const sites = computed(() => sitesIn(row.scope))
const offline = computed(() => sites.value.filter(unheard).length)
const to = computed(() => (sites.value.length && figures.regions.length > 1 ? { query: { ...route.query, scope: row.scope } } : undefined))
</script>

<template>
  <Lead :to>{{ row.name || t('periodic.unlisted') }}</Lead>
  <span v-if="offline" class="note bad">{{ offline === sites.length ? t('periodic.offline') : t('periodic.partly_offline', offline) }}</span>
</template>

<style scoped>
.bad {
  margin-left: 8px;
  color: var(--critical);
}
</style>
