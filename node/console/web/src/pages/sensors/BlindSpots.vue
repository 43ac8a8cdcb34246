<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { BlindSpot } from '../../blind-spots'
import { localizedWording } from '../../words/wording'

/** Reasons why attacks may be missed, each with its remedy. */
defineProps<{ spots?: BlindSpot[] }>()
const { t } = useI18n()
</script>

<template>
  <ul v-if="spots?.length" class="spots">
    <li v-for="(s, i) in spots" :key="i">
      <b :class="{ bad: s.severity === 'blind', warn: s.severity === 'warning' }">
        {{ t(`blind_spots.state.${s.severity}`) }}
      </b>
      <div>
        <p>{{ t('cases.label_value', [localizedWording(s.title), localizedWording(s.detail)]) }}</p>
        <p v-if="s.severity !== 'note'" class="second">{{ localizedWording(s.advice) }}</p>
      </div>
    </li>
  </ul>
</template>

<style scoped>
li {
  display: grid;
  grid-template-columns: 6em minmax(0, 1fr);
  margin-top: 8px;
  overflow-wrap: anywhere;
}
</style>
