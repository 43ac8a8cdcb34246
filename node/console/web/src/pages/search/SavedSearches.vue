<script setup lang="ts">
import { Bookmark, Plus, Trash2 } from '@lucide/vue'
import { ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { parseSpanMs, timeRanges, type SearchState } from './search'
import { client, unwrap, type Schemas } from '../../api/client'
import { useAction, useLoad } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import DropdownMenu from '../../parts/DropdownMenu.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { siteOnly } from '../../scope'
import { toast } from '../../toast'
import { tree } from '../../tree'

type Saved = Schemas['SavedSearch']

/** The user's saved searches and those shared by others, as in `fengsui search list`. */
const { search } = defineProps<{ search: SearchState }>()
const { t } = useI18n()
const { data: list, error: loadError, reload } = useLoad((o) => unwrap(client.GET('/api/v1/searches', o)))
const { run, error } = useAction()
const draft = ref<{ name: string; shared: boolean }>()

/** Converts a saved time span to the `span` parameter. A span of 0 means all stored data, and becomes 366 days. */
function spanParamOf(saved: Saved) {
  const spanMs = (saved.span_ns ?? 0) / 1e6
  const preset = timeRanges.find((range) => parseSpanMs(range) === spanMs)
  if (preset) return preset
  return spanMs ? `${Math.ceil(spanMs / 60_000)}m` : '366d'
}
/** Converts a saved scope (`site`, `subtree` or a site's code) to the `scope` parameter. */
function scopeParamOf({ scope }: Saved) {
  if (!scope || scope === 'site') return siteOnly(tree.root?.site)
  return scope === 'subtree' ? undefined : scope
}
const linkTo = (saved: Saved) => ({
  path: '/search',
  query: {
    q: saved.expr,
    in: saved.store || 'alerts',
    scope: scopeParamOf(saved),
    ...(saved.since ? { from: saved.since, to: saved.until } : { span: spanParamOf(saved) }),
  },
})
const storeSearch = (body: Saved) => unwrap(client.POST('/api/v1/searches', { body })).then(reload)

async function save() {
  const { name, shared } = draft.value!
  await storeSearch({
    name,
    shared,
    expr: search.expr,
    store: search.store,
    scope: search.lastRequest?.scope,
    ...(search.from || search.to
      ? { since: search.lastRequest?.since, until: search.to ? search.lastRequest?.until : undefined }
      : { span_ns: parseSpanMs(search.span) * 1e6 }),
  })
  draft.value = undefined
  toast(t('search.saved.done', { name }))
}
async function deleteSearch(s: Saved) {
  await unwrap(client.DELETE('/api/v1/searches/{id}', { params: { path: { id: s.id! } } }))
  await reload()
  const undo = () => storeSearch({ ...s, id: undefined })
  toast(t('search.saved.deleted', { name: s.name }), undo)
}
</script>

<template>
  <DropdownMenu class="tool second" :label="t('search.saved.title')">
    <template #button><Bookmark class="icon" /></template>
    <button class="link" @click="draft = { name: '', shared: false }">
      <Plus class="icon" />
      {{ t('search.saved.save') }}…
    </button>
    <hr v-if="list?.length" />
    <p v-for="s in list" :key="s.id">
      <RouterLink class="plain clip name" :to="linkTo(s)" :title="s.expr">{{ s.name }}</RouterLink>
      <span v-if="s.shared" class="tag">{{ t('search.saved.shared') }}</span>
      <button
        v-if="s.mine"
        class="tool second"
        :aria-label="t('search.saved.delete', { name: s.name })"
        @click.stop="run(() => deleteSearch(s))"
      >
        <Trash2 class="icon" />
      </button>
    </p>
    <ErrorMessage :text="loadError || error" />
  </DropdownMenu>
  <ConfirmDialog
    v-if="draft"
    :title="t('search.saved.save')"
    :confirm-label="t('search.saved.confirm')"
    :error="error"
    @confirmed="run(save)"
    @cancel="draft = undefined"
  >
    <code class="second clip">{{ search.expr }}</code>
    <label class="labelled">
      {{ t('search.saved.name') }}
      <input v-model.trim="draft.name" required maxlength="100" />
    </label>
    <label class="inline">
      <input v-model="draft.shared" type="checkbox" />
      {{ t('search.saved.share') }}
    </label>
  </ConfirmDialog>
</template>

<style scoped>
.name {
  flex: 1;
  line-height: 30px;
}
</style>
