/** The maximum time to alert that a monitor states now, and the verdicts on which that rests. */
import { domainOfTarget } from '../../core/evaluation/contradiction.ts'
import { latestVerdict, verdictOf } from '../../core/evaluation/verdict.ts'
import { isBehindOwnBlock, makesOwnChecks, withFleetProof } from '../../core/fleet/fleet-proof.ts'
import { activeLocations, firstTestWaitS, type Timing } from '../../core/time-to-alert/detection-bound.ts'
import {
  type Installation,
  isSelfCheckWaived,
  type TimedLocation,
  type TimeToAlert,
  timeToAlert,
} from '../../core/time-to-alert/time-to-alert.ts'
import { checksItself } from '../../core/time-to-alert/unchecked-steps.ts'
import type { LatestTest } from '../../store/monitors/latest-tests.ts'
import type { MonitorRow } from '../../store/monitors/monitor-rows.ts'

export type EvaluatedLocation = LatestTest & ReturnType<typeof latestVerdict>

type Shown = Pick<
  MonitorRow,
  'kind' | 'target' | 'overdue_s' | 'latest' | 'now_ms' | 'decision' | 'pause' | 'steps'
>

export function statedTimeToAlert(
  monitor: Timing & Shown,
  installation: Installation,
): { locations: EvaluatedLocation[]; alertTime: TimeToAlert } {
  const { latest, now_ms, decision } = monitor
  const known = {
    self_check_waived: isSelfCheckWaived(monitor, installation),
    port_confirmed: decision === 'down',
  }
  const locations = latest.map((location) => {
    const test = location.test && { ...location.test, ...ownProofOf(location, monitor, installation) }
    const network_confirmed = known.self_check_waived && location.detail?.network_ok === true
    const unsupported = isBehindOwnBlock(location.detail ?? {}, location)
    const withVerdict = test && {
      ...test,
      ...verdictOf(test, location, now_ms, { ...known, network_confirmed, unsupported, ...test }),
    }
    return { ...location, test, ...latestVerdict(withVerdict, monitor, now_ms) }
  })
  return { locations, alertTime: timeWith(monitor, locations, installation).alertTime }
}

/** The longest time from the start of a failing test to the alert, or null if none can be stated. */
export function timeAfterFailureS(
  monitor: Timing & Shown,
  locations: readonly EvaluatedLocation[],
  installation: Installation,
): number | null {
  // These count as failures if the outage is real.
  const assumed = locations.map((one): EvaluatedLocation => {
    const mayCount = one.reason === 'awaiting_proof' || one.reason === 'sender_blocked'
    return mayCount ? { ...one, verdict: 'fail', reason: 'failed' } : one
  })
  const { alertTime, timed } = timeWith(monitor, assumed, installation)
  return alertTime.now_s === null ? null : alertTime.now_s - firstTestWaitS(monitor, activeLocations(timed))
}

function timeWith(
  monitor: Timing & Shown,
  locations: readonly EvaluatedLocation[],
  installation: Installation,
) {
  const { latest, decision } = monitor
  // Nobody is alerted before the first reply has arrived.
  const watched = {
    ...monitor,
    domain: domainOfTarget(monitor.target),
    pending: decision === 'pending',
    paused: monitor.pause !== null,
    overdue_s: latest.every(({ follows_up }) => follows_up) ? monitor.overdue_s : null,
  }
  const timed = locations.map((location) => ({
    ...timedLocation(location),
    checks_itself: checksItself(monitor, probeOf(location, installation), installation.references.length > 0),
  }))
  return { timed, alertTime: timeToAlert(watched, timed, monitor.steps, installation) }
}

const hasOwnChecks = ({ domain, capabilities }: LatestTest, { references }: Installation): boolean =>
  makesOwnChecks({ return_domain: domain.return_domain, capabilities }, references.length > 0)

function ownProofOf(location: LatestTest, monitor: Timing & Shown, installation: Installation) {
  const { test, detail } = location
  if (test === null || !hasOwnChecks(location, installation)) return {}
  return withFleetProof(test, { outcome: test.outcome, stage: test.stage ?? null }, detail ?? {}, monitor)
}

const probeOf = (location: LatestTest, installation: Installation) => ({
  hasRelay: location.domain.relay != null,
  makesOwnChecks: hasOwnChecks(location, installation),
  checks: location.peer_checks,
})

/**
 * Tests are scheduled by the probe's clock, so its offset is added, rounded to seconds. `detectionBudgetS`
 * covers the remainder. A location that is not yet known to be healthy abstains, because it could not report
 * an outage.
 */
function timedLocation({
  phase_ms,
  clock_offset_ms,
  verdict,
  reason,
  ...location
}: EvaluatedLocation): Omit<TimedLocation, 'checks_itself'> {
  const start_ms = phase_ms + Math.round((clock_offset_ms ?? 0) / 1000) * 1000
  return { ...location, start_ms, verdict: reason === 'awaiting_proof' ? 'abstain' : verdict }
}
