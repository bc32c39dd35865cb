import { minuteMs, secondMs } from '../../../common/durations.ts'
import type { ServerState } from '../../../common/wire/server-report.ts'
import type { Traffic } from '../../../common/wire/server-traffic.ts'

/** Longer than a reboot, and ten reports. */
export const silenceMs = 10 * minuteMs

/** What is known about the server of a reporter that has reported. */
export type ServerEvidence = {
  now_ms: number
  state: ServerState
  reported_ms: number
  /** Since then a coordinator has been able to take reports without a break. */
  listening_since_ms: number
}

/** False once the last report no longer says how things are. */
export const isCurrent = (reportedMs: number, nowMs: number): boolean => nowMs - reportedMs < silenceMs

export const currentState = ({ state, reported_ms, now_ms }: ServerEvidence): ServerState | null =>
  isCurrent(reported_ms, now_ms) ? state : null

/** Null if the reporter is silent, could read no log, or is too old to count mail. */
export const currentTraffic = (evidence: ServerEvidence): Traffic | null =>
  currentState(evidence)?.traffic ?? null

/** The time of an age in the last report. */
export const reportedTime = ({ reported_ms }: ServerEvidence, ageS: number): number =>
  Math.max(0, reported_ms - ageS * secondMs)
