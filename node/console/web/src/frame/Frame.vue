<script setup lang="ts">
import { Keyboard, LogOut, Moon, Sun, User } from '@lucide/vue'
import { computed, onBeforeUnmount, ref, watchEffect } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute } from 'vue-router'
import Clock from './Clock.vue'
import Find from './Find.vue'
import InForce from './InForce.vue'
import Keys from './Keys.vue'
import OnDuty from './OnDuty.vue'
import Rail from './Rail.vue'
import Scope from './Scope.vue'
import SetupLink from './SetupLink.vue'
import Sound from './Sound.vue'
import Toast from './Toast.vue'
import { live } from '../live'
import Menu from '../parts/Menu.vue'
import { leave, may, session } from '../session'
import { chooseTheme, dark } from '../theme'
import { tree } from '../tree'
import { useWatch } from '../watch'
import { choose } from '../words'
import { clock } from '../words/say'

/** What stands around every page. When the node falls silent the bar says so and the page greys: old numbers never pass for new ones. */
const { t, locale } = useI18n()
const route = useRoute()
const main = ref<HTMLElement>()
const keys = ref<InstanceType<typeof Keys>>()
const me = computed(() => session.me?.full || session.me?.name || '')
const otherTheme = computed(() => (dark.value ? 'light' : 'dark'))

useWatch()
watchEffect(() => (document.title = [route.meta.rail && t(`rail.${route.meta.rail}`), session.me?.site, t('name')].filter(Boolean).join(' · ')))
onBeforeUnmount(() => (document.title = t('name')))
</script>

<template>
  <div class="frame" :class="{ stale: live.broken }">
    <header>
      <button class="skip button" @click="main?.focus()">{{ t('top.skip') }}</button>
      <Scope v-if="tree.root && may('look')" :root="tree.root" />
      <b v-else class="region">{{ session.me?.site }}</b>
      <Find class="middle" />
      <SetupLink />
      <InForce />
      <b class="broken bad" role="status">{{ live.broken ? t('top.broken', { at: clock(live.last) }) : '' }}</b>
      <OnDuty />
      <Clock class="region time" />
      <Sound v-if="may('triage')" />
      <button class="tool" :aria-label="t('top.language_to')" @click="choose(locale === 'zh' ? 'en' : 'zh')">{{ t('top.language') }}</button>
      <button class="tool" :aria-label="t(`top.theme.${otherTheme}`)" :title="t(`top.theme.${otherTheme}`)" @click="chooseTheme(otherTheme)">
        <component :is="dark ? Sun : Moon" class="icon" />
      </button>
      <Menu :label="me">
        <template #button>
          <b class="face">{{ [...me][0] }}</b>
        </template>
        <p>
          <b>{{ me }}</b>
          <span class="note">{{ session.me?.roles.map((r) => t(`users.role.${r}`)).join(' · ') }}</span>
        </p>
        <hr />
        <RouterLink to="/me">
          <User class="icon" />
          {{ t('top.mine') }}
        </RouterLink>
        <button @click="keys?.show()">
          <Keyboard class="icon" />
          {{ t('keys.title') }}
        </button>
        <button @click="leave">
          <LogOut class="icon" />
          {{ t('top.leave') }}
        </button>
      </Menu>
    </header>
    <Rail class="rail" />
    <Toast />
    <Keys ref="keys" />
    <main ref="main" tabindex="-1"><slot /></main>
  </div>
</template>

<style scoped>
.frame {
  display: grid;
  grid: 48px minmax(0, 1fr) / 64px minmax(0, 1fr);
  height: 100%;
}
header {
  grid-area: 1 / 2;
  display: flex;
  align-items: center;
  gap: 8px;
  padding: 0 16px 0 20px;
  border-bottom: 1px solid var(--line);
  white-space: nowrap;
}
.skip {
  position: absolute;
  z-index: 60;
}
.skip:not(:focus) {
  top: -40px;
}
.middle {
  margin: 0 auto;
}
.time {
  margin: 0 4px;
  padding-right: 16px;
  border-right: 1px solid var(--line2);
}
.face {
  display: block;
  width: 26px;
  border-radius: 50%;
  background: var(--ink2);
  color: var(--surface);
  font-size: 12px;
  line-height: 26px;
}
.rail {
  grid-area: 1 / 1 / 3;
}
main {
  grid-area: 2 / 2;
  position: relative;
  background: var(--surface);
  overflow: auto;
  outline: 0;
  box-shadow: none;
}
.stale header {
  background: var(--critical-soft);
}
.stale main {
  background: var(--sunken);
  filter: grayscale(1);
}
</style>
