/** A step (a machine) of an attack path, with its position in the grid. `from` is the previous step of the path. */
export interface PlacedStep<T> {
  step: T
  column: number
  row: number
  from?: PlacedStep<T>
}

/**
 * Lays out paths as trees. Steps with the same key appear once, and each branch starts a new row. Paths with a common
 * prefix must be adjacent in `paths`.
 */
export function layOutPaths<T>(paths: T[][], keyOf: (step: T) => string): PlacedStep<T>[] {
  const placed = new Map<string, PlacedStep<T>>()
  let last: PlacedStep<T> | undefined
  for (const path of paths) {
    let from: PlacedStep<T> | undefined
    for (const [column, step] of path.entries()) {
      if (!placed.has(keyOf(step))) {
        const startsBranch = from !== last
        const row = (last?.row ?? 0) + (startsBranch ? 1 : 0)
        last = { step, column, from, row }
        placed.set(keyOf(step), last)
      }
      from = placed.get(keyOf(step))
    }
  }
  return [...placed.values()]
}
