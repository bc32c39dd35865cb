/**
 * Verifies deliverability requests, and signs reports and samples. Nothing is kept on disk or resent, because
 * the coordinator repeats its requests.
 */

import type { Logger } from '../../common/log.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { Capabilities } from '../../common/wire/capabilities.ts'
import type {
  DomainCheckRequest,
  DomainCheckResults,
  MessageSample,
} from '../../common/wire/deliverability.ts'
import { type ProbeFrame, wireVersion } from '../../common/wire/frames.ts'
import { open, seal } from '../../common/wire/seal.ts'
import type { CoordinatorKeys } from './coordinator-keys.ts'
import type { Identity } from './identity.ts'
import { fromCoordinator, toCoordinator } from './parties.ts'

/** Resolves with undefined if there is nothing to report. */
export type CheckDomain = (request: DomainCheckRequest) => Promise<DomainCheckResults | undefined>

export type DomainChecksOptions = {
  runtime: Runtime
  identity: Pick<Identity, 'probeId' | 'installation' | 'keyPair'>
  keys: Pick<CoordinatorKeys, 'trustedAt'>
  checkDomain: CheckDomain
  send: (frame: ProbeFrame) => void
  /** Of the current session. */
  capabilities: () => Capabilities
  logger: Logger
}

export type DomainChecks = {
  /** Resolves once the check is queued. Throws a coded error for a request that is not authentic. */
  accept(jws: string): Promise<void>
  reportSample(sample: MessageSample): Promise<void>
}

export function createDomainChecks(options: DomainChecksOptions): DomainChecks {
  const { runtime, identity, keys, checkDomain, send, logger } = options
  const signing = () => toCoordinator(identity, runtime.wallMs())
  const answer = async (request: DomainCheckRequest): Promise<void> => {
    const report = await checkDomain(request)
    if (report === undefined) return
    const body = options.capabilities().includes('tls_rpt') ? report : withoutTlsRpt(report)
    send({
      v: wireVersion,
      type: 'domain_checked',
      report: await seal('domain_check_report', body, signing()),
    })
  }

  return {
    async accept(jws) {
      const nowMs = runtime.wallMs()
      const { body: request } = await open(
        'domain_check_request',
        jws,
        fromCoordinator(identity, keys, nowMs),
      )
      answer(request).catch((error: unknown) =>
        logger.error({ err: error }, 'a domain check was not reported'),
      )
    },
    async reportSample(body) {
      send({ v: wireVersion, type: 'sample', sample: await seal('message_sample', body, signing()) })
    },
  }
}

const withoutTlsRpt = ({ domain_id, results, records }: DomainCheckResults): DomainCheckResults => ({
  domain_id,
  results: results.filter(({ check }) => check !== 'tls_rpt'),
  records: records.filter(({ kind }) => kind !== 'tls_rpt'),
})
