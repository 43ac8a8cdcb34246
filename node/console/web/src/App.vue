<script setup lang="ts">
import { computed, defineAsyncComponent } from 'vue'
import { useRoute } from 'vue-router'
import Frame from './frame/Frame.vue'
import Locked from './frame/Locked.vue'
import { hasRight, session } from './session'

const NotFound = defineAsyncComponent(() => import('./pages/NotFound.vue'))
const route = useRoute()
const withoutFrame = computed(() => route.meta.open || !session.me)
const missingRight = computed(() => (route.meta.right && !hasRight(route.meta.right) ? route.meta.right : undefined))
</script>

<template>
  <RouterView v-if="withoutFrame" />
  <template v-else>
    <RouterView v-if="route.meta.fullScreen && !missingRight" :inert="session.locked" />
    <Frame v-else :inert="session.locked">
      <NotFound v-if="missingRight" :right="missingRight" />
      <RouterView v-else />
    </Frame>
    <Locked v-if="session.locked" />
  </template>
</template>
