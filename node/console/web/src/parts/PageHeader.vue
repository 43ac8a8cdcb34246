<script setup lang="ts">
import { ChevronRight } from '@lucide/vue'
import { useI18n } from 'vue-i18n'
import OptionalLink from './OptionalLink.vue'

/**
 * The header of an object's page: breadcrumbs, the title between the slots `sign` and `tags`, a summary, buttons in
 * `end`, and further content in `below`.
 */
defineProps<{
  title: string
  crumbs: { text: string; to?: string }[]
  /** The title is a name from a log or from traffic, so the browser must not translate it. */
  verbatim?: boolean
}>()
const { t } = useI18n()
</script>

<template>
  <header class="object-head">
    <div class="spread">
      <div class="words">
        <nav class="note line" :aria-label="t('step.breadcrumb')">
          <template v-for="(c, i) in crumbs" :key="i">
            <ChevronRight v-if="i" :size="12" aria-hidden="true" />
            <OptionalLink class="plain" :to="c.to">{{ c.text }}</OptionalLink>
          </template>
        </nav>
        <div class="line">
          <slot name="sign" />
          <h1 class="title" :translate="verbatim ? 'no' : undefined">{{ title }}</h1>
          <slot name="tags" />
        </div>
        <p v-if="$slots.default" class="second"><slot /></p>
      </div>
      <div class="line end"><slot name="end" /></div>
    </div>
    <slot name="below" />
  </header>
</template>

<style scoped>
.object-head {
  display: grid;
  gap: 12px;
  padding: 12px 20px 16px;
  border-bottom: 1px solid var(--line);
}
.words {
  display: grid;
  gap: 3px;
  overflow-wrap: anywhere;
}
.line {
  display: flex;
  align-items: center;
  gap: 10px;
}
.end {
  flex: none;
}
@media (max-width: 700px) {
  .object-head {
    grid-template-columns: minmax(0, 1fr);
    padding-inline: 16px;
  }
  .spread {
    flex-direction: column;
    align-items: stretch;
  }
  .line {
    flex-wrap: wrap;
    gap: 4px 8px;
  }
  .line > .title {
    flex: 100%;
    order: 1;
  }
  .end {
    gap: 8px;
  }
  .end:empty {
    display: none;
  }
  .end > :deep(.main) {
    flex: auto;
  }
}
</style>
