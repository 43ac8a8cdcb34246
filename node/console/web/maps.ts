import { readFileSync } from 'node:fs'
import type { Plugin } from 'vite'
import { drawLand, type Area } from './src/land.ts'

export type { Land } from './src/land.ts'

/** One area of a GeoJSON map. `id` is its code, `en` its English name, and `cp` the position of its label. */
type Feature = {
  id: string
  properties: { name: string; en?: string; cp: number[] }
  geometry: { type: 'Polygon'; coordinates: number[][][] } | { type: 'MultiPolygon'; coordinates: number[][][][] }
}

const toArea = ({ id, properties, geometry }: Feature): Area => ({
  code: id,
  name: properties.name,
  name_en: properties.en,
  label: properties.cp,
  rings: geometry.type === 'Polygon' ? geometry.coordinates : geometry.coordinates.flat(),
})

/** Turns each built-in map in maps/ into a module that exports it ready to draw. */
export function maps(): Plugin {
  return {
    name: 'maps',
    load(id) {
      if (!id.endsWith('.geojson')) return null
      // `review` is the official review number (审图号) that is displayed with the map.
      const { features, review = '' } = JSON.parse(readFileSync(id, 'utf8')) as { features: Feature[]; review?: string }
      return `export default ${JSON.stringify(drawLand(features.map(toArea), review))}`
    },
  }
}
