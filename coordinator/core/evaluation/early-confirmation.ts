/**
 * Asks the other locations to test when a message is overdue, so that their votes arrive early. It applies in
 * mode `hedged` and with follow-up tests.
 */
import { followUpTimes } from '../../../common/follow-up.ts'
import { undetectedSkewMs } from '../fleet/probe-clock.ts'
import { resultWaitMs, slotResultDueMs } from './confirmation-jobs.ts'
import type { EvaluationEffect, Moment, MonitorRules, VotingLocation } from './evidence.ts'
import { effectiveMode, testsSince } from './votes.ts'

/** A scheduled test starts up to 3 s late, plus up to 30 s after a restart (probe/schedule/timetable.ts). */
const slotStartSpreadMs = 33_000

/** `asked`: by probe, when it was asked. `wake_ms`: when the first overdue test times out, or null. */
type Hedging = { asked: Record<string, number>; effects: EvaluationEffect[]; wake_ms: number | null }

/**
 * Asks every location that has not run a test since an overdue message was sent. `askedBefore`: by probe,
 * when it was last asked.
 */
export function confirmEarly(
  askedBefore: Record<string, number>,
  { rules, evidence, nowMs }: Moment,
): Hedging {
  const noHedge = { asked: askedBefore, effects: [], wake_ms: null }
  if (effectiveMode(rules) !== 'hedged' && followUpTimes(rules) === null) return noHedge
  const late = evidence.locations
    .flatMap((location) => location.overdue.map((overdue) => ({ ...overdue, location })))
    // Only scheduled tests count. Otherwise early confirmations would trigger each other while mail is slow.
    .filter(({ started_ms, location }) => isSlotStart(started_ms, location, rules))
    .filter(({ test_id, location }) => !location.tests.some((test) => test.id === test_id))
    // A test dated in the future would trigger requests repeatedly until that time.
    .filter(({ started_ms }) => started_ms <= nowMs && nowMs < started_ms + resultWaitMs(rules))
    .sort((a, b) => a.started_ms - b.started_ms)
  const [first] = late
  if (first === undefined) return noHedge
  const asked = { ...askedBefore }
  const effects: EvaluationEffect[] = []
  for (const { started_ms, location } of late) {
    for (const other of evidence.locations) {
      const isAvailable = other.planned && !other.lost && other !== location
      if (!isAvailable || (asked[other.probe_id] ?? 0) >= started_ms || hasRunSince(other, started_ms))
        continue
      if (slotResultDueMs(other, started_ms, rules, nowMs) !== null) continue
      asked[other.probe_id] = nowMs
      effects.push({ kind: 'ask', probe_id: other.probe_id, cause: 'confirm' })
    }
  }
  return { asked, effects, wake_ms: first.started_ms + resultWaitMs(rules) }
}

const hasRunSince = (location: VotingLocation, sinceMs: number): boolean =>
  testsSince(location, sinceMs).some(({ outcome }) => outcome !== 'not_run')

function isSlotStart(
  startedMs: number,
  { slot_started_ms }: VotingLocation,
  { period_s }: MonitorRules,
): boolean {
  if (slot_started_ms === null) return false
  const periodMs = period_s * 1000
  const earlyMs = Math.min(undetectedSkewMs, periodMs / 4)
  const lateMs = Math.min(slotStartSpreadMs, periodMs / 4)
  return (((startedMs - slot_started_ms + earlyMs) % periodMs) + periodMs) % periodMs <= earlyMs + lateMs
}
