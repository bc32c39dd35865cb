import { expect, test } from 'vitest'
import { minuteMs } from '../../../common/durations.ts'
import { causeOf } from '../../../coordinator/channels/sms/gateways/rejection.ts'
import {
  type GatewayEvidence,
  gatewayStatus,
  smsDelivery,
} from '../../../coordinator/core/notifications/sms/delivery.ts'
import { gatewayEvidence, gatewayFailures } from '../../support/samples/readiness-samples.ts'

type Given = Partial<GatewayEvidence>
const arrived = (at_ms: number, by = 'test'): Given => ({
  arrivals: { test: null, answer: null, receipt: null, [by]: at_ms },
})
const tested = (at_ms: number, arrived: boolean | null): Given => ({
  test: { id: 't', at_ms, is_accepted: true, arrived, said: null },
})
const rejected = (at_ms: number): Given => ({ failures: gatewayFailures({ at_ms }) })
const unavailableFor = (at_ms: number): Given => ({
  failures: gatewayFailures({ at_ms, is_certain: false, unavailable_since_ms: 0 }),
})

test.each<[string, Given, string]>([
  ['nothing', {}, 'untested'],
  ['an acceptance', { accepted_ms: 1 }, 'accepting'],
  ['a rejection after a proof', { ...arrived(1), ...rejected(2) }, 'refusing'],
  ['an answer to a message from after a rejection', { ...rejected(1), ...arrived(2, 'answer') }, 'proven'],
  ['a short outage', { ...arrived(0), ...unavailableFor(5000) }, 'doubtful'],
  ['a lasting outage', unavailableFor(2 * minuteMs), 'refusing'],
  ['a new test', { ...arrived(1), ...tested(2, null) }, 'unanswered'],
  ['an acceptance after a lost test', { ...tested(1, false), accepted_ms: 2 }, 'lost'],
  ['a short outage after a lost test', { ...tested(1, false), ...unavailableFor(2) }, 'lost'],
  ['a receipt after a lost test', { ...tested(1, false), ...arrived(2, 'receipt') }, 'proven'],
])('the status after %s', (_what, given, status) => {
  expect(gatewayStatus(gatewayEvidence(given)).status).toBe(status)
})

test.each<[Given[], boolean, string]>([
  [[{}], false, 'gateway'],
  [[rejected(1), {}], false, 'gateway'],
  [[rejected(1), tested(1, false)], false, 'failing'],
  [[], false, 'console'],
  [[], true, 'terminal'],
])('SMS fail only if all gateways do (%#)', (gateways, isDemo, way) => {
  expect(smsDelivery(gateways.map(gatewayEvidence), isDemo)).toBe(way)
})

test.each([
  [401, '', 'login'],
  [200, 'ERR: Authentication failed', 'login'],
  [200, '{"error":"invalid_api_key"}', 'login'],
  [400, 'Token has expired', 'login'],
  [200, 'Not enough credits', 'limit'],
  [404, '<html>Not Found</html>', 'account'],
  [400, "Invalid 'From' phone number", 'sender'],
  [400, 'The sender number is invalid', 'sender'],
  [400, 'Invalid to number. A valid phone number in E.164 format is required', 'address'],
  [403, 'Recipient has opted out', 'opt_out'],
  [400, '{"opted_out": false}', undefined],
  [200, '{"error":"destination invalid"}', 'address'],
  [400, 'Bad Request', undefined],
  [400, 'Unexpected token in JSON', undefined],
])('the response %d %s is about: %s', (status, response, cause) => {
  expect(causeOf(status, response)).toBe(cause)
})
