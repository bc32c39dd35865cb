/**
 * The readiness list from a real database. It depends on what is stored, and stays fast with many monitors.
 */

import { Registry } from '@prometheus-io/client'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { systemRuntime, uuidv7 } from '../../../common/runtime.ts'
import { item } from '../../../coordinator/core/operations/readiness/item.ts'
import { readReadiness } from '../../../coordinator/flow/operations/readiness.ts'
import { createMetrics } from '../../../coordinator/process/metrics.ts'
import { insertSelfChecks } from '../../../coordinator/store/ingest/ingest.ts'
import {
  type Json,
  secretKeysOf,
  startTestApi,
  type TestApi,
  testSetup,
} from '../../support/coordinator/api.ts'
import { testSettings } from '../../support/coordinator/settings.ts'
import { startUptimeOf } from '../../support/evaluation/uptime.ts'
import { addProbe } from '../../support/samples/records.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'
import { variant } from '../../support/variant.ts'

const operatorPhone = '+61400000999'
let api: TestApi
beforeAll(async () => {
  api = await startTestApi({ settings: testSettings({ operatorPhone }) })
})
afterAll(() => api?.stop())

const read = async () => (await api.operator('GET', '/v1/readiness')).body
const open = async (): Promise<Record<string, string>> =>
  Object.fromEntries(
    (await read()).items.flatMap((item: Json) => (item.status === 'ok' ? [] : [[item.id, item.finding]])),
  )

async function answeredBy(probeId: string): Promise<void> {
  const nowMs = systemRuntime.wallMs()
  const times = { started_at: nowMs, returned_at: nowMs, finished_at: nowMs, rtt_ms: 5 }
  const trip = { id: uuidv7(systemRuntime), reference: 'scout@reference.example', outcome: 'ok' as const }
  await insertSelfChecks(api.admin, probeId, [{ ...trip, ...times, ...startUptimeOf(nowMs) }])
}

const testSms = async (body: object) => {
  const sent = await api.operator('POST', '/v1/sms-tests', body)
  await api.operator('POST', `/v1/sms-tests/${sent.body.id}/answer`, {})
}

test('a new installation becomes ready by following its checklist', async () => {
  expect(Object.keys(await open())).toEqual([
    'independent_probes',
    'references',
    'sms_gateways',
    'operator_phone',
    'heartbeat',
    'monitors',
  ])
  await api.operator('PATCH', '/v1/settings', { dead_host_alert_declined: true })
  const probes = [await addProbe(api.admin, 'eu'), await addProbe(api.admin, 'us')]
  expect((await open()).references).toBe(
    'scout@reference.example has not replied to probe-eu and probe-us yet.',
  )
  for (const { id } of probes) await answeredBy(id)
  await testSms({ gateway: 'kannel' })
  expect(Object.keys(await open())).toEqual(['monitors'])

  const acme = await api.customer('Acme')
  const methods = [{ kind: 'sms', address: '+61412345678' }]
  const { body: contact } = await acme.ask('POST', '/v1/contacts', { name: 'On call', methods })
  const steps = [{ after_s: 0, contact_ids: [contact.id] }]
  const { body: policy } = await acme.ask('POST', '/v1/escalation-policies', { name: 'Wake', steps })
  const target = { address: 'scout@acme.example' }
  const { body: monitor } = await acme.ask('POST', '/v1/monitors', {
    name: 'Acme mail',
    kind: 'roundtrip',
    target,
    escalation_policy_id: null,
  })
  expect(await open()).toEqual({ monitors: 'Without an escalation policy: Acme mail.' })
  await acme.ask('PATCH', `/v1/monitors/${monitor.id}`, { escalation_policy_id: policy.id })
  expect(await open()).toEqual({ contacts: 'No test SMS has arrived yet at +61412345678 (On call, Acme).' })
  await testSms({ contact_id: contact.id })
  expect((await read()).status).toBe('ok')

  await api.admin`delete from contact_methods where contact_id = ${contact.id}`
  expect(await open()).toEqual({
    policies: 'No valid phone number or working destination in step 1 of “Wake” (Acme).',
  })
  expect((await acme.ask('GET', `/v1/monitors/${monitor.id}`)).body.detection_bound_lacks).toContain(
    'contact',
  )
  await api.admin`
    insert into contact_methods (customer_id, id, contact_id, kind, address)
    values (${acme.id}, ${contact.methods[0].id}, ${contact.id}, 'sms', '+61412345678')`
  await api.admin`update probes set health = '{"inbox_ok": false, "inbox_detail": "port in use"}'
    where id = ${probes[0]?.id ?? ''}`
  expect(await open()).toEqual({ inboxes: 'probe-eu: It cannot receive mail: port in use.' })
  await api.admin`update probes set health = null`
})

test('readiness is only for the operator, and is also in the metrics', async () => {
  expect((await (await api.customer('Beta')).ask('GET', '/v1/readiness')).status).toBe(403)
  const secretKeys = secretKeysOf('any key')
  const context = {
    ...api.context,
    settings: testSettings(),
    rootKey: 'x',
    secretKeys,
    setup: testSetup(),
  }
  const { registry } = createMetrics({ database: api.database, runtime: systemRuntime }, () =>
    readReadiness(context),
  )
  expect(registry).toBeInstanceOf(Registry)
  const text = await registry.metrics()
  expect(text).toContain('mailscout_unready{item="operator_phone"} 2')
  expect(text).toContain('mailscout_unready{item="settings"} 0')
})

test('the gauge of an item that leaves the list is removed', async () => {
  const items = [item('relay_cap', 'failing', 'Tests are skipped.')]
  const { registry } = createMetrics({ database: api.database, runtime: systemRuntime }, async () => ({
    status: 'ok',
    items: items.splice(0),
  }))
  expect(await registry.metrics()).toContain('mailscout_unready{item="relay_cap"} 2')
  expect(await registry.metrics()).not.toContain('item="relay_cap"')
})

test('a probe that goes offline has an item, however many others are connected', async () => {
  const { id } = await addProbe(api.admin, 'af')
  await api.admin`update probes set last_seen_at = now() - interval '2 minutes' where id = ${id}`
  const { items } = (await api.operator('GET', '/v1/readiness')).body
  await api.admin`update probes set retired_at = now() where id = ${id}`
  expect(items).toContainEqual(
    expect.objectContaining({
      id: 'offline_probes',
      status: 'warning',
      finding: expect.stringContaining('probe-af'),
    }),
  )
})

variant('ten thousand monitors, each with its own policy and phone, produce one line', async () => {
  const { id: customer } = await api.customer('Large')
  await api.admin.begin(async (sql) => {
    await sql`insert into contacts (customer_id, id, name) select ${customer}, gen_random_uuid(), 'C' || n
      from generate_series(1, 10000) n`
    await sql`
      insert into contact_methods (customer_id, id, contact_id, kind, address)
      select customer_id, gen_random_uuid(), id, 'sms', '+614' || (10000000 + row_number() over ())
        from contacts where customer_id = ${customer}`
    await sql`
      insert into escalation_policies (customer_id, id, name, steps)
      select customer_id, gen_random_uuid(), name, jsonb_build_array(jsonb_build_object('after_s', 0,
        'contact_ids', jsonb_build_array(id)))
      from contacts where customer_id = ${customer}`
    await sql`
      insert into monitors (customer_id, id, name, kind, target, period_s, timeout_s, slow_s, retest_wait_s,
        hard_confirm_s, open_period_s, vantages, quorum, mode, accept_echo, escalation_policy_id, epoch_at)
      select customer_id, gen_random_uuid(), name, 'roundtrip', '{"address": "a@x.example"}', 1200, 600, 120,
        30, 180, 300, 3, 2, 'seed', false, id, now()
      from escalation_policies where customer_id = ${customer}`
  })
  await api.admin`analyze`
  expect((await open()).contacts).toMatch(/^No test SMS has arrived yet at .* and 9995 more\.$/)
})

test('a backlog of evaluations is a warning, and lengthens the time to alert', async () => {
  const own = await startTestApi({ settings: testSettings({ operatorPhone }) })
  onTestFinished(own.stop)
  const monitor = await WatchedMonitor.create(own)
  await own.admin`update monitor_states set judge_at = now() - interval '90 seconds'`
  const { items } = (await own.operator('GET', '/v1/readiness')).body
  expect(items.find(({ id }: Json) => id === 'evaluation_lag')).toMatchObject({
    status: 'warning',
    finding: expect.stringMatching(/^It is 1 min 3\d s behind/),
  })
  const { body } = await own.operator('GET', `/v1/monitors/${monitor.id}`)
  expect(body.evaluation_delay_s).toBeGreaterThanOrEqual(180)
  await monitor.evaluate()
  expect((await own.operator('GET', '/v1/readiness')).body.items).not.toContainEqual(
    expect.objectContaining({ id: 'evaluation_lag' }),
  )
})
