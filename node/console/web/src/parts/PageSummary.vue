<script setup lang="ts">
/** The sentence with which a page opens, and in a line below it what the sentence rests on or leaves out. */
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
