export interface Point {
  x: number
  y: number
}

/**
 * Scales monthly values to points in an SVG box of 100 by 100, with the value 0 at the bottom. Each point is centred in
 * its month's column. A month without a value has no point.
 */
export function scalePoints(values: (number | undefined)[]): (Point | undefined)[] {
  const top = Math.max(1, ...values.map((v) => v ?? 0))
  return values.map((v, i) =>
    v === undefined ? undefined : { x: (100 * (i + 0.5)) / values.length, y: 100 - (100 * v) / top },
  )
}

/** The SVG path through points, broken where one is missing. */
export const toSvgPath = (points: (Point | undefined)[]) =>
  points.map((p, i) => (p ? `${points[i - 1] ? 'L' : 'M'}${p.x} ${p.y}` : '')).join('')
