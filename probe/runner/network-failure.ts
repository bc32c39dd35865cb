/**
 * Decides whether a failure may be that of the probe's own resolver or uplink. A control look-up then
 * decides (probe/control-lookups.ts). Pure.
 */
import type { PeerStep } from '../../common/monitor-types/peer-steps.ts'
import { ownNetworkStage } from '../../common/outcomes.ts'
import { scopeOf } from '../../common/smtp/address-policy.ts'
import { bounded } from './failed-attempt.ts'
import type { Ending } from './round-trip-state.ts'

type Seen = Pick<Ending, 'outcome' | 'detail' | 'silent'>

/** A refused connection is no exception, because a router without an uplink may refuse it too. */
function dependsOnUplink({ outcome, detail: { address }, silent }: Seen): boolean {
  if (outcome === 'dns') return silent === true
  // A test that was cut off in its first attempt does not know how far it got.
  if (address === undefined) return outcome === 'unreachable'
  return (outcome === 'unreachable' || outcome === 'timeout') && scopeOf(address) === 'internet'
}

/**
 * Such a failure counts in any case, because the site may have no internet. A look-up can only support it.
 */
const isSilenceOnSite = ({ detail: { address }, silent }: Seen): boolean =>
  silent === true && address !== undefined && scopeOf(address) === 'site'

export const needsLookup = (seen: Seen): boolean => dependsOnUplink(seen) || isSilenceOnSite(seen)

/** The step that failed, if it is among those that a peer can check for this test. */
export function failedPeerStep(
  { outcome, detail }: Seen,
  steps: readonly PeerStep[] = [],
): PeerStep | undefined {
  const hasFailed: Record<PeerStep, boolean> = {
    port_25: outcome === 'unreachable' && (detail.port ?? 25) === 25,
    inbox: outcome === 'timeout' && (detail.direction ?? 'outgoing') === 'outgoing',
  }
  return steps.find((step) => hasFailed[step])
}

/** Marks a failure to get through as the server's. A lost reply is not marked: the inbox may be at fault. */
export const withWorkingNetwork = (ending: Ending): Ending =>
  ending.outcome === 'unreachable' || ending.silent
    ? { ...ending, detail: { ...ending.detail, network_ok: true } }
    : ending

export function withoutWorkingNetwork(ending: Ending): Ending {
  if (!dependsOnUplink(ending)) return ending
  const { short_timeout_s: _, reason: seen = '', ...detail } = ending.detail
  const reason = bounded(`The probe's own DNS or uplink is not known to have worked. ${seen}`)
  return { ...ending, outcome: 'not_run', hard: false, detail: { ...detail, stage: ownNetworkStage, reason } }
}
