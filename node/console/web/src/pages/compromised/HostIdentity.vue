<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { HostStory } from './story'
import { client, unwrap, type Schemas } from '../../api/client'
import { useAction, useLoad } from '../../load'
import ContentSection from '../../parts/ContentSection.vue'
import DataTable from '../../parts/DataTable.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { hasRight } from '../../session'
import { toast } from '../../toast'
import { nameOf, tree } from '../../tree'
import { formatMinute } from '../../words/time'

/** A user's statement that a host name or a MAC address does not belong to the machine with an IP address. */
type Separation = Pick<Schemas['HostLink'], 'address' | 'name' | 'mac'>

/**
 * Shows why several addresses and names are treated as one host. Each of the host's `links` is a record, such as a
 * DHCP lease, that ties an IP address to a name or a MAC address. A user can separate the two, and undo the separation.
 */
const { story } = defineProps<{ story: HostStory }>()
const emit = defineEmits<{ changed: [] }>()
const { t } = useI18n()
const { run, error } = useAction()
/** Only the host's own site knows its links. */
const isAtSiteBelow = computed(() => !!tree.root && story.host.site !== tree.root.site)
const canEdit = computed(() => hasRight('triage') && !isAtSiteBelow.value)

const {
  data: allSeparations,
  error: loadError,
  reload,
} = useLoad(async (o) => (canEdit.value ? unwrap(client.GET('/api/v1/separations', o)) : []), {
  watch: () => canEdit.value,
})
const separations = computed(() =>
  allSeparations.value?.filter(
    (s) => story.addresses.includes(s.address) || (s.name && s.name === story.host.host_name),
  ),
)
const columns = computed(() => ['address', 'name', 'mac', 'source', 'seen'].map((c) => t(`compromised.identity.${c}`)))

function reloadAll() {
  void reload()
  emit('changed')
}
const save = ({ address, name, mac }: Separation) =>
  unwrap(client.POST('/api/v1/separations', { body: { address, name, mac } })).finally(reloadAll)
const remove = (id: string) =>
  unwrap(client.DELETE('/api/v1/separations/{id}', { params: { path: { id } } })).finally(reloadAll)
const describe = (s: Separation) => ({ address: s.address, other: s.name ?? s.mac })

const separate = (separation: Separation) =>
  run(async () => {
    const { id } = await save(separation)
    // The second argument of `toast` is its undo action.
    toast(t('compromised.identity.separated', describe(separation)), () => remove(id!))
  })
const takeBack = (separation: Separation & { id?: string }) =>
  run(async () => {
    await remove(separation.id!)
    toast(t('compromised.identity.taken_back'), () => save(separation))
  })
</script>

<template>
  <ContentSection>
    <p v-if="isAtSiteBelow" class="second">{{ t('compromised.identity.below', { site: nameOf(story.host.site) }) }}</p>
    <p v-else class="second">{{ t(story.links ? 'compromised.identity.help' : 'compromised.identity.none') }}</p>
    <p v-if="story.host.former_names">
      {{ t('compromised.identity.former_names', { names: story.host.former_names.join(', ') }) }}
    </p>
    <ErrorMessage :text="error || loadError" />
    <DataTable v-if="story.links" v-slot="{ row: link }" class="links" :columns :rows="story.links">
      <td class="mono">{{ link.address }}</td>
      <td v-for="field in ['name', 'mac'] as const" :key="field">
        <span v-if="link[field]" class="inline">
          <span class="mono">{{ link[field] }}</span>
          <button v-if="canEdit" class="link" @click="separate({ address: link.address, [field]: link[field] })">
            {{ t('compromised.identity.separate') }}
          </button>
        </span>
      </td>
      <td>
        {{ t(`compromised.identity.sources.${link.source}`) }}
        <span v-if="link.vlan" class="tag">VLAN {{ link.vlan }}</span>
        <span v-if="link.user" class="mono">{{ link.user }}</span>
      </td>
      <td class="second">{{ formatMinute(link.first) }} – {{ formatMinute(link.last) }}</td>
    </DataTable>
  </ContentSection>
  <ContentSection v-if="separations?.length" class="separations" :title="t('compromised.identity.separations')">
    <p v-for="s in separations" :key="s.id" class="spread">
      <span translate="no">{{ t('compromised.identity.separated', describe(s)) }}</span>
      <button class="button small" @click="takeBack(s)">{{ t('compromised.identity.take_back') }}</button>
    </p>
  </ContentSection>
</template>
