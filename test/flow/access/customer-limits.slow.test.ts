/** Every count has a limit, and only a change that raises a count past it is refused. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { customerLimits } from '../../../coordinator/core/access/customer-limits.ts'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api.stop())

const weekly = { days: ['sun'], start_time: '02:00', duration_s: 60, time_zone: 'UTC' }
const methods = [{ kind: 'sms', address: '+61412345678' }]
const rota = { time_zone: 'UTC', rotation: 'weekly', start_date: '2026-01-05', handover_time: '09:00' }

/** Adds copies of a row with new ids and names. */
const copy = (table: string, id: string, count: number, changes: object = {}) => api.admin`
  insert into ${api.admin(table)}
  select (copy).* from (
    select jsonb_populate_record(t, jsonb_build_object('id', gen_random_uuid(), 'name', 'Copy ' || n)
      || ${api.admin.json(changes as Json)}) as copy
    from ${api.admin(table)} t, generate_series(1, ${count}::int) n where id = ${id}) copies`

test.each<[keyof typeof customerLimits, (contact: string) => object]>([
  ['contacts', () => ({ methods })],
  ['schedules', (contact) => ({ ...rota, contact_ids: [contact] })],
  ['escalation_policies', (contact) => ({ steps: [{ after_s: 0, contact_ids: [contact] }] })],
  ['api_keys', () => ({ scope: 'read' })],
  ['mail_systems', () => ({})],
  ['maintenance_windows', () => ({ weekly })],
])('of two requests for the last place under the limit on %s, one is rejected', async (kind, bodyOf) => {
  const { id, ask } = await api.customer(kind)
  const contact = (await ask('POST', '/v1/contacts', { name: 'Ann', methods })).body.id
  const create = (name: string) => ask('POST', `/v1/${kind.replace('_', '-')}`, { name, ...bodyOf(contact) })
  const first = (await create('First')).body.id
  const { count } = await api.admin`select from ${api.admin(kind)} where customer_id = ${id}`
  const { max, what } = customerLimits[kind]
  await copy(kind, first, max - count - 1)
  const answers = await Promise.all([create('One'), create('Two')])
  expect(answers.map(({ status }) => status).sort()).toEqual([201, 409])
  expect(answers.map(({ body }) => body.detail)).toContain(
    `A customer can have ${max} ${what}: delete one first`,
  )
})

test('people have a limit of their own, apart from API keys', async () => {
  const { id, ask } = await api.customer('People')
  await api.admin`
    with keys as (
      insert into api_keys (id, customer_id, scope, secret_hash)
      select gen_random_uuid(), ${id}, 'read', '' from generate_series(2, ${customerLimits.accounts.max}::int)
      returning id, customer_id)
    insert into accounts (id, customer_id, email) select id, customer_id, id from keys`
  const answers = await Promise.all(
    ['a', 'b'].map((name) => ask('POST', '/v1/people', { name, email: `${name}@x.example`, scope: 'read' })),
  )
  expect(answers.map(({ status }) => status).sort()).toEqual([201, 409])
  expect((await ask('POST', '/v1/api-keys', { scope: 'read' })).status).toBe(201)
})

test('a change cannot reactivate an expired window beyond the limit', async () => {
  const { ask } = await api.customer('Windows')
  const create = async (name: string) =>
    (await ask('POST', '/v1/maintenance-windows', { name, weekly })).body.id
  const over = await create('Over')
  const current = await create('Current')
  await api.admin`
    update maintenance_windows set schedule = '{"kind":"once","starts_ms":0,"ends_ms":1}' where id = ${over}`
  await copy('maintenance_windows', current, 120)
  const change = (id: string) => ask('PATCH', `/v1/maintenance-windows/${id}`, { weekly })
  expect((await change(over)).status).toBe(409)
  expect((await change(current)).status).toBe(200)

  await api.admin`
    insert into maintenance_windows (customer_id, id, version, name, schedule, valid_from, valid_until)
    select customer_id, id, 100 + n, name, schedule, now(), now() from maintenance_windows,
      generate_series(1, ${customerLimits.window_changes.max}::int) n where id = ${over}`
  expect((await change(current)).body.detail).toContain('in 24 hours: try again later')
  expect((await ask('DELETE', `/v1/maintenance-windows/${current}`)).status).toBe(204)
})

test('a configuration over a limit applies unchanged, and can replace entries but not add one', async () => {
  const { ask } = await api.customer('Legacy')
  await copy(
    'maintenance_windows',
    (await ask('POST', '/v1/maintenance-windows', { name: 'W', weekly })).body.id,
    110,
  )
  const [customer] = (await ask('GET', '/v1/config')).body.customers
  const apply = (maintenance_windows: object[]) =>
    ask('POST', '/v1/config/apply?prune=true', { customers: [{ ...customer, maintenance_windows }] })
  const windows = customer.maintenance_windows
  expect((await apply(windows)).body.changes).toEqual([])
  expect((await apply([...windows, { name: 'New', weekly }])).body.detail).toContain(
    'can have 100 maintenance',
  )
  expect((await apply([...windows.slice(1), { name: 'New', weekly }])).body.changes).toHaveLength(2)
})

test('a mail system accepts up to 100 monitors, through the API or a configuration', async () => {
  const { ask } = await api.customer('Systems')
  const monitorOf = (index: number) => ({
    name: `m${index}`,
    kind: 'smtp',
    target: { host: `m${index}.example` },
  })
  const apply = (length: number) => {
    const monitors = Array.from({ length }, (_, index) => ({ ...monitorOf(index), mail_system: 'All' }))
    return ask('POST', '/v1/config/apply', {
      customers: [{ name: 'Systems', mail_systems: [{ name: 'All' }], monitors }],
    })
  }
  expect((await apply(101)).body.detail).toContain('100 monitors in one mail system')
  expect((await apply(100)).status).toBe(200)
  const [{ id: mail_system_id, monitors }] = (await ask('GET', '/v1/mail-systems')).body.data
  expect((await ask('POST', '/v1/monitors', { ...monitorOf(100), mail_system_id })).status).toBe(409)
  const outside = (await ask('POST', '/v1/monitors', monitorOf(100))).body.id
  expect((await ask('PATCH', `/v1/monitors/${outside}`, { mail_system_id })).status).toBe(409)
  expect((await ask('PATCH', `/v1/monitors/${monitors[0].id}`, { name: 'Renamed' })).status).toBe(200)
})

test('a page of mail systems is cut short rather than exceed 5,000 monitors', async () => {
  const { ask } = await api.customer('large systems')
  for (const name of ['First', 'Second']) {
    const monitors = [{ kind: 'roundtrip', target: { address: `scout@${name.toLowerCase()}.example` } }]
    const { body } = await ask('POST', '/v1/mail-systems', { name, monitors })
    const same = api.admin`customer_id, mail_system_id, name, kind, target, period_s, timeout_s, slow_s,
      retest_wait_s, hard_confirm_s, open_period_s, vantages, quorum, mode, accept_echo, epoch_at`
    await api.admin`
      insert into monitors (id, ${same})
      select gen_random_uuid(), ${same} from monitors, generate_series(1, 2500)
      where id = ${body.monitors[0].id}`
  }
  const first = (await ask('GET', '/v1/mail-systems')).body
  const second = (await ask('GET', `/v1/mail-systems?cursor=${first.next_cursor}`)).body
  expect([first, second].map(({ data }) => data.map(({ name }: Json) => name))).toEqual([
    ['Second'],
    ['First'],
  ])
  expect(second.next_cursor).toBeNull()
})
