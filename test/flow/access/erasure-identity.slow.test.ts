/** Erasure follows IDs. Whoever shares a name, number or server with the erased one loses nothing. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { teamId } from '../../../coordinator/core/access/team.ts'
import { importQueue } from '../../../coordinator/features/imports/manage/queues.ts'
import { reportUnreached } from '../../../coordinator/flow/alerting/unreached.ts'
import { Random } from '../../sim/random.ts'
import { sharedServer } from '../../support/alerting/team.ts'
import type { Json } from '../../support/coordinator/api.ts'
import { type Erasing, type StoredRow, startErasing } from '../../support/coordinator/erasure.ts'
import { withHeavyWork } from '../../support/coordinator/heavy-work.ts'
import { addPerson } from '../../support/coordinator/people.ts'
import { nextOf } from '../../support/coordinator/queues.ts'
import { codeIn } from '../../support/notifications/phones.ts'
import { newId } from '../../support/samples/watched-monitor.ts'
import { byLevel } from '../../support/thorough.ts'

let world: Erasing
beforeAll(async () => {
  world = await startErasing()
})
afterAll(() => world?.phones.api.stop())

const must = (method: string, path: string, body?: object) => world.phones.must(method, path, body)
const sms = (address: string) => [{ kind: 'sms', address }]

/** The rows that erasing `id` changes or deletes, as they were, and all rows afterwards. */
async function changedBy(id: string) {
  await world.settle()
  const before = await world.dump()
  await world.erase(id)
  const after = await world.dump()
  const left = new Set(after.map(({ line }) => line))
  // The request itself notes the use of its key.
  const isOfRequest = ({ table, line }: StoredRow) => table === 'api_keys' && line.includes('"operator"')
  return { changed: before.filter((row) => !left.has(row.line) && !isOfRequest(row)), after }
}

/** Lets the team's policy alert this contact alone while `story` runs, and then deletes it. */
async function asTeamMember(name: string, phone: string, story: () => Promise<unknown>): Promise<string> {
  const { team } = world
  const contact = await team.add('contacts', { name, methods: sms(phone) })
  const alert = (id: string) =>
    must('PATCH', `escalation-policies/${team.policy.id}`, { steps: [{ after_s: 0, contact_ids: [id] }] })
  await alert(contact.id)
  await story()
  await alert(team.ann.id)
  await must('DELETE', `contacts/${contact.id}`)
  return contact.id
}

test('the team member Martin takes nothing from Martin Logistics and Martin Berger', async () => {
  const id = await asTeamMember('Martin', '+61491572665', () =>
    world.addCustomer('logistics', 'Martin Logistics', 'Martin Berger', '+61491572983'),
  )
  const { changed, after } = await changedBy(id)
  expect(changed.filter(({ line }) => JSON.parse(line).customer_id !== teamId && !line.includes(id)))
    // The team's escalation is stored with the customer's incident.
    .toMatchObject([{ table: 'escalations', line: expect.stringContaining(`"owner_id": "${teamId}"`) }])
  expect(after.filter(({ line }) => /\[erased\] (Logistics|Berger)|491572665/.test(line))).toEqual([])
})

async function runImports(): Promise<void> {
  const { context } = world.phones.api
  while (await nextOf(importQueue)(withHeavyWork(context))) {}
}

test('an import that waits keeps its rows, and a finished one loses only those of the erased', async () => {
  const csv = (...rows: string[]) => ({ csv: ['customer,type,host,contact,phone', ...rows].join('\n') })
  const first = await world.post(
    'imports',
    csv('Smith,smtp,mx.smithy.example,Quillon,+61491573087', 'Jones,smtp,mx.jones.example,Jo,+61491573770'),
  )
  await must('POST', `imports/${first.id}/start`)
  await runImports()
  const smith = (await must('GET', 'customers')).data.find(({ name }: Json) => name === 'Smith')
  await must('DELETE', `customers/${smith.id}`)
  const waiting = await world.post(
    'imports',
    csv('Smith Dental,smtp,mx.dental.example,Di,+61491574118', 'Smith,smtp,mx.new.example,Al,+61491574632'),
  )
  await runImports()
  await world.erase(smith.id)
  await must('POST', `imports/${waiting.id}/start`)
  await runImports()
  const rowsOf = async ({ id }: Json) =>
    (await must('GET', `imports/${id}`)).rows.map((row: Json) => `${row.customer} ${row.state}`)
  expect(await rowsOf(waiting)).toEqual(['Smith Dental imported', 'Smith imported'])
  expect(await rowsOf(first)).toEqual(['[erased] imported', 'Jones imported'])
  expect(await world.search(/smithy|quillon|491573087/i)).toEqual([])
})

test("probes forget the erased customer's domains, but not those that others test too", async () => {
  const { admin } = world.phones.api
  const gone = await world.team.watch('ozymand')
  await world.team.watch('neighbor')
  const target = { address: 'ozymand@neighbor.example' }
  await world.post('monitors', { customer_id: gone.customerId, name: 'Second', kind: 'roundtrip', target })
  const probe_id = gone.probe('eu').id
  await admin`
    insert into probe_requests (id, probe_id, kind, params, created_at, answer_by)
    values (${newId()}, ${probe_id}, 'doctor', '{"servers": [{"domain": "ozymand.example"}]}',
      now() - interval '1 day', now() - interval '1 day')`
  await admin`
    insert into probe_proofs (probe_id, domain, started_at, returned_at, control)
    select ${probe_id}, unnest(array['ozymand.example', 'neighbor.example']), now(), now(), false`
  await must('DELETE', `customers/${gone.customerId}`)
  await world.erase(gone.customerId)
  expect(await world.search(/ozymand/i)).toEqual([])
  expect(await admin`select domain from probe_proofs where probe_id = ${probe_id}`).toEqual([
    { domain: 'neighbor.example' },
  ])
})

test("the operator's reporter and server window keep a name that the erased customer had", async () => {
  const { id } = await world.phones.api.customer('Hostwinds')
  const reporter = await world.post('reporters', { name: 'Hostwinds rack 2' })
  await must('DELETE', `customers/${id}`)
  await world.erase(id)
  expect(await must('GET', `reporters/${reporter.id}`)).toMatchObject({ name: 'Hostwinds rack 2' })
})

test("the team's alert that waits to be sent delays the erasure, and is sent as it was", async () => {
  const { phones, team } = world
  const gone = await team.watch('pendragon')
  await gone.goDown()
  await phones.sentAfter()
  await must('DELETE', `customers/${gone.customerId}`)
  phones.way.send = async () => Promise.reject(new Error('connection refused'))
  await world.settle()
  expect(await world.tryErasing(gone.customerId)).toMatchObject({ state: 'waiting' })
  phones.way.send = async () => ({})
  await phones.api.admin`update pages set due_at = now() where state = 'pending'`
  expect((await phones.sentAfter(600)).map(({ text }) => text).join()).toContain('CLOSED pendragon')
  await world.erase(gone.customerId)
  expect(await world.search(/pendragon/i)).toEqual([])
})

test('the operator keeps the other parts of a message about alerts that reached nobody', async () => {
  const { phones } = world
  const watch = async (label: string, name: string, phone: string) => {
    const monitor = await world.team.watch(label, { isOwn: true })
    await phones.api.admin`update monitors set team_policy_id = null where id = ${monitor.id}`
    await must('PATCH', `contacts/${monitor.contactId}`, { name, methods: sms(phone) })
    await monitor.goDown()
    return monitor
  }
  const gone = await watch('unheard', 'Isidore', '+61491575254')
  const served = await watch('unseen', 'Perpetua', '+61491575789')
  await phones.api.admin`update pages set state = 'failed', last_error = 'no route to ' || address
    where state = 'pending' and recipient <> 'operator'`
  for (const monitor of [gone, served]) {
    await phones.api.admin`insert into alert_reviews (customer_id, owner_id, subject_id)
      select customer_id, owner_id, subject_id from escalations where monitor_id = ${monitor.id}`
    await monitor.evaluate()
  }
  await reportUnreached(gone.context)
  await phones.sentAfter()
  for (const monitor of [gone, served]) await monitor.recover()
  const message = async () =>
    JSON.stringify(await phones.api.admin`select facts, text from pages where kind = 'unreached'`)
  expect(await message()).toMatch(/Perpetua.*Isidore/)

  await must('DELETE', `customers/${gone.customerId}`)
  await world.erase(gone.customerId)
  expect(await world.search(/unheard|isidore|491575254/i)).toEqual([])
  expect(await message()).toContain('Perpetua')

  await world.deleteContact({ ...served, customer_id: served.customerId })
  await world.erase(served.contactId)
  expect(await world.search(/perpetua|491575789/i)).toEqual([])
  expect(await message()).toContain('unseen')
})

test('a removed user of the operator goes from what they did, and a namesake stays', async () => {
  const { api } = world.phones
  const monitor = await world.team.watch('handled', { isOwn: true })
  await api.admin`update monitors set team_policy_id = null where id = ${monitor.id}`
  const contact = await world.team.add('contacts', { name: 'Leaver', methods: sms('+61491576398') })
  const name = 'Evander Quist'
  const leaver = await addPerson(api, api.operator, { name, scope: 'operator', contact_id: contact.id })
  const namesake = await addPerson(api, api.operator, { name, scope: 'operator' })
  const incidentId = await monitor.goDown()
  await leaver.ask('POST', `/v1/incidents/${incidentId}/acknowledge`, {})
  await namesake.ask('POST', `/v1/incidents/${incidentId}/resolve`, {})
  const drill = await leaver.ask('POST', '/v1/drills', { escalation_policy_id: monitor.policyId })
  await namesake.ask('POST', `/v1/drills/${drill.body.id}/stop`, {})
  await leaver.ask('POST', `/v1/monitors/${monitor.id}/pause`, {})
  await world.post(`people/${leaver.id}/removal`, {})
  await world.erase(contact.id)
  const events = (await must('GET', `incidents/${incidentId}/events`)).data
  expect(events.flatMap(({ detail }: Json) => detail.by ?? [])).toEqual(['[erased]', name])
  expect(await api.admin`select started_by, ended_by from drills where id = ${drill.body.id}`).toEqual([
    { started_by: '[erased]', ended_by: name },
  ])
  expect(await must('GET', `monitors/${monitor.id}`)).toMatchObject({ pause: { by: '[erased]' } })
})

test("the team's drill on a customer's monitor loses that name, and keeps whom it alerted", async () => {
  const gone = await world.team.watch('rehearsed')
  const drill = await world.post('drills', { monitor_id: gone.id, owner: 'team' })
  await gone.evaluate()
  await world.settle()
  await world.post(`drills/${drill.id}/stop`, {})
  await must('DELETE', `customers/${gone.customerId}`)
  await world.erase(gone.customerId)
  expect(await world.search(/rehearsed/i)).toEqual([])
  expect(await must('GET', `drills/${drill.id}`)).toMatchObject({ messages: [{ name: 'Ann' }] })
})

test('records of earlier releases without the link are kept, and counted', async () => {
  const { admin } = world.phones.api
  const one = await world.addCustomer('elder', 'Elder', 'Bartholomew', '+61491576801')
  await admin`update incident_events set by_id = null, to_ids = null, at = at - interval '1 year'
    where customer_id = ${one.customer_id}`
  await world.deleteContact(one)
  const { kept_records } = await world.erase(one.contactId)
  const kept = await world.search(/Bartholomew|491576801/)
  expect(kept.map((line) => /"type": "(\w+)"/.exec(line)?.[1]).sort()).toEqual([
    'paged',
    'reply_received',
    'reply_received',
  ])
  expect(kept_records).toBe(3)
})

const customerNames = ['Martin', 'Martin Logistics', 'Smith', 'Smith Dental', 'Mail', 'down']
const contactNames = ['Martin', 'Martin Berger', 'Smith', 'Ann', 'mail']

/** Every customer and contact has values of its own, with `mark` in them, beside those that it shares. */
async function randomHistory(random: Random, seed: number) {
  const { phones, team } = world
  const pick = <T>(all: readonly T[]): T => all[Math.floor(random.next() * all.length)] as T
  const phoneOf = (place: number) => `+6141${String(seed).padStart(4, '0')}${String(place).padStart(3, '0')}`
  const customers = []
  for (const place of [1, 2, 3]) {
    const mark = `q${seed}x${place}z`
    const monitor = await team.watch(mark, { isOwn: true })
    const { customerId: customer_id, policyId } = monitor
    await must('PATCH', `customers/${customer_id}`, { name: pick(customerNames) })
    const contacts = []
    for (const index of [1, 2]) {
      const phone = phoneOf(place * 10 + index)
      const [name, methods] = [pick(contactNames), [...sms(phone), ...sms(phoneOf(pick([1, 2])))]]
      const own = `Name${mark}${index}`
      const { id } = await world.post('contacts', { customer_id, name: own, methods })
      contacts.push({ id: id as string, name, phone, unique: new RegExp(`${own}|${phone.slice(3)}`) })
    }
    const steps = [{ after_s: 0, contact_ids: contacts.map(({ id }) => id) }]
    await must('PATCH', `escalation-policies/${policyId}`, { steps })
    customers.push({ monitor, customer_id, policyId, contacts, unique: new RegExp(mark, 'i') })
  }
  // The contacts have their own names in the first outage, and shared ones in the second.
  for (const isRenamed of [false, true]) {
    for (const { id, name } of isRenamed ? customers.flatMap(({ contacts }) => contacts) : [])
      await must('PATCH', `contacts/${id}`, { name })
    for (const { monitor } of customers) await monitor.goDown(undefined, sharedServer)
    const sent = [...(await phones.sentAfter()), ...(await phones.sentAfter(300))]
    for (const { monitor, contacts } of customers) {
      const { phone } = pick(contacts)
      await phones.reply(phone, `ACK ${codeIn(sent.find(({ to }) => to === phone))}`)
      await monitor.evaluate()
    }
    await phones.reply(phoneOf(1), 'what?')
    for (const { monitor } of customers) await monitor.recover()
    for (const seconds of [600, 3600]) await phones.sentAfter(seconds)
  }
  for (const { monitor, policyId, contacts } of customers) {
    const drill = await world.post('drills', { escalation_policy_id: policyId })
    await monitor.evaluate()
    await phones.sentAfter()
    await phones.reply(pick(contacts).phone, `ACK ${drill.code}`)
    await monitor.evaluate()
  }
  const chosen = pick(customers)
  return { customers, chosen, contact: pick(chosen.contacts) }
}

const seeds = Array.from({ length: byLevel({ gate: 1, all: 12 }) }, (_, index) => index + 1)

test.for(seeds)(
  'erasing a contact and then its customer changes nothing of others (seed %i)',
  async (seed) => {
    const { customers, chosen, contact } = await randomHistory(new Random(BigInt(seed)), seed)
    const { customer_id } = chosen
    const count = (rows: StoredRow[], pattern: RegExp) => rows.filter(({ line }) => pattern.test(line)).length
    const others = customers.filter((one) => one !== chosen)
    const colleague = chosen.contacts.find((one) => one !== contact) ?? contact

    const steps = [{ after_s: 0, contact_ids: [colleague.id] }]
    await must('PATCH', `escalation-policies/${chosen.policyId}`, { steps })
    await must('DELETE', `contacts/${contact.id}`)
    await world.settle()
    const start = await world.dump()
    const first = await changedBy(contact.id)
    expect(first.changed.length).toBeGreaterThan(10)
    expect(first.after.filter(({ line }) => contact.unique.test(line))).toEqual([])
    expect(first.changed.filter(({ line }) => !line.includes(customer_id))).toEqual([])
    const tablesWith = (rows: StoredRow[], pattern: RegExp) =>
      rows.flatMap(({ table, line }) => (pattern.test(line) ? table : []))
    for (const { unique } of [colleague, ...others])
      expect(tablesWith(first.after, unique), String(unique)).toEqual(tablesWith(start, unique))
    const ofColleague = (rows: StoredRow[]) =>
      rows.filter(({ table, line }) => table === 'pages' && JSON.parse(line).contact_id === colleague.id)
    const addresses = (rows: StoredRow[]) => ofColleague(rows).map(({ line }) => JSON.parse(line).address)
    expect(addresses(first.after).sort()).toEqual(addresses(start).sort())

    await must('DELETE', `customers/${customer_id}`)
    await world.settle()
    const shared = (rows: StoredRow[]) =>
      rows.filter(({ table, line }) => table === 'pages' && JSON.parse(line).customer_id !== customer_id)
    const before = shared(await world.dump())
    const second = await changedBy(customer_id)
    expect(
      second.after.filter(({ line }) => chosen.unique.test(line) || colleague.unique.test(line)),
    ).toEqual([])
    // A row that only logs a shared message for another incident has a copy of its text.
    const linked = new Set(
      second.changed.flatMap(({ line }) => (line.includes(customer_id) ? JSON.parse(line).id : [])),
    )
    const isLinked = ({ line }: StoredRow) =>
      line.includes(customer_id) || chosen.unique.test(line) || linked.has(JSON.parse(line).merged_into)
    expect(second.changed.filter((row) => !isLinked(row))).toEqual([])
    for (const { unique } of others)
      expect(count(shared(second.after), unique), String(unique)).toBeGreaterThanOrEqual(
        count(before, unique),
      )
  },
)
