import type { Schemas } from '../../api/client'
import { i18n } from '../../words'

/** The conditions that narrow a false positive and its suppression. */
export type Conditions = Schemas['ExceptionConditions']

export const conditionNames = ['url', 'parameter', 'program', 'parent', 'account'] as const
export type ConditionName = (typeof conditionNames)[number]

/** Names the conditions that are set, with their values. */
export const formatConditions = (conditions: Conditions = {}) =>
  conditionNames
    .filter((name) => conditions[name])
    .map((name) => `${i18n.global.t(`false_alarm.except.${name}`)} ${conditions[name]}`)
    .join(' · ')

/** Returns the conditions in a line of a `suppress` policy, where they follow the name of the detector. */
export function parseConditions(line: string): Conditions {
  const [, quoted, plain] = /(?:^| )detector=(?:"\w+\?((?:[^"\\]|\\.)*)"|\w+\?(\S*))/.exec(line) ?? []
  const query = quoted?.replace(/\\(.)/g, '$1') ?? plain ?? ''
  return Object.fromEntries(new URLSearchParams(query.replaceAll('+', '%2B')))
}
