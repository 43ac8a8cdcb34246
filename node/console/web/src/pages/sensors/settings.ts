import { client, Problem, unwrap, type Schemas } from '../../api/client'
import { useLoad } from '../../load'
import { hasRight } from '../../session'
import { i18n } from '../../words'

/** A configured collector: a source, which captures packets, or an input, which receives logs. */
export type Collected = Schemas['Collected']
export type CollectorKind = 'sources' | 'inputs'

/** Loads this node's collection settings, if the user may change them. */
export const useCollectionSettings = () =>
  useLoad(async (o) => (hasRight('system') ? unwrap(client.GET('/api/v1/settings', o)) : undefined), { every: 3000 })

/**
 * The input types that the console can configure. Each has the settings that its form shows, with their defaults. The
 * node leaves an input's other settings unchanged.
 */
export const inputTypes: Record<string, Record<string, string | boolean>> = {
  syslog: { listen: '0.0.0.0:514', protocol: 'udp', tls: false },
  file: { paths: '', start: 'end' },
  http: { listen: '0.0.0.0:9200', tls: true },
  netflow: { listen: '0.0.0.0:2055' },
  snmptrap: { listen: '0.0.0.0:162' },
  journald: { units: '', start: 'end' },
  agent: {},
  wef: { listen: '0.0.0.0:5986' },
  suricata: { paths: '', start: 'end' },
  zeek: { paths: '', start: 'end' },
}

/** Returns the program with which Windows hosts send to an input, or undefined if they cannot use it. */
export function windowsSender({ settings }: Collected) {
  if (settings.type === 'syslog') return settings.protocol === 'tcp' ? 'nxlog' : undefined
  return { wef: 'wef', http: 'winlogbeat' }[String(settings.type)]
}

/** Patterns for the node's error texts, by their message key under `collection.error`. */
const causes = {
  no_right: /capturing (\S+): no right to capture/,
  no_interface: /capturing (\S+): no such interface/,
  down: /capturing (\S+): the interface is down/,
  captured: /interface (\S+) is already captured/,
  in_use: /listen \w+ (\S+): bind: address already in use/,
  low_port: /listen \w+ (\S+): bind: permission denied/,
  foreign: /listen \w+ (\S+): bind: cannot assign/,
  address: /^listen: "(.*)" is not an address/,
  outside: /^(.+) is outside the directories whose logs may be read from the console: (.*)$/,
  relative: /^paths: "(.*)" is no whole path/,
  no_directory: /there is no directory (.+) on the node/,
  directory: /: (\/.*) is a directory/,
  unreadable: /the node may not read (.+?): give/,
  filter: /is no filter: column (\d+)/,
  name: /there is already the \w+ (.+)$/,
  agent: /one input of type agent/,
  network: /^networks: entry (\d+): "(.*)" is not an address/,
  only_network: /^networks: "(.*)" is not an address/,
  everything: /^"(.*)" is every address/,
}

/**
 * Explains why a source or input does not open, with the remedy, in the user's language. Returns undefined if the
 * error text matches none of `causes`.
 */
export function explainOpenFailure(text = ''): string | undefined {
  for (const [name, pattern] of Object.entries(causes)) {
    const found = pattern.exec(text)
    if (found) return i18n.global.t(`collection.error.${name}`, found.slice(1))
  }
}

/** Unwraps the response to a change. A common refusal is thrown in the user's language. */
export const unwrapSettingsChange = <T>(call: Promise<{ data?: T; error?: unknown; response: Response }>) =>
  unwrap(call).catch((e) => Promise.reject((e instanceof Problem && explainOpenFailure(e.message)) || e))

/**
 * Replaces the source or input of that name, or adds one if `name` is undefined. Empty values mean the default. `files`
 * holds the content for settings that name a file, such as `tokens_file`; the node stores those files.
 */
export function saveCollector(
  kind: CollectorKind,
  name: string | undefined,
  values: Record<string, unknown>,
  files?: Record<string, string>,
) {
  const body = { settings: Object.fromEntries(Object.entries(values).filter(([, v]) => String(v ?? '') !== '')), files }
  return unwrapSettingsChange(
    name
      ? client.PUT(`/api/v1/settings/${kind}/{name}`, { params: { path: { name } }, body })
      : client.POST(`/api/v1/settings/${kind}`, { body }),
  )
}
