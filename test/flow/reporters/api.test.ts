/** Reporters: who owns them, what their token can do, and which reports are refused. */
import { randomUUID } from 'node:crypto'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { tidyUp } from '../../../coordinator/store/db/housekeeping.ts'
import { reportedTestsMax } from '../../../coordinator/store/reporters/server-reports.ts'
import { type Ask, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'
import { serverReport } from '../../support/samples/server-reports.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi({ runtime: new FakeRuntime() })
})
afterAll(() => api.stop())

async function addReporter(ask: Ask = api.operator, owner: object = {}) {
  const { body } = await ask('POST', '/v1/reporters', { name: 'mx1', ...owner })
  const post = (report: unknown = serverReport()) =>
    api.as(body.token)('POST', '/v1/server-reports', report, { 'content-type': 'application/json' })
  return { ...body, post }
}

const trace = {
  state: 'deferred',
  queue_id: '4F2A',
  next: 'filter',
  next_name: 'amavis',
  response: 'no',
} as const
const reportedTest = () => ({ id: randomUUID(), incoming: trace })
const testsOf = (id: string) => api.admin`select test_id, facts from reported_tests where reporter_id = ${id}`

test('the token is shown once, and stored nowhere', async () => {
  const create = () => api.operator('POST', '/v1/reporters', { name: 'mx1' }, { 'idempotency-key': 'once' })
  const { status, body } = await create()
  const url = `https://mailscout.example/v1/server-reports#${body.token}`
  expect(status).toBe(201)
  expect(body).toMatchObject({ customer_id: null, state: null, url, install_flag: `--reporter '${url}'` })
  expect(body.token).toMatch(/^[A-Za-z0-9_-]{20,100}$/)
  expect((await create()).body).toEqual({ ...body, token: null, url: null, install_flag: null })
  for (const table of ['reporters', 'idempotency_keys', 'audit_log'])
    expect(JSON.stringify(await api.admin`select * from ${api.admin(table)}`)).not.toContain(body.token)
})

test("a customer owns what its key creates, and never sees the operator's", async () => {
  const acme = await api.customer('Acme')
  const own = await addReporter(acme.ask, { customer_id: null })
  const given = await addReporter(api.operator, { customer_id: acme.id })
  const operators = await addReporter()
  expect((await acme.ask('GET', '/v1/reporters')).body.data).toMatchObject([{ id: given.id }, { id: own.id }])
  for (const method of ['GET', 'DELETE'])
    expect((await acme.ask(method, `/v1/reporters/${operators.id}`)).status).toBe(404)
  expect((await addReporter(api.operator, { customer_id: randomUUID() })).status).toBe(400)
})

test('a report is stored, with its tests apart', async () => {
  const { id, post } = await addReporter()
  const report = serverReport({ tests: [reportedTest()] })
  expect((await post(report)).status).toBe(204)
  const { v: _, tests, ...state } = report
  const { body } = await api.operator('GET', `/v1/reporters/${id}`)
  expect(body.state).toEqual(state)
  expect(body.reported_at).not.toBeNull()
  expect(await testsOf(id)).toEqual([{ test_id: tests[0]?.id, facts: { incoming: trace } }])
})

test('the token can only post reports, and nothing else can', async () => {
  const { token } = await addReporter()
  for (const url of ['/v1/me', '/v1/reporters']) expect((await api.as(token)('GET', url)).status).toBe(401)
  const post = async (key: string) => (await api.as(key)('POST', '/v1/server-reports', serverReport())).status
  expect(await post(api.operatorKey)).toBe(403)
  for (const wrong of ['', 'x', `msr_${'A'.repeat(43)}`]) expect(await post(wrong)).toBe(401)
})

test('revoking it, or deleting its customer, stops the token and removes what it reported', async () => {
  const gone = await api.customer('Gone')
  const revoked = await addReporter()
  const orphan = await addReporter(gone.ask)
  for (const { post } of [revoked, orphan]) await post(serverReport({ tests: [reportedTest()] }))
  expect((await api.operator('DELETE', `/v1/reporters/${revoked.id}`)).status).toBe(204)
  expect((await api.operator('GET', '/v1/audit-log')).body.data[0].action).toBe('reporter.revoke')
  await api.operator('DELETE', `/v1/customers/${gone.id}`)
  for (const { id, post } of [revoked, orphan]) {
    expect((await post()).body).toMatchObject({ status: 401, detail: expect.stringContaining('revoked') })
    expect((await api.operator('GET', `/v1/reporters/${id}`)).status).toBe(404)
    expect(await testsOf(id)).toEqual([])
    expect(await api.admin`select from reporters where id = ${id} and state is not null`).toHaveLength(0)
  }
})

const withHost = (json: string) => JSON.stringify(serverReport({ host: 'HOST' })).replace('"HOST"', json)

test.each([
  ['nothing', '', 400, 'host is'],
  ['cut off', withHost('"mx1"').slice(0, 50), 400, 'not valid JSON'],
  ['a wrong type', withHost('{}'), 400, 'host must be'],
  ['an unknown field', withHost('"mx1","subject":"x"'), 400, 'subject'],
  ['invalid UTF-8', Buffer.from(withHost('"mx\xff"'), 'latin1'), 400, 'not UTF-8'],
  ['a NUL', withHost('"m\\u0000x"'), 400, 'host contains a NUL'],
  ['half a surrogate pair', withHost('"m\\ud83dx"'), 400, 'unpaired surrogate'],
  ['deep nesting', withHost('['.repeat(100_000) + ']'.repeat(100_000)), 400, 'nested too deeply'],
  ['too many values', withHost(`[${'1,'.repeat(100_000)}1]`), 400, 'too many entries'],
  ['too many bytes', withHost(`"${'x'.repeat(300_000)}"`), 413, '256 KiB'],
])('refuses a report with %s', async (_, body, status, detail) => {
  const { id, post } = await addReporter()
  expect((await post(body)).body).toMatchObject({ status, detail: expect.stringContaining(detail) })
  expect((await api.operator('GET', `/v1/reporters/${id}`)).body.state).toBeNull()
})

test('a reporter that posts too often is told to wait, and delays no other', async () => {
  const { post } = await addReporter()
  for (let count = 0; count < 20; count++) expect((await post()).status).toBe(204)
  expect(await post()).toMatchObject({ status: 429, headers: { 'retry-after': '5' } })
  expect((await (await addReporter()).post()).status).toBe(204)
})

test("a reporter's tests are limited in number, and expire", async () => {
  const { id, post } = await addReporter()
  await api.admin`
    insert into reported_tests select gen_random_uuid(), ${id}, '{}', now() - interval '181 minutes'
    from generate_series(1, ${reportedTestsMax})`
  expect((await post(serverReport({ tests: Array.from({ length: 1000 }, reportedTest) }))).status).toBe(204)
  expect(await testsOf(id)).toHaveLength(reportedTestsMax)
  await tidyUp(api.database.system)
  expect(await testsOf(id)).toHaveLength(1000)
})

test('a customer can have 200 reporters', async () => {
  const { id, ask } = await api.customer('Many')
  await api.admin`
    insert into reporters (id, customer_id, name) select gen_random_uuid(), ${id}, n from generate_series(1, 199) n`
  const last = await addReporter(ask)
  expect(await addReporter(ask)).toMatchObject({
    status: 409,
    detail: expect.stringContaining('200 reporters'),
  })
  await ask('DELETE', `/v1/reporters/${last.id}`)
  expect(await addReporter(ask)).toHaveProperty('token')
})
