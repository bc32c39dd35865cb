/** A probe says in codes what the coordinator decides by. */

import { expect, test } from 'vitest'
import { DialogueFailure, socketReason } from '../../../common/dialogue/failure.ts'
import { ResultDetail } from '../../../common/wire/results.ts'
import { checker } from '../../../common/wire/schema.ts'
import { failureOf } from '../../../probe/runner/failed-attempt.ts'
import { isVagueDeferral } from '../../../probe/runner/refusal.ts'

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

const responding = (code: number, enhanced: string, text: string) =>
  failureOf(
    new DialogueFailure(code < 500 ? 'temporary' : 'permanent', 'rcpt', 'Lorem ipsum.', {
      reply: { code, enhanced, text },
    }),
  )

test.each([
  ['Message rejected', 'names_no_sender'],
  ['Client host blocked using list.example', undefined],
])('the rejection "%s" has the code %s', (text, code) => {
  const { outcome, detail } = responding(554, '5.7.1', text)
  expect([outcome, detail.reason_code]).toEqual(['blocked', code])
})

test.each([
  ['4.7.1', 'Try again later', true],
  ['4.3.1', 'Insufficient system storage', false],
])('whether a one-off command leaves the deferral %s %s open is %s', (status, text, isOpen) => {
  expect(isVagueDeferral(responding(451, status, text))).toBe(isOpen)
})

test.each([
  ['Busy. Please try again later from [93.184.216.34].', 'blocked'],
  ['Not now, [2606:2800:220:1::25]', 'blocked'],
  ['No verdict from 127.0.0.1:3310 at 10:15:00', 'deferred'],
  ['No verdict from [10.0.0.5]', 'deferred'],
])('the deferral "%s" is %s', (text, outcome) => {
  expect(responding(451, '4.7.500', text).outcome).toBe(outcome)
})
