/** Removing a person, with everything that they leave behind. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { systemRuntime } from '../../../common/runtime.ts'
import { ownCustomerId } from '../../../coordinator/core/operations/built-in.ts'
import { openSettings } from '../../../coordinator/settings/stored.ts'
import { readSettingRows } from '../../../coordinator/store/settings/settings.ts'
import { linkIn } from '../../support/alerting/phone-links.ts'
import { annsPhone, bensPhone, startTeam } from '../../support/alerting/team.ts'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { addPerson, enrol } from '../../support/coordinator/people.ts'
import { testKeys } from '../../support/coordinator/settings.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api.stop())

const removal = ({ id }: { id: string }) => `/v1/people/${id}/removal`
const addAdmin = (contact_id: string | null = null) =>
  addPerson(api, api.operator, { scope: 'operator', contact_id })
const addContact = async (customer_id: string, address: string): Promise<string> =>
  (
    await api.operator('POST', '/v1/contacts', {
      customer_id,
      name: address,
      methods: [{ kind: 'sms', address }],
    })
  ).body.id

test('during an incident, everything or nothing changes, and the next person is alerted', async () => {
  const team = await startTeam(api)
  const ann = await addAdmin(team.ann.id)
  await enrol(ann.ask, systemRuntime.wallMs())
  await team.add('escalation-policies', {
    name: 'Only Ann',
    steps: [{ after_s: 0, contact_ids: [team.ann.id] }],
  })
  const key = (await ann.ask('POST', '/v1/api-keys', { scope: 'operator', name: 'Script' })).body
  const derived = (await api.as(key.key)('POST', '/v1/api-keys', { scope: 'operator', name: 'Derived' })).body
  const feed = await team.must('POST', `schedules/${team.schedule.id}/feed`, {})
  await (await team.watch('a')).goDown()
  const [alert] = await team.sentAfter(0)
  expect(alert?.to).toBe(annsPhone)

  expect((await api.operator('GET', removal(ann))).body).toMatchObject({
    sessions: [{ browser: 'Safari on iPhone' }],
    places: [
      { name: 'Rota', needs_replacement: false },
      { name: 'Only Ann', needs_replacement: true },
    ],
    api_keys: [{ name: 'Script' }, { name: 'Derived' }],
    feeds: [{ name: 'Rota' }],
  })
  const byKey = (secret: string) => api.as(secret)('GET', '/v1/me')
  const byUrl = (url: string) => api.as('')('GET', new URL(url, 'https://mailscout.example').pathname)
  const access = async () =>
    (
      await Promise.all([ann.ask('GET', '/v1/me'), byKey(key.key), byUrl(feed.url), byUrl(linkIn(alert))])
    ).map(({ status }) => status)
  const choices = { replace_api_keys: [key.id], replace_feeds: [team.schedule.id] }
  expect((await api.operator('POST', removal(ann), choices)).body.detail).toMatch(/needed for Only Ann/)
  expect(await access()).toEqual([200, 200, 200, 200])

  const complete = { ...choices, replacement_contact_id: team.ben.id }
  const remove = async () =>
    (await api.operator('POST', removal(ann), complete, { 'idempotency-key': 'k' })).body
  const { api_keys, feeds } = await remove()
  expect(await access()).toEqual([401, 401, 404, 404])
  for (const answer of [byKey(api_keys[0].secret), byKey(derived.key), byUrl(feeds[0].secret)])
    expect((await answer).status).toBe(200)
  expect(await remove()).toMatchObject({ api_keys: [{ secret: null }], feeds: [{ secret: null }] })
  expect((await team.sentAfter(0)).map(({ to }) => to)).toEqual([bensPhone])
  expect(await api.admin`select from accounts union all select from secrets`).toHaveLength(0)
})

test('a shared contact stays until the last person goes, and then alerts about Mailscout move', async () => {
  await api.admin`
    insert into customers (id, name, service_level_id)
    select ${ownCustomerId}, 'Own mail', id from service_levels where name = 'standard'`
  const first = await addContact(ownCustomerId, annsPhone)
  const second = await addContact(ownCustomerId, bensPhone)
  const one = await addAdmin(first)
  const other = await addAdmin(first)
  expect((await api.operator('POST', removal(one))).status).toBe(200)
  expect((await api.operator('POST', removal(other))).body.detail).toMatch(/about Mailscout itself/)
  await api.operator('POST', removal(other), { replacement_contact_id: second })
  expect(openSettings(testKeys(), await readSettingRows(api.admin))).toMatchObject({
    operator_contact_id: second,
    operator_destinations: [{ address: bensPhone }],
  })
})

test('an administrator is always left', async () => {
  const acme = await api.customer('Acme')
  const add = async (phone: string) =>
    addPerson(api, acme.ask, { scope: 'customer', contact_id: await addContact(acme.id, phone) })
  const ann = await add(annsPhone)
  const ben = await add(bensPhone)
  expect((await ann.ask('POST', removal(ann))).status).toBe(409)
  expect((await ann.ask('PATCH', `/v1/people/${ann.id}`, { scope: 'read' })).status).toBe(409)
  await Promise.all([ann.ask('POST', removal(ben)), ben.ask('POST', removal(ann))])
  expect((await acme.ask('GET', '/v1/people')).body.data).toHaveLength(1)
})

test('a removed user is not listed among the API keys', async () => {
  const person = await addAdmin()
  await api.operator('POST', removal(person), {})
  const { data } = (await api.operator('GET', '/v1/api-keys')).body
  expect(data.map(({ id }: { id: string }) => id)).not.toContain(person.id)
})
