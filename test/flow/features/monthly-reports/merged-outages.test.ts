/** One fault takes several monitors of a customer down. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { insertIncidents } from '../../../../coordinator/store/incidents/incident-log.ts'
import { startTestApi, type TestApi } from '../../../support/coordinator/api.ts'
import { addKnownMonth, at, expected, month, outages } from '../../../support/samples/known-month.ts'
import { newId } from '../../../support/samples/watched-monitor.ts'

let api: TestApi
let acme: Awaited<ReturnType<typeof addKnownMonth>>
const [from = 0, to = 0] = outages.at(-1) ?? []
const get = async (query = '') =>
  (await acme.ask('GET', `/v1/reports/${acme.id}?month=${month}${query}`)).body

/** IMAP fails ten minutes after the round trip, and recovers ten minutes later. */
beforeAll(async () => {
  api = await startTestApi()
  acme = await addKnownMonth(api)
  const { admin } = api
  const settings = { name: 'IMAP', kind: 'imap', target: { host: 'imap.acme.example' } }
  const { id } = (await acme.ask('POST', '/v1/monitors', settings)).body
  const system = (await acme.ask('POST', '/v1/mail-systems', { name: 'Head office' })).body
  await admin`update monitors set created_at = ${at(0)}, mail_system_id = ${system.id} where id = ${id}`
  await admin`update former_versions set until_at = ${at(0)} where id = ${id}`
  await admin`update monitor_states set watched_since = ${at(0)} where monitor_id = ${id}`
  const end = { last_fail_at: at(to + 10), first_pass_at: at(to + 10), resolved_at: at(to + 11) }
  const times = { last_good_at: null, since_at: at(from + 10), opened_at: at(from + 11), end }
  const cause = {
    outcome: 'unreachable',
    place: null,
    text: 'connection refused',
    facts: { code: 'no_connection' },
  } as const
  const incident = { id: newId(), customer_id: acme.id, monitor_id: id, code: 'IMAP', flapping: false }
  await insertIncidents(admin, [{ ...incident, kind: 'down', vantages: [], cause, ...times }])
})
afterAll(() => api.stop())

test("a customer's outages that overlap count once, and the released sums stay", async () => {
  const merged = { merged_outages: 3, merged_down_s: expected.down_s + 600 }
  expect(await get()).toMatchObject({
    outages: 4,
    down_s: expected.down_s + 7200,
    ...merged,
    mail_systems: [{ name: 'Head office', monitors: 1, merged_outages: 1, merged_down_s: 7200 }],
  })
  expect((await api.operator('GET', `/v1/reports?month=${month}`)).body.data).toMatchObject([merged])
})

test('the page shows the merged figures', async () =>
  expect(await get('&format=html')).toMatch(
    /Outages<\/dt><dd>3<.*Downtime, at most<\/dt><dd>3 h 30 min<.*Head office.*in no mail system.*Overlap.*Total/s,
  ))
