<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useEnumParam, useParam } from '../url-state'
import { client, unwrap, type Schemas } from '../api/client'
import { serverTime } from '../clock'
import AddButton from '../parts/AddButton.vue'
import SegmentedControl from '../parts/SegmentedControl.vue'
import DataTable from '../parts/DataTable.vue'
import EmptyState from '../parts/EmptyState.vue'
import SplitView from '../parts/SplitView.vue'
import Tabs from '../parts/Tabs.vue'
import ContentSection from '../parts/ContentSection.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { hasRight } from '../session'
import { nameOf, tree } from '../tree'
import EditDialog, { type Field } from './dispatch/EditDialog.vue'
import { dayOf, formatList, optionsOf, localized, useContacts } from './dispatch/dispatch'
import Pager from './dispatch/Pager.vue'
import ImportExport from './dispatch/ImportExport.vue'

/**
 * The directory of units (organisations) and persons. The side panel shows who holds each role of the emergency plan.
 *
 * Each unit registers a leader and a responder with the sites above. A person's `filed` says which of the two the
 * person is, and `data.unfiled` lists the units that lack one. A unit with a `parent` is a department of that parent,
 * and needs neither.
 */
type Unit = Schemas['DirectoryUnit']
type Person = Schemas['DirectoryPerson']
const { t } = useI18n()
const kinds = ['persons', 'units'] as const
const kind = useEnumParam('show', kinds)
const lowerSiteCode = useParam('site')
const q = useParam('q')
const { data, error, reload, person, unitName, unitOptions, personOptions } = useContacts(() => lowerSiteCode.value)
const editable = computed(() => hasRight('users') && !lowerSiteCode.value)
const editing = ref<Partial<Unit & Person>>()

/**
 * The roles of the plan. `ours` is true if this site must fill the role. `lack` is 'nobody' if it has no holder, and
 * 'deputy' if its only holder has no deputy.
 */
const roles = computed(
  () => data.value?.roles.map((r) => ({ ...r, value: r.role, label: localized({ zh: r.zh, en: r.role }) })) ?? [],
)
const vacantRoleCount = computed(() => roles.value.filter((r) => r.lack === 'nobody').length)
const rolesSummary = computed(() => {
  const n = vacantRoleCount.value
  if (lowerSiteCode.value) return t('contacts.child_site_note', { n })
  return t(n ? 'contacts.vacant' : 'contacts.filled', { n })
})
const rolesOf = (entry: Unit | Person) =>
  formatList(entry.roles?.map((role) => roles.value.find((r) => r.role === role)?.label ?? role))
/** Lists the persons who are registered as a unit's leader or as its responder. */
const namesFiledAs = (u: Unit, position: string) =>
  formatList(data.value?.persons.filter((p) => p.unit === u.id && p.filed === position).map((p) => p.name))
/** Returns the day on which an absent person is back, or '' if the person is not away. */
const returnDayOf = (p: Person) => (p.back && Date.parse(p.back) > serverTime() ? dayOf(p.back) : '')

const pageSize = 100
const offset = ref(0)
watch([kind, lowerSiteCode, q], () => (offset.value = 0))
const rows = computed(() =>
  ((data.value?.[kind.value] ?? []) as (Unit & Person)[])
    .filter((e) => [e.name, unitName(e.unit), e.phone, rolesOf(e)].join(' ').includes(q.value))
    .sort((a, b) => unitName(a.unit).localeCompare(unitName(b.unit), 'zh')),
)
const columns = {
  persons: ['person', 'unit', 'phone', 'filed', 'deputy'],
  units: ['unit', 'leader', 'responder', 'roles', 'networks'],
}

const fields = computed((): Record<typeof kind.value, Field[]> => {
  const nameField: Field = { name: 'name', required: true }
  const rolesField: Field = { name: 'roles', type: 'several', options: roles.value }
  return {
    units: [
      nameField,
      { name: 'parent', options: unitOptions.value },
      rolesField,
      { name: 'networks', type: 'list', example: '10.20.0.0/16' },
      { name: 'group' }, // a group of user accounts, whose members count as people of the unit
    ],
    persons: [
      nameField,
      { name: 'unit', options: unitOptions.value },
      { name: 'title' },
      { name: 'filed', options: optionsOf('contacts.registered_as', ['leader', 'responder']) },
      { name: 'phone', type: 'tel' },
      { name: 'mail', type: 'email' },
      { name: 'account' }, // the name with which the person logs in to this platform
      { name: 'language', options: optionsOf('contacts.language', ['zh', 'en']) },
      rolesField,
      { name: 'logins', type: 'list', example: 'benefits:li.na' }, // in business systems, as system:account
      { name: 'deputy', options: personOptions.value },
      { name: 'back', type: 'date' }, // the day on which an absent person returns
    ],
  }
})
const save = (e: Unit & Person) =>
  unwrap(
    client.POST(`/api/v1/directory/${kind.value}`, {
      body: { ...e, back: e.back ? `${e.back}T00:00:00+08:00` : undefined },
    }),
  )
const remove = () =>
  unwrap(client.DELETE(`/api/v1/directory/${kind.value}/{id}`, { params: { path: { id: editing.value!.id! } } }))
const headings = computed(() => [
  ...columns[kind.value].map((c) => t(`entry.${c}`)),
  { label: t('entry.version'), number: true },
])
</script>

<template>
  <SplitView :side="t('contacts.roles')" :width="340">
    <Tabs>
      <ImportExport v-if="hasRight('users')" :kind="kind" :below="lowerSiteCode || undefined" @done="reload" />
      <AddButton v-if="editable" @click="editing = {}">{{ t(`contacts.add.${kind}`) }}</AddButton>
    </Tabs>
    <div class="bar">
      <SegmentedControl
        v-model="kind"
        :label="t('editing.show')"
        :options="
          kinds.map((value) => ({ value, label: `${t(`editing.entries.${value}`)} ${data?.[value].length ?? 0}` }))
        "
      />
      <button v-if="data?.unfiled.length" class="warn" @click="kind = 'units'">
        {{ t('contacts.incomplete_units', { n: data.unfiled.length }) }}
      </button>
      <input
        v-model.trim="q"
        class="push"
        type="search"
        :aria-label="t('contacts.search_placeholder')"
        :placeholder="t('contacts.search_placeholder')"
      />
      <select v-if="data && data.sites.length > 1" v-model="lowerSiteCode" :aria-label="t('rail.sites')">
        <option v-for="code in data.sites" :key="code" :value="code === tree.root?.site ? '' : code">
          {{ nameOf(code) }}
        </option>
      </select>
    </div>
    <ErrorMessage :text="error" />
    <EmptyState v-if="data && !rows.length" :title="t('contacts.none')" :help="t('contacts.none_help')" />
    <DataTable
      v-else
      v-slot="{ row: e }"
      class="list"
      :columns="headings"
      :rows="rows.slice(offset, offset + pageSize)"
      row-key="id"
      :pickable="() => editable"
      @pick="(e) => (editing = { ...e, back: returnDayOf(e) })"
    >
      <td>
        <component :is="editable ? 'button' : 'span'">{{ e.name }}</component>
        <p class="note">{{ [e.title, e.account, unitName(e.parent)].filter(Boolean).join(' · ') }}</p>
      </td>
      <template v-if="kind === 'persons'">
        <td>
          {{ unitName(e.unit) }}
          <p class="note">{{ rolesOf(e) }}</p>
        </td>
        <td>
          {{ e.phone }}
          <p class="note">{{ e.mail }}</p>
        </td>
        <td class="second">{{ e.filed && t(`contacts.registered_as.${e.filed}`) }}</td>
        <td class="second">
          {{ person(e.deputy)?.name }}
          <p v-if="returnDayOf(e)" class="note warn">{{ t('contacts.away', { day: returnDayOf(e) }) }}</p>
        </td>
      </template>
      <template v-else>
        <td v-for="position in ['leader', 'responder']" :key="position" :class="{ warn: !namesFiledAs(e, position) }">
          {{ namesFiledAs(e, position) || (e.parent ? '' : t('contacts.not_registered')) }}
        </td>
        <td class="note">{{ rolesOf(e) }}</td>
        <td class="second">{{ formatList(e.networks) }}</td>
      </template>
      <td class="number note">v{{ e.version }} · {{ dayOf(e.changed!) }}</td>
    </DataTable>
    <Pager v-model="offset" :total="rows.length" :size="pageSize" />
    <EditDialog
      v-if="editing"
      :title="editing.name ?? t(`contacts.add.${kind}`)"
      :help="t(`contacts.help.${kind}`)"
      label-group="entry"
      :value="editing"
      :fields="fields[kind]"
      :save="save"
      :remove="editing.id ? remove : undefined"
      @done="reload"
      @close="editing = undefined"
    />
    <template #side>
      <ContentSection :title="t('contacts.roles')">
        <p v-if="data" class="second" :class="{ bad: vacantRoleCount }">
          {{ rolesSummary }}
        </p>
        <div v-for="r in roles.filter((r) => r.ours || r.persons.length)" :key="r.role">
          {{ r.label }}
          <p class="note">
            {{ formatList(r.persons.slice(0, 4).map((id) => person(id)?.name)) }}
            {{ r.persons.length > 4 ? t('word.more_persons', { n: r.persons.length - 4 }) : '' }}
            <b v-if="r.lack" :class="r.lack === 'nobody' ? 'bad' : 'warn'">{{ t(`contacts.role_gap.${r.lack}`) }}</b>
          </p>
        </div>
      </ContentSection>
    </template>
  </SplitView>
</template>

<style scoped src="./dispatch/dispatch.css"></style>
