/**
 * In mode `hedged`, and with follow-up tests: when a message is overdue, the other locations are asked, so
 * that their votes are in early.
 */
import { followUpTimes } from '../../../common/follow-up.ts'
import { unnoticedMs } from '../fleet/probe-clock.ts'
import { answerMs, slotAnswersMs } from './confirmation-jobs.ts'
import type { Effect, Location, Moment, MonitorRules } from './evidence.ts'
import { effectiveMode, testsSince } from './votes.ts'

/**
 * A slot starts up to 3 s after its time, and up to 30 s late after an absence (probe/schedule/timetable.ts).
 */
const slotStartSpreadMs = 33_000

/**
 * `asked`: who was asked, and when. `wake_ms`: when the first late mail will have timed out; null: none is.
 */
type Hedging = { asked: Record<string, number>; effects: Effect[]; wake_ms: number | null }

/**
 * Asks every vantage that has run no test since a late mail was sent. `askedBefore`: when each was last
 * asked.
 */
export function hedge(askedBefore: Record<string, number>, { rules, evidence, nowMs }: Moment): Hedging {
  const noHedge = { asked: askedBefore, effects: [], wake_ms: null }
  if (effectiveMode(rules) !== 'hedged' && followUpTimes(rules) === null) return noHedge
  const late = evidence.vantages
    .flatMap((vantage) => vantage.overdue.map((overdue) => ({ ...overdue, vantage })))
    // Only the mail of a slot counts. If tests started by this rule did too, they would start each other for
    // as long as mail is slow.
    .filter(({ started_ms, vantage }) => isSlotStart(started_ms, vantage, rules))
    .filter(({ test_id, vantage }) => !vantage.tests.some((test) => test.id === test_id))
    // A mail dated in the future would be asked about again and again until then.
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
