<script setup lang="ts">
import type { RouteLocationRaw } from 'vue-router'

/** A link for who may follow it, and plain text for the others. */
defineProps<{ to?: RouteLocationRaw }>()
</script>

<template>
  <RouterLink v-if="to" :to="to" :aria-current="false"><slot /></RouterLink>
  <span v-else><slot /></span>
</template>
