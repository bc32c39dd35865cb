/** From a reporter's report to the alert, the incident and the webhook. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { ResultDetail } from '../../../common/wire/results.ts'
import type { ReportedTest } from '../../../common/wire/server-report.ts'
import { teamId } from '../../../coordinator/core/access/team.ts'
import { sharedServer, startTeam } from '../../support/alerting/team.ts'
import { passAlertTime } from '../../support/alerting/time.ts'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { reviewDiagnoses } from '../../support/coordinator/queues.ts'
import { queueOf, serverReport } from '../../support/samples/server-reports.ts'
import { newId, WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api.stop())

const incoming = {
  state: 'deferred',
  queue_id: '4F1A2',
  next: 'filter',
  next_name: '127.0.0.1',
  response: 'connect to 127.0.0.1[127.0.0.1]:10024: Connection refused',
} as const
const stuck = (count: string) =>
  `incoming mail is stuck in the queue on mx1${count}: 127.0.0.1:10024 refuses connections`
const unexplained = 'mail accepted, not back in 10 min'

async function report(customer_id: string | null, tests: ReportedTest[]): Promise<void> {
  const { token } = (await api.operator('POST', '/v1/reporters', { name: 'mx1', customer_id })).body
  const body = serverReport({ host: 'mx1', queue: { ...queueOf(), messages: 214 }, tests })
  expect((await api.as(token)('POST', '/v1/server-reports', body)).status).toBe(204)
}

/** One location, whose contact has SMS, e-mail and a webhook. */
async function watch() {
  const monitor = await WatchedMonitor.create(api, { regions: ['eu'] })
  for (const [kind, address] of [
    ['email', 'alice@example.com'],
    ['webhook', `hook ${monitor.id}`],
  ] as const)
    await api.admin`insert into contact_methods (customer_id, id, contact_id, kind, address)
      values (${monitor.customerId}, ${newId()}, ${monitor.contactId}, ${kind}, ${address})`
  const first = monitor.result({ outcome: 'timeout', agoS: 1600, cause: 'open' })
  const second = monitor.result({ outcome: 'timeout', agoS: 900, cause: 'retest', attempt: 2 })
  return {
    monitor,
    tests: [first, second].map(({ id }) => ({ id, incoming })),
    async fail(detail: ResultDetail = {}) {
      for (const result of [first, second]) {
        await monitor.report('eu', [{ ...result, detail }])
        await monitor.evaluate()
      }
      await api.admin`update pages set state = 'accepted', accepted_at = now()`
    },
    async review() {
      await api.admin`update incidents set diagnose_at = now() where monitor_id = ${monitor.id}`
      await reviewDiagnoses(monitor.context)
      await monitor.evaluate()
    },
    async shown(ask = api.operator) {
      return (await ask('GET', `/v1/incidents?monitor_id=${monitor.id}`)).body.data[0]
    },
    sent: async () => (await monitor.pages()).map(({ kind, channel }) => `${kind} ${channel}`).toSorted(),
  }
}

const alerts = ['down email', 'down sms', 'down webhook']

test('the first alert has the diagnosis, and nothing follows it', async () => {
  const { monitor, tests, fail, review, shown, sent } = await watch()
  await report(monitor.customerId, tests)
  await fail()
  await review()
  expect(await sent()).toEqual(alerts)
  const text = stuck(' (214 messages)')
  const diagnosis = { direction: 'incoming', step: 'queue', reason: text, response: incoming.response }
  expect(await shown()).toMatchObject({
    cause: { place: 'accepted_then_lost', text, code: 'reporter_deferred' },
    diagnosis,
  })
  const mail = (await monitor.pages()).find(({ channel }) => channel === 'email')
  expect(mail?.facts).toMatchObject({ diagnosis })
  expect(mail?.text).toContain(
    `Cause: ${text}\nWhere: Queue (incoming mail)\nResponse: ${incoming.response}\n`,
  )
})

test('a later one updates the incident, and goes once to the free channels', async () => {
  const { monitor, tests, fail, review, shown, sent } = await watch()
  await fail()
  expect((await shown()).diagnosis).toMatchObject({ step: null, passed: ['dns', 'mx'], source: 'test' })
  await report(monitor.customerId, tests)
  await review()
  await api.admin`update pages set state = 'accepted', accepted_at = now()`
  await report(
    monitor.customerId,
    tests.map(({ id }) => ({ id, outgoing: { ...incoming, next: 'server' } })),
  )
  await review()
  expect((await shown()).diagnosis.step).toBe('reply')
  expect(await sent()).toEqual(['diagnosis email', 'diagnosis webhook', ...alerts])
  expect(await monitor.events()).toContain('diagnosed')
})

test("the operator's figures reach neither a customer's API nor its alerts", async () => {
  const { monitor, tests, fail, shown } = await watch()
  await report(null, tests)
  await fail()
  const key = { scope: 'customer', customer_id: monitor.customerId }
  const customer = api.as((await api.operator('POST', '/v1/api-keys', key)).body.key)
  const { id, cause } = await shown(customer)
  expect(cause.text).toBe(stuck(''))
  expect((await shown()).cause.text).toBe(stuck(' (214 messages)'))
  const events = await customer('GET', `/v1/incidents/${id}/events`)
  expect(JSON.stringify([await shown(customer), events.body, await monitor.pages()])).not.toMatch(
    /214 messages|"queued"/,
  )
})

test("another customer's reporter explains nothing", async () => {
  const { monitor, tests, fail, shown, sent } = await watch()
  await report((await api.customer('Other')).id, tests)
  await fail()
  expect((await shown()).cause.text).toBe(unexplained)
  expect(await sent()).toEqual(alerts)
  expect((await monitor.state()).decision).toBe('down')
})

test('the team gets one diagnosis for the outages of a server, with its figures', async () => {
  const team = await startTeam(api)
  await team.must('PATCH', `contacts/${team.ann.id}`, {
    methods: [{ kind: 'ntfy', address: 'https://ntfy.example/ann' }],
  })
  const first = await team.watch('a')
  const second = await team.watch('b')
  const settle = async () => {
    await api.admin`update pages set state = 'accepted', accepted_at = now() where state = 'pending'`
    await api.admin`update incidents set diagnose_at = now()`
    await reviewDiagnoses(first.context)
    await passAlertTime(api.admin, 150)
    await first.evaluate()
  }
  for (const monitor of [first, second]) await monitor.goDown(undefined, sharedServer)
  await settle()
  for (const { id } of [first, second]) {
    const failed = await api.admin<{ id: string }[]>`select id from results where monitor_id = ${id}`
    await report(
      null,
      failed.map((result) => ({ id: result.id, incoming })),
    )
    await settle()
  }
  const sent = await api.admin`
    select text from pages where customer_id = ${teamId} and kind = 'diagnosis' and merged_into is null`
  expect([...sent]).toEqual([{ text: expect.stringContaining(stuck(' (214 messages)')) }])
})

test('a location shows an overdue message until its test ends', async () => {
  const { monitor } = await watch()
  const result = monitor.result({ outcome: 'ok', agoS: 40, cause: 'open' })
  const { id: test_id, monitor_id, started_at } = result
  const since = async () =>
    (await api.operator('GET', `/v1/monitors/${monitor_id}`)).body.verdicts[0].overdue_since
  await monitor.report('eu', [], { overdues: [{ test_id, monitor_id, started_at, at: monitor.startMs }] })
  expect(Date.parse(await since())).toBe(started_at)
  await monitor.report('eu', [result])
  expect(await since()).toBeNull()
})

test('a service check that fails later is named as a hint', async () => {
  const { monitor, fail, review, shown } = await watch()
  const system = { customer_id: monitor.customerId, id: newId(), name: 'Example' }
  await api.admin`insert into mail_systems ${api.admin(system)}`
  await api.admin`update monitors set mail_system_id = ${system.id} where id = ${monitor.id}`
  await fail({ relay: 'smtp.relay.example' })
  const settings = {
    kind: 'smtp',
    target: { host: 'mx1', port: 25, tls: 'none' },
    mail_system_id: system.id,
  } as const
  const smtp = await WatchedMonitor.create(api, { beside: monitor, regions: ['eu'], settings })
  const detail = { stage: 'connect', mx: 'mx1', reason_code: 'connection_refused', network_ok: true } as const
  for (const changes of [
    { agoS: 300, cause: 'open' },
    { agoS: 100, cause: 'retest', attempt: 2 },
  ] as const) {
    await smtp.report('eu', [{ outcome: 'unreachable', tookS: 1, detail, ...changes }])
    await smtp.evaluate()
  }
  await review()
  expect((await shown()).diagnosis).toMatchObject({
    reason: expect.stringMatching(/; SMTP fails too: connection refused by mx1$/),
    step: null,
  })
})

test('a certificate that changed before the incident is listed', async () => {
  const { monitor, fail, shown } = await watch()
  const passed = (issuer: string, agoS: number) => {
    const certificate = { subject: 'mx1', issuer, valid_from: 0, valid_until: 4e12 }
    return { outcome: 'ok', cause: 'open', agoS, detail: { mx: 'mx1', certificate } } as const
  }
  await monitor.report('eu', [passed('Old CA', 4000), passed('New CA', 2800)])
  await fail()
  const { body } = await api.operator('GET', `/v1/incidents/${(await shown()).id}/certificate-changes`)
  expect(body.data).toMatchObject([{ host: 'mx1', text: 'The certificate of mx1 changed 20 minutes before' }])
})
