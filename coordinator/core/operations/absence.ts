/** Decides whether the operator is told of a time in which no coordinator ran. */
import { minuteMs } from '../../../common/durations.ts'

/** Longer than an upgrade or a reboot. */
export const absenceMsMin = 5 * minuteMs

export type AbsenceEvidence = {
  /** When any coordinator last ran. Null before the first start, and after a restore. */
  seen_ms: number | null
  now_ms: number
  /** How long ago this process last recorded that it runs, by its own clocks. Null at its start. */
  elapsed: { wallMs: number; monotonicMs: number } | null
  /** For how long the problem has lasted of which this coordinator has sent MAILSCOUT DOWN, or 0. */
  alertedForMs: number
}

/**
 * `is_clock_jump`: only the wall clock has moved. From within, a paused virtual machine looks exactly like a
 * clock that was set forward, so the message names both.
 */
export type Absence = { since_ms: number; until_ms: number; is_clock_jump: boolean }

export function findAbsence({ seen_ms, now_ms, elapsed, alertedForMs }: AbsenceEvidence): Absence | null {
  // MAILSCOUT UP accounts for the time since MAILSCOUT DOWN.
  const until_ms = Math.round(now_ms - alertedForMs)
  if (seen_ms === null || until_ms - seen_ms < absenceMsMin) return null
  // Only the clock of the database's host has jumped.
  if (elapsed !== null && Math.max(elapsed.wallMs, elapsed.monotonicMs) < absenceMsMin) return null
  const is_clock_jump = elapsed !== null && elapsed.monotonicMs < minuteMs
  return { since_ms: seen_ms, until_ms, is_clock_jump }
}
