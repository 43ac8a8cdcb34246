<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import Brief from './situation/Brief.vue'
import DutyView from './situation/DutyView.vue'
import { homeOf, homes } from './situation/home'
import Manage from './situation/Manage.vue'
import { useSituation } from './situation/situation'
import { useParam, useScope } from '../address'
import Choice from '../parts/Choice.vue'
import Empty from '../parts/Empty.vue'
import { session } from '../session'
import { tree } from '../tree'

/** The home page of a site, with views for duty officers, management and leaders. */
const { t } = useI18n()
const router = useRouter()
const situation = useSituation()
const { scope } = useScope()
const view = useParam('view', homeOf(session.me?.roles))
const views = computed(() => [...homes, 'wall'].map((value) => ({ value, label: t(`situation.view.${value}`) })))
const viewComponent = computed(() => {
  if (view.value === 'brief') return Brief
  return view.value === 'manage' ? Manage : DutyView
})
const choose = (to: string) => (to === 'wall' ? router.push('/situation/wall') : (view.value = to))
</script>

<template>
  <component
    :is="viewComponent"
    v-if="situation.site && situation.stats"
    :s="situation"
    :site="situation.site"
    :stats="situation.stats"
  >
    <Choice :model-value="view" :options="views" :label="t('situation.view.title')" @update:model-value="choose" />
  </component>
  <Empty v-else-if="tree.root && !situation.site" :title="t('sites.unknown', { code: scope })">
    <button class="link" @click="scope = ''">{{ t('top.all') }}</button>
  </Empty>
  <Empty v-else-if="situation.error" :title="situation.error" />
</template>
