import { ref, watch, type Ref } from 'vue'

/** A choice that this browser remembers. */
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
