<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import VerdictReason from './VerdictReason.vue'
import { jpeg } from './website'
import { client, unwrap } from '../../api/client'
import { download, useLoad } from '../../load'
import ContentSection from '../../parts/ContentSection.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { nameOf } from '../../tree'
import { formatTime } from '../../words/format'

/**
 * The evidence of a change to a monitored web page: screenshots from before and after, and the changed lines.
 *
 * `site` is the site that made the check. `visited` is when its browser last loaded the page; the evidence is reloaded
 * when that changes, because the second screenshot arrives later than the rest. `past` means that the problem has
 * ended. The reasons for the verdict (`signs`) are shown only then, because the website's panel lists ongoing ones.
 *
 * In the loaded data, `change` gives the percentages by which the page's structure, text and appearance have changed.
 * `source` is the start of the page's source text, and `sm3` is the digest of the whole source.
 */
const { site, id, visited } = defineProps<{ site: string; id: string; visited?: string; past: boolean }>()
const { t } = useI18n()
const { data, error } = useLoad(
  (o) => unwrap(client.GET('/api/v1/website-evidence/{site}/{id}', { ...o, params: { path: { site, id } } })),
  {
    watch: () => visited,
  },
)
const save = (name: string, content: BlobPart) => download(`${site}-${id}-${name}`, new Blob([content]))
const bytesOf = (base64: string) => Uint8Array.from(atob(base64), (c) => c.charCodeAt(0))
</script>

<template>
  <ContentSection
    class="evidence"
    :title="t('websites.evidence')"
    :note="data && `${nameOf(site)} ${formatTime(data.at)}`"
  >
    <template #end>
      <button v-if="data?.source" class="link" @click="save('source.txt', data.source)">
        {{ t('websites.source') }}
      </button>
    </template>
    <ErrorMessage :text="error" />
    <template v-if="data">
      <VerdictReason v-for="(s, i) in past ? data.signs : []" :key="i" :sign="s" />
      <div v-if="data.before || data.after" class="pictures">
        <figure v-for="when in ['before', 'after'] as const" :key="when">
          <button v-if="data[when]" class="picture" @click="save(`${when}.jpg`, bytesOf(data[when]))">
            <img :src="jpeg(data[when])" :alt="`${when}.jpg`" />
          </button>
          <p v-else class="picture second">{{ t('websites.no_screenshot') }}</p>
          <figcaption class="note">{{ t(`websites.${when}`) }}</figcaption>
        </figure>
      </div>
      <p v-if="Object.values(data.change).some(Boolean)" class="second">{{ t('websites.change', data.change) }}</p>
      <div
        v-if="data.added || data.removed"
        class="lines"
        role="group"
        tabindex="0"
        :aria-label="t('websites.evidence')"
      >
        <p v-for="(line, i) in data.added" :key="`+${i}`" class="added">+ {{ line }}</p>
        <p v-for="(line, i) in data.removed" :key="i" class="second">− {{ line }}</p>
      </div>
      <p v-if="data.sm3" class="note">SM3 {{ data.sm3 }}</p>
    </template>
  </ContentSection>
</template>

<style scoped>
.pictures {
  display: grid;
  grid-template-columns: 1fr 1fr;
  gap: 12px;
}
.picture {
  display: grid;
  place-items: center;
  width: 100%;
  aspect-ratio: 8 / 5;
  border: 1px solid var(--line2);
  background: var(--sunken);
}
img {
  width: 100%;
}
.lines {
  max-height: 112px;
  overflow: auto;
  border-radius: 6px;
  background: var(--sunken);
}
.lines p {
  padding: 1px 8px;
}
.added {
  background: var(--critical-soft);
}
</style>
