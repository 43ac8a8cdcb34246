import type { Schemas } from '../../api/client'
import { i18n } from '../../words'

export type InventoryRow = Schemas['InventoryRow']
export type Service = Schemas['FoundOpenPort']

const protocols: Record<string, string> = {
  mysql: 'MySQL',
  pgsql: 'PostgreSQL',
  mssql: 'SQL Server',
  tns: 'Oracle',
  redis: 'Redis',
  rfb: 'VNC',
  krb5: 'Kerberos',
}

export const protocolOf = ({ protocol = '' }: Service) => protocols[protocol] ?? protocol.toUpperCase()
export const softwareOf = (s: Service) => (s.product ? `${s.product} ${s.version ?? ''}` : protocolOf(s))
export const assetTitle = (r: InventoryRow) =>
  r.asset?.name ?? r.machine?.names?.[0] ?? i18n.global.t('discovery.unregistered')
export const isAddress = (text: string) => /^(\d{1,3}(\.\d{1,3}){3}|[\da-f]*:[\da-f]*:[\da-f:]*)$/i.test(text)

/** Returns a link to the details of an address at a site. */
export const addressLink = (ip: string, site?: string) => ({ path: '/assets', query: { ip, at: site } })

/** Splits the items of a comma-separated field at whitespace, and drops empty ones. */
export const splitItems = (list: string[] = []) => list.flatMap((text) => text.split(/\s+/)).filter(Boolean)
