/** A customer with a long backlog does not keep others waiting behind it. */

import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest'
import { alertingQueue } from '../../../coordinator/flow/alerting/alerting-queue.ts'
import { evaluationQueue } from '../../../coordinator/flow/evaluation/evaluation-queue.ts'
import { monitorsAtOnce } from '../../../coordinator/flow/evaluation/rounds.ts'
import { assignmentQueue } from '../../../coordinator/flow/fleet/assign.ts'
import { pauseQueue } from '../../../coordinator/flow/monitors/pause.ts'
import { notificationQueue, takeNotifications } from '../../../coordinator/flow/notifications/dispatcher.ts'
import { startWorkers } from '../../../coordinator/process/workers.ts'
import { saveCustomerAction } from '../../../coordinator/store/access/customer-actions.ts'
import { dropEarlierAlerts } from '../../support/alerting/time.ts'
import { queueContextOf } from '../../support/coordinator/all-queues.ts'
import { withHeavyWork } from '../../support/coordinator/heavy-work.ts'
import { stepsOf } from '../../support/coordinator/queues.ts'
import { sendingThrough } from '../../support/coordinator/settings.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { dueNotifications, type SendContext } from '../../support/notifications/sending.ts'
import { copyMonitor } from '../../support/samples/copy-monitor.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

const operatorsPhone = '+61400000000'

let own: TestDatabase
let large: WatchedMonitor
let small: WatchedMonitor
let context: WatchedMonitor['context']
beforeAll(async () => {
  own = await freshDatabase()
})
afterAll(() => own?.drop())
beforeEach(async () => {
  await dropEarlierAlerts(own.admin)
  await own.admin`update monitors set assign_at = null, resume_at = null`
  large = await WatchedMonitor.create(own)
  small = await WatchedMonitor.create(own)
  context = large.context
})

/** The large customer's work has been due longer. */
const dueAt = () => own.admin`now() - interval '1 minute' * (1 + (customer_id = ${large.customerId})::int)`
const ofBoth = () => own.admin`customer_id in (${large.customerId}, ${small.customerId})`

/** How many steps it takes until the small customer has nothing left in `waiting`. */
async function stepsUntilServed(step: () => Promise<unknown>, waiting: string): Promise<number> {
  const left = () => own.admin.unsafe(`select from ${waiting} and customer_id = $1`, [small.customerId])
  let steps = 0
  for (; (await left()).length > 0; steps++) expect(await step()).toBe(true)
  return steps
}

/**
 * Copies the large customer's first notification, each to a different phone unless it is for the operator.
 */
const copyPage = (count: number, recipient?: 'operator') => own.admin`
  insert into pages (customer_id, id, kind, step, round, recipient, address, text, facts, due_at)
  select customer_id, gen_random_uuid(), kind, step, n, coalesce(${recipient ?? null}, recipient),
    ${recipient ? own.admin`${operatorsPhone}` : own.admin`address || n`}, text, facts, now()
  from pages, generate_series(1, ${count}) n where customer_id = ${large.customerId} and round = 0`

function sending(): SendContext & { sentTo: string[] } {
  const sentTo: string[] = []
  const send = async ({ to }: { to: string }) => {
    sentTo.push(to)
    return {}
  }
  return { ...sendingThrough(context, [{ name: 'g', kind: 'played', send }]), sentTo }
}

test('assignments', async () => {
  await copyMonitor(own.admin, large.id, 1100)
  await own.admin`update monitors set assign_at = ${dueAt()} where ${ofBoth()}`
  const step = stepsOf(context, { ...assignmentQueue(), share: 100 })
  expect(await stepsUntilServed(step, 'monitors where assign_at <= now()')).toBe(2)
  while (await step());
  expect(await own.admin`select from monitors where assign_at <= now()`).toHaveLength(0)
})

test('expired pauses', async () => {
  await copyMonitor(own.admin, large.id, 20)
  const pause = own.admin.json({ since_ms: 0, by: 'Ann', with_customer: true })
  await own.admin`update monitors set pause = ${pause}, resume_at = ${dueAt()} where ${ofBoth()}`
  const step = stepsOf(context, { ...pauseQueue(), share: 5 })
  expect(await stepsUntilServed(step, 'monitors where pause is not null')).toBe(6)
})

test('evaluations', async () => {
  await copyMonitor(own.admin, large.id, 3 * monitorsAtOnce)
  await own.admin`update monitor_states set judge_at = ${dueAt()} where ${ofBoth()}`
  const step = stepsOf(context, evaluationQueue(context))
  expect(await stepsUntilServed(step, "monitor_states where judge_at < now() - interval '30 seconds'")).toBe(
    1,
  )
})

test('escalation steps', async () => {
  await large.goDown()
  await small.goDown()
  // One run of the alerting engine handles 100 of an owner's requests.
  await own.admin`
    insert into alert_reviews (customer_id, owner_id, subject_id)
    select ${large.customerId}, ${large.customerId}, gen_random_uuid() from generate_series(1, 1000)`
  await own.admin`update alert_reviews set due_at = ${dueAt()} where ${ofBoth()}`
  const step = stepsOf(context, { ...alertingQueue(withHeavyWork(context)), share: 3 })
  expect(await stepsUntilServed(step, 'alert_reviews where due_at <= now()')).toBe(4)
})

test('notifications', async () => {
  await large.goDown()
  await small.goDown()
  await copyPage(40)
  await own.admin`update pages set due_at = ${dueAt()} where ${ofBoth()}`
  const sender = sending()
  const step = stepsOf(sender, notificationQueue(sender))
  expect(await stepsUntilServed(step, "pages where state = 'pending'")).toBe(9)
  while (await step());
  expect(sender.sentTo).toHaveLength(42)
})

test("SMS are sent while a customer's webhooks, or those of all customers, are at their concurrency limit", async () => {
  await large.goDown()
  await copyPage(1)
  await own.admin`update pages set channel = 'webhook', due_at = ${dueAt()} where ${ofBoth()} and round = 1`
  const room = { channels: [], destinations: [], customers: [], allCustomers: false, room: 1 }
  for (const saturated of [
    { ...room, customers: [large.customerId] },
    { ...room, allCustomers: true },
  ]) {
    await own.admin`update pages set state = 'pending' where ${ofBoth()}`
    const sms = await takeNotifications(context, dueNotifications(large.sql), [], saturated)
    expect(sms).toMatchObject([{ channel: 'sms' }])
    expect(await takeNotifications(context, dueNotifications(large.sql), sms, saturated)).toEqual([])
  }
  expect(await takeNotifications(context, dueNotifications(large.sql), [], room)).toMatchObject([
    { channel: 'webhook' },
  ])
})

test("running workers alert the operator while customers' SMS occupy all eight senders, and finish a stored pause", async () => {
  await large.goDown()
  await copyPage(20)
  const hanging = Promise.withResolvers<object>()
  const sentTo: string[] = []
  const send = async ({ to }: { to: string }) => {
    sentTo.push(to)
    return to === operatorsPhone ? {} : await hanging.promise
  }
  const gateways = [{ name: 'g', kind: 'played', send }]
  const workers = await startWorkers({
    ...queueContextOf(sendingThrough(context, gateways)),
    retentionDays: null,
    silenceMarginMs: 900_000,
  })
  onTestFinished(async () => {
    hanging.resolve({})
    await workers.stop()
  })
  await expect.poll(() => sentTo, { timeout: 10_000 }).toHaveLength(8)
  await copyPage(1, 'operator')
  const pause = { customer_id: small.customerId, action: 'pause', actor: 'Ann', until_at: null } as const
  await saveCustomerAction(own.admin, pause)
  await expect.poll(() => sentTo.slice(8), { timeout: 10_000 }).toEqual([operatorsPhone])
  const paused = () => own.admin`select from monitors where id = ${small.id} and pause is not null`
  await expect.poll(paused, { timeout: 10_000 }).toHaveLength(1)
})
