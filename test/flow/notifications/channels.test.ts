/**
 * An incident on the channels other than SMS: from the outbox to the providers, in order and without loss.
 */

import { Webhook } from 'standardwebhooks'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { notificationQueue } from '../../../coordinator/flow/notifications/dispatcher.ts'
import { startRunner } from '../../../coordinator/flow/queues/runner.ts'
import { dropEarlierAlerts } from '../../support/alerting/time.ts'
import { providerWords } from '../../support/browser/provider-words.ts'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { reviewDestinationsNext } from '../../support/coordinator/queues.ts'
import { testKeys, testSettings } from '../../support/coordinator/settings.ts'
import {
  type ChatProviders,
  loopbackAllowed,
  startChatProviders,
} from '../../support/notifications/chat-providers.ts'
import { reviewAlerts } from '../../support/notifications/sending.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

const settings = testSettings({ network: loopbackAllowed })
let api: TestApi
let providers: ChatProviders
beforeAll(async () => {
  ;[api, providers] = await Promise.all([startTestApi({ settings }), startChatProviders()])
})
afterAll(() => Promise.all([api.stop(), providers.close()]))

const until = <T>(read: () => T) => expect.poll(read, { interval: 5, timeout: 10_000 })

async function story(methods: object[], options: Parameters<typeof WatchedMonitor.create>[1] = {}) {
  await dropEarlierAlerts(api.admin)
  await api.admin`update incidents set resolved_at = now(), opened_at = now() - interval '1 day'`
  await api.admin`delete from destination_states`
  providers.reset()
  const monitor = await WatchedMonitor.create(api, options)
  const { body: contact } = await api.operator('PATCH', `/v1/contacts/${monitor.contactId}`, { methods })
  const context = { ...monitor.context, settings, secretKeys: testKeys, publicUrl: 'https://scout.example' }
  const dispatcher = await startRunner(context, [notificationQueue(context)])
  onTestFinished(async () => {
    const stopped = dispatcher.stop()
    providers.reset()
    await stopped
  })
  const pages = (): Promise<Json[]> => api.admin`
    select kind, channel, state, last_error, attempts from pages
    where customer_id = ${monitor.customerId} order by id`
  return {
    monitor,
    contact,
    context,
    pages,
    /** A send outcome may make the engine write another notification, so both must be idle. */
    settled: () =>
      until(async () => {
        const queued = (await pages()).filter(({ state }) => /ing$/.test(state))
        return {
          queued,
          looks: (await reviewAlerts(context)) + Number(await reviewDestinationsNext(context)),
        }
      }).toEqual({ queued: [], looks: 0 }),
    /** Skips the retry delays. */
    async retryNow() {
      await api.admin`update pages set due_at = now() where state = 'pending'`
      await api.database.notify('pages')
    },
  }
}

const acknowledge = (incidentId: string) => api.operator('POST', `/v1/incidents/${incidentId}/acknowledge`)
const events = () => providers.of('webhook').map(({ body }) => body.type)

test("people read the customer's time zone, programs get UTC, and the only customer is not named", async () => {
  const { monitor, contact, settled } = await story(Object.values(providers.methods))
  await api.operator('PATCH', `/v1/customers/${monitor.customerId}`, { time_zone: 'Asia/Kolkata' })
  await monitor.goDown()
  await settled()
  const zonesIn = (text = '') => [...new Set(text.match(/(?<=\d:\d\d )[A-Z]{3}/g))]
  for (const kind of ['ntfy', 'slack', 'teams', 'discord', 'telegram'])
    expect(zonesIn(providers.of(kind)[0]?.raw), kind).toEqual(['IST'])
  for (const kind of ['webhook', 'pagerduty']) expect(zonesIn(providers.of(kind)[0]?.raw)).toEqual(['UTC'])
  const page = await api.as('')('GET', new URL(providers.of('ntfy')[0]?.body.click).pathname)
  expect(zonesIn(page.body)).toEqual(['IST'])

  const method_id = contact.methods.find(({ kind }: Json) => kind === 'ntfy').id
  const sendTest = () => api.operator('POST', '/v1/test-messages', { contact_id: contact.id, method_id })
  await sendTest()
  await api.customer('Second')
  await sendTest()
  const withoutDomain = providers.of('ntfy').map(({ raw }) => raw.replace('customer.example', ''))
  expect(withoutDomain.map((text) => providerWords.test(text))).toEqual([false, false, true])
})

test('a chat that answered 500 to every alert gets the whole story instead of UP', async () => {
  const { monitor, context, pages, settled, retryNow } = await story([providers.methods.slack])
  providers.answer('slack', { status: 500 })
  await monitor.goDown()
  await until(pages).toMatchObject([{ kind: 'down', state: 'pending', attempts: 1 }])
  await monitor.recover()
  await reviewAlerts(context)
  await api.admin`delete from destination_states`
  await retryNow()
  await settled()
  const [, recovery, ...more] = providers.of('slack').map(({ raw }) => raw)
  for (const text of ['WAS DOWN', 'Cause', 'Since', 'Duration']) expect(recovery).toContain(text)
  expect(more).toEqual([])
})

test('every channel gets the alert, its acknowledgement via the link, and the recovery', async () => {
  const { monitor, contact, settled } = await story(Object.values(providers.methods))
  const ofCustomer = { external_id: 'C-1', labels: { plan: 'gold' } }
  const ofMonitor = { external_id: 'mail', labels: { server: 'mx7' } }
  await api.operator('PATCH', `/v1/customers/${monitor.customerId}`, ofCustomer)
  await api.operator('PATCH', `/v1/monitors/${monitor.id}`, ofMonitor)
  const incidentId = await monitor.goDown()
  await settled()
  const link = new URL(providers.of('ntfy')[0]?.body.click)
  const form = { 'content-type': 'application/x-www-form-urlencoded' }
  expect((await api.as('')('POST', link.pathname, 'answer=have', form)).status).toBe(303)
  await settled()
  await monitor.recover()
  await settled()

  for (const kind of ['ntfy', 'slack', 'teams', 'discord', 'telegram'])
    expect(
      providers.of(kind).map(({ raw }) => /(DOWN|ACKNOWLEDGED|UP): Mail of Example/.exec(raw)?.[1]),
    ).toEqual(['DOWN', 'ACKNOWLEDGED', 'UP'])
  expect(providers.of('pagerduty').map(({ body }) => [body.event_action, body.dedup_key])).toEqual(
    ['trigger', 'acknowledge', 'resolve'].map((action) => [action, incidentId]),
  )
  const verifier = new Webhook(contact.methods[0].secret)
  const verified = providers.of('webhook').map(({ raw, headers }) => verifier.verify(raw, headers as never))
  const about = (incident: object) => ({
    customer: { id: monitor.customerId, name: 'Example', ...ofCustomer },
    monitor: { id: monitor.id, ...ofMonitor },
    incident: { id: incidentId, ...incident },
  })
  expect(verified).toMatchObject([
    { type: 'incident.opened', data: about({ failing_locations: expect.arrayContaining(['eu']) }) },
    { type: 'incident.acknowledged', data: about({ acknowledged_by: 'Alice' }) },
    { type: 'incident.resolved', data: about({ ended_at: expect.any(String) }) },
  ])
  // The short forms are for phones. A program gets the released fields, with the plain name and whole cause.
  const opened = providers.of('webhook')[0]?.body.data
  expect(opened).toMatchObject({
    title: 'DOWN: Mail of Example',
    monitor: { name: 'Mail of Example' },
    incident: { cause: 'mail accepted, not back in 10 min' },
  })
  expect([opened, opened.monitor, opened.incident].map((fields) => Object.keys(fields).join(' '))).toEqual([
    'title text customer monitor incident acknowledge_url',
    'id name external_id labels',
    'id code status cause diagnosis since outage failing_locations passing_locations acknowledged_by ended_at',
  ])
  const shown = await Promise.all(
    ['pages', `incidents/${incidentId}/events`, 'audit-log', 'contacts'].map((path) =>
      api.operator('GET', `/v1/${path}`),
    ),
  )
  expect(JSON.stringify(shown.map(({ body }) => body))).not.toMatch(/Secret|R0123|whsec_/)
})

test('a webhook that was down for a whole incident gets all its events in order; a person gets nothing', async () => {
  const { monitor, pages, retryNow, settled } = await story([
    providers.methods.webhook,
    providers.methods.slack,
  ])
  for (const kind of ['webhook', 'slack'])
    providers.answer(kind, { status: 503, headers: { 'retry-after': '600' } })
  const incidentId = await monitor.goDown()
  await until(async () => (await pages()).map(({ last_error }) => last_error)).toEqual(['503', '503'])
  await acknowledge(incidentId)
  await monitor.recover()
  await api.admin`update destination_states set held_until = now()`
  await retryNow()
  await settled()
  expect(events()).toEqual([
    'incident.opened',
    'incident.opened',
    'incident.acknowledged',
    'incident.resolved',
  ])
  const [first, repeat] = providers.of('webhook').map(({ headers }) => headers['webhook-id'])
  expect(repeat).toBe(first)
  expect(providers.of('slack')).toHaveLength(1)
})

test('a later step opens no second ticket', async () => {
  const { monitor, settled } = await story([providers.methods.webhook], {
    steps: [{ after_s: 0 }, { after_s: 60 }],
  })
  await monitor.goDown()
  await monitor.passTime(60)
  await reviewAlerts(monitor.context)
  await settled()
  expect(events()).toEqual(['incident.opened', 'incident.escalated'])
})

test('destinations that hang delay no other', async () => {
  const hanging = Array.from({ length: 9 }, (_, index) => ({
    kind: 'slack',
    address: `${providers.origin}/hang/${index}`,
  }))
  const { monitor, pages } = await story([...hanging, providers.methods.ntfy])
  await monitor.goDown()
  await until(async () => (await pages()).map(({ state }) => state)).toEqual([
    ...hanging.map(() => 'sending'),
    'accepted',
  ])
})

test("a dead destination's backlog does not delay another destination's alert", async () => {
  const { monitor, contact, retryNow } = await story([providers.methods.webhook, providers.methods.ntfy])
  const backlog = 300
  providers.answer('webhook', ...Array.from({ length: backlog }, () => ({ status: 503 })))
  await api.admin`
    insert into pages (customer_id, id, kind, step, round, recipient, channel, address, facts, text, due_at)
    select ${monitor.customerId}, gen_random_uuid(), 'warning', 0, 0, 'x', 'webhook',
      ${contact.methods[0].address}, '{"type":"test"}', '', now() + interval '1 hour'
    from generate_series(1, ${backlog})`
  await retryNow()
  await monitor.goDown()
  await until(() => providers.of('ntfy')).toHaveLength(1)
  expect(providers.of('webhook').length).toBeLessThan(backlog / 3)
})

test('Retry-After delays all notifications to that destination, and no others', async () => {
  const { slack, discord } = providers.methods
  const { monitor, pages, retryNow, settled } = await story([slack, discord], {
    steps: [{ after_s: 0 }, { after_s: 60 }],
  })
  providers.answer('slack', { status: 429, headers: { 'retry-after': '600' } })
  await monitor.goDown()
  await until(async () => (await pages()).map(({ last_error }) => last_error)).toEqual(['429', null])
  await monitor.passTime(60)
  await retryNow()
  await reviewAlerts(monitor.context)
  await until(() => providers.of('discord')).toHaveLength(2)
  expect(providers.of('slack')).toHaveLength(1)
  await api.admin`update destination_states set held_until = now()`
  await retryNow()
  // The second step's alert has replaced the one that was queued.
  await settled()
  expect(providers.of('slack')).toHaveLength(2)
})

test('a destination that returns 410 is disabled, another destination is notified, and a test enables it again', async () => {
  const { monitor, contact, settled } = await story([providers.methods.slack, providers.methods.ntfy])
  providers.answer('slack', { status: 410, body: 'channel_is_archived' })
  await monitor.goDown()
  await settled()
  expect(providers.of('ntfy').map(({ body }) => body.title)).toEqual([
    'DOWN: Mail of Example (customer.example) - mail accepted, not back',
    'DESTINATION DISABLED: Slack of Alice',
  ])
  const slack = async () => (await api.operator('GET', `/v1/contacts/${contact.id}`)).body.methods[0]
  expect(await slack()).toMatchObject({
    disabled: true,
    notice: expect.stringContaining('channel_is_archived'),
  })
  const { body: readiness } = await api.operator('GET', '/v1/readiness')
  expect(readiness.items.find(({ id }: Json) => id === 'destinations').finding).toContain(
    'Slack of Alice (disabled)',
  )

  const tested = await api.operator('POST', '/v1/test-messages', {
    contact_id: contact.id,
    method_id: contact.methods[0].id,
  })
  expect(tested.body).toMatchObject({ outcome: 'accepted', response: '200 ok' })
  expect(await slack()).toMatchObject({ disabled: false, notice: null })
})

test('an acknowledged incident that stays open gets one reminder', async () => {
  const { monitor, context, settled, pages } = await story([
    providers.methods.ntfy,
    { kind: 'sms', address: '+61400000001' },
  ])
  await api.operator('PATCH', `/v1/escalation-policies/${monitor.policyId}`, { remind_after_s: 3600 })
  const incidentId = await monitor.goDown()
  await settled()
  await acknowledge(incidentId)
  const reminders = async () => {
    await reviewAlerts(context)
    return (await pages()).flatMap(({ kind, channel }) => (kind === 'reminder' ? [channel] : [])).sort()
  }
  expect(await reminders()).toEqual([])
  await settled()
  await monitor.passTime(3600)
  for (const _ of ['first', 'again']) expect(await reminders()).toEqual(['ntfy', 'sms'])
  await until(() => providers.of('ntfy').at(-1)?.body.title).toBe(
    'STILL DOWN: Mail of Example (customer.example) - mail accepted, not back',
  )
})

test("a customer's e-mail is capped", async () => {
  const { monitor, pages } = await story([{ kind: 'email', address: 'ann@example.org' }])
  await api.admin`
    insert into pages (customer_id, about_id, id, kind, step, round, recipient, channel, address, text,
      due_at, state,
      accepted_at)
    select ${monitor.customerId}, ${monitor.customerId}, gen_random_uuid(), 'warning', 0, 0, 'x', 'email',
      'x', '', now(), 'accepted', now()
    from generate_series(1, 1000)`
  await monitor.goDown()
  await until(async () => (await pages()).find(({ kind }) => kind === 'down')).toMatchObject({
    state: 'failed',
    last_error: 'there were 1000 notifications by email about this customer in 24 hours',
  })
})
