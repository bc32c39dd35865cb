/** Checks whether there was any sign that mail worked during an unconfirmed outage. */

import { isFailure } from '../../../common/outcomes.ts'
import type { VoteView } from './evidence.ts'

/**
 * Tests with these reasons are no evidence about the customer's mail, whatever their outcome. With any other
 * reason, at most the probe's own health is in doubt.
 */
const inconclusiveReasons: ReadonlySet<VoteView['reason']> = new Set([
  'no_test_yet',
  'stale',
  'not_run',
  'sender_blocked',
  'never_passed_greylisting',
  'responder_not_updated',
  'not_joined',
  'on_trial',
  'fails_widely',
])

/** Whether every conclusive test failed. That is not known to be downtime, but must never count as up. */
export function everyTestFailed(votes: readonly Pick<VoteView, 'outcome' | 'reason'>[]): boolean {
  const outcomes = votes.flatMap(({ outcome, reason }) =>
    outcome === null || inconclusiveReasons.has(reason) ? [] : [outcome],
  )
  return outcomes.length > 0 && outcomes.every(isFailure)
}
