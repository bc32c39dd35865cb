/** What is edited, moved or deleted after an incident leaves its records as they were. */
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { monitorsDuring } from '../../../coordinator/features/monthly-reports/store/customers.ts'
import { databaseNowMs } from '../../../coordinator/store/db/clock.ts'
import { publicUrl } from '../../support/alerting/phone-links.ts'
import { sharedServer, startTeam } from '../../support/alerting/team.ts'
import { dropEarlierAlerts } from '../../support/alerting/time.ts'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { newId, type WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
let team: Awaited<ReturnType<typeof startTeam>>
beforeAll(async () => {
  api = await startTestApi({ publicUrl })
  team = await startTeam(api)
})
afterAll(() => api?.stop())
beforeEach(() => dropEarlierAlerts(api.admin))

const get = (path: string) => team.must('GET', path)
const patch = (path: string, body: object) => team.must('PATCH', path, body)
const found = async (query: string) => (await get(`incidents?${query}`)).data.map(({ id }: Json) => id)

async function addSystem({ customerId, id }: WatchedMonitor, name: string): Promise<Json> {
  const system = await team.must('POST', 'mail-systems', { customer_id: customerId, name })
  await patch(`monitors/${id}`, { mail_system_id: system.id })
  return system
}

async function outageOf(monitor: WatchedMonitor): Promise<string> {
  const id = await monitor.goDown()
  await team.sentAfter(0)
  await monitor.recover()
  await team.sentAfter(0)
  return id
}

async function recordsOf({ customerId, id: monitorId }: WatchedMonitor, id: string) {
  const [{ code }] = await api.admin<Json>`select code from incidents where id = ${id}`
  const paths = [
    ...['', '/account', '/account?for=customer', '/events', '/escalation'].map(
      (of) => `incidents/${id}${of}`,
    ),
    `incidents?customer_id=${customerId}`,
    `pages?incident_id=${id}`,
  ]
  const records: Json = {}
  for (const path of paths) records[path] = await get(path)
  const results = await api.operator('GET', `/v1/monitors/${monitorId}/results`)
  // A deleted monitor has no list of results.
  if (results.status === 200)
    expect(new Set(results.body.data.map(({ region }: Json) => region))).toEqual(new Set(['eu', 'us']))
  const matches = (await get(`search?q=${code}`)).data.filter(({ type }: Json) => type === 'incident')
  return { ...records, search: matches.map(({ name, detail }: Json) => [name, detail]) }
}

const edits: Record<string, (monitor: WatchedMonitor) => Promise<unknown>> = {
  'renaming the contact': ({ contactId }) => patch(`contacts/${contactId}`, { name: 'Nora' }),
  'another number': ({ contactId }) =>
    patch(`contacts/${contactId}`, { methods: [{ kind: 'sms', address: '+61491570159' }] }),
  'deleting the policy and the contact': async ({ id, policyId, contactId }) => {
    await patch(`monitors/${id}`, { escalation_policy_id: null })
    await team.must('DELETE', `escalation-policies/${policyId}`)
    await team.must('DELETE', `contacts/${contactId}`)
  },
  'renaming a member of the team': () => patch(`contacts/${team.ann.id}`, { name: 'Anna' }),
  'renaming the monitor twice': async ({ id }) => {
    for (const name of ['second', 'third']) await patch(`monitors/${id}`, { name })
  },
  'another address and interval': ({ id }) =>
    patch(`monitors/${id}`, { target: { address: 'scout@elsewhere.example' }, period_s: 900 }),
  'deleting the monitor': ({ id }) => team.must('DELETE', `monitors/${id}`),
  'renaming the customer': ({ customerId }) => patch(`customers/${customerId}`, { name: 'Merged Ltd' }),
  'renaming and moving a probe': async (monitor) => {
    // The sample's report is too short for the response.
    await api.admin`update probes set health = null where id = ${monitor.probe('eu').id}`
    await patch(`probes/${monitor.probe('eu').id}`, { name: 'moved', region: 'mars', provider: 'Other' })
  },
}

test.for(Object.entries(edits))('%s changes no record of an incident', async ([, edit]) => {
  const monitor = await team.watch(`m${newId().slice(-8)}`, { isOwn: true })
  const id = await outageOf(monitor)
  const before = await recordsOf(monitor, id)
  expect(JSON.stringify(before)).toContain('sent to Alice')
  await edit(monitor)
  expect(await recordsOf(monitor, id)).toEqual(before)
})

test('each incident has the names of its own time, also for a customer, and an open one has today’s', async () => {
  const monitor = await team.watch('first', { isOwn: true })
  const ids = [await outageOf(monitor)]
  await patch(`contacts/${monitor.contactId}`, { name: 'Nora' })
  await monitor.goDownAgain()
  ids.push(...(await found(`monitor_id=${monitor.id}&open=true`)))
  await team.sentAfter(0)
  await patch(`monitors/${monitor.id}`, { name: 'second' })
  const { key } = await team.must('POST', 'api-keys', { scope: 'read', customer_id: monitor.customerId })
  const read = async (path: string) => (await api.as(key)('GET', `/v1/${path}`)).body.data
  expect((await read('incidents')).map(({ monitor_name }: Json) => monitor_name)).toEqual(['second', 'first'])
  for (const [place, contact_name] of ['Alice', 'Nora'].entries())
    expect((await read(`pages?incident_id=${ids[place]}`))[0]).toMatchObject({ contact_name })
})

test('an outage stays with the domain that was tested', async () => {
  const monitor = await team.watch('old')
  const id = await outageOf(monitor)
  await patch(`monitors/${monitor.id}`, { name: 'Mail', target: { address: 'scout@new.example' } })
  for (const filter of ['domain', 'search']) {
    expect(await found(`${filter}=old.example`)).toEqual([id])
    expect(await found(`${filter}=new.example`)).toEqual([])
  }
})

test('the message that a new target has closed an incident names the old domain', async () => {
  const monitor = await team.watch('left', { isOwn: true })
  const id = await monitor.goDown()
  await team.sentAfter(0)
  await patch(`monitors/${monitor.id}`, { target: { address: 'scout@arrived.example' } })
  await monitor.evaluate()
  await team.sentAfter(0)
  const domains = await api.admin`
    select distinct facts->>'domain' as domain from pages where incident_id = ${id} and kind = 'resolved'`
  expect(domains).toEqual([{ domain: 'left.example' }])
  expect((await get(`incidents/${id}/account`)).text).not.toContain('arrived')
})

test('an outage stays with its mail system, under each of its names', async () => {
  const monitor = await team.watch('mover')
  const system = await addSystem(monitor, 'Berlin')
  const id = await outageOf(monitor)
  await addSystem(monitor, 'Paris')
  await patch(`mail-systems/${system.id}`, { name: 'Bonn' })
  expect([await found('domain=Bonn'), await found('domain=Paris')]).toEqual([[id], []])
  await team.must('DELETE', `mail-systems/${system.id}`)
  expect(await found('domain=Berlin')).toEqual([id])
})

test('an account keeps the names of the others that failed with it', async () => {
  const [own, other] = [await team.watch('own'), await team.watch('neighbor')]
  const id = await own.goDown(undefined, sharedServer)
  await other.goDown(undefined, sharedServer)
  for (const monitor of [own, other]) await monitor.recover()
  const { text } = await get(`incidents/${id}/account`)
  expect(text).toContain('failed too: neighbor')
  await patch(`monitors/${other.id}`, { name: 'renamed' })
  await patch(`customers/${other.customerId}`, { name: 'Renamed Ltd' })
  expect(await get(`incidents/${id}/account`)).toMatchObject({ text })
})

test('an incident keeps the DNS changes of its own domain', async () => {
  const monitor = await team.watch('zone')
  await api.admin`
    insert into domain_changes (id, customer_id, domain_id, kind, name, before, after, last_seen_at, noticed_at)
    select time_ordered_id(), customer_id, id, 'mx', name, '["a"]', '["b"]', now() - interval '1 hour', now()
    from domains where name = 'zone.example'`
  const id = await outageOf(monitor)
  await patch(`monitors/${monitor.id}`, { target: { address: 'scout@other-zone.example' } })
  expect((await get(`incidents/${id}/domain-changes`)).data).toMatchObject([{ name: 'zone.example' }])
})

test('a closed warning, a drill and the audit log keep their names', async () => {
  const monitor = await team.watch('warned', { isOwn: true })
  const { id, customerId, contactId, policyId } = monitor
  await api.admin`
    insert into findings (customer_id, id, monitor_id, kind, key, urgency, facts, since, opened_at, flapping,
      notified, closed_at, close_reason)
    values (${customerId}, time_ordered_id(), ${id}, 'filed_as_junk', '', 'normal',
      '{"locations": []}', now(), now(), false, false,
      now(), 'target_changed')`
  const drill = await team.must('POST', 'drills', { escalation_policy_id: policyId })
  await monitor.evaluate()
  await team.must('POST', `monitors/${id}/pause`, {})
  await patch(`monitors/${id}`, { name: 'renamed' })
  await patch(`contacts/${contactId}`, { name: 'Nora' })
  expect
    .soft((await get(`findings?monitor_id=${id}&state=closed`)).data)
    .toMatchObject([{ monitor_name: 'warned' }])
  expect.soft(JSON.stringify(await get(`drills/${drill.id}`))).toMatch(/^(?!.*Nora).*Alice/)
  expect((await get(`audit-log?customer_id=${customerId}`)).data).toContainEqual(
    expect.objectContaining({ action: 'monitor.pause', object_name: 'warned' }),
  )
})

test('a report has each monitor as it was at the end of its period', async () => {
  const monitor = await team.watch('march')
  const system = await addSystem(monitor, 'Berlin')
  const until = async (end_ms: number) =>
    (await monitorsDuring(api.admin, [monitor.customerId], { start_ms: 0, end_ms }, 10))[0]
  const endMs = await databaseNowMs(api.admin)
  await patch(`monitors/${monitor.id}`, { name: 'april', target: { address: 'scout@april.example' } })
  await team.must('DELETE', `mail-systems/${system.id}`)
  expect(await until(endMs)).toMatchObject({
    name: 'march',
    domain: 'march.example',
    earlier_domains: [],
    mail_system_id: system.id,
    mail_system_name: 'Berlin',
  })
  expect(await until(await databaseNowMs(api.admin))).toMatchObject({
    name: 'april',
    domain: 'april.example',
    earlier_domains: ['march.example'],
    mail_system_id: null,
  })
})
