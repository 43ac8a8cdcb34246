<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { Problem } from '../../api/client'
import EmptyState from '../../parts/EmptyState.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import Progress from '../../parts/Progress.vue'
import { describeError } from '../../words/format'

/** Shows that a page's data is loading or has failed to load. After a 404, it shows the text `missing`, if given. */
const { error } = defineProps<{ loaded: boolean; error: unknown; missing?: string }>()
const { t } = useI18n()
const isMissing = computed(() => error instanceof Problem && error.status === 404)
</script>

<template>
  <EmptyState v-if="missing && isMissing" :title="missing" />
  <ErrorMessage v-else-if="error" :text="describeError(error)" />
  <Progress v-else-if="!loaded" :title="t('word.loading')" />
</template>

<style scoped>
/* These classes are on the root elements of ErrorMessage and Progress. */
.trouble,
.progress {
  margin: 12px 20px;
}
</style>
