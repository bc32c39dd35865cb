/** The tested address is an alias, and a copy for another member bounces. */
import { expect, test } from 'vitest'
import { isOwnRecipient } from '../../../probe/runner/own-recipient.ts'
import { advanceRoundTrip, beginRoundTrip } from '../../../probe/runner/round-trip.ts'
import type { TestEvent } from '../../../probe/runner/round-trip-state.ts'

const at = (seconds: number) => ({ wallMs: seconds * 1000, monotonicMs: seconds * 1000 })
const detail = { dsn_words: '550 5.1.1 Gone', dsn_recipient: 'bob@other.example' }

function endingAfter(...events: [number, TestEvent][]) {
  const sent = { startedAt: at(0), at: at(1), stages: [], detail: {} }
  const all: typeof events = [[1, { kind: 'sent', attempt: 1, sent }], ...events]
  const first = beginRoundTrip(
    { timeoutMs: 600_000, slowMs: 120_000, acceptEcho: false, kind: 'test' },
    at(0),
  ).state
  return all.reduce((state, [seconds, event]) => advanceRoundTrip(state, event, at(seconds)).state, first)
    .ending
}

test.each([false, true])('the test passes if the message arrives (policy bounce: %s)', (blocked) => {
  const back = { at: at(5), stampAtMs: null, detail: {} }
  const ending = endingAfter([2, { kind: 'bounce', blocked, detail }], [5, { kind: 'returned', back }])
  expect(ending?.outcome).toBe('ok')
  expect(ending?.detail).not.toHaveProperty('dsn_words')
})

test('the bounce is quoted with its address if the message never comes', () =>
  expect(
    endingAfter([2, { kind: 'bounce', blocked: false, detail }], [600, { kind: 'timer' }]),
  ).toMatchObject({
    outcome: 'timeout',
    detail,
  }))

test.each([
  ['<Scout@ACME.example>', false, true],
  ['scout@mail.acme.example', false, true],
  ['scout@localhost.localdomain', false, true],
  ['responder@mailscout.invalid', false, true],
  ['responder@mailscout.invalid', true, false],
  ['scout@notacme.example', false, false],
  ['bob@acme.example', false, false],
])('%s, in a mailbox check: %s, is the tested address: %s', (recipient, inMailbox, isOwn) =>
  expect(isOwnRecipient({ recipient }, { address: 'scout@acme.example', inMailbox })).toBe(isOwn),
)
