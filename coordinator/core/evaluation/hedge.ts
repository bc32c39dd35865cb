/**
 * Early confirmation, in mode `hedged` and with follow-up tests: when a message is overdue, the other
 * locations are asked to test, so that their votes arrive early.
 */
import { followUpTimes } from '../../../common/follow-up.ts'
import { unnoticedMs } from '../fleet/probe-clock.ts'
import { answerMs, slotAnswersMs } from './confirmation-jobs.ts'
import type { Effect, Location, Moment, MonitorRules } from './evidence.ts'
import { effectiveMode, testsSince } from './votes.ts'

/** A scheduled test starts up to 3 s late, plus up to 30 s after a restart (probe/schedule/timetable.ts). */
const slotStartSpreadMs = 33_000

/** `asked`: by probe, when it was asked. `wake_ms`: when the first overdue test times out, or null. */
type Hedging = { asked: Record<string, number>; effects: Effect[]; wake_ms: number | null }

/**
 * Asks every location that has not run a test since an overdue message was sent. `askedBefore`: by probe,
 * when it was last asked.
 */
export function hedge(askedBefore: Record<string, number>, { rules, evidence, nowMs }: Moment): Hedging {
  const noHedge = { asked: askedBefore, effects: [], wake_ms: null }
  if (effectiveMode(rules) !== 'hedged' && followUpTimes(rules) === null) return noHedge
  const late = evidence.vantages
    .flatMap((vantage) => vantage.overdue.map((overdue) => ({ ...overdue, vantage })))
    // Only scheduled tests count. Otherwise early confirmations would trigger each other while mail is slow.
    .filter(({ started_ms, vantage }) => isSlotStart(started_ms, vantage, rules))
    .filter(({ test_id, vantage }) => !vantage.tests.some((test) => test.id === test_id))
    // A test dated in the future would trigger requests repeatedly until that time.
    .filter(({ started_ms }) => started_ms <= nowMs && nowMs < started_ms + answerMs(rules))
    .sort((a, b) => a.started_ms - b.started_ms)
  const [first] = late
  if (first === undefined) return noHedge
  const asked = { ...askedBefore }
  const effects: Effect[] = []
  for (const { started_ms, vantage } of late) {
    for (const other of evidence.vantages) {
      const isThere = other.planned && !other.lost && other !== vantage
      if (!isThere || (asked[other.probe_id] ?? 0) >= started_ms || hasRunSince(other, started_ms)) continue
      if (slotAnswersMs(other, started_ms, rules, nowMs) !== null) continue
      asked[other.probe_id] = nowMs
      effects.push({ kind: 'ask', probe_id: other.probe_id, cause: 'confirm' })
    }
  }
  return { asked, effects, wake_ms: first.started_ms + answerMs(rules) }
}

const hasRunSince = (location: Location, sinceMs: number): boolean =>
  testsSince(location, sinceMs).some(({ outcome }) => outcome !== 'not_run')

function isSlotStart(startedMs: number, { slot_started_ms }: Location, { period_s }: MonitorRules): boolean {
  if (slot_started_ms === null) return false
  const periodMs = period_s * 1000
  const earlyMs = Math.min(unnoticedMs, periodMs / 4)
  const lateMs = Math.min(slotStartSpreadMs, periodMs / 4)
  return (((startedMs - slot_started_ms + earlyMs) % periodMs) + periodMs) % periodMs <= earlyMs + lateMs
}
