<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import Logo from './Logo.vue'
import { setLanguage } from '../words'

/** The layout of the login and welcome pages: artwork on the left, the form on the right. */
const { t, locale } = useI18n()
</script>

<template>
  <main class="entrance">
    <slot name="picture" />
    <section>
      <header>
        <Logo />
        <b>{{ t('name') }}</b>
        <button class="language" @click="setLanguage(locale === 'zh' ? 'en' : 'zh')">
          {{ locale === 'zh' ? 'English' : '中文' }}
        </button>
      </header>
      <div class="work"><slot /></div>
      <footer class="note"><slot name="foot" /></footer>
    </section>
  </main>
</template>

<style scoped>
.entrance {
  display: grid;
  grid-template-columns: minmax(0, 5fr) minmax(480px, 4fr);
  height: 100%;
  background: var(--surface);
}
section {
  display: flex;
  flex-direction: column;
  padding: 40px 10% 40px 15%;
  overflow: auto;
}
header {
  display: flex;
  align-items: center;
  gap: 10px;
  font-size: 16px;
}
.language {
  margin-left: auto;
  color: var(--ink2);
  font-size: 13px;
}
.work {
  margin: auto 0;
  padding: 32px 0;
  max-width: 450px;
  width: 100%;
}
@media (max-width: 1000px) {
  .entrance {
    grid-template-columns: 1fr;
  }
  section {
    padding: 32px;
  }
}
@media (max-width: 700px) {
  .entrance {
    grid-template-columns: minmax(0, 1fr);
  }
  section {
    padding: 16px 20px;
  }
  .language {
    min-height: 40px;
  }
  .work {
    padding: 16px 0;
  }
}
</style>
