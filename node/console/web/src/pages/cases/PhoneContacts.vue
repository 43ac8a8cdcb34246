<script setup lang="ts">
import { Phone } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap } from '../../api/client'
import { useLoad } from '../../load'

/**
 * Shows telephone links for the first three holders of each of the given roles of the emergency response plan. The
 * numbers come from this site's contact directory.
 */
const { roles } = defineProps<{ roles: string[] }>()
const { t } = useI18n()
const { data } = useLoad((o) => unwrap(client.GET('/api/v1/directory', o)))
const persons = computed(() => {
  const ids = data.value?.roles.filter((r) => roles.includes(r.role)).flatMap((r) => r.persons.slice(0, 3))
  return data.value?.persons.filter((p) => p.phone && ids?.some((id) => id === p.id)) ?? []
})
</script>

<template>
  <p v-if="persons.length" class="phones">
    <span v-for="p in persons" :key="p.id" class="inline">
      <Phone class="icon second" aria-hidden="true" />
      {{ p.name }}
      <a :href="`tel:${p.phone}`">
        <b>{{ p.phone }}</b>
      </a>
    </span>
  </p>
  <p v-else-if="data" class="warn no-phone">
    {{ t('cases.no_phone') }}
    <RouterLink to="/assets/contacts">{{ t('cases.open_directory') }}</RouterLink>
  </p>
</template>

<style scoped>
.phones {
  display: flex;
  flex-wrap: wrap;
  gap: 4px 20px;
}
@media (max-width: 700px) {
  a {
    line-height: 40px;
  }
}
</style>
