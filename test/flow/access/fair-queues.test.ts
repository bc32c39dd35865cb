/** A customer with a long backlog does not keep others waiting behind it. */

import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest'
import { systemRuntime } from '../../../common/runtime.ts'
import { escalateNext } from '../../../coordinator/flow/alerts/escalate.ts'
import { type SendContext, sendNextPage } from '../../../coordinator/flow/alerts/send-sms.ts'
import { assignNext } from '../../../coordinator/flow/fleet/assign.ts'
import { judgeNext } from '../../../coordinator/flow/incidents/judge.ts'
import { resumeNext } from '../../../coordinator/flow/monitors/pause.ts'
import { saveCustomerAction } from '../../../coordinator/store/access/customer-actions.ts'
import { Turns } from '../../../coordinator/store/db/turns.ts'
import { flowStore } from '../../../coordinator/store/flow-store.ts'
import { startWorkers } from '../../../coordinator/workers.ts'
import { copyMonitor } from '../../support/copy-monitor.ts'
import { freshDatabase, type TestDatabase } from '../../support/database.ts'
import { sendingThrough, testKeys } from '../../support/settings.ts'
import { WatchedMonitor } from '../../support/watched-monitor.ts'

let own: TestDatabase
let large: WatchedMonitor
let small: WatchedMonitor
let context: WatchedMonitor['context']
beforeAll(async () => {
  own = await freshDatabase()
})
afterAll(() => own?.drop())
beforeEach(async () => {
  await own.admin`update pages set state = 'cancelled'`
  await own.admin`update monitors set assign_at = null, resume_at = null`
  await own.admin`update incidents set next_step = null, next_round = null, next_step_at = null`
  large = await WatchedMonitor.create(own)
  small = await WatchedMonitor.create(own)
  context = { ...large.context, store: flowStore(own.database.system) }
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

/** Copies of the large customer's first page, as further rounds of its incident. */
const copyPage = (count: number, recipient?: string) => own.admin`
  insert into pages (customer_id, id, incident_id, kind, step, round, recipient, address, text, due_at)
  select customer_id, gen_random_uuid(), incident_id, kind, step, n, coalesce(${recipient ?? null}, recipient),
    coalesce(${recipient ?? null}, address), text, now()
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
  await copyMonitor(own.admin, large.id, 300)
  await own.admin`update monitors set assign_at = ${dueAt()} where ${ofBoth()}`
  const turns = new Turns(100, systemRuntime)
  const step = () => assignNext(context, turns)
  expect(await stepsUntilServed(step, 'monitors where assign_at is not null')).toBe(2)
  while (await step());
  expect(await own.admin`select from monitors where assign_at <= now()`).toHaveLength(0)
})

test('pauses that end', async () => {
  await copyMonitor(own.admin, large.id, 20)
  const pause = own.admin.json({ since_ms: 0, by: 'Ann', with_customer: true })
  await own.admin`update monitors set pause = ${pause}, resume_at = ${dueAt()} where ${ofBoth()}`
  const turns = new Turns(5, systemRuntime)
  const step = () => resumeNext(context, turns)
  expect(await stepsUntilServed(step, 'monitors where pause is not null')).toBe(6)
})

test('evaluations', async () => {
  await copyMonitor(own.admin, large.id, 120)
  await own.admin`update monitor_states set judge_at = ${dueAt()} where ${ofBoth()}`
  const step = () => judgeNext(context)
  expect(await stepsUntilServed(step, "monitor_states where judge_at < now() - interval '30 seconds'")).toBe(
    51,
  )
})

test('escalation steps', async () => {
  await large.goDown()
  await small.goDown()
  await copyMonitor(own.admin, large.id, 60)
  await own.admin`
    insert into incidents
    select copy.* from incidents i join monitors m on m.customer_id = i.customer_id and m.id <> i.monitor_id,
      jsonb_populate_record(i, jsonb_build_object('id', m.id, 'monitor_id', m.id, 'code', m.id)) copy
    where i.customer_id = ${large.customerId}`
  await own.admin`update incidents set next_step = 0, next_round = 0, next_step_at = ${dueAt()} where ${ofBoth()}`
  const step = () => escalateNext(context)
  expect(await stepsUntilServed(step, 'incidents where next_step_at <= now()')).toBe(21)
})

test('pages', async () => {
  await large.goDown()
  await small.goDown()
  await copyPage(40)
  await own.admin`update pages set due_at = ${dueAt()} where ${ofBoth()}`
  const sender = sending()
  expect(await stepsUntilServed(() => sendNextPage(sender), "pages where state = 'pending'")).toBe(9)
  while (await sendNextPage(sender));
  expect(sender.sentTo).toHaveLength(42)
})

test("the operator's worker sends only the operator's pages, whatever is due before them", async () => {
  await large.goDown()
  await copyPage(1, 'operator')
  const sender = sending()
  while (await sendNextPage(sender, 'operator'));
  expect(sender.sentTo).toEqual(['operator'])
})

test("running workers alert the operator while a customer's pages hang, and finish a stored pause", async () => {
  await large.goDown()
  await copyPage(20)
  const hanging = Promise.withResolvers<object>()
  const sentTo: string[] = []
  const send = async ({ to }: { to: string }) => {
    sentTo.push(to)
    return to === 'operator' ? {} : await hanging.promise
  }
  const gateways = [{ name: 'g', kind: 'played', send }]
  const workers = await startWorkers({
    ...sendingThrough(context, gateways),
    secretKeys: testKeys,
    retentionDays: null,
  })
  onTestFinished(async () => {
    hanging.resolve({})
    await workers.stop()
  })
  await expect.poll(() => sentTo, { timeout: 10_000 }).toHaveLength(8)
  await copyPage(1, 'operator')
  const pause = { customer_id: small.customerId, action: 'pause', actor: 'Ann', until_at: null } as const
  await saveCustomerAction(own.admin, pause)
  await expect.poll(() => sentTo.slice(8), { timeout: 10_000 }).toEqual(['operator'])
  const paused = () => own.admin`select from monitors where id = ${small.id} and pause is not null`
  await expect.poll(paused, { timeout: 10_000 }).toHaveLength(1)
})
