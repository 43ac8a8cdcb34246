<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { client, unwrap } from '../../api/client'
import { useAction } from '../../load'
import ConfirmDialog from '../../parts/ConfirmDialog.vue'
import { toast } from '../../toast'
import { allSites, nameOf, tierOf, tree, isUnreachable, type TreeSite } from '../../tree'

/**
 * The dialog that moves a site to another parent, or sets the backup parent that substitutes for an unreachable parent.
 * `site.place` is the position that the site was ordered to take; `place.next` is the destination of a move in
 * progress.
 */
const { site, verb } = defineProps<{ site: TreeSite; verb: 'move' | 'backup' }>()
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const { run, error } = useAction()
const currentParent = site.place?.parent ?? site.parent
const newParent = ref((verb === 'backup' && site.place?.backup) || '')
/** Whether the site sends urgent data directly to the top site when no parent responds. */
const direct = ref(verb === 'backup' && !!site.place?.direct)
const textOf = (key: string) =>
  t(`sites.${verb}.${key}`, { name: nameOf(site.site), parent: nameOf(currentParent ?? '') })

/**
 * A parent must be reachable and of a higher tier, which has a smaller number. It cannot be a site that only monitors
 * (`probe`), a third-party platform (`foreign`), or a site that accepts no children (`drained`).
 */
const canBeParent = (s: TreeSite) =>
  tierOf(s.site) < tierOf(site.site) && !isUnreachable(s) && !s.probe && !s.foreign && !s.place?.drained
// The current parent is offered during a move; choosing it cancels the move.
const parents = computed(() =>
  allSites().filter((s) => canBeParent(s) && (s.site !== currentParent || (verb === 'move' && site.place?.next))),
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
    <label v-if="verb === 'backup' && currentParent !== tree.root?.site" class="inline">
      <input v-model="direct" type="checkbox" />
      {{ t('sites.direct') }}
    </label>
  </ConfirmDialog>
</template>
