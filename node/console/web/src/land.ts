/**
 * A map that is ready to be drawn in a box of `width` by `height`. Each place has an SVG path (`outline`) and the
 * position of its marker. `review` is the official review number (审图号) that is shown with the map.
 */
export type Land = {
  width: number
  height: number
  review: string
  places: { code: string; name: string; en: string; x: number; y: number; outline: string }[]
}

/**
 * An administrative subdivision, in longitudes and latitudes. `label` is the position of its marker. Each ring is a
 * closed polygon whose last point repeats the first.
 */
export type Area = { code: string; name: string; name_en?: string; label: number[]; rings: number[][][] }

type Point = [number, number]

const width = 1000
/** How far a simplified outline may deviate, in the units of `width`. It is less than a pixel on a desktop screen. */
const tolerance = 1.1

/** Projects areas and simplifies their outlines, without opening gaps between neighbours. */
export function drawLand(areas: Area[], review: string): Land {
  const shapes = areas.map((area) => area.rings)
  const all = shapes.flat(2)
  const [west, east] = bounds(all.map((p) => p[0]!))
  const [south, north] = bounds(all.map((p) => p[1]!))
  // The projection is equirectangular: a degree of longitude is shortened by the cosine of the middle latitude.
  const longitudeFactor = Math.cos((((south + north) / 2) * Math.PI) / 180)
  const scale = width / ((east - west) * longitudeFactor)
  const project = ([lon = 0, lat = 0]: number[]): Point => [
    Math.round((lon - west) * longitudeFactor * scale * 10) / 10,
    Math.round((north - lat) * scale * 10) / 10,
  ]
  const rings = shapes.map((s) => s.map((ring) => ring.slice(0, -1).map(project)))

  // Two neighbours must simplify their common border in the same way, or gaps would open. Each ring is therefore cut
  // at its junctions, the points where the bordering areas change, and each piece is simplified on its own.
  // `owners` maps a point to the indexes of the areas that have it, joined into a string such as " 2 5".
  const owners = new Map<string, string>()
  rings.forEach((s, i) =>
    s.forEach((ring) => new Set(ring.map(String)).forEach((p) => owners.set(p, `${owners.get(p) ?? ''} ${i}`))),
  )
  const outline = (ring: Point[]) => {
    // A point is a junction if its list of owners is longer than that of an adjacent point, or differs from both.
    const junctions = ring
      .map((_, i) => i)
      .filter((i) => {
        const [before, own, after] = [i - 1, i, i + 1].map((k) => owners.get(String(ring.at(k % ring.length)))!)
        return own!.length > before!.length || own!.length > after!.length || (own !== before && own !== after)
      })
    // A ring with fewer than two junctions, such as an island, is cut into two halves instead.
    if (junctions.length < 2) junctions.splice(0, junctions.length, 0, Math.floor(ring.length / 2))
    const kept = junctions.flatMap((from, k) => {
      const to = junctions[(k + 1) % junctions.length]!
      const piece = to > from ? ring.slice(from, to + 1) : [...ring.slice(from), ...ring.slice(0, to + 1)]
      return thin(piece).slice(0, -1)
    })
    return kept.length < 3 ? '' : `M${kept.map((p) => p.join(' ')).join('L')}z`
  }
  return {
    width,
    height: Math.ceil((north - south) * scale),
    review,
    places: areas.map((area, i) => {
      const [x, y] = project(area.label)
      const outlines = rings[i]!.map(outline).join('')
      return { code: area.code, name: area.name, en: area.name_en ?? area.name, x, y, outline: outlines }
    }),
  }
}

function bounds(list: number[]): [number, number] {
  return list.reduce<[number, number]>(([a, b], v) => [Math.min(a, v), Math.max(b, v)], [Infinity, -Infinity])
}

/** Simplifies a line with the Douglas-Peucker algorithm. It keeps the same points if the line is reversed. */
function thin(line: Point[]): Point[] {
  const a = line[0]!,
    b = line.at(-1)!
  const length = Math.hypot(b[0] - a[0], b[1] - a[1])
  // Find the point that is farthest from the straight line through a and b, or from a if the two coincide.
  let maxDistance = 0,
    farthest = 0
  for (let i = 1; i < line.length - 1; i++) {
    const p = line[i]!
    const distance = length
      ? Math.abs((b[0] - a[0]) * (a[1] - p[1]) - (a[0] - p[0]) * (b[1] - a[1])) / length
      : Math.hypot(p[0] - a[0], p[1] - a[1])
    if (distance > maxDistance) {
      maxDistance = distance
      farthest = i
    }
  }
  if (maxDistance < tolerance) return [a, b]
  return [...thin(line.slice(0, farthest + 1)).slice(0, -1), ...thin(line.slice(farthest))]
}
