<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useScope } from '../url-state'
import { nameOf, offlineSitesBelow, isUnreachable } from '../tree'
import { formatNames } from '../words/format'

/** Names the sites in scope whose numbers are stale. It renders nothing while all are reachable. */
const { t } = useI18n()
const { site, alone } = useScope() // `alone` means that the scope excludes the sites below `site`
const offlineSites = computed(() => {
  if (site.value && isUnreachable(site.value)) return [site.value]
  return alone.value ? [] : offlineSitesBelow(site.value)
})
</script>

<template>
  <span v-if="offlineSites.length" class="bad">
    {{ t('word.offline_sites', { sites: formatNames(offlineSites.map((s) => nameOf(s.site))) }) }}
  </span>
</template>
