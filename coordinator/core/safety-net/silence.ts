/**
 * The safety net's rules. Each rule that holds back an alert is sensible alone, and these check their sum.
 * They share no logic with evaluation or alerting, so a bug there cannot hide from them.
 */
import { dayMs, formatDuration, hourMs, minuteMs } from '../../../common/durations.ts'
import { fitsGreylisting } from '../../../common/greylisting.ts'
import { type MaintenanceWindow, maintenanceSpans } from '../monitors/maintenance.ts'

export type Failure = {
  /** Its start, by the database's clock. If it was reported late, this counts from when it arrived. */
  at_ms: number
  outcome: string
  response: string
  stage: string
  login_delay_s: number
}

/** A monitor that is running, not pending, and has had no pass for a while. */
export type Suspect = {
  period_s: number
  timeout_s: number
  /** Its status, and the last reason that evaluation or alerting has given. */
  status: string
  reason: string
  /** The first and the newest failure since its last pass. Null if none has come since. */
  failures: { first: Failure; newest: Failure } | null
  /** When its newest result arrived, or else when it began to expect one. */
  heard_ms: number
  /** Somebody has been notified since its last pass or has acknowledged it, or it has no policy. */
  is_accounted_for: boolean
  /** Its incident was reported as unconfirmed before its last pass, and is still open. */
  was_unconfirmed: boolean
  /** When a person last changed who is alerted or how soon, resumed it, or resolved its incident. */
  edited_ms: number
  /** The names and addresses of the servers that it may depend on. Null if its last pass names none. */
  servers: string[] | null
}

/** `server_names` is set for the present version of a window for one server. */
export type ChosenWindow = MaintenanceWindow & { server_names?: string[] | null }

export type Silence = {
  kind: 'failing' | 'no_results'
  since_ms: number
  /** The time that its limit counts from, and what is added to its time to alert. */
  from_ms: number
  extra_ms: number
  /** Its time to alert may be stated again now, but did not apply throughout. */
  was_unconfirmed: boolean
  period_s: number
}

/** As documented in docs/internals/evaluation-rules.md. */
const greylistingMs = 18 * minuteMs
const withoutStatedTimeMs = hourMs
/** No limit that counts from a window's end is longer. */
export const windowsReadMs = 3 * dayMs
const shownAsWorking = ['up', 'slow', 'partial']

/** What is unaccounted for, however short. `runningMs`: since when a coordinator has been running. */
export function silencesOf(
  suspect: Suspect,
  windows: readonly ChosenWindow[],
  runningMs: number,
  nowMs: number,
): Silence[] {
  const { failures, heard_ms, period_s, timeout_s, was_unconfirmed } = suspect
  const silences: Silence[] = []
  const add = (kind: Silence['kind'], since_ms: number, extra_ms: number) => {
    const from_ms = Math.max(
      since_ms,
      suspect.edited_ms,
      runningMs,
      chosenUntilMs(suspect, windows, since_ms, nowMs),
    )
    if (from_ms <= nowMs) silences.push({ kind, since_ms, from_ms, extra_ms, was_unconfirmed, period_s })
  }
  if (failures !== null && !suspect.is_accounted_for)
    add('failing', failures.first.at_ms, Math.max(waitMsOf(failures.first), waitMsOf(failures.newest)))
  // A location that replaces an offline one takes another interval for its first result.
  if (shownAsWorking.includes(suspect.status))
    add('no_results', heard_ms, (2 * period_s + timeout_s + 60) * 1000)
  return silences
}

/** `now_s` is null if the monitor states no time to alert at present. */
export type StatedTime = { now_s: number | null; contract_s: number }

export function deadlineMs(
  { kind, from_ms, extra_ms, was_unconfirmed, period_s }: Silence,
  stated: StatedTime,
  marginMs: number,
): number {
  if (kind === 'no_results') return from_ms + extra_ms + marginMs
  const limitMs = (stated.now_s ?? stated.contract_s) * 1000 + marginMs
  const isStated = stated.now_s !== null && !was_unconfirmed
  // The only location that works may pass a whole interval after another has failed.
  const unstatedMs = Math.max(limitMs, withoutStatedTimeMs, period_s * 1000 + marginMs)
  return from_ms + extra_ms + (isStated ? limitMs : unstatedMs)
}

export const checkIntervalMs = (marginMs: number): number => Math.min(5 * minuteMs, marginMs / 3)

/** Monitors that fail together are tested at different times. Those within this time share a warning. */
export const togetherMs = (marginMs: number): number => (2 * marginMs) / 3

/** An SMS has room for little more. */
const responseLengthMax = 60

export function silenceText({ failures, status, reason }: Suspect, silence: Silence, nowMs: number): string {
  const length = formatDuration(Math.floor((nowMs - silence.since_ms) / minuteMs) * minuteMs)
  const { outcome = '', response = '' } = failures?.newest ?? {}
  const failure = [outcome, [...response].slice(0, responseLengthMax).join('')].filter(Boolean).join(': ')
  const what =
    silence.kind === 'failing'
      ? `No alert after ${length} of failures (${failure})`
      : `Shown as ${status}, but no result for ${length}`
  return `${what}. Last decision: status ${status}, ${reason}.`
}

/** How long the server may make a healthy client wait. */
function waitMsOf({ outcome, response, stage, login_delay_s }: Failure): number {
  const isDeferral = (outcome === 'deferred' || outcome === 'blocked') && response.startsWith('4')
  return Math.max(login_delay_s * 1000, isDeferral && fitsGreylisting(response, stage) ? greylistingMs : 0)
}

/** The end of the last window since then. It lies ahead while one is open. */
function chosenUntilMs(
  { servers }: Suspect,
  windows: readonly ChosenWindow[],
  sinceMs: number,
  nowMs: number,
): number {
  const ends = windows
    .filter(
      ({ server_names }) =>
        !server_names || servers === null || servers.some((one) => server_names.includes(one)),
    )
    .flatMap((window) => {
      try {
        return maintenanceSpans([window], {
          start_ms: Math.max(sinceMs, nowMs - windowsReadMs),
          end_ms: nowMs + 1,
        })
      } catch {
        // A malformed window excuses nothing, and must not stop the check of all other monitors.
        return []
      }
    })
  return ends.reduce((ms, { end_ms }) => Math.max(ms, end_ms), 0)
}
