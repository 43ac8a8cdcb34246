import { computed, onScopeDispose, ref, watchEffect } from 'vue'
import { kept } from './kept'

const system = window.matchMedia('(prefers-color-scheme: dark)')
const systemDark = ref(system.matches)
const chosen = kept<'dark' | 'light' | ''>('theme', '')
const forced = ref(false)

/** The theme is the system's until somebody chooses. */
export const dark = computed(() => forced.value || (chosen.value ? chosen.value === 'dark' : systemDark.value))

export function followTheme() {
  system.addEventListener('change', () => (systemDark.value = system.matches))
  watchEffect(() => document.documentElement.classList.toggle('dark', dark.value))
}

export function chooseTheme(to: 'dark' | 'light') {
  chosen.value = to
}

/** For a page that is printed light whatever was chosen. Returns the way to print it. */
export function useLightPrint() {
  const paint = (e: Event) => document.documentElement.classList.toggle('dark', dark.value && e.type === 'afterprint')
  for (const event of ['beforeprint', 'afterprint']) {
    window.addEventListener(event, paint)
    onScopeDispose(() => window.removeEventListener(event, paint))
  }
  return () => window.print()
}

/** For a page that is dark whatever was chosen. */
export function useDark() {
  forced.value = true
  onScopeDispose(() => (forced.value = false))
}
