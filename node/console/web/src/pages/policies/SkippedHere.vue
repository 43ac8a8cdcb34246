<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Policy } from './policy'
import SkippedBlocks from './SkippedBlocks.vue'
import { client, unwrap } from '../../api/client'
import { useLoad } from '../../load'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { tree } from '../../tree'

/** The entries of an issued block list that this site does not block. */
const { policy } = defineProps<{ policy: Policy }>()
const { t } = useI18n()
const { data, error } = useLoad((o) => unwrap(client.GET('/api/v1/enforcement', o)), {
  every: 15_000,
  watch: () => policy.version,
})
const skipped = computed(() => data.value?.skipped?.find(({ list }) => list === `${policy.issuer}/${policy.name}`))
</script>

<template>
  <ContentSection v-if="skipped || error" :title="t('block_impact.skipped.title')">
    <ErrorMessage :text="error" />
    <SkippedBlocks v-if="skipped" :site="tree.root?.site ?? ''" :skipped open />
  </ContentSection>
</template>
