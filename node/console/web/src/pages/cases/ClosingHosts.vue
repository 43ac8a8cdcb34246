<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import { joinParts } from '../../cases'
import { formatHostName, formatHostState } from '../../compromised'
import { localizedWording } from '../../words/wording'

/** The hosts of an incident that is being closed, each with what speaks against marking it as cleaned. */
const { hosts } = defineProps<{ hosts: Schemas['CompromiseClosureHost'][] }>()
/** The IDs of the ticked hosts. */
const ticked = defineModel<string[]>({ required: true })
const { t } = useI18n()
const sections = computed(() =>
  [
    { name: 'clean_hosts', list: hosts.filter((h) => h.proposed) },
    { name: 'other_hosts', list: hosts.filter((h) => !h.proposed) },
  ].filter(({ list }) => list.length),
)
</script>

<template>
  <fieldset v-for="{ name, list } in sections" :key="name">
    <legend>{{ t(`incident_flow.${name}`) }}</legend>
    <label v-for="{ host, subject, objections } in list" :key="host.id" class="closing-host">
      <input v-model="ticked" name="hosts" type="checkbox" :value="host.id" />
      <span>
        <span translate="no">{{ joinParts(formatHostName(host), !!host.name && host.address) }}</span>
        · {{ localizedWording(host.threats[0]!.name) }}
        <span v-if="subject" class="tag">{{ t('incident_flow.subject_host') }}</span>
        <span v-if="host.state === 'contained'" class="tag">{{ formatHostState('contained') }}</span>
        <span v-if="objections.length" class="objections warn">
          {{ joinParts(...objections.map(localizedWording)) }}
        </span>
      </span>
    </label>
  </fieldset>
</template>

<style scoped>
fieldset {
  display: grid;
  gap: 6px;
  margin: 0;
  padding: 6px 0 0;
  border: 0;
}
legend {
  padding: 0;
}
.closing-host {
  display: grid;
  grid-template-columns: auto minmax(0, 1fr);
  gap: 8px;
  overflow-wrap: anywhere;
}
input {
  margin-top: 3px;
}
.objections {
  display: block;
  font-size: 12px;
}
</style>
