<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { siteOnly } from '../../scope'
import { allSites, placeOf, type TreeSite } from '../../tree'

/** Chooses the scopes of an order. With `single` it chooses one site, without those below it. */
const { single } = defineProps<{ single: boolean }>()
const scopes = defineModel<string[]>({ required: true })
const { t } = useI18n()

function listOptions({ site: code, children }: TreeSite) {
  const site = placeOf(code)
  if (single || !children.length) return [{ value: siteOnly(code), label: site }]
  return [
    { value: code, label: t('orders.scope.subtree', { site }) },
    { value: siteOnly(code), label: t('orders.scope.alone', { site }) },
  ]
}
const options = computed(() => allSites().flatMap(listOptions))
const choose = (i: number, e: Event) => (scopes.value = scopes.value.with(i, (e.target as HTMLSelectElement).value))
</script>

<template>
  <div class="labelled">
    {{ t('orders.field.scope') }}
    <p v-for="(scope, i) in scopes" :key="i" class="spread">
      <select :value="scope" name="sites" :aria-label="t('orders.field.scope')" required @change="choose(i, $event)">
        <option value="" disabled>{{ t('orders.scope.choose') }}</option>
        <option v-for="{ value, label } in options" :key="value" :value>{{ label }}</option>
      </select>
      <button v-if="scopes.length > 1" type="button" class="link" @click="scopes = scopes.toSpliced(i, 1)">
        {{ t('orders.scope.remove') }}
      </button>
    </p>
    <p v-if="!single">
      <button type="button" class="link" @click="scopes = [...scopes, '']">{{ t('orders.scope.add') }}</button>
    </p>
  </div>
</template>

<style scoped>
select {
  flex: 1;
  width: 0;
}
</style>
