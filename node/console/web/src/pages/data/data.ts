import type { Schemas } from '../../api/client'
import { router } from '../../router'
import { optionsOf, localized } from '../dispatch/dispatch'

// Helpers for the data security pages. Data is sorted into classes, and graded by sensitivity from 1 (lowest) to 4.
export type DataClass = Schemas['DataClass']
export type Posture = Schemas['DataPosture']

/** The category of alerts about data. */
export const dataAlertCategory = 'data-security'

export const gradeOptions = () => optionsOf('data.grades', ['4', '3', '2', '1'])
export const classOptions = (classes: DataClass[]) =>
  classes.map((c) => ({ value: c.id, label: className(classes, c.id) }))
/** Counts the assets of the two highest grades, 3 and 4. */
export const countSensitiveAssets = ({ grades }: { grades: number[] }) => grades[3]! + grades[4]!
/** Reports whether the scan of a data source has failed, or lacks an authorisation. */
export const isStalled = ({ state }: Schemas['DataSummary']) => state === 'failed' || state === 'unauthorised'

/** Returns a class's name, or its ID for a class that only a site below knows. */
export function className(classes: DataClass[], id = ''): string {
  const known = classes.find((c) => c.id === id)
  return known ? localized({ zh: known.name_zh, en: known.name }) : id
}

/** Returns a link to another view of the current page. The link keeps `scope`, the selection of sites. */
export const viewLink = (view: string, query: Record<string, string> = {}) => ({
  query: { scope: router.currentRoute.value.query.scope, view, ...query },
})
