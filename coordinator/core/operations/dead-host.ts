/**
 * The dead-host alert: a message that waits at an ntfy server, and that is postponed while Mailscout can send
 * alerts. These rules decide when it is scheduled, postponed and cancelled. Times are the database's.
 */
import { minuteMs, secondMs } from '../../../common/durations.ts'

/** It arrives within an hour of the death, and a stop of up to 35 minutes never sets it off. */
export const deadHostDelayMs = 55 * minuteMs
/** By default 20 minutes, or 72 of the 250 messages that ntfy.sh accepts in a day. */
export const intervalOf = (delayMs: number): number => Math.round((delayMs * 20) / 55)
/** Longer than the two requests of one attempt. */
const claimMs = 30 * secondMs

export type DeadHostProblem = 'old_server' | 'no_cache' | 'refused' | 'allowance' | 'unreachable'

/** The table `dead_host_alerts` explains the times. */
export type DeadHostState = {
  due_at: number | null
  held_until: number | null
  next_at: number
  claimed_until: number | null
  failures: number
  problem: DeadHostProblem | null
}

export type Timing = { nowMs: number; delayMs: number }
export type DeadHostStep = 'postpone' | 'cancel' | 'forget'

export const mayBeHeld = ({ held_until }: Pick<DeadHostState, 'held_until'>, nowMs: number): boolean =>
  held_until !== null && held_until > nowMs

/** Its sequence ID is then used up: a phone may update the notification that it has without a sound. */
export const hasFired = ({ due_at }: Pick<DeadHostState, 'due_at'>, nowMs: number): boolean =>
  due_at !== null && due_at <= nowMs

/**
 * The first on each server. A second topic there would double the use of one allowance, while a second server
 * helps if the first is too old, or fails together with this host.
 */
export const onePerServer = <T extends { server: string }>(topics: readonly T[]): T[] =>
  topics.filter(({ server }, index) => topics.findIndex((one) => one.server === server) === index)

/** A fifth of the day's messages, or 50, stay for real alerts and for the cancellation, which costs one. */
export const isAllowanceShort = ({ limit, remaining }: { limit: number; remaining: number }): boolean =>
  remaining <= Math.min(50, Math.ceil(limit / 5))

/** `hasNewLogin`: the destination's token or password has changed. */
export function nextStep(
  state: DeadHostState,
  { isWanted, hasNewLogin, canAlert }: { isWanted: boolean; hasNewLogin: boolean; canAlert: boolean },
  { nowMs, delayMs }: Timing,
): DeadHostStep | null {
  // A time that is further ahead than it was ever set is from before the clock was set back.
  const isAhead = (atMs: number | null, msMax: number) =>
    atMs !== null && atMs > nowMs && atMs <= nowMs + msMax
  if (isAhead(state.claimed_until, 2 * claimMs)) return null
  const waits = isAhead(state.next_at, intervalOf(delayMs) + claimMs)
  if (isWanted) return canAlert && (hasNewLogin || !waits) ? 'postpone' : null
  if (!mayBeHeld(state, nowMs)) return 'forget'
  return waits && state.failures > 0 ? null : 'cancel'
}

/** Stored before the request, as if it will fail in doubt. So a restart loop backs off like any failure. */
export function beforeAttempt(
  state: DeadHostState,
  step: 'postpone' | 'cancel',
  { nowMs, delayMs }: Timing,
): DeadHostState {
  // By default 1, 2, 4, 8, 16 and then 20 minutes.
  const retryMs = intervalOf(delayMs) * Math.min(1, 2 ** state.failures / 20)
  return {
    ...state,
    held_until: step === 'postpone' ? nowMs + claimMs + delayMs : state.held_until,
    next_at: nowMs + Math.round(retryMs),
    claimed_until: nowMs + claimMs,
    failures: state.failures + 1,
  }
}

/** `effect`: what the attempt did to the message at the server. */
export type DeadHostOutcome = {
  effect: 'scheduled' | 'cancelled' | 'none' | 'unknown'
  problem: DeadHostProblem | null
}

export function afterAttempt(
  before: DeadHostState,
  claimed: DeadHostState,
  { effect, problem }: DeadHostOutcome,
  { nowMs, delayMs }: Timing,
): DeadHostState {
  const state = { ...claimed, claimed_until: null, problem }
  switch (effect) {
    case 'scheduled': {
      const due_at = nowMs + delayMs
      return { ...state, due_at, held_until: due_at, next_at: nowMs + intervalOf(delayMs), failures: 0 }
    }
    case 'cancelled':
      return { ...state, due_at: null, held_until: null }
    case 'none':
      return { ...state, held_until: before.held_until }
    case 'unknown':
      return state
  }
}
