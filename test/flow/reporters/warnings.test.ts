/** Warnings about a reporter's server: who sees them, who is told, and how often. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { ServerReport } from '../../../common/wire/server-report.ts'
import type { OutgoingMessage } from '../../../coordinator/channels/channel.ts'
import { eventOf } from '../../../coordinator/channels/webhook/render.ts'
import { describeAlert } from '../../../coordinator/core/notifications/message.ts'
import { tidyUp } from '../../../coordinator/store/db/housekeeping.ts'
import { type Ask, type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { reviewReporterNext } from '../../support/coordinator/queues.ts'
import { testSettings } from '../../support/coordinator/settings.ts'
import {
  counted,
  deferral,
  providerCounts,
  queueOf,
  roomySpool,
  serverReport,
  surge,
} from '../../support/samples/server-reports.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi({ settings: testSettings({ operatorPhone: '+61412345000' }) })
})
afterAll(() => api.stop())

const piling = { queue: queueOf(deferral()) }

async function addPolicy(ask: Ask, owner: object = {}): Promise<string> {
  const methods = [
    { kind: 'webhook', address: 'https://hooks.example.com/warnings' },
    { kind: 'sms', address: '+61412345678' },
  ]
  const contact = (await ask('POST', '/v1/contacts', { name: 'Ann', methods, ...owner })).body
  const steps = [{ after_s: 0, contact_ids: [contact.id] }]
  return (await ask('POST', '/v1/escalation-policies', { name: 'Usual', steps, ...owner })).body.id
}

/** It has two monitors with one policy. */
async function addCustomer(name: string) {
  const customer = await api.customer(name)
  const escalation_policy_id = await addPolicy(customer.ask)
  for (const address of ['scout@a.example', 'scout@b.example']) {
    const monitor = { name: address, kind: 'roundtrip', target: { address }, escalation_policy_id }
    expect((await customer.ask('POST', '/v1/monitors', monitor)).status).toBe(201)
  }
  return customer
}

async function watch(ask: Ask) {
  const { id, token } = (await ask('POST', '/v1/reporters', { name: 'mx1' })).body
  /** Two coordinators compete for it. */
  const review = async () => {
    await api.admin`update reporters set review_at = now() where id = ${id} and review_at is not null`
    const work = async () => {
      while (await reviewReporterNext(api.context)) {}
    }
    await Promise.all([work(), work()])
  }
  const pages = () => api.admin<Json[]>`
    select kind, channel, customer_id, facts from pages
    where facts->>'reporter_id' = ${id} and state <> 'cancelled' order by created_at`
  return {
    id,
    review,
    pages,
    async report(changes: Partial<ServerReport> = {}) {
      expect((await api.as(token)('POST', '/v1/server-reports', serverReport(changes))).status).toBe(204)
      await review()
    },
    sent: async () => (await pages()).map(({ kind, channel }) => `${kind} ${channel}`),
    warnings: async (): Promise<Json[]> => (await ask('GET', `/v1/findings?reporter_id=${id}`)).body.data,
  }
}

test("a customer's pile is sent once to its contacts, outlasts an unreadable queue, and clears", async () => {
  const acme = await addCustomer('Acme')
  const { id, report, sent, warnings, pages } = await watch(acme.ask)
  for (const changes of [{}, piling, piling, { queue: null }]) await report(changes)
  expect(await warnings()).toMatchObject([
    { kind: 'queue_piling', state: 'open', customer_id: acme.id, monitor_id: null, reporter_name: 'mx1' },
  ])
  expect(await sent()).toEqual(['warning webhook'])
  await report()
  expect(await warnings()).toMatchObject([{ close_reason: 'cleared' }])
  const events = (await pages()).map(({ facts: alert }) =>
    eventOf({ alert, message: describeAlert(alert, null), created_ms: 0 } as OutgoingMessage),
  )
  expect(events).toMatchObject([
    { type: 'server_warning.opened', data: { title: 'WARNING: mx1', reporter: { id, name: 'mx1' } } },
    { type: 'server_warning.cleared', data: { warning: { kind: 'queue_piling' } } },
  ])
})

test('each fault in the counts of real mail is sent once, even with an absurd age, and clears', async () => {
  const { report, sent, warnings } = await watch((await addCustomer('Counted')).ask)
  const both = (outcomes: string) => ['google', 'outlook'].map((id) => providerCounts(id, outcomes))
  const fault = { text: 'refused', messages: 9, since_s: 1e15, age_s: 0 }
  const broken = counted({
    providers: both('xxx'),
    surges: [surge()],
    open_filter: fault,
    broken_blocklist: fault,
  })
  for (const changes of [broken, {}, broken]) await report(changes)
  expect(await sent()).toEqual(Array(5).fill('warning webhook'))
  await report(counted({ providers: both('xxx..') }))
  expect((await warnings()).map(({ close_reason }) => close_reason)).toEqual(Array(5).fill('cleared'))
})

test('a customer with only a phone gets the severe ones by SMS, within its allowance', async () => {
  const { id, ask } = await addCustomer('Phone only')
  await api.admin`delete from contact_methods where customer_id = ${id} and kind = 'webhook'`
  const { report, sent } = await watch(ask)
  const broken_blocklist = { text: 'open resolver', messages: 9, since_s: 60, age_s: 0 }
  await report({ ...piling, ...counted({ broken_blocklist }) })
  expect(await sent()).toEqual(['warning sms'])
  const [level] = await api.admin`
    select id, sms_per_day from service_levels
    where id = (select service_level_id from customers where id = ${id})`
  const allow = (count: number) =>
    api.admin`update service_levels set sms_per_day = ${count} where id = ${level?.id}`
  const worse = counted({ broken_blocklist, surges: [surge()] })
  await allow(1)
  await report(worse)
  expect(await sent()).toHaveLength(1)
  await allow(level?.sms_per_day)
  await report(worse)
  expect(await sent()).toHaveLength(2)
})

test("the operator's goes to the operator alone, and is listed only on request", async () => {
  const { ask } = await addCustomer('Bystander')
  const { id, report, pages, warnings } = await watch(api.operator)
  await report({ spool: { ...roomySpool, free_bytes: 0 } })
  const [warning] = await warnings()
  expect(warning).toMatchObject({ kind: 'spool_full', customer_id: null, customer_name: null })
  const list = async (who: Ask, query: string) => (await who('GET', `/v1/findings?${query}`)).body.data
  expect(await list(api.operator, '')).toEqual([])
  for (const query of ['about=all', 'about=reporters', 'kind=spool_full', `reporter_id=${id}`]) {
    expect(await list(api.operator, query)).toContainEqual(warning)
    expect(await list(ask, query)).toEqual([])
  }
  expect((await ask('POST', `/v1/findings/${warning.id}/mute`)).status).toBe(404)
  expect((await ask('GET', `/v1/pages?finding_id=${warning.id}`)).body.data).toEqual([])
  expect((await api.operator('GET', `/v1/pages?finding_id=${warning.id}`)).body.data).toHaveLength(1)
  await report()
  expect([...(await pages())]).toMatchObject([
    { kind: 'warning', channel: 'sms', customer_id: null },
    { kind: 'warning_cleared', channel: 'sms', customer_id: null },
  ])
})

test('the team gets it for a customer whose monitors have no policy of their own', async () => {
  const { id, ask } = await api.customer('Managed')
  const team_policy_id = await addPolicy(api.operator, { customer_id: 'team' })
  const target = { address: 'scout@managed.example' }
  await api.operator('POST', '/v1/monitors', { customer_id: id, name: 'x', kind: 'roundtrip', target })
  const { report, review, pages } = await watch(ask)
  await report(piling)
  expect(await pages()).toHaveLength(0)
  await api.admin`update monitors set team_policy_id = ${team_policy_id} where customer_id = ${id}`
  await review()
  expect([...(await pages())]).toMatchObject([{ facts: { customer: { id, name: 'Managed' } } }])
})

test('muting withholds it, and unmuting sends it', async () => {
  const { report, review, sent, warnings } = await watch(api.operator)
  await report(piling)
  const path = `/v1/findings/${(await warnings())[0].id}`
  expect((await api.operator('POST', `${path}/acknowledge`)).status).toBe(409)
  expect((await api.operator('POST', `${path}/mute`)).body.muted).toBe(true)
  await report(piling)
  expect(await sent()).toEqual([])
  await api.operator('POST', `${path}/unmute`)
  await review()
  expect(await sent()).toEqual(['warning sms'])
})

test("the customer's maintenance delays it", async () => {
  const { ask } = await addCustomer('Busy')
  const span = { starts_at: new Date(Date.now() - 1000), ends_at: new Date(Date.now() + 3_600_000) }
  const window = (await ask('POST', '/v1/maintenance-windows', { name: 'Upgrade', ...span })).body
  const { report, review, sent } = await watch(ask)
  await report(piling)
  expect(await sent()).toEqual([])
  await ask('DELETE', `/v1/maintenance-windows/${window.id}`)
  await review()
  expect(await sent()).toEqual(['warning webhook'])
})

test('silence counts only while a coordinator listens, and only after a first report', async () => {
  const listenFor = (time: string) => api.admin`
    insert into coordinators values (${api.context.coordinatorId}, now() - ${time}::interval,
      now() + '1 hour')
    on conflict (id) do update set started_at = excluded.started_at`
  const unused = await watch(api.operator)
  const { id, report, review, sent, warnings } = await watch(api.operator)
  await report()
  await api.admin`update reporters set reported_at = now() - interval '1 hour' where id = ${id}`
  await listenFor('1 minute')
  await review()
  expect(await warnings()).toEqual([])
  for (const time of ['11 minutes', '1 minute']) {
    await listenFor(time)
    await review()
    await unused.review()
    expect(await warnings()).toMatchObject([{ kind: 'reporter_silent', state: 'open' }])
  }
  expect(await unused.warnings()).toEqual([])
  await report()
  expect(await sent()).toEqual(['warning sms', 'warning_cleared sms'])
})

test('revoking closes its warnings, says so, and ends the reviews', async () => {
  const { id, report, review, pages, warnings } = await watch(api.operator)
  await report(piling)
  await api.operator('DELETE', `/v1/reporters/${id}`)
  await review()
  await tidyUp(api.database.system)
  expect(await warnings()).toMatchObject([{ close_reason: 'reporter_revoked', reporter_name: 'mx1' }])
  expect((await pages())[1].facts.text).toMatch(/^\(the reporter was revoked\) 312 messages/)
  expect(await api.admin`select review_at from reporters where id = ${id}`).toEqual([{ review_at: null }])
})

test('deleting a customer deletes its reporters and their warnings', async () => {
  const customer = await addCustomer('Leaving')
  await (await watch(customer.ask)).report(piling)
  await api.operator('DELETE', `/v1/customers/${customer.id}`)
  for (const table of ['reporters', 'findings'])
    expect(await api.admin`select from ${api.admin(table)} where customer_id = ${customer.id}`).toHaveLength(
      0,
    )
})
