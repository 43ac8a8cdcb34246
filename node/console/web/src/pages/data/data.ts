import type { Schemas } from '../../api/client'
import { router } from '../../router'
import { optionsOf, localized } from '../dispatch/dispatch'

export type Class = Schemas['DataClass']
export type Posture = Schemas['DataPosture']

/** The category of alerts about data. */
export const category = 'data-security'

export const gradeOptions = () => optionsOf('data.grades', ['4', '3', '2', '1'])
export const classOptions = (classes: Class[]) => classes.map((c) => ({ value: c.id, label: className(classes, c.id) }))
/** Counts the assets of the two highest grades, 3 and 4. */
export const sensitive = ({ grades }: { grades: number[] }) => grades[3]! + grades[4]!
export const stalled = ({ state }: Schemas['DataSummary']) => state === 'failed' || state === 'unauthorised'

/** Returns a class's name, or its ID for a class that only a site below knows. */
export function className(classes: Class[], id = ''): string {
  const known = classes.find((c) => c.id === id)
  return known ? localized({ zh: known.name_zh, en: known.name }) : id
}

export const toView = (view: string, query: Record<string, string> = {}) => ({
  query: { scope: router.currentRoute.value.query.scope, view, ...query },
})
