<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { countSitesWith, listChildBoxes } from './monitored'
import type { Place } from '../../alert-stats'
import { nameOf, type TreeSite } from '../../tree'

/** Draws a site above its children, where no map shows them. A child without a link is dashed. */
const { site, places } = defineProps<{ site: TreeSite; places: Place[] }>()
const { t } = useI18n()
const maxBoxes = 12
const boxes = computed(() => listChildBoxes(site, maxBoxes, places))
const sourceKinds = ['captures', 'inputs'] as const
</script>

<template>
  <div class="sites-below">
    <p class="site-box clip">{{ nameOf(site.site) }}</p>
    <div class="stem" />
    <div class="children">
      <p v-for="(box, i) in boxes" :key="i" class="site-box clip" :class="{ down: !box.isUp, hit: box.hosts }">
        {{ box.label }}
        <b v-if="box.hosts" class="bad">{{ box.hosts }}</b>
      </p>
    </div>
    <p>{{ sourceKinds.map((kind) => t(`wall.sites_with.${kind}`, countSitesWith(site, kind))).join(' · ') }}</p>
  </div>
</template>

<style scoped>
.sites-below {
  display: grid;
  align-content: center;
  justify-items: center;
  color: var(--ink2);
  font-size: 12px;
  line-height: 22px;
  text-align: center;
}
.site-box {
  width: 88px;
  padding: 0 4px;
  border: 1px solid var(--accent);
  border-radius: 6px;
}
.down {
  border: 1px dashed var(--edge);
}
.hit {
  border-color: var(--critical);
}
.stem {
  height: 14px;
  border-left: 1px solid var(--accent);
}
.children {
  display: flex;
  flex-wrap: wrap;
  justify-content: center;
  gap: 4px;
  padding: 6px 0;
  border-top: 1px solid var(--accent);
}
</style>
