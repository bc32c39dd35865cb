/** The daily budget of an outgoing monitor, and the quotas of sending services. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { JobCause } from '../../../common/wire/assignment.ts'
import { insertJobs } from '../../../coordinator/store/evaluation/evaluation.ts'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { newId, WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api.stop())

const target = { address: 'app@acme.example', host: 'smtp.mailgun.org' }
const outgoing = { name: 'Invoices', kind: 'outgoing', target }
const preview = '/v1/monitors/preview?kind=outgoing&address=app@acme.example'

test.each([
  ['smtp.postmarkapp.com', '100 messages a month', 3],
  ['email-smtp.eu-west-1.amazonaws.com', '200 messages a day', 100],
  ['SMTP.EU.mailgun.org.', '100 messages a day', 50],
  ['smtp.resend.com', '100 messages a day', 48],
  ['smtp-relay.brevo.com', '300 messages a day', 150],
  ['ec2-1.compute.amazonaws.com', 'If the server has a quota', 50],
])('the defaults get a warning at %s, and the proposed budget gets none', async (host, text, proposed) => {
  const { ask } = await api.customer('Acme')
  expect((await ask('GET', `${preview}&host=${host}`)).body).toMatchObject({
    settings: { period_s: 1200 },
    warnings: [{ code: 'sending_quota', text: expect.stringContaining(text) }],
    sending: { per_day: 216, per_month: 6696, proposed_budget: proposed },
  })
  expect((await ask('GET', `${preview}&host=${host}&daily_budget=${proposed}`)).body).toMatchObject({
    errors: [],
    warnings: [],
  })
})

test("a mailbox provider's limit applies to outgoing mail too", async () => {
  const { ask } = await api.customer('Acme')
  const { body } = await ask('GET', `${preview}&host=smtp.gmail.com&period_s=60`)
  expect(body.warnings).toMatchObject([{ code: 'mailbox_quota' }])
})

test("a customer's monitors at one service share its quota, whatever their senders", async () => {
  const { ask } = await api.customer('Acme')
  const news = { address: 'news@other.example', host: 'smtp.eu.mailgun.org' }
  const { id } = (await ask('POST', '/v1/monitors', { ...outgoing, target: news, daily_budget: 30 })).body
  const path = `${preview}&host=${target.host}&daily_budget=80`
  expect((await ask('GET', path)).body).toMatchObject({
    sending: { proposed_budget: 20 },
    warnings: [{ text: expect.stringContaining('30 a day for other monitors') }],
  })
  expect((await ask('GET', `${path}&monitor_id=${id}`)).body.warnings).toEqual([])
})

test('the timing follows the budget through every edit, as previewed', async () => {
  const { ask } = await api.customer('Acme')
  const { body } = await ask('POST', '/v1/monitors', { ...outgoing, daily_budget: 50, preset: 'quick' })
  const slowed = { period_s: 14_400, open_period_s: 14_400, follow_up: false }
  expect(body).toMatchObject({ ...slowed, messages_per_day: { sent: 18 }, detection_bound_s: 10_230 })
  const edit = async (change: object) => (await ask('PATCH', `/v1/monitors/${body.id}`, change)).body
  expect(await edit({ preset: 'quick' })).toMatchObject(slowed)
  expect(await edit({ period_s: 600, open_period_s: 300 })).toMatchObject(slowed)
  const raised = await ask(
    'GET',
    `${preview}&monitor_id=${body.id}&period_s=600&open_period_s=300&daily_budget=100`,
  )
  expect(raised.body.settings.period_s).toBe(6660)
  expect(await edit({ daily_budget: 100 })).toMatchObject(raised.body.settings)
  expect(await edit({ daily_budget: 12 })).toMatchObject({ vantages: 2 })
  expect((await edit({ vantages: 3 })).errors).toMatchObject([{ field: 'daily_budget' }])
  expect(await edit({ daily_budget: null })).toMatchObject({ period_s: 600, open_period_s: 300 })
  const other = await ask('POST', '/v1/monitors', { ...outgoing, kind: 'roundtrip', daily_budget: 50 })
  expect(other.body.errors).toMatchObject([{ field: 'daily_budget' }])
})

test('an interval that is given with the removal of the budget stays', async () => {
  const { ask } = await api.customer('Acme')
  const { id } = (await ask('POST', '/v1/monitors', { ...outgoing, daily_budget: 3 })).body
  const daily = { daily_budget: null, period_s: 86_400, open_period_s: 86_400 }
  expect((await ask('PATCH', `/v1/monitors/${id}`, daily)).body).toMatchObject(daily)
})

test('a configuration file has the budget, and not the timing that follows from it', async () => {
  const { body } = await api.operator('POST', '/v1/customers/onboard', {
    external_id: 'bolt',
    name: 'Bolt',
    service_level: 'standard',
    monitors: [{ external_id: 'out', ...outgoing, daily_budget: 3 }],
  })
  const read = async () => (await api.operator('GET', `/v1/monitors/${body.monitors[0].id}`)).body
  expect(await read()).toMatchObject({ vantages: 1, period_s: 86_400 })
  const file = JSON.stringify((await api.operator('GET', `/v1/config?customer=${body.customer.id}`)).body)
  await api.operator(
    'POST',
    '/v1/config/apply',
    JSON.parse(file.replace('"daily_budget":3', '"daily_budget":50')),
  )
  expect(await read()).toMatchObject({ daily_budget: 50, vantages: 3, period_s: 14_400 })
})

test('requested tests leave a confirmation and the recovery, and only sent messages count', async () => {
  const monitor = await WatchedMonitor.create(api)
  const { id, sql } = monitor
  await sql`update monitors set kind = 'outgoing', daily_budget = 50, period_s = 14400, vantages = 3 where id = ${id}`
  const location = { customer_id: monitor.customerId, monitor_id: id, probe_id: monitor.probe('eu').id }
  const request = (cause: JobCause) =>
    insertJobs(
      sql,
      Array.from({ length: 20 }, () => ({ ...location, id: newId() })),
      cause,
      90_000,
    )
  const testNow = () => api.operator('POST', `/v1/monitors/${id}/test`, {})
  const { jobs } = (await testNow()).body
  expect(await request('test_now')).toHaveLength(7 - jobs.length)
  expect(await testNow()).toMatchObject({ status: 409, body: { detail: expect.stringContaining('budget') } })
  expect(await request('confirm')).toHaveLength(4)
  const [recovery, ...others] = await request('open')
  expect(others).toHaveLength(2)
  expect(await request('open')).toEqual([])
  await sql`
    insert into full_results (customer_id, id, monitor_id, probe_id, region, cause, job_id, attempt, started_at, finished_at, outcome, stages, detail)
    select customer_id, id, monitor_id, probe_id, 'eu', 'job', id, 1, now(), now(), 'auth', '[]', '{}'
    from jobs where id = ${recovery?.id ?? ''}`
  expect(await request('open')).toHaveLength(1)
  await sql`update jobs set expires_at = expires_at - interval '25 hours' where monitor_id = ${id}`
  expect(await request('test_now')).toHaveLength(7)
})
