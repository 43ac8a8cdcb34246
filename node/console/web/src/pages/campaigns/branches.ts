/** A member in the picture. `hidden` counts the members below it that are not drawn. */
export interface Branch {
  index: number
  children: Branch[]
  hidden: number
}

const maxDrawn = 16
const maxDepth = 4

/** Builds the tree of a campaign's links. The members nearest to the root are drawn. */
export function buildBranches(members: { link?: { from: number } }[]): Branch {
  const linked = members.map((): number[] => [])
  members.forEach(({ link }, index) => link && linked[link.from]!.push(index))
  const root: Branch = { index: members.findIndex((m) => !m.link), children: [], hidden: 0 }
  const queue = [{ index: root.index, nearestDrawn: root, depth: 0 }]
  for (const { index, nearestDrawn, depth } of queue) {
    for (const child of linked[index]!) {
      const isDrawn = queue.length < maxDrawn && depth < maxDepth
      const branch: Branch = { index: child, children: [], hidden: 0 }
      if (isDrawn) nearestDrawn.children.push(branch)
      else nearestDrawn.hidden++
      queue.push({ index: child, nearestDrawn: isDrawn ? branch : nearestDrawn, depth: depth + 1 })
    }
  }
  return root
}

export const measureDepth = (branch: Branch): number =>
  Math.max(0, ...branch.children.map((child) => 1 + measureDepth(child)))
