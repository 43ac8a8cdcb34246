import { i18n } from '../../words'

const builtIn: Record<string, string> = { '(block list)': 'blocking.by_list', '(isolation)': 'alerts.action.isolate' }

/** Names what has caused an order: the site's block lists, a host's isolation, or a rule of the emergency plan. */
export const describeOrderRule = (rule = '') => i18n.global.t(builtIn[rule] ?? 'response_actions.by_rule', { id: rule })
