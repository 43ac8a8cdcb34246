<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute } from 'vue-router'
import rights from '../frame/rights.json' // not every role may fetch this from the node; a browser test compares the two
import { homePath } from '../router'
import { session } from '../session'
import { translateValue } from '../words/node'

/** Shown for a URL that has no page, or whose page needs a `right` that the user lacks. */
const { right } = defineProps<{ right?: string }>()
const { t } = useI18n()
const route = useRoute()
const formatRoles = (roles: string[] = []) =>
  roles.map((role) => translateValue('users.role', role)).join(t('word.comma')) || t('users.role.none')
const rolesWithRight = computed(() =>
  Object.entries(rights).flatMap(([role, held]) => (held.includes(right ?? '') ? role : [])),
)
</script>

<template>
  <div class="nowhere">
    <h1 class="title">{{ t(right ? 'frame.access_denied' : 'frame.not_found') }}</h1>
    <p v-if="right">
      {{ t('frame.roles_required', { roles: formatRoles(rolesWithRight), own: formatRoles(session.me?.roles) }) }}
    </p>
    <p v-else>{{ t('frame.not_found_help', { path: route.path }) }}</p>
    <RouterLink class="button" :to="homePath()">{{ t('frame.home') }}</RouterLink>
  </div>
</template>

<style scoped>
.nowhere {
  display: grid;
  justify-items: start;
  gap: 12px;
  max-width: 640px;
  padding: 32px 20px;
  overflow-wrap: anywhere;
}
</style>
