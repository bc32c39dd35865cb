import { expect, test } from 'vitest'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { decide } from '../../../responder/decide.ts'
import { makeTrip, type TripParts } from '../../../responder/doctor/trip.ts'
import { nowMs, root, target } from '../../support/responder/mails.ts'

const config: TripParts['config'] = {
  addresses: [target],
  from: undefined,
  envelopeFrom: undefined,
  submission: { kind: 'mx' },
}
const parts = (changes: Partial<TripParts> = {}): TripParts => ({
  config,
  journals: [],
  submit: async () => {},
  runtime,
  waitMsMax: 0,
  ...changes,
})

test.each<[string, Partial<TripParts['config']>, RegExp]>([
  ['that does not come in', {}, /did not reach this responder/],
  ['without an address', { addresses: [] }, /no test address/],
  ['by routes', { submission: { kind: 'routes', routes: new Map() } }, /only lead to the probes/],
])('a message %s is reported', async (_, changes, text) => {
  expect((await makeTrip(parts({ config: { ...config, ...changes } }))).found).toMatch(text)
})

test('no responder answers the message, even if it gains a sender in transit', async () => {
  let mail = ''
  await makeTrip(
    parts({
      submit: async (answer) => {
        mail = answer.mail
      },
    }),
  )
  const decision = decide({
    raw: Buffer.from(mail, 'latin1'),
    delivery: { sender: 'root@customer.example', recipients: [target] },
    receivedAtMs: nowMs,
    answerId: '019ab0c0-1111-7000-8000-000000000001',
    config: {
      ...config,
      rootKeysX: [root.x],
      returnDomains: ['probe.example'],
      localParts: [],
      repliesPerHour: 1,
    },
    memory: { firstStamp: (_, stampMs) => stampMs, countAnswer: () => 1 },
    version: '0.1.0',
  })
  expect(decision).toMatchObject({ action: 'ignore', reason: 'not_genuine' })
})
