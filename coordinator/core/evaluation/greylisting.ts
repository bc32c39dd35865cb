/** Waits out greylisting for tests that are too short to do so by their own retries. */
import { minuteMs } from '../../../common/durations.ts'
import { fitsGreylisting } from '../../../common/greylisting.ts'
import type { MonitorTarget } from '../../../common/wire/assignment.ts'
import type { TestFact } from './verdict.ts'

/** Longer than a greylisting delay of 15 minutes, yet a deferral of 20 is reported before it ends. */
export const greylistingMsMax = 18 * minuteMs
/** A test that has retried for this long, as with the default timeout, needs no further wait. */
const retriedMsMin = 9.5 * minuteMs

const stagesAfterLogin = ['mail', 'rcpt', 'data', 'accept']

type Failed = Pick<TestFact, 'outcome' | 'stage'> & { direction?: string | null | undefined }

/** What the server's response says about greylisting. Undefined unless the test was deferred. */
export function deferralOf(
  { outcome, stage, direction }: Failed,
  response: string,
  target: MonitorTarget,
): Pick<TestFact, 'maybe_greylisted' | 'deferred_after_login'> | undefined {
  // A bare "try again later", as from Rspamd, has the outcome `blocked`.
  if ((outcome !== 'deferred' && outcome !== 'blocked') || !response.startsWith('4')) return undefined
  const logsIn = 'auth' in target || ('submission' in target && direction === 'outgoing')
  const isAfterLogin = logsIn && stagesAfterLogin.includes(stage ?? '')
  if (fitsGreylisting(response, stage ?? '', isAfterLogin)) return { maybe_greylisted: true }
  return isAfterLogin ? { deferred_after_login: true } : {}
}

type Timed = Pick<TestFact, 'maybe_greylisted' | 'started_ms' | 'finished_ms'>

/** How long this test's failure must last because it may be greylisting, or 0. */
export const greylistingHoldMs = ({ maybe_greylisted, started_ms, finished_ms }: Timed): number =>
  maybe_greylisted && finished_ms - started_ms < retriedMsMin ? greylistingMsMax : 0
