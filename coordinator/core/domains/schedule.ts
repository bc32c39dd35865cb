/** Schedules domain checks: hourly from one location in rotation, and from all to confirm a result. */
import { hourMs, minuteMs, secondMs } from '../../../common/durations.ts'

/** `repeats`: how often all locations were asked since the last routine check. */
export type Schedule = { due_ms: number; ask_all: boolean; repeats: number }

export type DueDomain = Schedule & {
  probe_ids: readonly string[]
  last_probe_id: string | null
  was_checked: boolean
  has_problem: boolean
}

const intervalMs = hourMs
/** Shorter, so that a fix is noticed soon. */
const intervalWithProblemMs = 15 * minuteMs
/** Long enough for a resolver to recover from a transient error. */
const confirmAfterMs = minuteMs
/** Keeps locations that permanently disagree from being asked every minute. */
const repeatsMax = 3
const probesAtOnceMax = 10
/** The minimum gap before a check that a user or an incident triggers. */
export const checkGapMs = 30 * secondMs

/** `spread` is a random number below 1. It adds jitter, to separate domains that were created together. */
export function planCheck(domain: DueDomain, nowMs: number, spread: number): Schedule & { asked: string[] } {
  const { ask_all, last_probe_id, was_checked, has_problem } = domain
  const sorted = domain.probe_ids.toSorted()
  const first = Math.max(
    0,
    sorted.findIndex((id) => id > (last_probe_id ?? '')),
  )
  const inTurn = [...sorted.slice(first), ...sorted.slice(0, first)]
  const asked = inTurn.slice(0, ask_all || !was_checked ? probesAtOnceMax : 1)
  const repeats = ask_all ? domain.repeats + 1 : 0
  // A new monitor may have no probe yet.
  if (ask_all && asked.length === 0 && repeats < repeatsMax)
    return { asked, ask_all, repeats, due_ms: nowMs + confirmAfterMs }
  const waitMs = (has_problem ? intervalWithProblemMs : intervalMs) * (0.9 + 0.2 * spread)
  return { asked, ask_all: false, repeats, due_ms: nowMs + Math.round(waitMs) }
}

/** Schedules an early check from all locations, to confirm an observation. */
export const confirming = (schedule: Schedule, nowMs: number): Schedule =>
  schedule.repeats >= repeatsMax
    ? schedule
    : { ...schedule, ask_all: true, due_ms: Math.min(schedule.due_ms, nowMs + confirmAfterMs) }

/** The next check was planned before the problem was confirmed. */
export const withProblem = (schedule: Schedule, nowMs: number): Schedule => ({
  ...schedule,
  due_ms: Math.min(schedule.due_ms, nowMs + intervalWithProblemMs),
})
