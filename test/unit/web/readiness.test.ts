/** The wording of the readiness list and the test SMS. */
import { expect, it } from 'vitest'
import { evaluateReadiness } from '../../../coordinator/core/operations/readiness/readiness.ts'
import type { SmsTest } from '../../../coordinator/web/api/resources.ts'
import {
  awaitsAnswer,
  phoneMark,
  readinessHeadline,
  testText,
} from '../../../coordinator/web/text/readiness.ts'
import { bareFacts, probeFact, readyFacts, sampleNowMs } from '../../support/samples/readiness-samples.ts'

const sms = (changes: Partial<SmsTest> = {}): SmsTest => ({
  id: '1',
  address: '+61412345678',
  state: 'accepted',
  attempts: [{ gateway: 'kannel', outcome: 'accepted', said: null }],
  created_at: new Date(sampleNowMs - 3_600_000).toISOString(),
  arrived: null,
  receipt: null,
  answered_at: null,
  customer_id: null,
  ...changes,
})

it('the headline says whether an alert would reach a phone', () => {
  const headline = (facts: typeof readyFacts) => readinessHeadline(evaluateReadiness(facts))
  expect(headline(readyFacts)).toBe('Ready to send alerts')
  expect(headline({ ...readyFacts, public_url: 'http://localhost:8080' })).toBe('Your setup has 1 warning')
  expect(headline({ ...readyFacts, probes: [probeFact('eu')] })).toBe(
    'Not ready: 1 problem could prevent alerts',
  )
  expect(headline(bareFacts)).toBe('Not ready: 3 problems could prevent alerts')
})

it.each<[string, Partial<SmsTest>, string]>([
  ['taken', {}, 'Accepted for +61412345678 by kannel.'],
  ['seen by a customer', { attempts: [] }, 'Accepted for +61412345678.'],
  [
    'refused',
    {
      state: 'not_accepted',
      attempts: [{ gateway: 'kannel', outcome: 'refused', said: 'kannel answered 403: no credit' }],
    },
    'Not accepted for +61412345678. kannel answered 403: no credit',
  ],
  [
    'of unknown fate',
    { state: 'unknown', attempts: [] },
    'The SMS to +61412345678 may or may not have been sent, and will not be retried.',
  ],
])('a test SMS that was %s has a description', (_what, changes, text) => {
  expect(testText(sms(changes)).text).toBe(text)
})

it('receipt is asked about only for an SMS that may have been sent, until somebody answers', () => {
  expect(
    [sms(), sms({ state: 'unknown' }), sms({ state: 'not_accepted' }), sms({ arrived: false })].map(
      awaitsAnswer,
    ),
  ).toEqual([true, true, false, false])
})

it("a phone's status comes from the newest test whose receipt was answered", () => {
  const word = (tests: SmsTest[]) => phoneMark(tests, sampleNowMs).word
  expect(word([])).toBe('never tested')
  expect(word([sms()])).toBe('test SMS sent, receipt not confirmed')
  expect(word([sms(), sms({ arrived: true })])).toBe('test SMS received 1 h ago')
  expect(word([sms({ arrived: false }), sms({ arrived: true })])).toBe(
    'test SMS sent 1 h ago was not received',
  )
})

it("counts a test that the number received for somebody else, such as a gateway's", () => {
  const lost = sms({ arrived: false, created_at: '2030-01-02T00:00:00.000Z' })
  const word = (tests: SmsTest[], test_received_at: string) =>
    phoneMark(tests, Date.UTC(2030, 0, 4), { test_received_at }).word
  expect(word([], '2030-01-01T00:00:00.000Z')).toMatch(/^test SMS received/)
  expect(word([lost], '2030-01-03T00:00:00.000Z')).toMatch(/^test SMS received/)
  expect(word([lost], '2030-01-01T00:00:00.000Z')).toMatch(/was not received$/)
})

it('counts an answered alert as proof of a phone, unless a later test was lost', () => {
  const lost = sms({ arrived: false, created_at: '2030-01-02T00:00:00.000Z' })
  const nowMs = Date.UTC(2030, 0, 4)
  expect(phoneMark([lost], nowMs, { answered_at: '2030-01-03T00:00:00.000Z' }).word).toMatch(
    /^alert or drill answered/,
  )
  expect(phoneMark([lost], nowMs, { answered_at: '2030-01-01T00:00:00.000Z' }).tone).toBe('bad')
  expect(phoneMark([sms({ state: 'not_accepted' })], nowMs).word).toBe('no test SMS could be sent')
})
