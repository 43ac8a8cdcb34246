import { computed, shallowRef } from 'vue'
import { router } from './router'
import { allSites, siteOf, tree } from './tree'

// Page state is read from the URL and written to it, so that a link or a reload shows the same page.

/** Query parameters that were written but are not in the URL yet. Readers see them immediately. */
const pendingWrites = shallowRef<Record<string, string[]>>({})

const read = (name: string) =>
  pendingWrites.value[name] ?? [router.currentRoute.value.query[name]].flat().filter((v) => typeof v === 'string')

function write(name: string, values: string[]) {
  const pending = (pendingWrites.value = { ...pendingWrites.value, [name]: values })
  queueMicrotask(async () => {
    if (pendingWrites.value !== pending) return // a later write includes this one
    const query = Object.entries({ ...router.currentRoute.value.query, ...pending }).filter(([, v]) => v?.length !== 0)
    await router.replace({
      query: Object.fromEntries(query.map(([k, v]) => [k, Array.isArray(v) && v.length === 1 ? v[0] : v])),
    })
    if (pendingWrites.value === pending) pendingWrites.value = {}
  })
}

/** Binds one query parameter. The fallback value is not written to the URL. */
export function useParam(name: string, fallback = '') {
  return computed({ get: () => read(name)[0] ?? fallback, set: (v: string) => write(name, v === fallback ? [] : [v]) })
}

/** Binds a query parameter that is one of `values`. It defaults to the first. */
export function useEnumParam<T extends string>(name: string, values: readonly [T, ...T[]]) {
  const param = useParam(name, values[0])
  return computed({ get: () => values.find((v) => v === param.value) ?? values[0], set: (v: T) => (param.value = v) })
}

/** Binds a query parameter that has several values. */
export function useListParam(name: string) {
  const text = computed(() => JSON.stringify(read(name))) // so that a change to another parameter triggers no watcher
  return computed({ get: () => JSON.parse(text.value) as string[], set: (v: string[]) => write(name, v) })
}

/**
 * Binds the site scope: `?scope=440100` is that site and all below it, `440100!` is that site alone, and no value is
 * the whole tree.
 */
export function useScope() {
  const scope = useParam('scope')
  const alone = computed(() => scope.value.endsWith('!'))
  const site = computed(() => (scope.value ? siteOf(scope.value.replace('!', '')) : tree.root) ?? null)
  const codes = computed(() => (site.value && alone.value ? [site.value] : allSites(site.value)).map((s) => s.site))
  return { scope, site, alone, codes, covers: (code: string) => !scope.value || codes.value.includes(code) }
}
