/** Waits out greylisting for tests that are too short to do so by their own retries. */
import { minuteMs } from '../../../common/durations.ts'
import { fitsGreylisting } from '../../../common/greylisting.ts'
import type { TestFact } from './verdict.ts'

/** Longer than a greylisting delay of 15 minutes, yet a deferral of 20 is reported before it ends. */
export const greylistingMsMax = 18 * minuteMs
/** A test that has retried for this long, as with the default timeout, needs no further wait. */
const retriedMsMin = 9.5 * minuteMs

export function mayBeGreylisted(
  { outcome, stage }: Pick<TestFact, 'outcome' | 'stage'>,
  response: string,
): boolean {
  // A bare "try again later", as from Rspamd, has the outcome `blocked`.
  const isDeferral = (outcome === 'deferred' || outcome === 'blocked') && response.startsWith('4')
  return isDeferral && fitsGreylisting(response, stage ?? '')
}

/** How long this test's failure must last because it may be greylisting, or 0. */
export const greylistingHoldMs = ({ maybe_greylisted, started_ms, finished_ms }: TestFact): number =>
  maybe_greylisted && finished_ms - started_ms < retriedMsMin ? greylistingMsMax : 0
