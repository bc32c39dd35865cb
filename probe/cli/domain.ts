/** `mailscout check DOMAIN`: finds and checks the domain's servers, and checks its deliverability. */
import { setMaxListeners } from 'node:events'
import { domainOf } from '../../common/mail/headers.ts'
import { uuidv7 } from '../../common/runtime.ts'
import type { DomainCheckResults } from '../../common/wire/deliverability.ts'
import { type Discovery, discover } from '../discovery/discover.ts'
import { createNetwork, type NetworkOptions } from '../discovery/network.ts'
import type { ServiceCheck } from './both-certificates.ts'
import type { DomainOptions } from './domain-options.ts'

type Options = NetworkOptions & { dnsServers: readonly string[] }

/** `subject`: a domain or a mail address. `extend` adds to the check of each service. */
export async function examineDomain(
  subject: string,
  given: DomainOptions | undefined,
  options: Options,
  extend: (check: ServiceCheck) => ServiceCheck,
): Promise<[Discovery, DomainCheckResults | undefined]> {
  // Load this before timing any service, because loading mailauth briefly blocks the process.
  const checks = given?.servicesOnly ? undefined : await import('../deliverability/domain/check-domain.ts')
  // Each check listens for the abort, and Node warns about more than ten listeners.
  setMaxListeners(0, options.signal)
  const { runtime, deadlineMs } = options
  const { selectors = [], addresses = [], blocklists = [] } = given ?? {}
  const id = uuidv7(runtime)
  const domain = domainOf(subject)
  const keys = selectors.map((key) => ({ selector: key.selector, domain: key.domain ?? domain }))
  const request = { domain_id: id, customer_id: id, domain, selectors: keys, addresses, blocklists }
  const timeout = new AbortController()
  const cancel = runtime.setTimer(deadlineMs, () => timeout.abort())
  const network = createNetwork(options)
  return await Promise.all([
    discover(subject, { ...network, check: extend(network.check) }),
    checks?.checkDomain(request, { ...options, port25Blocked: false, signal: timeout.signal }),
  ]).finally(cancel)
}
