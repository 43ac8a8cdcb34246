<script setup lang="ts">
import { computed, defineAsyncComponent } from 'vue'
import { useRoute } from 'vue-router'
import Frame from './frame/Frame.vue'
import Locked from './frame/Locked.vue'
import { hasRight, session } from './session'

const Nowhere = defineAsyncComponent(() => import('./pages/NotFound.vue'))
const route = useRoute()
const bare = computed(() => route.meta.open || !session.me)
const lacking = computed(() => (route.meta.right && !hasRight(route.meta.right) ? route.meta.right : undefined))
</script>

<template>
  <RouterView v-if="bare" />
  <template v-else>
    <RouterView v-if="route.meta.fullScreen && !lacking" :inert="session.locked" />
    <Frame v-else :inert="session.locked">
      <Nowhere v-if="lacking" :right="lacking" />
      <RouterView v-else />
    </Frame>
    <Locked v-if="session.locked" />
  </template>
</template>
