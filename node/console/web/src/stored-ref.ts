import { ref, watch, type Ref } from 'vue'

/** Returns a ref that is persisted in localStorage. */
export function storedRef<T>(name: string, fallback: T): Ref<T> {
  const key = `fengsui.${name}`
  const value = ref(fallback) as Ref<T>
  try {
    value.value = (JSON.parse(localStorage.getItem(key) ?? 'null') as T | null) ?? fallback
  } catch {
    localStorage.removeItem(key) // written by another version
  }
  watch(value, (v) => localStorage.setItem(key, JSON.stringify(v)), { deep: true })
  return value
}
