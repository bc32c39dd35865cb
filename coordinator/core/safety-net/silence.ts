/**
 * The safety net's rule: how long a monitor may go without a pass before somebody must have been told. It
 * uses no status and no verdict, so a bug in evaluation or alerting cannot extend that time.
 */
import { dayMs, formatDuration, hourMs, minuteMs } from '../../../common/durations.ts'
import { fitsGreylisting } from '../../../common/greylisting.ts'

export type Failure = { outcome: string; response: string; stage: string; login_delay_s: number }

/** A running monitor that has stopped passing, while nobody has been told since. */
export type Suspect = {
  period_s: number
  timeout_s: number
  retest_wait_s: number
  hard_confirm_s: number
  /** The latest of its last pass, a new target, the end of a pause and a manual resolution. */
  since_ms: number
  /** Its first and its newest test since then. */
  first: Failure | null
  newest: Failure | null
  /** An UNCONFIRMED or a RELAY CAP from before its last pass still applies. */
  was_doubted: boolean
  /** The names and addresses of the servers that it may depend on. Null if its last pass names none. */
  servers: string[] | null
  /** For the message: its status, and the last reason that evaluation or alerting has given. */
  status: string
  reason: string
}

export type Allowances = {
  /** The latest of the coordinators' return, an edit and the end of a maintenance window. */
  excused_until_ms: number
  /** Until the first escalation step that has a destination. */
  delay_s: number
}

/** As documented in docs/internals/running-tests.md. */
const greylistingMs = 18 * minuteMs
/** Longer than the limit of a monitor with the longest interval. */
export const lookBackMs = 3 * dayMs

export function deadlineMs(suspect: Suspect, allowances: Allowances, marginMs: number): number {
  const { period_s, timeout_s, retest_wait_s, hard_confirm_s } = suspect
  // A whole interval, because only one location may be left.
  const firstTestS = period_s + timeout_s
  // A failure needs a re-test. A test that does not count, or a replaced probe, needs another interval.
  const confirmationS = Math.max(retest_wait_s + timeout_s, hard_confirm_s, period_s)
  const limitMs = (firstTestS + confirmationS + allowances.delay_s) * 1000 + minuteMs + marginMs
  // NOT WATCHED and a relay's cap both take an hour.
  const doubtedMs = suspect.was_doubted ? period_s * 1000 + hourMs : 0
  const waitMs = Math.max(waitMsOf(suspect.first), waitMsOf(suspect.newest))
  return Math.max(suspect.since_ms, allowances.excused_until_ms) + waitMs + Math.max(limitMs, doubtedMs)
}

export const checkIntervalMs = (marginMs: number): number => Math.min(5 * minuteMs, marginMs / 3)

/** Monitors that fail together are tested at different times. Those within this time share a warning. */
export const togetherMs = (marginMs: number): number => (2 * marginMs) / 3

/** An SMS has room for little more. */
const responseLengthMax = 60

export function silenceText({ since_ms, newest, status, reason }: Suspect, nowMs: number): string {
  const length = formatDuration(Math.floor((nowMs - since_ms) / minuteMs) * minuteMs)
  const { outcome = 'no results', response = '' } = newest ?? {}
  const start = response.slice(0, Math.max(0, response.lastIndexOf(' ', responseLengthMax)))
  const failure = [outcome, response.length <= responseLengthMax ? response : `${start}...`]
    .filter(Boolean)
    .join(': ')
  return `No alert after ${length} without a pass (${failure}). Last decision: status ${status}, ${reason}.`
}

/** How long the server may make a healthy client wait. */
function waitMsOf(failure: Failure | null): number {
  if (failure === null) return 0
  const { outcome, response, stage, login_delay_s } = failure
  const isDeferral = (outcome === 'deferred' || outcome === 'blocked') && response.startsWith('4')
  return Math.max(login_delay_s * 1000, isDeferral && fitsGreylisting(response, stage) ? greylistingMs : 0)
}
