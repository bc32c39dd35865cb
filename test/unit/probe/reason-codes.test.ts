/** A probe says in codes what the coordinator decides by. */
import { expect, test } from 'vitest'
import { DialogueFailure, socketReason } from '../../../common/dialogue/failure.ts'
import { ResultDetail } from '../../../common/wire/results.ts'
import { checker } from '../../../common/wire/schema.ts'
import { failureOf } from '../../../probe/runner/failed-attempt.ts'

test.each([
  ['ECONNREFUSED', 'connection_refused'],
  ['ECONNRESET', 'connection_reset'],
  ['ENETUNREACH', 'no_route'],
  ['ETIMEDOUT', 'timed_out'],
  ['EMFILE', 'session_failed'],
])('a connection that fails with %s is reported as %s, whatever the sentence', (code, reason_code) => {
  const reasonCode = socketReason(Object.assign(new Error(), { code }))
  const failure = failureOf(new DialogueFailure('connection', 'connect', 'Lorem ipsum.', { reasonCode }))
  expect(failure).toMatchObject({ outcome: 'unreachable', detail: { reason_code } })
})

test('a code from a later version is accepted', () => {
  const detail = { reason_code: 'from_the_future' }
  expect(checker(ResultDetail, 'RESULT_MALFORMED')(detail)).toEqual(detail)
})
