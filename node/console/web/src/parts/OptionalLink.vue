<script setup lang="ts">
import type { RouteLocationRaw } from 'vue-router'

/** A link if `to` is given, and plain text for users who may not follow it. */
defineProps<{ to?: RouteLocationRaw }>()
</script>

<template>
  <RouterLink v-if="to" :to="to" :aria-current="false"><slot /></RouterLink>
  <span v-else><slot /></span>
</template>
