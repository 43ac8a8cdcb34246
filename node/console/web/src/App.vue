<script setup lang="ts">
import { computed, defineAsyncComponent } from 'vue'
import { useRoute } from 'vue-router'
import { wallToken } from './api/client'
import AppLayout from './frame/AppLayout.vue'
import LockScreen from './frame/LockScreen.vue'
import { hasRight, session } from './session'

const NotFound = defineAsyncComponent(() => import('./pages/NotFound.vue'))
const route = useRoute()
/**
 * The frame is the navigation around a page. It is left out before login, on pages that need no login
 * (`meta.open`), and on a wall display.
 */
const withoutFrame = computed(() => route.meta.open || !session.me || wallToken !== '')
const missingRight = computed(() => (route.meta.right && !hasRight(route.meta.right) ? route.meta.right : undefined))
</script>

<template>
  <RouterView v-if="withoutFrame" />
  <template v-else>
    <RouterView v-if="route.meta.fullScreen && !missingRight" :inert="session.locked" />
    <AppLayout v-else :inert="session.locked">
      <NotFound v-if="missingRight" :right="missingRight" />
      <RouterView v-else />
    </AppLayout>
    <LockScreen v-if="session.locked" />
  </template>
</template>
