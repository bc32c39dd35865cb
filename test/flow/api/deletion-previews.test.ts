/** Each preview of a deletion is compared with what the deletion then does. */
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { isoTime } from '../../../common/durations.ts'
import type { Consequence } from '../../../coordinator/contract/deletion.ts'
import { builtInProbeId } from '../../../coordinator/core/operations/built-in.ts'
import { reviewAssignments } from '../../../coordinator/flow/fleet/assign.ts'
import { type Ask, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { addPerson } from '../../support/coordinator/people.ts'
import { assignNext } from '../../support/coordinator/queues.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api.stop())

/** By effect the names, or the count if there are none. A refusal is returned as it is. */
async function preview(path: string, ask: Ask = api.operator) {
  const { status, body } = await ask('GET', `/v1/${path}/deletion`)
  expect(status, JSON.stringify(body)).toBe(200)
  const entries = body.consequences.map(({ effect, count, names }: Consequence) => [
    effect,
    names.length > 0 ? names : count,
  ])
  return body.refusal ?? Object.fromEntries(entries)
}

const sms = { kind: 'sms', address: '+61412345678' }
const email = { kind: 'email', address: 'ann@acme.example' }

async function populated(name: string) {
  const { id, ask } = await api.customer(name)
  const add = async (path: string, body: object) => {
    const answer = await ask('POST', `/v1/${path}`, body)
    expect(answer.status, JSON.stringify(answer.body)).toBe(201)
    return answer.body
  }
  const contact = await add('contacts', { name: 'Ann', methods: [sms] })
  const steps = [{ after_s: 0, contact_ids: [contact.id] }]
  const policy = await add('escalation-policies', { name: 'Nights', steps })
  const system = await add('mail-systems', { name: 'Head office' })
  const addMonitor = (name: string) =>
    add('monitors', {
      name,
      kind: 'roundtrip',
      target: { address: `${name}@shop.example` },
      escalation_policy_id: policy.id,
      mail_system_id: system.id,
    })
  const [first, second] = [await addMonitor('first'), await addMonitor('second')]
  const monitors = [first, second].map(({ id, name }) => ({ monitor_id: id, name }))
  const page = await add('status-pages', { title: 'Both', monitors })
  await add('status-pages', { title: 'One', monitors: monitors.slice(0, 1) })
  const weekly = { days: ['sun'], start_time: '02:00', duration_s: 3600, time_zone: 'UTC' }
  await add('maintenance-windows', { name: 'Patches', weekly, monitor_ids: [first.id] })
  return { id, ask, add, contact, policy, system, first, second, page }
}

test('a customer takes its status pages and users with it, and the preview changes nothing', async () => {
  const { id, ask, add } = await populated('Acme')
  await addPerson(api, ask, { name: 'Bea', scope: 'customer' })
  await add('reporters', { name: 'mx1' })
  const expected = {
    deleted_monitors: ['first', 'second'],
    deleted_contacts: ['Ann'],
    deleted_policies: ['Nights'],
    deleted_mail_systems: ['Head office'],
    deleted_windows: ['Patches'],
    deleted_status_pages: ['Both', 'One'],
    removed_users: ['Bea'],
    revoked_keys: 1,
    revoked_reporters: ['mx1'],
  }
  expect([await preview(`customers/${id}`), await preview(`customers/${id}`)]).toEqual([expected, expected])
  expect((await ask('GET', `/v1/customers/${id}/deletion`)).status).toBe(403)
  await api.operator('DELETE', `/v1/customers/${id}`)
  for (const list of ['monitors', 'contacts', 'status-pages', 'people', 'reporters', 'maintenance-windows'])
    expect((await api.operator('GET', `/v1/${list}?customer_id=${id}`)).body.data, list).toEqual([])
})

test('a monitor leaves its status pages, and the last one of a domain ends its checks', async () => {
  const { ask, first, second, system } = await populated('Shop')
  expect(await preview(`mail-systems/${system.id}`, ask)).toEqual({ ungrouped_monitors: ['first', 'second'] })
  expect(await preview(`monitors/${first.id}`, ask)).toEqual({
    changed_status_pages: ['Both'],
    emptied_status_pages: ['One'],
    emptied_windows: ['Patches'],
  })
  await ask('DELETE', `/v1/monitors/${first.id}`)
  expect(await preview(`monitors/${second.id}`, ask)).toEqual({
    unchecked_domains: ['shop.example'],
    emptied_status_pages: ['Both'],
  })
  expect((await ask('GET', `/v1/monitors/${first.id}/deletion`)).status).toBe(404)
})

test('what would be rejected says so beforehand, and what is possible is not carried out', async () => {
  const { id, ask, add, contact, policy, page } = await populated('Firm')
  for (const path of [`contacts/${contact.id}`, `escalation-policies/${policy.id}`])
    expect(await preview(path, ask)).toBe((await ask('DELETE', `/v1/${path}`)).body.detail)
  const levels = (await api.operator('GET', '/v1/service-levels')).body.data
  const level = levels.find(({ name }: { name: string }) => name === 'standard')
  expect(await preview(`service-levels/${level.id}`)).toMatch(/^Customers have this service level/)
  const spare = await add('contacts', { name: 'Cy', methods: [sms] })
  await addPerson(api, ask, { name: 'Cy', scope: 'read', contact_id: spare.id })
  await add('status-updates', { status_page_id: page.id, title: 'Move', state: 'info', text: 'Soon' })
  const log = async () => (await ask('GET', '/v1/audit-log')).body.data
  const before = await log()
  expect(await preview(`contacts/${spare.id}`, ask)).toEqual({ unlinked_users: ['Cy'] })
  expect(await preview(`status-pages/${page.id}`, ask)).toEqual({ deleted_updates: ['Move'] })
  expect((await ask('GET', `/v1/contacts/${spare.id}`)).status).toBe(200)
  expect(await log()).toEqual(before)
  await api.operator('POST', `/v1/customers/${id}/suspend`, {})
  expect(await preview(`contacts/${spare.id}`, ask)).toMatch(/is suspended/)
})

test('a maintenance window names the failing monitors that no other window covers', async () => {
  const monitor = await WatchedMonitor.create(api, { regions: ['eu', 'us'] })
  await monitor.goDown()
  const span = { starts_at: isoTime(monitor.startMs - 60_000), ends_at: isoTime(monitor.startMs + 3_600_000) }
  const body = { customer_id: monitor.customerId, name: 'Work', ...span }
  const add = async () => (await api.operator('POST', '/v1/maintenance-windows', body)).body.id
  const [one, other] = [await add(), await add()]
  expect(await preview(`maintenance-windows/${one}`)).toEqual({})
  await api.operator('DELETE', `/v1/maintenance-windows/${other}`)
  expect(await preview(`maintenance-windows/${one}`)).toEqual({ alerting_monitors: ['Mail of Example'] })
  const [incident] = await monitor.incidents()
  expect(await preview(`monitors/${monitor.id}`)).toMatchObject({ closed_incidents: [incident?.code] })
})

test('an account for alerts names the contacts that have nothing else', async () => {
  const { id } = await api.customer('Mailers')
  for (const [name, methods] of Object.entries({ Di: [email], Ed: [email, sms] }))
    await api.operator('POST', '/v1/contacts', { customer_id: id, name, methods })
  expect(await preview('settings/smtp')).toEqual({ unreachable_contacts: ['Di'], reduced_contacts: ['Ed'] })
  expect([await preview('settings/voice'), await preview('settings/forward-mailbox')]).toEqual([{}, {}])
})

describe('a probe', () => {
  beforeEach(async () => {
    await api.admin`update probes set retired_at = now(), name = id`
    await api.admin`update monitors set deleted_at = now(), assign_at = null, short_among = null`
  })
  const name = ['Mail of Example']

  /** Without a quorum of its own, the monitor follows its locations. */
  async function watched(regions: string[], wish: object) {
    const monitor = await WatchedMonitor.create(api, { regions })
    await api.admin`update probes set health = null`
    await api.admin`
      update monitors set wish = (wish - 'quorum') || ${api.admin.json({ ...wish })}, assign_at = now()
      where id = ${monitor.id}`
    await testedBy(monitor)
    return monitor
  }

  async function testedBy({ id }: WatchedMonitor): Promise<string[]> {
    await reviewAssignments(api.context)
    while (await assignNext(api.context));
    const rows = await api.admin`
      select region from assignments a join probes p on p.id = a.probe_id
      where monitor_id = ${id} and last_slot is null and p.retired_at is null order by 1`
    return rows.map(({ region }) => region)
  }

  test.each([
    ['untested_monitors', ['eu'], {}, [], []],
    ['lowered_quorums', ['eu', 'us'], {}, [], ['us']],
    ['unconfirmable_monitors', ['eu', 'us'], { quorum: 2 }, [], ['us']],
    ['reduced_monitors', ['eu', 'us', 'ap'], {}, [], ['ap', 'us']],
    ['moved_monitors', ['eu', 'us'], {}, ['ap'], ['ap', 'us']],
  ])('retiring: %s', async (effect, regions, wish, spares, after) => {
    const monitor = await watched(regions, wish)
    for (const spare of spares) await monitor.addProbe(spare)
    await monitor.join(...spares)
    const path = `probes/${monitor.probe('eu').id}`
    expect(await preview(path)).toEqual({ [effect]: name })
    await api.operator('DELETE', `/v1/${path}`)
    expect(await testedBy(monitor)).toEqual(after)
  })

  test('that waits for a new host keeps the quorum, which one location cannot reach', async () => {
    const monitor = await watched(['eu', 'us'], {})
    expect(await preview(`probes/${monitor.probe('eu').id}/key`)).toEqual({ unconfirmable_monitors: name })
  })

  test('that is built in stops its round trips without its account', async () => {
    await api.admin`
      insert into probes (id, name, region, enrolled_at, last_seen_at, return_address)
      values (${builtInProbeId}, 'Built-in', 'local', now(), now(), 'scout@local.example')`
    const probes = [{ id: builtInProbeId, region: 'local' }]
    await WatchedMonitor.create(api, { regions: ['local'], probes })
    const service = {
      name: 'SMTP',
      kind: 'smtp',
      target: { host: 'mx.example.org', port: 25, tls: 'starttls', verify_tls: true },
    } as const
    await WatchedMonitor.create(api, { regions: ['local'], probes, settings: service })
    expect(await preview('settings/mail-account')).toEqual({ untested_monitors: name })
  })
})
