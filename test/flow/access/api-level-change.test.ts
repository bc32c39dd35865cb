/** Changing a customer's service level. */

import { afterAll, beforeAll, expect, test } from 'vitest'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { assignNext, deriveNext } from '../../support/coordinator/queues.ts'
import { copyMonitor } from '../../support/samples/copy-monitor.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api.stop())

const roundTrip = { name: 'M', kind: 'roundtrip', target: { address: 'scout@x.example' } }
const imap = { name: 'I', kind: 'imap', target: { host: 'mail.x.example' } }

async function customerWith(level: string, monitor: object) {
  const { id, ask } = await api.customer('Acme', level)
  const monitorId: string = (await ask('POST', '/v1/monitors', monitor)).body.id
  return {
    id,
    monitorId,
    change: (body: object) => api.operator('PATCH', `/v1/customers/${id}`, body),
    monitor: async () => (await ask('GET', `/v1/monitors/${monitorId}`)).body,
    level: async () => (await ask('GET', `/v1/customers/${id}`)).body.service_level,
    log: async () => (await api.operator('GET', `/v1/audit-log?customer_id=${id}`)).body.data,
  }
}

test('with adjust_monitors: false, a level is refused if it would change a set value', async () => {
  const acme = await customerWith('standard', { ...imap, vantages: 2 })
  const { status, body } = await acme.change({ service_level: 'single', adjust_monitors: false })
  expect([status, body.detail]).toEqual([422, expect.stringContaining('adjust_monitors')])
  expect((await acme.change({ service_level: 'premium', adjust_monitors: false })).status).toBe(200)
  expect(await acme.monitor()).toMatchObject({ vantages: 2, period_s: 60 })
})

test.each([
  ['premium', imap, 'single', { vantages: 1, quorum: 1, mode: 'seed', period_s: 300, open_period_s: 300 }],
  ['single', roundTrip, 'standard', { vantages: 3, quorum: 2, mode: 'seed', period_s: 1200 }],
  ['single', imap, 'premium', { vantages: 5, quorum: 2, mode: 'seed', period_s: 60, open_period_s: 60 }],
  [
    'standard',
    { ...imap, vantages: 1, period_s: 900 },
    'premium',
    { vantages: 1, mode: 'seed', period_s: 900 },
  ],
  [
    'premium',
    { ...roundTrip, vantages: 4, quorum: 4, mode: 'fast', period_s: 120, open_period_s: 60 },
    'standard',
    { vantages: 3, quorum: 3, mode: 'seed', period_s: 300, open_period_s: 300 },
  ],
])('from %s, %j is adjusted to %s', async (from, monitor, service_level, expected) => {
  const acme = await customerWith(from, monitor)
  expect((await acme.change({ service_level })).body).toMatchObject({ service_level })
  expect(await acme.monitor()).toMatchObject(expected)
  // An edit checks all of the monitor's settings against each other and the level.
  expect((await api.operator('PATCH', `/v1/monitors/${acme.monitorId}`, { name: 'N' })).status).toBe(200)
})

test('the monitor is reassigned, the audit log says what changed, and others are untouched', async () => {
  const acme = await customerWith('single', roundTrip)
  const other = await customerWith('single', roundTrip)
  await acme.change({ service_level: 'standard', adjust_monitors: true })
  const [row] = await api.database.system`select generation from monitors where id = ${acme.monitorId}`
  expect(row?.generation).toBe(2)
  expect(await acme.log()).toEqual(
    expect.arrayContaining([
      expect.objectContaining({ detail: { service_level: 'standard' } }),
      expect.objectContaining({
        object: `monitor ${acme.monitorId}`,
        detail: {
          vantages: 3,
          quorum: 2,
          was: { vantages: 1, quorum: 1 },
          time_to_alert: { before_s: 2460, after_s: 1660, reason: 'service_level' },
        },
      }),
    ]),
  )
  expect(await other.monitor()).toMatchObject({ vantages: 1 })
})

test('the option alone applies lowered limits, and no monitor is deleted to fit a quota', async () => {
  const grants = { vantages: 3, quorum: 2, period_min_s: 60, mode: 'seed', channels: ['sms'], sms_per_day: 9 }
  const { body: level } = await api.operator('POST', '/v1/service-levels', { name: 'own', ...grants })
  const acme = await customerWith('own', imap)
  const other = await customerWith('premium', imap)
  await api.operator('PATCH', `/v1/service-levels/${level.id}`, { vantages: 2, monitors_max: 0 })
  expect((await acme.change({ adjust_monitors: true })).status).toBe(200)
  expect(await acme.monitor()).toMatchObject({ vantages: 2, quorum: 2 })
  expect((await other.change({ service_level: 'own', adjust_monitors: true })).status).toBe(422)
  expect(await other.monitor()).toMatchObject({ vantages: 5 })
})

test('beyond the first 500, the monitors follow in the background', async () => {
  const acme = await customerWith('single', roundTrip)
  await copyMonitor(api.database.system, acme.monitorId, 500)
  expect((await acme.change({ service_level: 'standard' })).status).toBe(200)
  expect([await acme.level(), (await acme.monitor()).vantages]).toEqual(['standard', 1])
  while (await assignNext(api.context)) {}
  while (await deriveNext(api.context)) {}
  expect((await acme.monitor()).vantages).toBe(3)
})
