/** Drills, through the API, the engine and the outbox. */

import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { MailscoutError } from '../../../common/errors.ts'
import { readUsage } from '../../../coordinator/features/monthly-reports/store/usage.ts'
import { takeNotifications } from '../../../coordinator/flow/notifications/dispatcher.ts'
import { databaseNowMs } from '../../../coordinator/store/db/clock.ts'
import { tidyUp } from '../../../coordinator/store/db/housekeeping.ts'
import { smsLeftForWarnings } from '../../../coordinator/store/notifications/sms-allowance.ts'
import { readBacklog } from '../../../coordinator/store/operations/backlog.ts'
import { capFutureTimes } from '../../../coordinator/store/operations/clock-step.ts'
import { alicesPhone, bobsPhone, linkIn, putBobOnCall } from '../../support/alerting/phone-links.ts'
import { annsPhone, startTeam } from '../../support/alerting/team.ts'
import { passAlertTime } from '../../support/alerting/time.ts'
import { codeIn, type Phones, startPhones } from '../../support/notifications/phones.ts'
import { dueNotifications, reviewAlerts } from '../../support/notifications/sending.ts'
import { newId, WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let phones: Phones
beforeAll(async () => {
  phones = await startPhones()
})
afterAll(() => phones?.api.stop())
beforeEach(() => phones.forgetAll())

/** Alice at once, and Bob after five minutes. The policy repeats. */
async function policy() {
  const monitor = await WatchedMonitor.create(phones.api, { regions: ['eu', 'us'], repeat: 3 })
  const bobsId = await putBobOnCall(monitor)
  const wanted = { escalation_policy_id: monitor.policyId }
  return {
    monitor,
    bobsId,
    preview: (more = {}) => phones.must('POST', 'drills/preview', { ...wanted, ...more }),
    tryToStart: () => phones.api.operator('POST', '/v1/drills', wanted),
    async start(more = {}) {
      const { id } = await phones.must('POST', 'drills', { ...wanted, ...more })
      return { id, read: () => phones.must('GET', `drills/${id}`) }
    },
    addMethod: (contactId: string, kind: string, address: string) => phones.api.admin`
      insert into contact_methods (customer_id, id, contact_id, kind, address)
      values (${monitor.customerId}, ${newId()}, ${contactId}, ${kind}, ${address})`,
  }
}

const keyOf = async (customer_id: string | null, scope: string) =>
  phones.api.as((await phones.must('POST', 'api-keys', { scope, customer_id })).key)

test('the preview says who is woken when and what it costs, and sends nothing', async () => {
  const { monitor, bobsId, preview, addMethod } = await policy()
  await addMethod(bobsId, 'voice', `tel:${bobsPhone}`)
  const toBob = { step: 1, name: 'Bob', address: bobsPhone, status: 'planned' }
  expect(await preview()).toMatchObject({
    sms: 2,
    calls: 1,
    duration_s: 300 + 900,
    silent_steps: [],
    refusal: null,
    messages: [
      { step: 0, name: 'Alice', channel: 'sms', after_ms: 0 },
      { ...toBob, channel: 'sms', after_ms: 300_000 },
      { ...toBob, channel: 'voice', after_ms: 300_000 },
    ],
  })
  const twice = [0, 0].map((after_s) => ({ after_s, contact_ids: [monitor.contactId] }))
  const { steps } = await phones.must('GET', `escalation-policies/${monitor.policyId}`)
  await phones.must('PATCH', `escalation-policies/${monitor.policyId}`, { steps: twice })
  expect(await preview()).toMatchObject({ sms: 1, silent_steps: [] })
  await phones.api
    .admin`update escalation_policies set steps = ${phones.api.admin.json(steps)} where id = ${monitor.policyId}`
  await phones.api.admin`delete from contact_methods where contact_id = ${monitor.contactId}`
  expect(await preview({ max_wait_s: 20 })).toMatchObject({ silent_steps: [0], duration_s: 20 + 300 })
  expect([await phones.sentAfter(600), (await phones.must('GET', 'drills')).data]).toEqual([[], []])
})

describe('with somebody who comes on call only after its end', () => {
  /** Alice is on call for an hour, which begins in three hours. */
  async function withSchedule(isBobNext: boolean) {
    const drilled = await policy()
    const { customerId: customer_id, contactId, policyId } = drilled.monitor
    const timeIn = (hours: number) => new Date(Date.now() + hours * 3_600_000).toISOString().slice(11, 16)
    const { id } = await phones.must('POST', 'schedules', {
      customer_id,
      name: 'Office hours',
      time_zone: 'UTC',
      rotation: 'weekly',
      contact_ids: [contactId],
      start_date: '2020-01-06',
      handover_time: '00:00',
      hours: { days: ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'], from: timeIn(3), to: timeIn(4) },
    })
    const bob = { after_s: 300, contact_ids: [drilled.bobsId] }
    const steps = [{ after_s: 0, schedule_ids: [id] }, ...(isBobNext ? [bob] : [])]
    await phones.must('PATCH', `escalation-policies/${policyId}`, { steps })
    return drilled
  }

  test('a drill that has nobody else does not start', async () => {
    const { preview, tryToStart } = await withSchedule(false)
    const refusal = expect.stringMatching(/would alert nobody/)
    expect(await preview()).toMatchObject({ messages: [], sms: 0, silent_steps: [0], refusal })
    expect(await tryToStart()).toMatchObject({ status: 409, body: { detail: refusal } })
  })

  test('neither the preview nor the running drill lists that person', async () => {
    const { preview, start } = await withSchedule(true)
    expect(await preview()).toMatchObject({ messages: [{ name: 'Bob' }], sms: 1, silent_steps: [0] })
    const { read } = await start()
    await phones.sentAfter()
    expect((await read()).messages).toMatchObject([{ name: 'Bob', status: 'sent' }])
  })
})

test('a drill does not start if none of its channels is set up', async () => {
  const { monitor, addMethod, tryToStart } = await policy()
  await phones.api.admin`delete from contact_methods where customer_id = ${monitor.customerId}`
  await addMethod(monitor.contactId, 'email', 'alice@example.com')
  expect((await tryToStart()).body.detail).toMatch(/would reach nobody.* e-mail/)
})

test('the second person gets it, acknowledges on the page, and the result shows that', async () => {
  const { monitor, start } = await policy()
  const { id, read } = await start({ max_wait_s: 60 })
  const [first] = await phones.sentAfter()
  expect(first).toMatchObject({
    to: alicesPhone,
    text: expect.stringMatching(/^TEST alert for .* Ack Code 5/),
  })
  expect((await read()).messages).toMatchObject([{ status: 'sent' }, { name: 'Bob', status: 'planned' }])
  await tidyUp(phones.api.database.system)
  expect(await phones.sentAfter(55)).toEqual([])
  const [second] = await phones.sentAfter(5)
  expect(second).toMatchObject({ to: bobsPhone, text: expect.stringMatching(/^TEST .* after 1 min/) })
  expect(await phones.readPage(linkIn(second))).toMatch(/TEST .* This is only a drill.* Alice by SMS: sent/)
  await phones.press(linkIn(second))
  expect(await phones.readPage(linkIn(second))).toContain('You acknowledged this')
  const result = await read()
  expect(result).toMatchObject({
    status: 'acknowledged',
    acknowledged_by: 'Bob',
    messages: [
      { name: 'Alice', status: 'sent', answered_at: null },
      { name: 'Bob', status: 'delivered', answered_at: expect.any(String) },
    ],
  })
  expect(result.messages[1].after_ms).toBeGreaterThanOrEqual(60_000)

  expect(await phones.readPage(linkIn(first))).toMatch(/Bob acknowledged this .* Confirm that it arrived/)
  await phones.press(linkIn(first))
  expect(await read()).toMatchObject({ acknowledged_by: 'Bob', messages: [{ status: 'delivered' }, {}] })
  expect(await phones.sentAfter(7200)).toEqual([])
  const { admin } = phones.api
  expect(await admin`select action from audit_log where object = ${`drill ${id}`} order by id`).toEqual([
    { action: 'drill.start' },
    { action: 'drill.acknowledge' },
  ])
  expect([await monitor.incidents(), [...(await admin`select from escalations where is_live`)]]).toEqual([
    [],
    [],
  ])
  const period = { start_ms: 0, end_ms: Date.now() + 60_000 }
  expect(await readUsage(admin, [monitor.customerId], period)).toMatchObject([{ sms: 0, test_sms: 2 }])
})

test('unanswered, it takes one round at the pace of the policy, and ends by itself', async () => {
  const { start } = await policy()
  const { read } = await start()
  const sent = []
  for (const seconds of [0, 290, 10, 890]) sent.push((await phones.sentAfter(seconds)).map(({ to }) => to))
  expect(sent).toEqual([[alicesPhone], [], [bobsPhone], []])
  expect((await read()).status).toBe('running')
  expect(await phones.sentAfter(10)).toEqual([])
  expect(await read()).toMatchObject({ status: 'unanswered', acknowledged_by: null })
  expect(await phones.api.admin`select from alert_reviews`).toHaveLength(0)
})

test.for(['stop', 'acknowledge'])('after %s in the API, nobody else is alerted', async (verb) => {
  const { id, read } = await (await policy()).start()
  await reviewAlerts(phones.context)
  for (const _ of ['once', 'twice']) await phones.must('POST', `drills/${id}/${verb}`, {})
  expect(await phones.sentAfter(300)).toEqual([])
  expect(await read()).toMatchObject({
    status: verb === 'stop' ? 'stopped' : 'acknowledged',
    messages: [{ status: 'cancelled' }],
  })
})

test('nobody is woken by a drill that is over when the coordinator returns', async () => {
  const { read } = await (await policy()).start()
  await reviewAlerts(phones.context)
  expect(await phones.sentAfter(7200)).toEqual([])
  expect((await read()).status).toBe('unanswered')
})

test('a gateway that refuses shows in the result, and is not asked for ever', async () => {
  const { read } = await (await policy()).start()
  phones.way.send = async ({ to }) => {
    if (to === alicesPhone) throw new MailscoutError('GATEWAY_REFUSED', '401 Authenticate')
    return {}
  }
  await phones.sentAfter()
  const error = expect.stringContaining('401')
  expect((await read()).messages[0]).toMatchObject({ status: 'retrying', error })
  expect(await phones.sentAfter(130)).toMatchObject([{ to: bobsPhone }])
  phones.way.send = async () => ({})
  expect(await phones.sentAfter(600)).toEqual([])
  expect((await read()).messages).toMatchObject([{ status: 'failed', error }, { status: 'sent' }])
})

test('webhooks and PagerDuty get only their test event', async () => {
  const { monitor, start, addMethod } = await policy()
  for (const kind of ['webhook', 'pagerduty']) await addMethod(monitor.contactId, kind, `${kind}.example`)
  const { id } = await start()
  await phones.sentAfter()
  await phones.must('POST', `drills/${id}/acknowledge`, {})
  await phones.sentAfter()
  expect(await phones.api.admin`select facts from pages where channel <> 'sms'`).toEqual([
    { facts: { type: 'test' } },
    { facts: { type: 'test' } },
  ])
})

describe('a real outage during a drill', () => {
  test('alerts as always, and neither answer counts for the other', async () => {
    const { monitor, start } = await policy()
    const { read } = await start()
    const [drill] = await phones.sentAfter()
    await monitor.goDown()
    const [real, ...more] = await phones.sentAfter()
    expect([real?.text, more]).toEqual([expect.stringMatching(/^DOWN /), []])
    expect(await phones.reply(alicesPhone, 'ok')).toEqual([
      expect.stringMatching(`^NOTHING .* Open: ${codeIn(real)}, ${codeIn(drill)} \\(test\\)`),
    ])
    expect(await phones.reply(alicesPhone, codeIn(drill))).toEqual([
      expect.stringMatching(`^TEST ACKNOWLEDGED .* Send ACK ${codeIn(real)}$`),
    ])
    expect(await read()).toMatchObject({ status: 'acknowledged', acknowledged_by: 'Alice' })
    expect(await phones.sentAfter(300)).toMatchObject([
      { to: bobsPhone, text: expect.stringMatching(/^DOWN /) },
    ])
  })

  test("is sent first, and does not wait for the drill's SMS to the same phone", async () => {
    const { monitor, start } = await policy()
    const { context } = phones
    const claim = (inHand: Parameters<typeof takeNotifications>[2]) =>
      takeNotifications(context, dueNotifications(context.database.system), inHand)
    await start()
    await reviewAlerts(context)
    await monitor.goDown()
    await reviewAlerts(context)
    const [first] = await claim([])
    expect(first?.kind).toBe('down')
    await phones.api.admin`update pages set state = 'pending' where kind = 'down'`
    const hanging = Array(8).fill({ ...first, id: newId(), kind: 'drill' })
    expect(await claim(hanging)).toMatchObject([{ kind: 'down' }])
    expect(await claim([...hanging, first].map((one) => ({ ...one, address: bobsPhone })))).toEqual([])
  })
})

describe('who may', () => {
  test('only an operator drills or previews the team, on its real rota', async () => {
    const team = await startTeam(phones.api)
    const monitor = await team.watch('ours')
    const [customer, reader] = [await keyOf(monitor.customerId, 'customer'), await keyOf(null, 'read')]
    for (const path of ['/v1/drills/preview', '/v1/drills']) {
      const statuses = [
        await customer('POST', path, { escalation_policy_id: team.policy.id }),
        await customer('POST', path, { monitor_id: monitor.id, owner: 'team' }),
        await customer('POST', path, { monitor_id: monitor.id }),
        await reader('POST', path, { monitor_id: monitor.id }),
      ].map(({ status }) => status)
      expect(statuses).toEqual([404, 403, 409, 403])
    }
    const { id } = await phones.must('POST', 'drills', { monitor_id: monitor.id })
    expect(await phones.sentAfter()).toMatchObject([{ to: annsPhone, text: expect.stringMatching(/^TEST/) }])
    expect((await customer('GET', `/v1/drills/${id}`)).status).toBe(404)
    expect((await customer('POST', `/v1/drills/${id}/stop`, {})).status).toBe(404)
    expect((await customer('GET', `/v1/drills?escalation_policy_id=${team.policy.id}`)).body.data).toEqual([])
    expect((await phones.must('GET', 'drills?customer_id=team')).data).toMatchObject([{ id }])
  })

  test("a customer drills its own policy, and no other customer's", async () => {
    const [{ monitor }, other] = [await policy(), await policy()]
    const customer = await keyOf(monitor.customerId, 'customer')
    expect((await customer('POST', '/v1/drills', { monitor_id: other.monitor.id })).status).toBe(404)
    const { status, body } = await customer('POST', '/v1/drills', { monitor_id: monitor.id })
    expect([status, body.name, body.messages.length]).toEqual([201, 'Mail of Example', 2])
    expect(await phones.sentAfter()).toMatchObject([{ to: alicesPhone }])
  })
})

describe('limits', () => {
  test('edits during a drill send no more SMS than its preview had, and the result keeps its names', async () => {
    const { monitor, start } = await policy()
    const { read } = await start()
    const sent = await phones.sentAfter()
    for (const last of '6789') {
      const methods = [{ kind: 'sms', address: `+6149157015${last}` }]
      await phones.must('PATCH', `contacts/${monitor.contactId}`, { methods })
      sent.push(...(await phones.sentAfter()))
    }
    expect(sent).toHaveLength(2)
    expect((await read()).messages[0]).toMatchObject({ name: 'Alice', address: alicesPhone })
  })

  test("it counts for neither the metrics nor the allowance of a customer's warnings", async () => {
    const { monitor, start } = await policy()
    const { system } = phones.api.database
    const before = await smsLeftForWarnings(system, monitor.customerId)
    await start()
    await phones.reply(alicesPhone, codeIn((await phones.sentAfter())[0]))
    expect([await smsLeftForWarnings(system, monitor.customerId), (await readBacklog(system)).pages]).toEqual(
      [before, []],
    )
    const period = { start_ms: 0, end_ms: Date.now() + 60_000 }
    expect(await readUsage(system, [monitor.customerId], period)).toMatchObject([{ sms: 0, test_sms: 2 }])
  })

  test('nobody of a suspended customer is woken', async () => {
    const { monitor, start, tryToStart } = await policy()
    const { id } = await start()
    await phones.sentAfter()
    await phones.must('POST', `customers/${monitor.customerId}/suspend`, {})
    expect(await phones.sentAfter(300)).toEqual([])
    await phones.must('POST', `drills/${id}/stop`, {})
    expect((await tryToStart()).body.detail).toMatch(/suspended/)
  })

  test('it still ends after the clock was set back', async () => {
    const { read } = await (await policy()).start()
    await phones.sentAfter()
    await passAlertTime(phones.api.admin, -86_400)
    await capFutureTimes(phones.api.admin, await databaseNowMs(phones.api.admin))
    await phones.sentAfter(1200)
    expect((await read()).status).toBe('unanswered')
  })

  test('one drill of a policy runs at a time, and ten start in a day', async () => {
    const { tryToStart, preview } = await policy()
    for (let count = 0; count < 10; count++) {
      const tries = await Promise.all([tryToStart(), tryToStart()])
      expect(tries.map(({ status }) => status).toSorted()).toEqual([201, 409])
      await phones.must('POST', `drills/${tries.find(({ status }) => status === 201)?.body.id}/stop`, {})
    }
    expect((await tryToStart()).status).toBe(429)
    expect((await preview()).refusal).toMatch(/^The limit is 10 drills in 24 hours: try again at/)
    await phones.sentAfter(86_400)
    expect((await tryToStart()).status).toBe(201)
  })

  test("it must fit into the customer's SMS for the day, and reach somebody", async () => {
    const { monitor, tryToStart } = await policy()
    await phones.api.admin`
      update service_levels set sms_per_day = 1
      where id = (select service_level_id from customers where id = ${monitor.customerId})`
    expect((await tryToStart()).body.detail).toMatch(/take 2 SMS, and the service level has 1 left/)
    await phones.api.admin`delete from contact_methods where customer_id = ${monitor.customerId}`
    expect((await tryToStart()).body.detail).toMatch(/would alert nobody/)
  })
})

test('its messages are among the sent alerts, and it says when its policy is gone', async () => {
  const { monitor, start } = await policy()
  const drill = await start()
  await phones.sentAfter(0)
  const listed = async (query: string) =>
    (await phones.must('GET', `pages?customer_id=${monitor.customerId}${query}`)).data
  expect([await listed(''), await listed('&all=true')]).toMatchObject([[], [{ address: alicesPhone }]])
  expect(await drill.read()).toMatchObject({ has_policy: true })
  await phones.must('DELETE', `monitors/${monitor.id}`)
  await phones.must('DELETE', `escalation-policies/${monitor.policyId}`)
  expect(await drill.read()).toMatchObject({ has_policy: false, has_monitor: false })
})
