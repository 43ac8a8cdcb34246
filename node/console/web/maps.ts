import { readFileSync } from 'node:fs'
import type { Plugin } from 'vite'

/** What the console draws of a map: outlines in one box, and the point where each place stands. */
export type Land = {
  width: number
  height: number
  review: string
  places: { code: string; name: string; en: string; x: number; y: number; outline: string }[]
}

type Point = [number, number]
type GeoJSON = {
  review?: string
  features: {
    id?: string
    properties: { name: string; en?: string; adcode?: number | string; cp?: Point; center?: Point }
    geometry: { type: string; coordinates: Point[][] | Point[][][] }
  }[]
}

const width = 1000
const tolerance = 1.1 // of 1000: less than a pixel on a desktop screen

/** Makes a module of a GeoJSON of maps/: projected, with fewer points, and no gap between neighbours. */
export function maps(): Plugin {
  return {
    name: 'maps',
    load(id) {
      return id.endsWith('.geojson')
        ? `export default ${JSON.stringify(draw(JSON.parse(readFileSync(id, 'utf8')) as GeoJSON))}`
        : null
    },
  }
}

export function draw(json: GeoJSON): Land {
  const shapes = json.features.map((f) =>
    (f.geometry.type === 'Polygon'
      ? [f.geometry.coordinates as Point[][]]
      : (f.geometry.coordinates as Point[][][])
    ).flat(),
  )
  const all = shapes.flat(2)
  const [west, east] = bounds(all.map((p) => p[0]))
  const [south, north] = bounds(all.map((p) => p[1]))
  const squeeze = Math.cos((((south + north) / 2) * Math.PI) / 180)
  const scale = width / ((east - west) * squeeze)
  const place = ([lon, lat]: Point): Point => [
    Math.round((lon - west) * squeeze * scale * 10) / 10,
    Math.round((north - lat) * scale * 10) / 10,
  ]
  const rings = shapes.map((s) => s.map((ring) => ring.slice(0, -1).map(place)))

  // A border belongs to two places. It is cut where a third one joins it, and each piece loses the same points on both sides.
  const owners = new Map<string, string>()
  rings.forEach((s, i) =>
    s.forEach((ring) => new Set(ring.map(String)).forEach((p) => owners.set(p, `${owners.get(p) ?? ''} ${i}`))),
  )
  const outline = (ring: Point[]) => {
    const ends = ring
      .map((_, i) => i)
      .filter((i) => {
        const [before, own, after] = [i - 1, i, i + 1].map((k) => owners.get(String(ring.at(k % ring.length)))!)
        return own!.length > before!.length || own!.length > after!.length || (own !== before && own !== after)
      })
    if (ends.length < 2) ends.splice(0, ends.length, 0, Math.floor(ring.length / 2))
    const kept = ends.flatMap((from, k) => {
      const to = ends[(k + 1) % ends.length]!
      const piece = to > from ? ring.slice(from, to + 1) : [...ring.slice(from), ...ring.slice(0, to + 1)]
      return thin(piece).slice(0, -1)
    })
    return kept.length < 3 ? '' : `M${kept.map((p) => p.join(' ')).join('L')}z`
  }
  return {
    width,
    height: Math.ceil((north - south) * scale),
    review: json.review ?? '',
    places: json.features.map((f, i) => {
      const [x, y] = place(f.properties.cp ?? f.properties.center ?? shapes[i]![0]![0]!)
      return {
        code: String(f.id ?? f.properties.adcode),
        name: f.properties.name,
        en: f.properties.en ?? f.properties.name,
        x,
        y,
        outline: rings[i]!.map(outline).join(''),
      }
    }),
  }
}

function bounds(list: number[]): [number, number] {
  return list.reduce<[number, number]>(([a, b], v) => [Math.min(a, v), Math.max(b, v)], [Infinity, -Infinity])
}

/** Douglas and Peucker: leaves out what lies nearer to the line than the tolerance, the same in either direction. */
function thin(line: Point[]): Point[] {
  const a = line[0]!,
    b = line.at(-1)!
  const long = Math.hypot(b[0] - a[0], b[1] - a[1])
  let far = 0,
    at = 0
  for (let i = 1; i < line.length - 1; i++) {
    const p = line[i]!
    const d = long
      ? Math.abs((b[0] - a[0]) * (a[1] - p[1]) - (a[0] - p[0]) * (b[1] - a[1])) / long
      : Math.hypot(p[0] - a[0], p[1] - a[1])
    if (d > far) {
      far = d
      at = i
    }
  }
  return far < tolerance ? [a, b] : [...thin(line.slice(0, at + 1)).slice(0, -1), ...thin(line.slice(at))]
}
