import { expect, test } from 'vitest'
import { everyTestFailed } from '../../../coordinator/core/evaluation/every-test-failed.ts'
import type { VoteView } from '../../../coordinator/core/evaluation/evidence.ts'

type Told = [outcome: VoteView['outcome'], reason: VoteView['reason']]
const unproven: Told = ['timeout', 'probe_unproven']

test.each<[string, Told[], boolean]>([
  ['all probes saw it fail, and none is proved', [unproven, unproven, unproven], true],
  ['one saw it fail, and of the others nothing is known', [unproven, [null, 'no_test_yet']], true],
  ['one was never let in, which says nothing', [unproven, ['deferred', 'never_passed_greylisting']], true],
  ['somewhere mail passed', [unproven, unproven, ['ok', 'returned']], false],
  ['somewhere mail passed, if slowly', [unproven, ['slow', 'returned_slow']], false],
  [
    'a silence: nobody tested',
    [
      [null, 'no_test_yet'],
      ['timeout', 'stale'],
    ],
    false,
  ],
  ['our address is refused', [['blocked', 'sender_blocked']], false],
  ['the probe fails for everybody', [['timeout', 'fails_widely']], false],
  ['there is no vote', [], false],
])('%s: %j', (_, votes, expected) => {
  expect(everyTestFailed(votes.map(([outcome, reason]) => ({ outcome, reason })))).toBe(expected)
})
