<script setup lang="ts">
import { Check, Copy } from '@lucide/vue'
import { ref } from 'vue'
import { useI18n } from 'vue-i18n'

/** A secret that is shown only once: recovery codes, an initial password, a token or a pass. */
const props = defineProps<{ title: string; lines: string[] }>()
const { t } = useI18n()
/** The lines that were last copied. The check mark disappears when the secret changes. */
const copied = ref('')
async function copy() {
  await navigator.clipboard.writeText(props.lines.join('\n'))
  copied.value = props.lines.join()
}
</script>

<template>
  <div class="once" role="status">
    <p class="spread">
      {{ title }}
      <button type="button" class="button small" @click="copy">
        <component :is="copied === lines.join() ? Check : Copy" class="icon" aria-hidden="true" />
        {{ t('welcome.copy') }}
      </button>
    </p>
    <ul class="mono">
      <li v-for="line in lines" :key="line" class="clip">{{ line }}</li>
    </ul>
  </div>
</template>

<style scoped>
.once {
  padding: 10px 12px;
  border-radius: 6px;
  background: var(--soft);
}
ul {
  display: grid;
  grid-template-columns: repeat(auto-fit, minmax(110px, 1fr));
  gap: 2px 12px;
  margin-top: 6px;
  font-size: 13px;
  user-select: all;
}
</style>
