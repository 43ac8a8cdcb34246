import { computed, onScopeDispose, ref, watchEffect } from 'vue'
import { storedRef } from './stored-ref'

const system = window.matchMedia('(prefers-color-scheme: dark)')
const systemDark = ref(system.matches)
const chosenTheme = storedRef<'dark' | 'light' | ''>('theme', '')
const forceDark = ref(false)

/** The theme follows the system until the user chooses one. */
export const isDark = computed(
  () => forceDark.value || (chosenTheme.value ? chosenTheme.value === 'dark' : systemDark.value),
)

export function followTheme() {
  system.addEventListener('change', () => (systemDark.value = system.matches))
  watchEffect(() => document.documentElement.classList.toggle('dark', isDark.value))
}

export function chooseTheme(to: 'dark' | 'light') {
  chosenTheme.value = to
}

/** Makes a page print in the light theme, regardless of the chosen theme. Returns a function that prints it. */
export function useLightPrint() {
  const paint = (e: Event) => document.documentElement.classList.toggle('dark', isDark.value && e.type === 'afterprint')
  for (const event of ['beforeprint', 'afterprint']) {
    window.addEventListener(event, paint)
    onScopeDispose(() => window.removeEventListener(event, paint))
  }
  return () => window.print()
}

/** Forces the dark theme for a page, regardless of the chosen theme. */
export function useDark() {
  forceDark.value = true
  onScopeDispose(() => (forceDark.value = false))
}
