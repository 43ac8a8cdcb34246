<script setup lang="ts">
import { Bell, BellOff } from '@lucide/vue'
import { computed, onBeforeUnmount, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { openClocks } from '../cases'
import { now } from '../clock'
import { storedRef } from '../stored-ref'
import { subscribeToAlerts, live } from '../live'
import Menu from '../parts/Menu.vue'
import { session } from '../session'
import { formatTime } from '../words/format'

/**
 * Plays one tone for a critical alert and another for a missed deadline, even while the session is locked. Tones cannot be switched off, only muted for
 * 15 minutes.
 */
const { t } = useI18n()
const mutedUntil = storedRef('muted', 0)
const muted = computed(() => mutedUntil.value > now.value)
const blocked = ref(false) // browsers block audio until the user interacts with the page
const pause = 5000 // a burst of alerts plays one tone
let audio: AudioContext | undefined
let last = 0

function ring(tune = [880, 660, 880]) {
  blocked.value = navigator.userActivation?.hasBeenActive === false
  if (blocked.value) return
  audio ??= new AudioContext()
  for (const [i, frequency] of tune.entries()) {
    const at = audio.currentTime + i * 0.22
    const tone = new OscillatorNode(audio, { frequency })
    const volume = new GainNode(audio)
    volume.gain.setValueAtTime(0.3, at).exponentialRampToValueAtTime(0.001, at + 0.3)
    tone.connect(volume).connect(audio.destination)
    tone.start(at)
    tone.stop(at + 0.3)
  }
}
const stop = subscribeToAlerts((fresh) => {
  if (muted.value || now.value - last < pause || !fresh.some((a) => a.level === 1)) return
  last = now.value
  ring()
})
watch(now, (at, before) => {
  const ends = openClocks.value.map((d) => Date.parse(d.clock.state === 'paused' ? '' : (d.clock.due ?? '')))
  if (!muted.value && ends.some((end) => before < end && end <= at)) ring([660, 520, 390])
})
// A locked session cannot reopen its alert stream. The user has to be called to unlock it, or later alerts would make no sound.
watch(
  () => session.locked && live.broken,
  (deaf) => deaf && ring(),
)
onBeforeUnmount(() => {
  stop()
  void audio?.close()
})
</script>

<template>
  <button v-if="blocked" class="inline warn" @click="ring()">
    <BellOff class="icon" />
    {{ t('top.sound.allow') }}
  </button>
  <Menu
    v-else
    class="tool"
    :class="{ warn: muted }"
    :label="muted ? t('top.sound.muted', { until: formatTime(mutedUntil) }) : t('top.sound.title')"
  >
    <template #button><component :is="muted ? BellOff : Bell" class="icon" /></template>
    <button @click="ring()">{{ t('top.sound.try') }}</button>
    <button v-if="muted" @click="mutedUntil = 0">{{ t('top.sound.on') }}</button>
    <button v-else @click="mutedUntil = now + 15 * 60_000">{{ t('top.sound.mute') }}</button>
  </Menu>
</template>
