export interface PlacedStep<T> {
  step: T
  column: number
  row: number
  from?: PlacedStep<T>
}

/** Lays out paths as trees: a shared machine appears once, and each branch has a row. Paths with a common prefix must be adjacent. */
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
