/**
 * What a failed test itself shows about its probe's health, where no reference server can: the probe has
 * checked the failed step against a peer, by a control look-up or with a control message, or got an answer.
 */

import { arrivalOf } from '../../../common/monitor-types/kinds.ts'
import type { Arrival } from '../../../common/monitor-types/monitor-type.ts'
import { firstPortOf } from '../../../common/monitor-types/peer-steps.ts'
import { isReturnAddress } from '../../../common/wire/abilities.ts'
import type { TestPlan } from '../../../common/wire/assignment.ts'
import type { ResultDetail } from '../../../common/wire/results.ts'
import { has, type Impaired } from './impairments.ts'
import { type HealthEvidence, needsCorroboration, type OwnTest } from './probe-health.ts'

/** From the result's detail. */
export type OwnChecks = {
  [Name in 'peer_check' | 'network_ok' | 'reason_code' | 'direction' | 'port']?:
    | ResultDetail[Name]
    | null
    | undefined
}
type Failed = Pick<OwnTest, 'outcome' | 'stage'>
type Tested = Pick<TestPlan, 'kind' | 'target'> & { quorum: number }
type Health = HealthEvidence & { port_suspect?: true }

const proven = { doubted: false, proved: true, proved_since: true }

/** `health`: what the probe's other tests show. It stands where the test has no proof of its own. */
export function withFleetProof(health: Health, test: Failed, checks: OwnChecks, monitor: Tested): Health {
  if (!needsCorroboration(test)) return health
  if (checks.peer_check === 'passed') return proven
  // A later pass elsewhere may only show that the probe has been repaired.
  if (checks.peer_check === 'stopped') return { ...health, proved: false, proved_since: false }
  // The rest is enough only if another location has to agree. Otherwise a re-test is needed (counting.ts).
  if (monitor.quorum === 1) return health
  if (hasCheckedPath(test, checks, monitor)) return { ...health, ...proven }
  // DNS or the server has answered, so only the probe's other tests can speak against it.
  const isAnswer = test.outcome === 'dns' || test.outcome === 'tls' || isRefusal(checks)
  return isAnswer ? { ...health, proved: true, proved_since: true } : health
}

/** Peers that are known to run have stopped answering, so not even a second test makes the failure count. */
export const isBehindOwnBlock = ({ peer_check }: OwnChecks, probe: Impaired): boolean =>
  peer_check === 'stopped' && has(probe, 'port_25_blocked')

function hasCheckedPath({ outcome }: Failed, checks: OwnChecks, monitor: Tested): boolean {
  const { network_ok, direction, port } = checks
  // The probe has read the mailbox in which the message is missing. That of forwards gets control messages.
  const isRead: Record<Arrival, boolean> = {
    forward_mailbox: true,
    mailbox: direction !== 'outgoing',
    inbox: false,
    nowhere: false,
  }
  if (outcome === 'timeout') return isRead[arrivalOf(monitor.kind)]
  if (!network_ok) return false
  return outcome === 'dns' || (port ?? firstPortOf(monitor)) !== 25
}

/** Providers block port 25 by dropping packets. Where no peer can tell, a refusal is taken as an answer. */
const isRefusal = ({ network_ok, peer_check, reason_code }: OwnChecks): boolean =>
  network_ok === true && !peer_check && reason_code === 'connection_refused'

/**
 * Whether the probe makes the checks that `withFleetProof` relies on. One without a return address can use no
 * reference server, but before 0.7 it then made no control look-ups either.
 */
export function makesOwnChecks(
  probe: { return_domain: string; capabilities: readonly string[] | null },
  hasReferences: boolean,
): boolean {
  if (hasReferences && isReturnAddress(probe.return_domain)) return false
  return probe.capabilities?.includes(hasReferences ? 'peer_checks' : 'control_lookup') ?? false
}
