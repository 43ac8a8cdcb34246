<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import ContentSection from '../../parts/ContentSection.vue'
import { nameOf } from '../../tree'

/**
 * Shows whether this site's copy of a closed case matches that of the site that closed it. `seal.sm3` is the SM3 digest
 * of the case's events at that site, and `seal.here` is their digest at this site.
 */
defineProps<{ seal: Schemas['CaseSeal'] }>()
const { t } = useI18n()
</script>

<template>
  <ContentSection :title="t('cases.archive_check.title')">
    <p v-if="seal.here === seal.sm3">
      {{ t('cases.archive_check.matches', { n: seal.events, site: nameOf(seal.site) }) }}
    </p>
    <p v-else class="bad">
      {{ t('cases.archive_check.differs', { missing: seal.missing ?? 0, site: nameOf(seal.site) }) }}
    </p>
    <p class="note clip" :title="seal.sm3">SM3 {{ seal.sm3 }}</p>
  </ContentSection>
</template>
