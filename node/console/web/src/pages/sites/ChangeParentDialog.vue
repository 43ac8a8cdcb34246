<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap } from '../../api/client'
import { useAction } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import { toast } from '../../toast'
import { allSites, nameOf, tierOf, tree, isUnreachable, type TreeSite } from '../../tree'

/** Gives a site another parent or a backup parent. */
const { site, verb } = defineProps<{ site: TreeSite; verb: 'move' | 'backup' }>()
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const { run, error } = useAction()
const parent = site.place?.parent ?? site.parent
const newParent = ref((verb === 'backup' && site.place?.backup) || '')
const direct = ref(verb === 'backup' && !!site.place?.direct)
const textOf = (what: string) => t(`sites.${verb}.${what}`, { name: nameOf(site.site), parent: nameOf(parent ?? '') })

const canBeParent = (s: TreeSite) =>
  tierOf(s.site) < tierOf(site.site) && !isUnreachable(s) && !s.probe && !s.foreign && !s.place?.drained
// The current parent is offered during a move; choosing it cancels the move.
const parents = computed(() =>
  allSites().filter((s) => canBeParent(s) && (s.site !== parent || (verb === 'move' && site.place?.next))),
)

async function sendOrder() {
  await unwrap(
    client.POST('/api/v1/topology/orders', {
      body: { verb, site: site.site, to: newParent.value || undefined, direct: direct.value },
    }),
  )
  toast(textOf('done'))
  emit('close')
}
</script>

<template>
  <ConfirmDialog
    :title="textOf('title')"
    :consequences="[textOf('first'), textOf('then')]"
    :confirm-label="textOf('verb')"
    :error="error"
    @confirmed="run(sendOrder)"
    @cancel="emit('close')"
  >
    <label class="labelled">
      {{ textOf('to') }}
      <select v-model="newParent" :required="verb === 'move'">
        <option v-if="verb === 'backup'" value="">{{ textOf('none') }}</option>
        <option v-for="s in parents" :key="s.site" :value="s.site">{{ nameOf(s.site) }} {{ s.site }}</option>
      </select>
    </label>
    <label v-if="verb === 'backup' && parent !== tree.root?.site" class="inline">
      <input v-model="direct" type="checkbox" />
      {{ t('sites.direct') }}
    </label>
  </ConfirmDialog>
</template>
