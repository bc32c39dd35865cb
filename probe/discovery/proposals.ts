/** Decides which of the tried servers to propose as monitors. Pure. */

import { classifyAddress, createAddressPolicy } from '../../common/smtp/address-policy.ts'
import { smtpPort } from '../../common/smtp/mx.ts'
import type { UntrustedCertificate } from '../../common/wire/discovery.ts'
import type { Service, ServiceResult } from '../checks/service.ts'
import type { Source } from './candidates.ts'
import type { Role } from './endpoints.ts'

/** A possible monitor, the sources that named its server, and the result of checking it without a login. */
export type Proposal = Service & {
  role: Role
  sources: Source[]
  result: ServiceResult
  certificate?: UntrustedCertificate | undefined
}

/**
 * A published server is kept even if it is down, because that is worth knowing. A guess is kept only if a
 * server answered, and only one per port, because the usual names are mostly aliases of one server.
 */
export function chooseProposals(tried: readonly Proposal[]): Proposal[] {
  const isGuess = ({ sources }: Proposal) => sources.includes('guess')
  const answered = tried.filter((one) => isGuess(one) && isMailServer(one.result))
  const best = [...Map.groupBy(answered, ({ target }) => target.port).values()].map(
    (same) => same.find(({ result }) => result.outcome === 'ok') ?? same[0],
  )
  return tried.filter((one) => !isGuess(one) || best.includes(one))
}

/** An open port alone proves little: some firewalls and load balancers accept every connection. */
const isMailServer = ({ tls, detail, stages }: ServiceResult): boolean =>
  tls !== undefined ||
  detail.server_words !== undefined ||
  stages.slice(0, -1).some(({ name }) => name === 'banner')

/** Whether every connection to port 25 on the Internet timed out, as it does where a firewall drops them. */
export function isPort25Silent(results: readonly ServiceResult[]): boolean {
  const policy = createAddressPolicy()
  const outside = results.filter(({ attempts }) =>
    attempts.some(
      ({ address, port }) => port === smtpPort && classifyAddress(address, policy).kind === 'public',
    ),
  )
  return outside.length > 0 && outside.every(({ noConnection }) => noConnection === 'timeout')
}
