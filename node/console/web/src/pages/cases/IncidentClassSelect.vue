<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { Schemas } from '../../api/client'
import { formatTermHeading } from '../../cases'

/** One of the plan's classes of incidents. */
defineProps<{ classes?: Schemas['CaseChoice'][]; required?: boolean }>()
const chosen = defineModel<string>()
const { t } = useI18n()
</script>

<template>
  <label class="labelled">
    {{ t('cases.field.class') }}
    <select v-model="chosen" name="class" :required>
      <option v-if="!required" :value="undefined">{{ t('cases.unverified') }}</option>
      <optgroup v-for="family in classes" :key="family.name.en" :label="formatTermHeading(family.name)">
        <option v-for="c in family.values ?? [family.name]" :key="c.en" :value="c.en">
          {{ formatTermHeading(c) }}
        </option>
      </optgroup>
    </select>
  </label>
</template>
