/** Finds the monitors to propose for a domain or a mail address. Discovery never logs in. */

import { isNegativeAnswer } from '../../common/dns/resolver.ts'
import { errorMessage } from '../../common/errors.ts'
import { domainOf } from '../../common/mail/headers.ts'
import { providerOf } from '../../common/mail-providers.ts'
import { type MailResolver, mailExchanges, type SrvResolver } from '../../common/smtp/mx.ts'
import type { Service, ServiceResult } from '../checks/service.ts'
import { findAutoconfig, type HttpGet } from './autoconfig.ts'
import { candidatesOf } from './candidates.ts'
import { clientServices, serviceAt } from './endpoints.ts'
import { chooseProposals, type Proposal } from './proposals.ts'

/** `get` and `check` apply the time limits and the address policy. See network.ts. */
export type DiscoveryNetwork = {
  resolver: MailResolver & SrvResolver
  get: HttpGet
  check: (service: Service) => Promise<ServiceResult>
}

export type Discovery = {
  provider: string | undefined
  /** Why the domain has no MX to try: it does not exist, has a null MX, or DNS failed. */
  mxProblem: string | undefined
  proposals: Proposal[]
  /** Sources that exist but could not be used. */
  notes: string[]
}

/** `subject`: a domain or a mail address, with the domain in its ASCII form. Never rejects. */
export async function discover(subject: string, network: DiscoveryNetwork): Promise<Discovery> {
  const domain = domainOf(subject)
  const [{ mx, mxProblem }, srv, autoconfig] = await Promise.all([
    findMx(domain, network.resolver),
    findSrv(domain, network.resolver),
    findAutoconfig(domain, subject.includes('@') ? subject : undefined, network.get),
  ])
  const provider = providerOf(mx?.[0] ?? '')
  const tried = await Promise.all(
    candidatesOf({ domain, mx, srv, autoconfig: autoconfig.endpoints, provider }).map(async (candidate) => {
      const service = serviceAt(candidate)
      const { role, sources } = candidate
      return { ...service, role, sources, result: await network.check(service) }
    }),
  )
  const failed = srv.filter(({ isFailed }) => isFailed).map(({ service }) => service.srv)
  const srvNotes = failed.length === 0 ? [] : [`The SRV lookup failed for ${failed.join(', ')}.`]
  const notes = [...srvNotes, ...autoconfig.notes]
  return { provider: provider?.name, mxProblem, proposals: chooseProposals(tried), notes }
}

async function findMx(
  domain: string,
  resolver: MailResolver,
): Promise<{ mx?: string[]; mxProblem?: string }> {
  try {
    const records = await mailExchanges(domain, resolver)
    records.sort((a, b) => a.priority - b.priority || a.exchange.localeCompare(b.exchange))
    return { mx: records.map(({ exchange }) => exchange) }
  } catch (error) {
    return { mxProblem: errorMessage(error) }
  }
}

const findSrv = (domain: string, resolver: SrvResolver) =>
  Promise.all(
    clientServices.map((service) =>
      resolver.resolveSrv(`${service.srv}.${domain}`).then(
        (records) => ({ service, records, isFailed: false }),
        (error: unknown) => ({ service, records: [], isFailed: !isNegativeAnswer(error) }),
      ),
    ),
  )
