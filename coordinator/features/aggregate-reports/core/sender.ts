/** Names the sender of a row. The name must not change when its authentication breaks. */
import { isInOrganization, organizationOf, registrantOf } from '../../../core/domains/organization.ts'
import type { DmarcRow } from './report.ts'
import { serviceAt } from './services.ts'

/** Stands for rows without an address, and for the smallest senders of a crowded day. */
export const otherSenders = ''

/** `host` is the forward-confirmed name of the row's address, and `own` the domain's organization. */
export function senderOf(row: DmarcRow, host: string | null, own: string): string {
  if (host === null) return (row.spf === 'passed' && serviceAt(row.spf_domain)) || row.address
  const organization = organizationOf(host)
  const service = serviceAt(registrantOf(host))
  if (service !== undefined) return service
  return isInOrganization(host, own) || spellsAddress(host, row.address) ? host : organization
}

/** The default name of a rented server or a home connection, whose neighbors belong to other people. */
function spellsAddress(host: string, address: string): boolean {
  const numbers = new Set(host.match(/\d+/g)?.map(Number))
  return address.split('.').every((octet) => numbers.has(Number(octet)))
}
