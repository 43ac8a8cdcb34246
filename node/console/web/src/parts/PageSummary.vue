<script setup lang="ts">
/** The summary sentence at the top of a page, with a line below it for its basis or its omissions. */
defineProps<{ text: string }>()
</script>

<template>
  <div class="sentence">
    <h2 class="title">{{ text }}</h2>
    <p class="second"><slot /></p>
  </div>
</template>

<style scoped>
.sentence {
  padding: 16px 20px 12px;
}
.sentence:has(+ .bar) {
  padding-bottom: 4px;
}
p {
  display: flex;
  flex-wrap: wrap;
  gap: 0 12px;
}
@media (max-width: 700px) {
  .sentence {
    padding-inline: 16px;
  }
}
</style>
