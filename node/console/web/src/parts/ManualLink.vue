<script setup lang="ts">
import { useI18n } from 'vue-i18n'

/** A link to a page of the manual, such as "files", in the console's language. `anchor` names a heading on it. */
defineProps<{ page: string; anchor?: string }>()
const { t, locale } = useI18n()
</script>

<template>
  <RouterLink
    class="manual-link"
    :to="{ path: '/help', query: { topic: 'manual', page: `docs/${locale}/${page}.md` }, hash: anchor && `#${anchor}` }"
  >
    <slot>{{ t('frame.read_manual') }}</slot>
  </RouterLink>
</template>

<style scoped>
.manual-link {
  text-decoration: underline;
  text-underline-offset: 3px;
  white-space: nowrap;
}
</style>
