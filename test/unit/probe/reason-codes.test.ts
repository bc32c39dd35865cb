/** A probe says in codes what the coordinator decides by. */
import { expect, test } from 'vitest'
import { DialogueFailure, socketReason } from '../../../common/dialogue/failure.ts'
import { capabilities } from '../../../common/wire/capabilities.ts'
import { type Health, ResultDetail } from '../../../common/wire/results.ts'
import { checker } from '../../../common/wire/schema.ts'
import { healthFor, withDetailFor } from '../../../probe/link/batch.ts'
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

test('codes go only to a coordinator that knows them', () => {
  const older = capabilities.filter((name) => name !== 'reason_codes' && name !== 'inbox_source')
  const detail: ResultDetail = { reason: 'Capped.', reason_code: 'relay_cap', relay_per_hour: 6 }
  expect(withDetailFor(capabilities, { detail })).toEqual({ detail })
  expect(withDetailFor(older, { detail })).toEqual({ detail: { reason: 'Capped.' } })

  const health = { inbox_source: { kind: 'listener' } } as Health
  expect(healthFor({ version: '0.5.0', capabilities }, health)).toEqual(health)
  expect(healthFor({ version: '0.4.0', capabilities: older }, health)).toEqual({})
})
