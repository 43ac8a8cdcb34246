<script setup lang="ts">
import { Check, Minus } from '@lucide/vue'
import { watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute } from 'vue-router'
import { client, unwrap } from '../api/client'
import { blockingSetting } from '../blocking'
import { useAction, useLoad } from '../load'
import SplitView from '../parts/SplitView.vue'
import ErrorMessage from '../parts/ErrorMessage.vue'
import { hasRight } from '../session'
import { loadSetup, setupProgress, setup } from '../setup'
import CaptureUpload from './sensors/CaptureUpload.vue'
import CollectorList from './sensors/CollectorList.vue'
import HomeNetworks from './sensors/HomeNetworks.vue'
import EvidenceRetention from './sensors/EvidenceRetention.vue'
import SelfTest from './sensors/SelfTest.vue'
import { useCollectionSettings } from './sensors/settings'
import Accounts from './setup/Accounts.vue'
import BlockingMethod from './setup/BlockingMethod.vue'
import CommunityRules from './setup/CommunityRules.vue'
import Notification from './setup/Notification.vue'

/** The setup checklist of a node. Each step is done on this page, in any order. */
const { t } = useI18n()
const { error, reload: reloadSteps } = useLoad(loadSetup, { every: 5000 })
const { data: settings, error: loadError, reload: reloadSettings } = useCollectionSettings()
const { run, error: actionError } = useAction()
const reload = () => Promise.all([reloadSteps(), reloadSettings()])
/** The steps that can be skipped. A step's state is `open`, `done` or `skipped`. */
const optional = ['interface', 'inputs', 'notification', 'community_rules']
const skip = (step: string, skipped: boolean) =>
  run(() => unwrap(client.PUT('/api/v1/setup/{step}', { params: { path: { step } }, body: { skipped } })).then(reload))

// A link may name a step. The page grows while the steps load, so it scrolls to that step again.
const route = useRoute()
watch(
  [() => route.hash, () => !!setup.value, () => !!settings.value, () => !!blockingSetting.value],
  () => document.getElementById(route.hash.slice(1))?.scrollIntoView(),
  { flush: 'post' },
)
</script>

<template>
  <SplitView side="">
    <header>
      <h1 class="page-title">{{ t('setup.title') }}</h1>
      <span v-if="setup" class="second" role="status">
        {{ setup.complete ? t('setup.complete') : t('setup.progress', setupProgress()) }}
      </span>
      <RouterLink v-if="hasRight('alerts')" class="button" :class="{ main: setup?.complete }" to="/alerts">
        {{ t('setup.alerts') }}
      </RouterLink>
    </header>
    <ErrorMessage :text="error || loadError || actionError" />
    <ol v-if="setup && settings">
      <li v-for="({ id, state }, i) in setup.steps" :id="id" :key="id" :class="state">
        <i aria-hidden="true">
          <Check v-if="state === 'done'" class="icon" />
          <Minus v-else-if="state === 'skipped'" class="icon" />
          <template v-else>{{ i + 1 }}</template>
        </i>
        <div class="about">
          <h2 class="region">
            {{ t(`setup.${id}.title`) }}
            <span class="note">{{ t(`setup.state.${state}`) }}</span>
          </h2>
          <p class="second">{{ t(`setup.${id}.help`) }}</p>
          <button
            v-if="optional.includes(id) && state !== 'done'"
            class="link skip"
            @click="skip(id, state === 'open')"
          >
            {{ t(state === 'open' ? 'setup.skip' : 'setup.unskip') }}
          </button>
        </div>
        <div class="work">
          <Accounts v-if="id === 'account'" @changed="reload" />
          <HomeNetworks v-else-if="id === 'home_networks'" :home="settings.home_networks" @changed="reload" />
          <CollectorList v-else-if="id === 'interface'" kind="sources" :settings @changed="reload" />
          <CollectorList v-else-if="id === 'inputs'" kind="inputs" :settings @changed="reload" />
          <EvidenceRetention v-else-if="id === 'evidence'" :evidence="settings.evidence" @changed="reload" />
          <BlockingMethod v-else-if="id === 'blocking'" @changed="reload" />
          <CommunityRules v-else-if="id === 'community_rules'" @changed="reload" />
          <Notification v-else @changed="reload" />
        </div>
      </li>
    </ol>
    <SelfTest />
    <CaptureUpload />
  </SplitView>
</template>

<style scoped>
header {
  display: flex;
  align-items: center;
  gap: 12px;
  padding: 12px 20px;
  border-bottom: 1px solid var(--line);
}
header .button {
  margin-left: auto;
}
ol > li {
  display: grid;
  grid-template-columns: 28px minmax(200px, 360px) minmax(0, 760px);
  align-items: start;
  gap: 16px;
  padding: 16px 20px;
  border-bottom: 1px solid var(--line);
}
i {
  display: grid;
  place-items: center;
  height: 28px;
  margin-top: -3px;
  border: 1px solid var(--line2);
  border-radius: 50%;
  color: var(--ink2);
  font-style: normal;
}
.open > i {
  border-color: var(--accent);
  color: var(--accent);
  font-weight: 600;
}
.done > i {
  border: 0;
  background: var(--ink2);
  color: var(--surface);
}
.about {
  padding-right: 16px;
}
h2 .note {
  margin-left: 6px;
  font-weight: 400;
}
.work {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: 8px;
}
@media (max-width: 900px) {
  ol > li {
    grid-template-columns: 28px minmax(0, 1fr);
  }
  .work {
    grid-column: 2;
  }
}
</style>
