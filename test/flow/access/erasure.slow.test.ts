/** A customer and contacts leave. Afterwards no row of any table has their names, numbers or addresses. */
import { createHash } from 'node:crypto'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { teamId } from '../../../coordinator/core/access/team.ts'
import { erasureQueue } from '../../../coordinator/flow/access/erasures.ts'
import { loadSnapshot, openSnapshot } from '../../../coordinator/store/db/backup.ts'
import { sharedServer } from '../../support/alerting/team.ts'
import { upload } from '../../support/coordinator/aggregate-reports.ts'
import type { Json } from '../../support/coordinator/api.ts'
import { type Erasing, startErasing } from '../../support/coordinator/erasure.ts'
import { addPerson } from '../../support/coordinator/people.ts'
import { contextOf, nextOf } from '../../support/coordinator/queues.ts'
import { everyRow, freshDatabase } from '../../support/database/database.ts'
import { codeIn, type Phones } from '../../support/notifications/phones.ts'
import { dmarcXml } from '../../support/samples/aggregate-reports.ts'
import { serverReport } from '../../support/samples/server-reports.ts'
import { newId, WatchedMonitor } from '../../support/samples/watched-monitor.ts'
import { firstInGate } from '../../support/thorough.ts'
import { variant } from '../../support/variant.ts'

let phones: Phones
let team: Erasing['team']
let erasing: Erasing
beforeAll(async () => {
  erasing = await startErasing()
  phones = erasing.phones
  team = erasing.team
})
afterAll(() => phones?.api.stop())

const must: Phones['must'] = (...request) => phones.must(...request)
const post: Erasing['post'] = (...request) => erasing.post(...request)
const search: Erasing['search'] = (pattern) => erasing.search(pattern)
const erase: Erasing['erase'] = (id) => erasing.erase(id)
const addCustomer: Erasing['addCustomer'] = (...facts) => erasing.addCustomer(...facts)
const deleteContact: Erasing['deleteContact'] = (one) => erasing.deleteContact(one)
type Customer = Awaited<ReturnType<typeof addCustomer>>

/** The status of each page of the history. */
async function statusesOf({ customer_id, incidentId, drillId }: Customer) {
  const paths = [
    ...['', '/events', '/account', '/quorum', '/ladder'].map((part) => `incidents/${incidentId}${part}`),
    ...['incidents', 'pages', 'audit-log', 'drills', 'sms-tests', 'api-keys', 'people', 'findings'],
    `drills/${drillId}`,
    `reports/${customer_id}?month=${thisMonth}`,
  ]
  const statuses: Record<string, number> = {}
  for (const path of paths) statuses[path] = (await phones.api.operator('GET', `/v1/${path}`)).status
  return statuses
}
const thisMonth = new Date().toISOString().slice(0, 7)
const usage = async (id: string) =>
  (await must('GET', `reports?month=${thisMonth}`)).data.find((row: Json) => JSON.stringify(row).includes(id))

test('nothing of an erased customer is left, and others lose nothing', async () => {
  const { api } = phones
  const stays = await addCustomer('staying', 'Staying Ltd', 'Namesake Twin', '+61491570006')
  const gone = await addCustomer('zorblax', 'Zorblax Quibble Holdings', 'Wendeline Oxbörough', '+61491570313')
  const { customer_id } = gone
  const ask = api.as((await post('api-keys', { customer_id, scope: 'customer', name: 'Zorblax key' })).key)
  await addPerson(api, ask, { name: 'Oxbörough', email: 'wendeline@private.example', scope: 'customer' })
  const methods = [{ kind: 'email', address: 'Quibble@private.example' }]
  await post('contacts', { customer_id, name: 'Namesake Twin', methods })
  const target = { address: 'scout@old.zorblax.example' }
  const moved = await post('monitors', { customer_id, name: 'Mail', kind: 'roundtrip', target })
  await must('PATCH', `monitors/${moved.id}`, { target: { address: 'scout@staying.example' } })
  await post('monitors', { customer_id, name: 'ops', kind: 'smtp', target: { host: 'mx.quibble.example' } })
  const weekly = { days: ['sun'], start_time: '02:00', duration_s: 3600, time_zone: 'UTC' }
  await post('maintenance-windows', { customer_id, name: 'Zorblax backup', weekly })
  const reporter = await post('reporters', { customer_id, name: 'Zorblax server' })
  await api.as(reporter.token)('POST', '/v1/server-reports', serverReport({ host: 'mx.zorblax.example' }))
  await upload(ask, dmarcXml([], { domain: 'zorblax.example' }))
  await post(`incidents/${gone.incidentId}/resolve`, {})
  const correction = { incident_id: gone.incidentId, counts_as: 'none', reason: 'Wendeline says so' }
  await post('corrections', correction)
  await must('PATCH', `customers/${customer_id}`, { external_id: '4711' })
  await post(`customers/${customer_id}/suspend`, { notice: 'Call Wendeline' })

  expect((await api.operator('POST', `/v1/deletions/${customer_id}/erase`, {})).status).toBe(409)
  const leftovers = await must('GET', `customers/${customer_id}/leftovers`)
  expect(leftovers).toMatchObject({
    command: expect.stringContaining(createHash('sha256').update(reporter.token).digest('hex').slice(0, 16)),
    responder_addresses: ['scout@old.zorblax.example', 'scout@zorblax.example'],
    shared_addresses: ['scout@staying.example'],
  })
  await must('DELETE', `customers/${customer_id}`)
  expect(await must('GET', `customers/${customer_id}/leftovers`)).toEqual(leftovers)

  const planted = /zorb|quibble|wendeline|oxb.rough|491\D?570\D?313/i
  expect(new Set((await search(planted)).map((line) => line.split(':')[0])).size).toBeGreaterThan(12)
  const ofOthers = async () => [
    await must('GET', `pages?incident_id=${stays.incidentId}`),
    await must('GET', `incidents/${stays.incidentId}/events`),
    await must('GET', `audit-log?customer_id=${stays.customer_id}`),
  ]
  await erasing.settle()
  const [others, statuses, billed] = [await ofOthers(), await statusesOf(gone), await usage(customer_id)]
  await erase(customer_id)
  // From a probe's spool.
  await gone.monitor.report('eu', [{ outcome: 'timeout', agoS: 12_030, detail: { mx: 'zorblax.example' } }])
  expect((await api.operator('POST', '/v1/corrections', correction)).status).toBe(404)
  expect(await search(planted)).toEqual([])
  expect((await must('GET', 'corrections')).data).toMatchObject([{ counts_as: 'none', reason: '[erased]' }])
  expect(await ofOthers()).toEqual(others)
  expect(await statusesOf(gone)).toEqual(statuses)
  const renamed = JSON.stringify(billed)
    .replace('Zorblax Quibble Holdings', `Erased customer ${customer_id.slice(-6)}`)
    .replace('{"owner":"zorblax"}', '{}')
  expect(await usage(customer_id)).toEqual(JSON.parse(renamed))
  expect((await must('GET', 'audit-log')).data[0]).toMatchObject({ action: 'customer.erase', detail: {} })
  expect(await post(`deletions/${customer_id}/erase`, {})).toMatchObject({ state: 'erased' })
})

test('a contact is erased with its earlier names and numbers', async () => {
  const one = await addCustomer('shop', 'Shop', 'Ysolde Farthingale', '+61491570737')
  const person = await addPerson(phones.api, phones.api.operator, {
    customer_id: one.customer_id,
    name: 'Ysolde F.',
    email: 'ysolde@private.example',
    scope: 'customer',
    contact_id: one.contactId,
  })
  const methods = [{ kind: 'sms', address: '0491 571 266' }]
  await must('PATCH', `contacts/${one.contactId}`, { name: 'Ysolde Married', methods })
  expect((await phones.api.operator('POST', `/v1/deletions/${one.contactId}/erase`, {})).status).toBe(409)
  await deleteContact(one)
  await post(`people/${person.id}/removal`, {})
  const statuses = await statusesOf(one)
  expect(await search(/farthingale/i)).toContainEqual(expect.stringMatching(/^former_versions/))
  await erase(one.contactId)
  expect((await must('GET', `incidents/${one.incidentId}/account`)).text).toContain('sent to [erased]')
  expect(await search(/ysolde|farthingale|491\D?570\D?737|491\D?571\D?266/i)).toEqual([])
  expect(await statusesOf(one)).toEqual(statuses)
})

test.for(firstInGate(1, ['Al', 'mail', 'down']))(
  'erasing "%s" leaves its namesake and all other words',
  async (name) => {
    const phone = `+6149157149${name.charCodeAt(0) % 10}`
    const other = await addCustomer(`other${name}`.toLowerCase(), 'Other', name, phone)
    const one = await addCustomer(`own${name}`.toLowerCase(), 'Own', name, phone)
    await deleteContact(one)
    const events = async () => JSON.stringify(await must('GET', `incidents/${one.incidentId}/events`))
    const ofOther = async () =>
      (await search(RegExp(`"customer_id": "${other.customer_id}`))).filter(isHistory).sort()
    const isHistory = (line: string) => /^(pages|incident|audit|drills|sms_tests|contact)/.test(line)
    await erasing.settle()
    const [before, others] = [await events(), await ofOther()]
    await erase(one.contactId)
    expect(await ofOther()).toEqual(others)
    expect(await events()).toBe(
      before
        .replaceAll(new RegExp(`("(?:by|to|name)":\\[?)"${name}"`, 'g'), '$1"[erased]"')
        .replaceAll(phone, '[erased]'),
    )
    expect(await must('GET', `incidents/${one.incidentId}`)).toMatchObject({ acknowledged_by: '[erased]' })
  },
)

test('a message to the team about several customers loses the erased one', async () => {
  const monitors = [await team.watch('kept'), await team.watch('vexingham'), await team.watch('third')]
  const [, gone] = monitors as [WatchedMonitor, WatchedMonitor]
  for (const monitor of monitors) await monitor.goDown(undefined, sharedServer)
  await phones.sentAfter()
  await phones.sentAfter(300)
  for (const monitor of monitors) await monitor.recover()
  await phones.sentAfter(600)
  await gone.evaluate()
  await phones.sentAfter()
  expect((await search(/vexingham/i)).filter((line) => /^pages.*(kept|third)/i.test(line))).not.toEqual([])
  await must('DELETE', `customers/${gone.customerId}`)
  await erase(gone.customerId)
  expect(await search(/vexingham/i)).toEqual([])
  const texts = await phones.api.admin`select text from pages where about_id = ${gone.customerId}`
  expect(texts.map(({ text }) => text).join()).toMatch(/kept.*third/)
})

test("a contact of the operator's team is erased from every customer's history", async () => {
  const phone = '+61491572549'
  const methods = [{ kind: 'sms', address: phone }]
  const contact = await team.add('contacts', { name: 'Thaddeus Plimsoll', methods })
  const steps = (id: string) => ({ steps: [{ after_s: 0, contact_ids: [id] }] })
  await must('PATCH', `escalation-policies/${team.policy.id}`, steps(contact.id))
  const monitor = await team.watch('served', { isOwn: true })
  await monitor.goDown()
  await phones.reply(phone, `ACK ${codeIn((await phones.sentAfter()).find(({ to }) => to === phone))}`)
  await monitor.recover()
  await phones.sentAfter()
  await must('PATCH', `escalation-policies/${team.policy.id}`, steps(team.ann.id))
  await must('DELETE', `contacts/${contact.id}`)
  await erase(contact.id)
  expect(await search(/thaddeus|plimsoll|491572549/i)).toEqual([])
})

variant('an erasure goes in batches, and continues after a restore', async () => {
  const { admin, context } = phones.api
  const { id } = await phones.api.customer('Halfway House')
  await admin`
    insert into audit_log (id, customer_id, actor, action, object, detail)
    select time_ordered_id(), ${id}, 'a key', 'customer.change', ${`customer ${id}`},
      '{"name": "Halfway Inn"}'
    from generate_series(1, 1200)`
  await must('DELETE', `customers/${id}`)
  await post(`deletions/${id}/erase`, {})
  const left = async () =>
    (await admin`select from audit_log where customer_id = ${id} and detail->>'name' = 'Halfway Inn'`).length
  while ((await left()) === 1200) expect(await nextOf(erasureQueue)(context)).toBe(true)
  expect(await left()).toBeGreaterThanOrEqual(700)

  const restored = await freshDatabase()
  await admin.begin((from) => restored.admin.begin(async (to) => loadSnapshot(to, await openSnapshot(from))))
  while (await nextOf(erasureQueue)(contextOf(restored.database))) {}
  const rows = await everyRow(restored.admin)
  await restored.drop()
  expect(rows).not.toContain('Halfway')
})

test('the function refuses what is not deleted and requested, and takes no words to erase', async () => {
  const { system } = phones.api.database
  const { customerId, contactId } = await WatchedMonitor.create(phones.api, { regions: ['eu'] })
  await expect(system`select erase_history(${customerId})`).rejects.toThrow('is requested')
  for (const [id, owner, kind] of [
    [customerId, customerId, 'customer'],
    [teamId, teamId, 'customer'],
    [contactId, customerId, 'contact'],
    [newId(), customerId, 'contact'],
  ] as const) {
    await system`insert into erasures (id, customer_id, kind) values (${id}, ${owner}, ${kind})`
    await expect(system`select erase_history(${id})`).rejects.toThrow('is not deleted')
  }
  await expect(system`update erasures set ids = '{}'`).rejects.toThrow('permission denied')
  await expect(system`update audit_log set actor = ''`).rejects.toThrow('permission denied')
  await phones.api.admin`delete from erasures where erased_at is null`
})

test('only an administrator of the operator can erase', async () => {
  const { id, ask } = await phones.api.customer('Curious')
  const viewer = phones.api.as((await post('api-keys', { scope: 'read', customer_id: null })).key)
  expect((await ask('GET', '/v1/deletions')).status).toBe(403)
  for (const one of [ask, viewer])
    expect((await one('POST', `/v1/deletions/${id}/erase`, {})).status).toBe(403)
})

/** A new table with texts must be added to `erasure_steps`, or to one of these lists. */
const deletedWithTheCustomer = `accounts aggregate_reports contact_methods contacts customer_actions
  domain_changes domain_registrations domain_requests escalation_policies mail_systems monitor_states
  report_days report_domains reporters schedules status_pages status_updates`
const deletedWithItsSecret = 'dead_host_alerts former_destinations'
const keptAsTheManualSays = `failed_items reported_tests server_windows skipped_messages`
const withoutCustomersNames = `branding erasures fleet probe_certificates probe_figures probe_hours probe_mail
  probes rdap_bootstrap rdap_servers reference_answers report_mailbox restores root_keys
  schema_migrations service_levels settings sign_in_attempts sign_in_links sign_in_rules signs sms_replies
  backup_state gateway_states late_return_domains`

test('no table with texts is forgotten', async () => {
  const rows = await phones.api.admin`
    select distinct relname::text from pg_class c join pg_attribute on attrelid = c.oid and attnum > 0
    where relnamespace = 'public'::regnamespace and relkind in ('r', 'p') and not relispartition
      and atttypid::regtype::text ~ 'text|char|json|bytea|inet'
    except select relation from erasure_steps('customer', false)
    except select relation from erasure_steps('contact', false)`
  expect(rows.map(({ relname }) => relname).sort()).toEqual(
    [deletedWithTheCustomer, deletedWithItsSecret, keptAsTheManualSays, withoutCustomersNames]
      .join(' ')
      .split(/\s+/)
      .sort(),
  )
})
