/** Whether there was any sign that mail worked during an outage that nobody could confirm. */

import { isFailure } from '../../../common/wire/results.ts'
import type { VoteView } from './evidence.ts'

/**
 * Tests that say nothing about the customer's mail, whatever their outcome. For the others, at most the
 * probe's own health is in doubt.
 */
const saysNothing: ReadonlySet<VoteView['reason']> = new Set([
  'no_test_yet',
  'stale',
  'not_run',
  'sender_blocked',
  'never_passed_greylisting',
  'responder_not_updated',
  'fails_widely',
])

/**
 * Mail was tested, and every test failed. Such time is not known to be down, but must never be called well.
 */
export function everyTestFailed(votes: readonly Pick<VoteView, 'outcome' | 'reason'>[]): boolean {
  const outcomes = votes.flatMap(({ outcome, reason }) =>
    outcome === null || saysNothing.has(reason) ? [] : [outcome],
  )
  return outcomes.length > 0 && outcomes.every(isFailure)
}
