<script setup lang="ts">
import { computed, reactive } from 'vue'
import { useI18n } from 'vue-i18n'
import AssetPanel from './AssetPanel.vue'
import { className, classOptions, gradeOptions, type DataClass } from './data'
import Grade from './Grade.vue'
import { formatList } from '../dispatch/dispatch'
import Pager from '../dispatch/Pager.vue'
import { useEnumParam, useParam } from '../../url-state'
import { client, unwrap } from '../../api/client'
import { useSelectedRow, useOffset } from '../../list'
import { useLoad } from '../../load'
import DataTable from '../../parts/DataTable.vue'
import EmptyState from '../../parts/EmptyState.vue'
import SeverityIcon from '../../parts/SeverityIcon.vue'
import SplitView from '../../parts/SplitView.vue'
import ErrorMessage from '../../parts/ErrorMessage.vue'
import { tree } from '../../tree'
import { formatCount } from '../../words/format'

/**
 * The catalog of this site's data assets: database tables, files and endpoints.
 *
 * An asset's `grade` is its sensitivity, and its `classes` are the kinds of data in it. `flaws` are its
 * vulnerabilities. `unread` is the reason if it could not be read in full.
 */
defineProps<{ classes: DataClass[] }>()
const { t } = useI18n()
// A selection is one kind of asset, or the assets that are vulnerable (`weak`), not read in full, or without a grade.
const selections = ['all', 'table', 'file', 'endpoint', 'weak', 'unread', 'ungraded'] as const
const filter = reactive({
  q: useParam('q'),
  class: useParam('class'),
  grade: useParam('grade'),
  only: useEnumParam('only', selections),
})
const offset = useOffset(() => filter)
const pageSize = 100
const query = () => ({
  ...filter,
  grade: Number(filter.grade),
  only: filter.only === 'all' ? undefined : filter.only,
  offset: offset.value,
  limit: pageSize,
})
const { data, error, reload } = useLoad(
  (o) => unwrap(client.GET('/api/v1/data/assets', { ...o, params: { query: query() } })),
  { every: 5000, watch: query },
)

const id = useSelectedRow('asset', () => data.value?.assets.map((a) => a.id))
const columns = computed(() => [
  { label: t('data.asset'), width: '36%' },
  { label: t('data.grade'), width: '132px' },
  t('data.class'),
  t('data.issues'),
  { label: t('data.rows'), width: '100px', number: true },
])
</script>

<template>
  <SplitView :side="t('data.asset')" :width="500">
    <div class="bar">
      <input v-model.lazy.trim="filter.q" type="search" :aria-label="t('data.find')" :placeholder="t('data.find')" />
      <select v-model="filter.only" :aria-label="t('data.type')">
        <option v-for="value in selections" :key="value" :value="value">{{ t(`data.only.${value}`) }}</option>
      </select>
      <select
        v-for="(options, by) in { grade: gradeOptions(), class: classOptions(classes) }"
        :key="by"
        v-model="filter[by]"
        :aria-label="t(`data.${by}`)"
      >
        <option value="">{{ t(`data.${by}`) }}</option>
        <option v-for="o in options" :key="o.value" :value="o.value">{{ o.label }}</option>
      </select>
      <span v-if="tree.root?.children?.length" class="note">{{ t('data.own_only') }}</span>
    </div>
    <ErrorMessage :text="error" />
    <EmptyState v-if="data && !data.total" :title="t('data.no_assets')" :help="t('data.no_assets_help')" />
    <DataTable v-else v-model="id" v-slot="{ row: a }" class="list" :columns :rows="data?.assets" row-key="id">
      <td>
        <button>{{ a.name }}</button>
        <p class="note">{{ a.source }} · {{ t(`data.only.${a.kind}`) }}</p>
      </td>
      <td><Grade :grade="a.grade" /></td>
      <td class="second">{{ formatList(a.classes?.map((c) => className(classes, c))) }}</td>
      <td>
        <p v-for="f in a.flaws" :key="f.type">
          <SeverityIcon :severity="f.level" />
          {{ t(`data.vulnerability_type.${f.type}`) }}
        </p>
        <span v-if="a.unread" class="warn">{{ t(`data.unread.${a.unread}`) }}</span>
      </td>
      <td class="number second">{{ a.rows ? formatCount(a.rows) : '' }}</td>
    </DataTable>
    <Pager v-model="offset" :total="data?.total ?? 0" :size="pageSize" />
    <template v-if="id" #side>
      <AssetPanel :id="id" :key="id" :classes="classes" @done="reload" @close="id = ''" />
    </template>
  </SplitView>
</template>

<style scoped src="../dispatch/dispatch.css"></style>
