/** Reads from a failed test whether its message may only be late: greylisted, or in a relay's queue. */
import { minuteMs } from '../../../common/durations.ts'
import { fitsGreylisting, isUnexplained } from '../../../common/greylisting.ts'
import type { MonitorTarget } from '../../../common/wire/assignment.ts'
import type { MxAnswer } from '../../../common/wire/results.ts'
import type { TestFact } from './verdict.ts'

/** Longer than a greylisting delay of 15 minutes, yet a deferral of 20 is reported before it ends. */
export const greylistingMsMax = 18 * minuteMs
/** A test that has taken this long, as with the default timeout, needs no further wait. */
export const retriedMsMin = 9.5 * minuteMs

const stagesAfterLogin = ['mail', 'rcpt', 'data', 'accept']

type Failed = Pick<TestFact, 'outcome' | 'stage'> & { direction?: string | null | undefined }

/** What the server's response says about greylisting. Undefined unless the test was deferred. */
export function deferralOf(
  { outcome, stage, direction }: Failed,
  response: string,
  target: MonitorTarget,
): Pick<TestFact, 'maybe_greylisted' | 'unexplained' | 'deferred_after_login'> | undefined {
  if ((outcome !== 'deferred' && outcome !== 'blocked') || !response.startsWith('4')) return undefined
  const logsIn = 'auth' in target || ('submission' in target && direction === 'outgoing')
  const isAfterLogin = logsIn && stagesAfterLogin.includes(stage ?? '')
  if (outcome === 'deferred' && isUnexplained(response, stage ?? '', isAfterLogin))
    return { maybe_greylisted: true, unexplained: true }
  if (fitsGreylisting(response, stage ?? '', isAfterLogin)) return { maybe_greylisted: true }
  return isAfterLogin ? { deferred_after_login: true } : {}
}

/** False if the server may be turning away only the probe, or only for now. */
export const isCertain = ({ outcome, stage = '', server_words = '' }: MxAnswer): boolean =>
  outcome !== 'blocked' && !(outcome === 'deferred' && fitsGreylisting(server_words, stage))

type Relayed = Failed & { relay?: string | null | undefined; mx_answer?: MxAnswer | null | undefined }

/** Undefined unless a relay took the message to the server, and nothing came back. */
export function relayingOf(test: Relayed): Pick<TestFact, 'behind_relay'> | undefined {
  const { outcome, relay, direction, mx_answer } = test
  if (outcome !== 'timeout' || !relay || direction === 'outgoing') return undefined
  return { behind_relay: mx_answer && isCertain(mx_answer) ? 'mx_fails' : 'unseen' }
}

type Timed = Pick<TestFact, 'maybe_greylisted' | 'started_ms' | 'finished_ms'>

/** The longest time that greylisting is given after this test, or 0. */
export const greylistingHoldMs = ({ maybe_greylisted, started_ms, finished_ms }: Timed): number =>
  maybe_greylisted && finished_ms - started_ms < retriedMsMin ? greylistingMsMax : 0
