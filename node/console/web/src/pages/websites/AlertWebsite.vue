<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { Alert } from '../../api/client'

/** The website that an alert is about, with a link to its evidence. */
const { alert } = defineProps<{ alert: Alert }>()
const { t } = useI18n()
/** Returns a property of the website, which the alert carries in its metadata under the key `website_NAME`. */
const label = (name: string) => alert.metadata?.[`website_${name}`]?.[0]
/**
 * Returns the URL parameters that open the website and the evidence. `owner` is the site (an installation of this
 * platform) that registered the website, and `alert.origin` is the site that checked it and raised the alert.
 */
const query = () => ({
  website: `${label('owner')}/${label('id')}`,
  evidence: label('evidence') && `${label('id')}/${alert.origin}/${label('evidence')}`,
})
</script>

<template>
  <p class="of-website spread">
    <span>{{ t('websites.entry.id') }} {{ label('id') }} · {{ label('url') }}</span>
    <RouterLink class="button small" :to="{ path: '/watch/websites', query: query() }">
      {{ t('websites.open') }}
    </RouterLink>
  </p>
</template>
