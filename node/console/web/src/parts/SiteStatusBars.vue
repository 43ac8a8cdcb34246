<script setup lang="ts">
import { useI18n } from 'vue-i18n'

/**
 * A row of coloured bars, one for each site, in the given order. For a site's link, the states mean healthy (`well`),
 * with a backlog of records (`behind`), offline, and not known (`none`).
 */
defineProps<{
  sites: { code: string; name: string; state: 'well' | 'behind' | 'offline' | 'none' }[]
  tall?: boolean
}>()
const { t } = useI18n()
</script>

<template>
  <span
    class="roll"
    :class="{ tall }"
    role="img"
    :aria-label="
      sites
        .filter((s) => s.state !== 'well')
        .map((s) => s.name)
        .join(', ') || t('word.all_normal')
    "
  >
    <i v-for="s in sites" :key="s.code" :class="s.state" :title="s.name" />
  </span>
</template>

<style scoped>
.roll {
  display: inline-flex;
  gap: 2px;
}
i {
  width: 5px;
  height: 14px;
  border-radius: 1px;
  background: var(--low);
}
.tall i {
  width: 9px;
  height: 22px;
  border-radius: 2px;
}
.behind {
  background: var(--medium);
}
.offline {
  background: repeating-linear-gradient(135deg, var(--critical) 0 2px, var(--surface) 2px 4px);
  border: 1px solid var(--critical);
}
.none {
  background: none;
  border: 1px solid var(--edge);
}
</style>
