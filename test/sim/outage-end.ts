/**
 * Checks that an incident states its outage's end and duration correctly, and in no wider a range than its
 * tests leave. Like outage-start.ts, it uses true times and none of the product's rules.
 */

import { isLost, isReturned, type KnownTest } from './known-tests.ts'
import type { Notification, StatedEnd } from './notifications.ts'
import { type Span, totalOutages } from './oracle.ts'
import { type StartHistory, unknownClockMs } from './outage-start.ts'
import { isActive } from './setting.ts'

export const emptyEndCounts = () => ({
  checked: 0,
  /** The last failing test came after the outage, and failed for another real reason. */
  followed: 0,
  /** Mail always takes long on this server, and the stated end is early by less than that time. */
  in_transit: 0,
  /** No test had passed when it was reported, so it has no latest end. */
  without_pass: 0,
  /** A probe's clock was so far off that the order of the tests could not be known. */
  unknown_clock: 0,
})
export type EndCounts = ReturnType<typeof emptyEndCounts>

export function addEndCounts(into: EndCounts, counts: EndCounts): void {
  for (const name of Object.keys(into) as (keyof EndCounts)[]) into[name] += counts[name]
}

export type EndViolation = { kind: 'wrong_end'; atMs: number; what: string }

export function evaluateEnds(history: StartHistory): { counts: EndCounts; violations: EndViolation[] } {
  const counts = emptyEndCounts()
  const violations = history.pages.flatMap((notification) =>
    (notification.end ? endFaults(history, notification, notification.end, counts) : []).map(
      (what): EndViolation => ({ kind: 'wrong_end', atMs: notification.resolvedMs ?? 0, what }),
    ),
  )
  return { counts, violations }
}

function endFaults(history: StartHistory, stated: Notification, end: StatedEnd, counts: EndCounts): string[] {
  const known = history.tests.filter(({ toldMs }) => toldMs <= (stated.resolvedMs ?? 0))
  const failing = failureAt(end.last_fail_ms, known)
  if (failing === undefined) return ['no failing test that is known began at its earliest end']
  const outage = lastOutageMet(history, known, stated, failing)
  if (outage === undefined) return []
  counts.checked += 1
  if (failing.beganMs > outage.toMs) counts.followed += 1
  if (end.first_pass_ms === null) {
    counts.without_pass += 1
    return []
  }
  const passes = known.filter(
    ({ outcome, probeId, startedMs }) =>
      isReturned(outcome) && end.witnesses.includes(probeId) && startedMs > end.last_fail_ms,
  )
  // Times are stated by the probes' clocks, whose errors outage-start.ts checks.
  const around = known.filter(({ startedMs, beganMs }) => Math.max(startedMs, beganMs) >= stated.sinceMs)
  const offMs = Math.max(...around.map(({ startedMs, beganMs }) => Math.abs(startedMs - beganMs)))
  if (offMs > unknownClockMs) {
    counts.unknown_clock += 1
    return []
  }
  const clockMs = offMs + driftMs
  const earlyMs = outage.toMs - end.first_pass_ms - clockMs
  if (earlyMs > usualDelayMs(history, outage.toMs))
    return [`it ended ${Math.round(earlyMs)} ms after its latest end`]
  if (earlyMs > 0) counts.in_transit += 1
  return widthFaults(history, { failing, passes, known, outage, clockMs, sinceMs: stated.sinceMs }, end)
}

/** The failed test that began at this time, or a failed attempt as if it were a test. */
function failureAt(atMs: number, known: readonly KnownTest[]): KnownTest | undefined {
  const failed = known.find(({ startedMs, outcome }) => startedMs === atMs && !isReturned(outcome))
  const retried = known.find(({ attemptMs }) => attemptMs === atMs)
  return (
    failed ??
    (retried && { ...retried, startedMs: atMs, beganMs: retried.beganMs + atMs - retried.startedMs })
  )
}

/** How far a probe's clock may drift while it waits for a late reply. */
const driftMs = 250

/** What the way there and back adds on a slow server. */
const transitMs = 10_000

function usualDelayMs({ setting, troubles }: StartHistory, atMs: number): number {
  const { delayMs = 0, pollMs = 0 } = setting.slowness ?? {}
  const slow = troubles.flatMap((trouble) =>
    trouble.kind === 'slow' && isActive(trouble, atMs) ? trouble.byMs : [],
  )
  const extraMs = delayMs + pollMs + Math.max(0, ...slow)
  return extraMs === 0 ? 0 : extraMs + transitMs
}

/** The last outage that made a test of this incident fail. */
function lastOutageMet(
  { troubles, losses }: StartHistory,
  known: readonly KnownTest[],
  { sinceMs }: Notification,
  failing: KnownTest,
): Span | undefined {
  const metMs = known.flatMap(({ id, outcome, startedMs }) => {
    const loss = losses.get(id)
    const isOfIncident = isLost(outcome) && startedMs >= sinceMs && startedMs <= failing.startedMs
    return isOfIncident && loss?.why === 'mail' ? loss.atMs : []
  })
  return totalOutages(troubles).findLast(({ fromMs, toMs }) => metMs.some((ms) => fromMs <= ms && ms <= toMs))
}

type Ends = {
  failing: KnownTest
  passes: KnownTest[]
  known: KnownTest[]
  outage: Span
  clockMs: number
  sinceMs: number
}

/** The range may reach from the last test that the outage made fail to the end of the next that passed. */
function widthFaults({ losses }: StartHistory, ends: Ends, end: StatedEnd): string[] {
  const { failing, passes, known, outage, clockMs, sinceMs } = ends
  const firstPassMs = end.first_pass_ms ?? 0
  const hasPassedSince = (test: KnownTest) =>
    known.some(
      ({ probeId, outcome, beganMs }) =>
        probeId === test.probeId && isReturned(outcome) && beganMs > test.beganMs,
    )
  const isLater = (test: KnownTest) =>
    end.witnesses.includes(test.probeId) &&
    isLost(test.outcome) &&
    losses.get(test.id)?.why === 'mail' &&
    test.beganMs > failing.beganMs + 2 * clockMs &&
    test.beganMs < outage.toMs &&
    hasPassedSince(test)
  if (known.some(isLater)) return ['a later test failed than that of its earliest end']
  // A location that passed since the incident began shows nothing about the others.
  const wasSpared = ({ probeId }: KnownTest) =>
    known.some(
      (test) =>
        test.probeId === probeId &&
        isReturned(test.outcome) &&
        test.beganMs > Math.min(sinceMs, outage.fromMs) &&
        test.beganMs < failing.beganMs,
    )
  const backMs = Math.min(...passes.filter((pass) => !wasSpared(pass)).map(({ endedMs }) => endedMs))
  return firstPassMs > backMs + clockMs ? ['a test had passed before its latest end'] : []
}
