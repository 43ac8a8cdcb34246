<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { formatMilliseconds, stateTone } from './website'
import type { Schemas } from '../../api/client'
import ContentSection from '../../parts/ContentSection.vue'
import { nameOf } from '../../tree'
import { formatTime } from '../../words/format'
import { dayOf } from '../dispatch/dispatch'
import { translateServerText } from '../../words/node'

/**
 * The last check of a monitored website from one probe site, which is a Fengsui site that runs the checks.
 *
 * `reach` indicates whether the website was reachable, and `sighting` holds the measurements. There, `names` are the
 * DNS answers of each resolver. An answer is `wrong` if its addresses do not belong to the website. `browser` is the
 * last check of the page in a browser, and `unread` are the attachments that could not be read in full.
 */
defineProps<{ site: string; reach: Schemas['WebsiteVantage']['reach']; sighting?: Schemas['WebsiteSighting'] }>()
const { t } = useI18n()
const phases = ['dns', 'connect', 'tls', 'wait', 'transfer'] as const
</script>

<template>
  <ContentSection
    :title="t('websites.from_probe_site', { site: nameOf(site) })"
    :note="sighting?.at && formatTime(sighting.at)"
  >
    <template #end>
      <span :class="stateTone[reach]">
        {{ [t(`websites.reach.${reach}`), sighting?.status].filter(Boolean).join(' · ') }}
      </span>
    </template>
    <template v-if="sighting">
      <ul class="spread">
        <li v-for="p in phases" :key="p">
          <b>{{ formatMilliseconds(sighting.phases[`${p}_ns`]) }} ms</b>
          <p class="note">{{ t(`websites.phase.${p}`) }}</p>
        </li>
      </ul>
      <dl>
        <template v-for="(r, i) in sighting.names" :key="i">
          <dt>{{ r.resolver || t('websites.resolver') }}</dt>
          <dd>
            <span :class="{ bad: r.wrong || r.error }">
              {{ translateServerText(r.error) || r.addresses?.join(', ') }}
            </span>
          </dd>
        </template>
        <template v-if="sighting.certificate">
          <dt>{{ t('websites.certificate_expiry') }}</dt>
          <dd>{{ dayOf(sighting.certificate.until) }} · {{ sighting.certificate.issuer }}</dd>
        </template>
        <dt>{{ t('websites.browser') }}</dt>
        <dd>
          <span v-if="sighting.browser?.error" class="warn">{{ translateServerText(sighting.browser.error) }}</span>
          {{ sighting.browser ? formatTime(sighting.browser.at) : '—' }}
        </dd>
        <template v-if="sighting.unread?.length">
          <dt>{{ t('websites.unread') }}</dt>
          <dd>
            <p v-for="(file, i) in sighting.unread" :key="i" class="file">
              {{ file.url }}
              <span class="warn">{{ translateServerText(file.why) }}</span>
            </p>
            <p v-if="(sighting.unread_count ?? 0) > sighting.unread.length" class="note">
              {{ t('websites.unread_more', { n: (sighting.unread_count ?? 0) - sighting.unread.length }) }}
            </p>
          </dd>
        </template>
      </dl>
    </template>
  </ContentSection>
</template>

<style scoped>
.file {
  overflow-wrap: anywhere;
}
</style>
