import { domainOf } from '../../../common/mail/headers.ts'
import type { Runtime } from '../../../common/runtime.ts'
import { type MailHost, type MailResolver, resolveHost, resolveMailHosts } from '../../../common/smtp/mx.ts'
import type { TargetOf } from '../../../common/wire/assignment.ts'

export type Destination = Pick<TargetOf<'smtp'>, 'address' | 'host' | 'domain' | 'implicit_mx'>

/**
 * The servers of a target, best first. A domain that has lost its MX records often still has the address of
 * its web server, so a check of the domain does not fall back to that.
 */
export async function hostsOf(
  { address = '', host, domain, implicit_mx }: Destination,
  { resolver, runtime }: { resolver: MailResolver; runtime: Pick<Runtime, 'randomBytes'> },
): Promise<MailHost[]> {
  if (host !== undefined) return [await resolveHost(host, resolver)]
  if (domain === undefined) return await resolveMailHosts(domainOf(address), resolver, runtime)
  return await resolveMailHosts(domain, resolver, runtime, { needsMx: !implicit_mx })
}
