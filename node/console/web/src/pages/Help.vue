<script setup lang="ts">
import { computed, defineAsyncComponent } from 'vue'
import { useI18n } from 'vue-i18n'
import { useEnumParam } from '../url-state'
import SegmentedControl from '../parts/SegmentedControl.vue'
import SeverityIcon from '../parts/SeverityIcon.vue'
import LevelFlag from '../parts/LevelFlag.vue'
import OptionalLink from '../parts/OptionalLink.vue'
import DeliveryDots from '../parts/DeliveryDots.vue'
import SiteStatusBars from '../parts/SiteStatusBars.vue'
import SiteIcon from '../parts/SiteIcon.vue'
import PlaceMarker from '../parts/PlaceMarker.vue'
import { hasRight } from '../session'
import { tree } from '../tree'

const Manual = defineAsyncComponent(() => import('./help/Manual.vue'))

/**
 * The help page. Its topics are the meaning of symbols ("signs"), the procedures for common situations ("when"),
 * keyboard shortcuts, query syntax and the manual. The help is embedded in the program, so a disconnected site has it
 * too.
 */
const { t } = useI18n()
const topics = ['signs', 'when', 'keys', 'search', 'manual'] as const
const topic = useEnumParam('topic', topics)
const options = computed(() => topics.map((value) => ({ value, label: t(`help.topic.${value}`) })))
/** Example sites for the legend of the status bars. 'well' means healthy, and 'behind' means a backlog. */
const exampleSites = (['well', 'well', 'behind', 'offline', 'none'] as const).map((state, i) => ({
  code: String(i),
  name: '',
  state,
}))
/** Each situation has a title under `help.situation` and a procedure under `help.advice`. */
const situations = [
  'critical',
  'incident',
  'below', // a child site is offline
  'above', // the parent is offline
  'grey', // the page turns grey, because the browser cannot reach the node
  'refused', // a policy was rejected
  'locked', // the user cannot log in
]
/** The keyboard shortcuts, by their message key under `keys`. 'G S' means G followed by S. */
const shortcuts = {
  title: '?',
  find: 'Ctrl K',
  situation: 'G S',
  alerts: 'G A',
  incidents: 'G I',
  warnings: 'G W',
  tickets: 'G T',
  search: 'G F',
  next: 'J',
  previous: 'K',
  close: 'Esc',
  filter: '/',
  hold: '.',
  table: 'T', // shows graphs as tables
  undo: 'Z',
  sibling: '[ ]', // goes to the previous or next site with the same parent
}
const exampleQueries = {
  word: 'actuator',
  exact: 'source.ip=198.51.100.88',
  network: 'destination.ip:10.0.0.0/8',
  several: 'destination.port:in(22, 3389, 6379)',
  number: 'http.response.status_code:>=400',
  pattern: 'url.original:~"[.](zip|sql)$"',
  logic: '(event.dataset:=http or event.dataset:=dns) !destination.port:=80',
  pipe: '* | stats by (source.ip) count() n | sort by (n desc)',
}
</script>

<template>
  <div class="help">
    <div class="head">
      <h1 class="page-title">{{ t('help.title') }}</h1>
      <SegmentedControl v-model="topic" :options="options" :label="t('help.title')" />
      <span class="note">{{ t('name') }} {{ tree.status?.version }}</span>
    </div>
    <p v-if="topic !== 'manual'" class="second">
      <RouterLink to="/help?topic=manual">{{ t('help.manual.guide') }}</RouterLink>
    </p>
    <p v-if="topic !== 'manual'" class="second">{{ t(`help.intro.${topic}`) }}</p>
    <Manual v-if="topic === 'manual'" />
    <dl v-else-if="topic === 'signs'">
      <dt><SeverityIcon v-for="level in [4, 3, 2, 1]" :key="level" :severity="level" show-label /></dt>
      <dd>{{ t('help.legend.severity_bars') }}</dd>
      <dt><LevelFlag v-for="level in [4, 3, 2, 1]" :key="level" :level /></dt>
      <dd>{{ t('help.legend.flag') }}</dd>
      <dt>
        <DeliveryDots :tiers="3" :reached="3" took="19 ms" />
        <DeliveryDots :tiers="3" :reached="2" :took="t('reconciliation.pending')" />
      </dt>
      <dd>{{ t('help.legend.delivery_progress') }}</dd>
      <dt><SiteStatusBars :sites="exampleSites" tall aria-hidden="true" /></dt>
      <dd>{{ t('help.legend.site_status_bars') }}</dd>
      <dt>
        <SiteIcon :nodes="3" :size="30" />
        <SiteIcon :nodes="1" :size="30" />
        <SiteIcon :nodes="3" state="behind" :size="30" />
        <SiteIcon :nodes="3" state="offline" :size="30" />
      </dt>
      <dd>{{ t('help.legend.site') }}</dd>
      <dt><PlaceMarker state="well" :critical="2" :size="9" /></dt>
      <dd>{{ t('help.legend.critical_ring') }}</dd>
      <!-- This equation accounts for every record. Records are "shed" (dropped) when disk space runs low. -->
      <dt>
        {{ t('reconciliation.produced') }} = {{ t('reconciliation.delivered') }} + {{ t('reconciliation.shed') }} +
        {{ t('reconciliation.pending') }}
      </dt>
      <dd>{{ t('help.legend.reconciliation') }}</dd>
    </dl>
    <dl v-else-if="topic === 'when'">
      <template v-for="situation in situations" :key="situation">
        <dt>
          <b>{{ t(`help.situation.${situation}`) }}</b>
        </dt>
        <dd>{{ t(`help.advice.${situation}`) }}</dd>
      </template>
    </dl>
    <dl v-else-if="topic === 'keys'">
      <template v-for="(key, name) in shortcuts" :key="name">
        <dt>
          <kbd>{{ key }}</kbd>
        </dt>
        <dd>{{ t(`keys.${name}`) }}</dd>
      </template>
    </dl>
    <dl v-else>
      <template v-for="(q, name) in exampleQueries" :key="name">
        <dt>{{ t(`help.search.${name}`) }}</dt>
        <dd>
          <OptionalLink class="mono" :to="hasRight('alerts') ? { path: '/search', query: { q } } : undefined">
            {{ q }}
          </OptionalLink>
        </dd>
      </template>
    </dl>
  </div>
</template>

<style scoped>
.head {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 14px;
  padding: 12px 20px;
  border-bottom: 1px solid var(--line);
}
.head .note {
  margin-left: auto;
}
p,
dl {
  max-width: 1040px;
  margin: 20px;
  font-size: 14px;
  line-height: 22px;
}
dl {
  display: grid;
  grid-template-columns: 360px minmax(0, 1fr);
}
dt,
dd {
  display: flex;
  align-items: center;
  gap: 14px;
  padding: 14px 0;
  border-top: 1px solid var(--line);
}
</style>
