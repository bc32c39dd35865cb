/** The maximum time to alert that a monitor states now, and the verdicts on which that rests. */

import { domainOfTarget } from '../../core/evaluation/contradiction.ts'
import { readMoment } from '../../core/evaluation/evaluate.ts'
import { failsWidely } from '../../core/evaluation/self-checks/fails-widely.ts'
import { expectedSteps } from '../../core/evaluation/self-checks/outlook.ts'
import { isPass, latestVerdict, passVerdict, type TestWithVerdict } from '../../core/evaluation/verdict.ts'
import {
  activeLocations,
  firstTestWaitS,
  type Timing,
} from '../../core/monitors/time-to-alert/detection-bound.ts'
import {
  type Installation,
  otherSourceOf,
  type TimedLocation,
  type TimeToAlert,
  timeToAlert,
} from '../../core/monitors/time-to-alert/time-to-alert.ts'
import type { LatestTest } from '../../store/monitors/latest-tests.ts'
import type { MonitorRow } from '../../store/monitors/monitor-rows.ts'

export type EvaluatedLocation = LatestTest & ReturnType<typeof latestVerdict>

type Shown = Pick<
  MonitorRow,
  'kind' | 'target' | 'overdue_s' | 'latest' | 'evidence' | 'now_ms' | 'decision' | 'pause' | 'steps'
>

export function statedTimeToAlert(
  monitor: Timing & Shown,
  installation: Installation,
): { locations: EvaluatedLocation[]; alertTime: TimeToAlert } {
  const evaluated = newestEvaluated(monitor, installation)
  const locations = monitor.latest.map((location) => {
    const { test, probe_id } = location
    const newest =
      test && isPass(test.outcome) ? { ...test, ...passVerdict(test.outcome) } : evaluated(probe_id)
    return { ...location, ...latestVerdict(newest, monitor, monitor.now_ms) }
  })
  return { locations, alertTime: timeWith(monitor, locations, installation).alertTime }
}

/** Each location's newest test, with the verdict that an evaluation would give it now. */
function newestEvaluated({ evidence: loaded }: Shown, { references }: Installation) {
  if (loaded === null) return () => null
  const { state, rules, now_ms } = loaded.monitor
  // Before the first pass, all locations fail alike, and none of them is on trial.
  const known = loaded.evidence.locations.map((location) =>
    state.watched ? location : { ...location, joined_ms: 0 },
  )
  const evidence = { ...loaded.evidence, locations: known, without_references: references.length === 0 }
  const { locations } = readMoment(state, rules, evidence, now_ms).moment.evidence
  return (probeId: string): TestWithVerdict | null =>
    locations.find(({ probe_id }) => probe_id === probeId)?.tests[0] ?? null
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
  // Nobody is alerted before the first reply has arrived.
  const watched = {
    ...monitor,
    pending: monitor.decision === 'pending',
    paused: monitor.pause !== null,
  }
  const timed = locations.map((location) => ({
    ...timedLocation(location),
    steps: stepsAt(location, monitor, installation),
  }))
  return { timed, alertTime: timeToAlert(watched, timed, monitor.steps, installation) }
}

function stepsAt(location: LatestTest, monitor: Shown, installation: Installation) {
  const { domain, impairments, peer_checks, selfChecks } = location
  return expectedSteps(monitor, {
    impairments,
    peer_checks,
    fails_widely: failsWidely(location),
    has_relay: domain.relay != null,
    other_source: otherSourceOf(
      selfChecks,
      domainOfTarget(monitor.target),
      installation,
      domain.relay != null,
    ),
  })
}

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
}: EvaluatedLocation): Omit<TimedLocation, 'steps'> {
  const start_ms = phase_ms + Math.round((clock_offset_ms ?? 0) / 1000) * 1000
  return { ...location, start_ms, verdict: reason === 'awaiting_proof' ? 'abstain' : verdict }
}
