import { computed } from 'vue'
import { client, unwrap, type Schemas } from './api/client'
import { drawLand, type Land } from './land'
import { useLoad } from './load'
import { tree } from './tree'
import { i18n } from './words'

const builtInMaps = import.meta.glob<Land>('../maps/*.geojson', { import: 'default' })

/**
 * Converts the map that was uploaded to this site into a `Land`, which holds SVG outlines that are ready to be drawn.
 * `review` is the map's official review number, which is shown with it. Returns null if no map was uploaded.
 */
export function drawLoadedMap({ areas, review }: Schemas['Map']): Land | null {
  return areas?.length ? drawLand(areas, i18n.global.t('site_map.review_label', { review })) : null
}

/**
 * Returns the map of a site. The local site (`tree.root`) may have an uploaded map, which takes precedence over the
 * built-in one. The value is null if there is no map, and undefined while loading.
 */
export function useLand(siteCode: () => string | undefined) {
  const { data } = useLoad(
    async (o) => {
      const code = siteCode()
      const loaded: Schemas['Map'] = code && code === tree.root?.site ? await unwrap(client.GET('/api/v1/map', o)) : {}
      const builtIn = loaded.areas ? undefined : await builtInMaps[`../maps/${code}.geojson`]?.()
      return { loaded, builtIn }
    },
    // Reload periodically, because a wall display stays open for weeks and must notice a new map.
    { watch: siteCode, every: 600_000 },
  )
  return computed(() => data.value && (data.value.builtIn ?? drawLoadedMap(data.value.loaded)))
}
