<script setup lang="ts">
import { computed, ref, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import LandMap from '../situation/LandMap.vue'
import type { Place } from '../../alert-stats'
import { client, unwrap } from '../../api/client'
import { readAsBase64, useAction, useLoad } from '../../load'
import { findArea } from '../../map-sites'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import FilePicker from '../../parts/FilePicker.vue'
import SideSection from '../../parts/SideSection.vue'
import { hasRight } from '../../session'
import { drawLoadedMap } from '../../site-map'
import { toast } from '../../toast'
import type { TreeSite } from '../../tree'
import { formatNames } from '../../words/format'

/**
 * Shows, uploads and removes the geographic map of this site's region. `places` are the sites below it. A site appears
 * on the map if its code (`key`) belongs to one of the map's areas. The preview has no flashing markers (`pulses`).
 */
const { places } = defineProps<{ site: TreeSite; places: Place[] }>()
const { t } = useI18n()
const maxFileMiB = 4
const { data: stored, error: loadError, reload } = useLoad((o) => unwrap(client.GET('/api/v1/map', o)))
/** The map in a form that is ready to be drawn. `land.places` are its areas. */
const land = computed(() => stored.value && drawLoadedMap(stored.value))
const unmappedNames = computed(() =>
  places.filter((p) => !findArea(stored.value?.areas ?? [], p.key)).map((p) => p.name),
)

const file = shallowRef<File>()
/** The map's official review number (审图号), which is shown with the map. */
const review = ref('')
const removing = ref(false)
const { run, busy, error } = useAction()
const isTooLarge = computed(() => !!file.value && file.value.size > maxFileMiB * 2 ** 20)

function closeDialog() {
  file.value = undefined
  removing.value = false
  error.value = ''
}
async function upload() {
  const body = { content: await readAsBase64(file.value!), review: review.value }
  await unwrap(client.PUT('/api/v1/map', { body }))
  closeDialog()
  toast(t('site_map.loaded'))
  await reload()
}
async function remove() {
  await unwrap(client.DELETE('/api/v1/map'))
  closeDialog()
  toast(t('site_map.removed'))
  await reload()
}
</script>

<template>
  <SideSection
    class="site-map"
    :title="t('site_map.title')"
    :note="land ? t('site_map.areas', land.places.length) : ''"
  >
    <ErrorMessage :text="loadError" />
    <template v-if="land">
      <LandMap v-if="!places.some((p) => p.loading)" class="preview" :land :site :places :pulses="[]" />
      <p v-if="unmappedNames.length" class="warn">
        {{ t('site_map.unmapped', { names: formatNames(unmappedNames) }) }}
      </p>
    </template>
    <p v-else-if="stored" class="second">{{ t('site_map.none') }}</p>
    <p v-if="hasRight('system')" class="inline buttons">
      <FilePicker @picked="file = $event">{{ t(land ? 'site_map.replace' : 'site_map.load') }}…</FilePicker>
      <button v-if="land" class="button small" @click="removing = true">{{ t('site_map.remove') }}…</button>
    </p>
    <ConfirmDialog
      v-if="file"
      :title="t('site_map.load')"
      :confirm-label="t('site_map.load')"
      :ready="!busy && !isTooLarge"
      :error="isTooLarge ? t('site_map.too_large', { n: maxFileMiB }) : error"
      @confirmed="run(upload)"
      @cancel="closeDialog"
    >
      <p class="mono clip">{{ file.name }}</p>
      <p class="second">{{ t('site_map.format', { n: maxFileMiB }) }}</p>
      <label class="labelled">
        {{ t('site_map.review') }}
        <input v-model.trim="review" maxlength="40" autocomplete="off" />
      </label>
    </ConfirmDialog>
    <ConfirmDialog
      v-if="removing"
      danger
      :title="t('site_map.remove')"
      :consequences="[t('site_map.remove_effect')]"
      :confirm-label="t('site_map.remove')"
      :ready="!busy"
      :error
      @confirmed="run(remove)"
      @cancel="closeDialog"
    />
  </SideSection>
</template>

<style scoped>
.preview {
  height: 300px;
}
.buttons {
  margin-top: 8px;
}
</style>
