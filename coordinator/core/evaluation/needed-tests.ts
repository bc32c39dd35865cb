/** Finds how far back an evaluation can look, so that no more tests are read than its rules use. */
import { isSteadilyUp } from './evaluate.ts'
import type { MonitorRules, MonitorState } from './evidence.ts'

/**
 * From when an evaluation needs every test. It also gets those of one interval and five minutes before, which
 * in an outage reaches back to the oldest test whose vote is not stale.
 */
export function testsNeededSinceMs(
  { suspicion, incident }: MonitorState,
  rules: MonitorRules,
  nowMs: number,
): number {
  const votingMs = incident?.kind === 'down' ? nowMs - (2 * rules.timeout_s + rules.hard_confirm_s) * 1000 : 0
  return Math.min(
    suspicion?.since_ms ?? Number.POSITIVE_INFINITY,
    Math.max(incident?.since_ms ?? Number.POSITIVE_INFINITY, votingMs),
  )
}

/** Covers the mailbox's last search, and the report and evaluation of a result that is not delayed. */
const afterTimeoutMsMax = 300_000

/**
 * No rule looks behind a location's last pass that was over by this time: the start of the confirmation or,
 * while the monitor is up, of any test that has not been evaluated yet. Null if older tests may matter.
 * `sinceMs`: from when every test is asked for, which is earlier for delayed results and lost mail.
 * `lateSinceMs`: the start of the delayed results. They are replayed, so the pass must be over before them.
 */
export function passSufficesBeforeMs(
  state: MonitorState,
  rules: MonitorRules,
  { nowMs, sinceMs, lateSinceMs }: { nowMs: number; sinceMs: number; lateSinceMs: number | null },
): number | null {
  const { suspicion, incident, late } = state
  const delayedMs = lateSinceMs ?? Number.POSITIVE_INFINITY
  if (incident !== null || sinceMs < Math.min(testsNeededSinceMs(state, rules, nowMs), delayedMs)) return null
  if (suspicion === null)
    return isSteadilyUp(state)
      ? Math.min(nowMs - rules.timeout_s * 1000, delayedMs) - afterTimeoutMsMax
      : null
  // An earlier confirmation during the same delay is replayed too.
  if (late !== null && (late.told.length > 0 || late.seen_ms < suspicion.since_ms)) return null
  return Math.min(suspicion.since_ms, delayedMs - afterTimeoutMsMax)
}

/** A time at which the monitor still worked, before whatever trouble it may now have. */
export const troubleSinceMs = (
  { incident }: MonitorState,
  rules: MonitorRules,
  { nowMs, sinceMs }: { nowMs: number; sinceMs: number },
): number =>
  Math.min(sinceMs, incident?.since_ms ?? nowMs, nowMs - rules.timeout_s * 1000) - rules.period_s * 1000
