/** A corrected login or server is tested at once, and one password is corrected once. */

import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { firstSlotFrom } from '../../../common/timetable.ts'
import { type Ask, type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { assignNext } from '../../support/coordinator/queues.ts'
import { testKeys } from '../../support/coordinator/settings.ts'
import { newId, WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api?.stop())

const login = (password: string, user = 'scout') => ({ user, password })
const imap = { host: 'imap.acme.example', port: 993, tls: 'implicit' } as const

describe('a saved change', () => {
  async function watched() {
    await api.admin`update probes set retired_at = now()`
    await api.admin`update monitors set deleted_at = now(), assign_at = null`
    const target = { ...imap, auth: { user: 'scout', secret: newId() } }
    const settings = { kind: 'imap', target } as const
    const monitor = await WatchedMonitor.create(api, { regions: ['eu', 'us'], settings })
    const get = async (tail = '') => (await api.operator('GET', `/v1/monitors/${monitor.id}${tail}`)).body
    async function save(change: object) {
      expect((await api.operator('PATCH', `/v1/monitors/${monitor.id}`, change)).status).toBe(200)
      while (await assignNext(monitor.context));
    }
    const answer = async (region: string, outcome: 'ok' | 'auth') =>
      monitor.report(region, [{ outcome, agoS: -60, tookS: 0, ...(await monitor.job(region)) }])
    return { monitor, get, save, answer }
  }

  test('of the password is tested at once by every location, and is awaited until they have passed', async () => {
    const { monitor, get, save, answer } = await watched()
    await monitor.report('eu', [{ outcome: 'auth', agoS: 1230, tookS: 1 }])
    await save({ target: { ...imap, auth: login('right') } })
    expect(await monitor.askedRegions()).toEqual(['eu', 'us'])
    expect(await get()).toMatchObject({ awaits_test: true, edit_generation: 2 })
    await answer('eu', 'ok')
    expect(await get()).toMatchObject({ awaits_test: true })
    await answer('us', 'ok')
    expect(await get()).toMatchObject({ awaits_test: false })
    expect((await get('/results')).data.map(({ generation }: Json) => generation)).toEqual([2, 2, 1])
  })

  test('of the password leaves an incident open, until those tests end it', async () => {
    const { monitor, get, save, answer } = await watched()
    const incident_id = await monitor.goDown()
    await save({ target: { ...imap, auth: login('right') } })
    await monitor.evaluate()
    expect(await get()).toMatchObject({ decision: 'down', incident_id, awaits_test: true })
    for (const region of ['eu', 'us']) await answer(region, 'ok')
    await monitor.evaluate()
    expect(await get()).toMatchObject({ decision: 'up', incident_id: null })
  })

  test('that fails again is awaited no longer', async () => {
    const { get, save, answer } = await watched()
    await save({ target: { ...imap, auth: login('wrong again') } })
    await answer('eu', 'auth')
    expect(await get()).toMatchObject({ awaits_test: false })
  })

  test.each([
    ['also applies to the re-tests before the next scheduled test', true],
    ['before the first scheduled test starts no second login', false],
  ])('of the password %s', async (_, hasBegun) => {
    const { monitor, save } = await watched()
    // Otherwise a monitor's first slot can still lie ahead, by chance.
    await api.admin`update monitors set epoch_at = epoch_at - interval '1 day' where id = ${monitor.id}`
    // The sample's locations have one phase, which any new assignment spreads.
    await save({ slow_s: 100 })
    const ofMonitor = api.admin`monitor_id = ${monitor.id}`
    const nextSlots = await api.admin<Json[]>`
      select probe_id, first_slot from assignments where ${ofMonitor} and generation = 2`
    await api.admin`update assignments set first_slot = first_slot + ${hasBegun ? -1 : 1} where ${ofMonitor}`
    await save({ target: { ...imap, auth: login('right') } })
    const rows = await api.admin<Json[]>`select * from assignments where ${ofMonitor} and generation = 3`
    expect(rows).toHaveLength(2)
    for (const { probe_id, epoch_ms, phase_ms, plan, first_slot } of rows)
      if (hasBegun)
        expect(first_slot).toBeLessThan(firstSlotFrom({ epoch_ms, phase_ms, ...plan }, Date.now()))
      else
        expect(first_slot).toBeGreaterThanOrEqual(
          nextSlots.find((one) => one.probe_id === probe_id).first_slot,
        )
  })

  test('of the name or interval starts no test', async () => {
    const { monitor, get, save } = await watched()
    await save({ name: 'Renamed', period_s: 1800 })
    expect([await monitor.askedRegions(), (await get()).awaits_test]).toEqual([[], false])
  })

  test('of the host hides a test of the old one that is still running', async () => {
    const { monitor, get, save } = await watched()
    const failure = { outcome: 'unreachable', detail: {} } as const
    const started_at = monitor.startMs - 1000
    await save({ target: { ...imap, host: 'new.acme.example', auth: login('right') } })
    const attempts = [{ test_id: newId(), monitor_id: monitor.id, started_at, failure }]
    await monitor.report('eu', [], { attempts })
    expect((await get()).running_tests).toEqual([])
  })
})

describe('a password in several monitors', () => {
  async function add(ask: Ask, name: string, kind: string, target: object): Promise<string> {
    const { status, body } = await ask('POST', '/v1/monitors', { name, kind, target })
    expect(status).toBe(201)
    return body.id
  }

  async function mistyped(name: string) {
    const { ask } = await api.customer(name)
    const auth = login('mistyped')
    const first = await add(ask, 'IMAP', 'imap', { ...imap, auth })
    const others = [
      await add(ask, 'Submission', 'smtp', { host: 'smtp.acme.example', port: 587, auth }),
      await add(ask, 'Mailbox', 'mailbox', {
        address: 'scout@acme.example',
        mailbox: { ...imap, protocol: 'imap', auth },
      }),
    ]
    const correct = (more: object = {}) =>
      api.operator('PATCH', `/v1/monitors/${first}`, { target: { ...imap, auth: login('right') }, ...more })
    return { ask, first, others, correct }
  }

  async function passwordsOf(ids: string[]): Promise<string[]> {
    const rows = await api.admin<{ customer_id: string; id: string; key_id: string; box: Uint8Array }[]>`
      select s.* from monitors m join secrets s
        on s.id::text = coalesce(m.target#>>'{auth,secret}', m.target#>>'{mailbox,auth,secret}')
      where m.id = any(${ids}::uuid[]) order by m.id`
    return rows.map(testKeys().decrypt)
  }

  test('is listed, and corrected in all of them by one request', async () => {
    const { ask, first, others, correct } = await mistyped('Acme')
    const elsewhere = await add(ask, 'Far', 'imap', { host: 'mail.far.example', auth: login('mistyped') })
    const { body } = await ask('GET', `/v1/monitors/${first}/same-login`)
    expect(body.data).toEqual([
      { id: others[0], name: 'Submission', host: 'smtp.acme.example', recommended: true },
      { id: others[1], name: 'Mailbox', host: 'imap.acme.example', recommended: true },
      { id: elsewhere, name: 'Far', host: 'mail.far.example', recommended: false },
    ])
    expect((await correct({ same_login_ids: others })).status).toBe(200)
    expect(await passwordsOf([first, ...others, elsewhere])).toEqual(['right', 'right', 'right', 'mistyped'])
    const logged = await api.admin`
      select from audit_log l where l::text like '%password_changed%' and l::text like ${`%${others[1]}%`}`
    expect(logged.length).toBeGreaterThan(0)
  })

  test('stays in the others unless they are named, which the answer says', async () => {
    const { others, correct } = await mistyped('Bolt')
    expect((await correct()).body.warnings).toContainEqual({
      code: 'same_login',
      text: 'The previous login is still used by Submission, Mailbox.',
      period_s: null,
    })
    expect(await passwordsOf(others)).toEqual(['mistyped', 'mistyped'])
  })

  test('never goes to another password, user or customer, and then nothing is saved', async () => {
    const { ask, first, others, correct } = await mistyped('Crane')
    const strangers = [
      await add(ask, 'Other password', 'imap', { ...imap, auth: login('other') }),
      await add(ask, 'Other user', 'imap', { ...imap, auth: login('mistyped', 'ann') }),
      (await mistyped('Delta')).first,
      newId(),
    ]
    const listed = (await api.operator('GET', `/v1/monitors/${first}/same-login`)).body.data
    expect(listed.map(({ id }: Json) => id)).toEqual(others)
    for (const id of strangers)
      expect((await correct({ same_login_ids: [...others, id] })).body.errors).toMatchObject([
        { field: 'same_login_ids' },
      ])
    const kept = await correct({ target: { ...imap, auth: { user: 'scout' } }, same_login_ids: others })
    expect(kept.body.errors).toMatchObject([{ field: 'same_login_ids' }])
    expect(await passwordsOf([first, ...others])).toEqual(Array(3).fill('mistyped'))
  })
})

test('only the operator learns which private addresses a host needs to have allowed', async () => {
  const find = (host: string, ask = api.operator) => ask('GET', `/v1/monitors/private-addresses?host=${host}`)
  const addressesOf = async (host: string) => (await find(host)).body.addresses
  expect(await addressesOf('10.0.0.25:993')).toEqual(['10.0.0.25'])
  expect(await addressesOf('unknown.example')).toEqual([])
  expect((await find('10.0.0.25', (await api.customer('Eagle')).ask)).status).toBe(403)
  await api.operator('PATCH', '/v1/settings', { monitored_networks: ['10.0.0.0/24'] })
  expect(await addressesOf('10.0.0.25')).toEqual([])
})
