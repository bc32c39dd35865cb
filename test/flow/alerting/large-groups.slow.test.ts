/** Alerting runs that are too large for the main process, or even for a worker. */

import { afterAll, assert, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest'
import { MailscoutError } from '../../../common/errors.ts'
import { alertingQueue } from '../../../coordinator/flow/alerting/alerting-queue.ts'
import { runEngineInWorker } from '../../../coordinator/flow/alerting/engine.ts'
import { readLadders } from '../../../coordinator/flow/alerting/ladder.ts'
import { takeReply } from '../../../coordinator/flow/alerting/replies.ts'
import { inTransaction } from '../../../coordinator/flow/context.ts'
import type { HeavyWork } from '../../../coordinator/flow/heavy-work.ts'
import { Precedence } from '../../../coordinator/flow/queues/precedence.ts'
import { startRunner } from '../../../coordinator/flow/queues/runner.ts'
import { openEscalations, reviewAfterEdit } from '../../../coordinator/store/alerting/reviews.ts'
import { findIncident } from '../../../coordinator/store/incidents/incidents.ts'
import { alicesPhone } from '../../support/alerting/phone-links.ts'
import { dropEarlierAlerts } from '../../support/alerting/time.ts'
import { heavyWorkHere } from '../../support/coordinator/heavy-work.ts'
import { reviewAlertsNext } from '../../support/coordinator/queues.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'
import { copyMonitor } from '../../support/samples/copy-monitor.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let own: TestDatabase
beforeAll(async () => {
  own = await freshDatabase()
})
afterAll(() => own?.drop())
beforeEach(() => dropEarlierAlerts(own.admin))

/** The monitors are down at one server. A later step names `laterContacts`, each with 10 phones. */
async function outageOf(monitors: number, laterContacts = 0): Promise<WatchedMonitor> {
  const { admin } = own
  const first = await WatchedMonitor.create(own)
  const { customerId, policyId } = first
  await copyMonitor(admin, first.id, monitors - 1)
  await admin`
    with people as (
      insert into contacts (customer_id, id, name)
      select ${customerId}, gen_random_uuid(), 'Person ' || n from generate_series(1, ${laterContacts}::int) n
      returning id),
    phones as (
      insert into contact_methods (customer_id, id, contact_id, kind, address)
      select ${customerId}, gen_random_uuid(), id, 'sms', '+6149157' || 1000 + row_number() over ()
      from people, generate_series(1, 10))
    update escalation_policies set steps = steps || jsonb_build_object('after_s', 3600, 'contact_ids',
      array(select id from people))
    where id = ${policyId}`
  const incidents = await admin<{ id: string }[]>`
    insert into incidents (customer_id, id, monitor_id, code, kind, since_at, opened_at, down_at, cause,
      vantages, server)
    select customer_id, gen_random_uuid(), id, right(id::text, 8), 'down', now(), now(), now(),
      '{"outcome":"timeout","place":null,"text":"not back","facts":{"code":"nothing"}}',
      '[]', '192.0.2.1'
    from monitors where customer_id = ${customerId} returning id`
  await openEscalations(
    admin,
    incidents.map(({ id }) => id),
  )
  return first
}

const alertsOf = async ({ customerId }: WatchedMonitor) => {
  const [row] = await own.admin<{ incidents: number; messages: number }[]>`
    select count(distinct incident_id)::int as incidents, count(*) filter (where merged_into is null)::int
      as messages
    from pages where customer_id = ${customerId} and kind = 'down' and state = 'pending'`
  return row
}

async function settle({ context, customerId }: WatchedMonitor): Promise<number> {
  const due = () => own.admin`select from alert_reviews where owner_id = ${customerId} and due_at <= now()`
  let looks = 0
  for (; (await due()).length > 0; looks++) await runEngineInWorker(context, { owner_id: customerId })
  return looks
}

const startEngine = ({ context }: WatchedMonitor, heavyWork: HeavyWork) =>
  startRunner(context, [alertingQueue({ ...context, heavyWork })])

test.each([
  { monitors: 120, laterContacts: 1, tasks: 0, is_approximate: true },
  { monitors: 2, laterContacts: 20, tasks: 1, is_approximate: false },
])(
  'the ladder of $monitors incidents and $laterContacts later contacts needs $tasks workers',
  async (given) => {
    const monitor = await outageOf(given.monitors, given.laterContacts)
    await settle(monitor)
    const [last] = await own.admin`
    select id from incidents where customer_id = ${monitor.customerId} order by id desc`
    const incident = await findIncident(own.admin, null, last?.id)
    assert(incident)
    let tasks = 0
    const run: HeavyWork['run'] = (...work) => {
      tasks++
      return heavyWorkHere(monitor.context).run(...work)
    }
    const [ladder] = await readLadders(
      { ...monitor.context, heavyWork: { run } },
      { incident, rights: 'customer' },
    )
    expect(ladder).toMatchObject({ taken: [{ step: 0 }], is_approximate: given.is_approximate })
    expect(ladder?.upcoming[0]?.recipients).toHaveLength(given.laterContacts * 10)
    expect(tasks).toBe(given.tasks)
  },
)

test('a large alerting run goes to a worker, and other customers are alerted meanwhile', async () => {
  const large = await outageOf(20, 20)
  const small = await outageOf(2)
  const worker = Promise.withResolvers<void>()
  const owners: string[] = []
  const heavyWork: HeavyWork = {
    async run(turn, task, input) {
      owners.push(turn.owner)
      await worker.promise
      return await heavyWorkHere(large.context).run(turn, task, input)
    },
  }
  const engine = await startEngine(large, heavyWork)
  onTestFinished(() => {
    worker.resolve()
    return engine.stop()
  })
  await expect.poll(() => alertsOf(small)).toEqual({ incidents: 2, messages: 1 })
  expect(await alertsOf(large)).toEqual({ incidents: 0, messages: 0 })
  worker.resolve()
  await expect.poll(() => alertsOf(large)).toEqual({ incidents: 20, messages: 1 })
  expect(owners).toEqual([large.customerId])
})

test('alerts go out although every worker dies', async () => {
  const large = await outageOf(25, 9)
  const heavyWork: HeavyWork = {
    run: () => Promise.reject(new MailscoutError('RESOURCE_LIMIT', 'The worker process ended')),
  }
  onTestFinished((await startEngine(large, heavyWork)).stop)
  await expect.poll(() => alertsOf(large)).toEqual({ incidents: 25, messages: 1 })
})

test('a group that is too large for a worker is split, and an edit reaches every part', async () => {
  // 4,001 destinations leave room for 25 incidents.
  const large = await outageOf(60, 400)
  expect(await settle(large)).toBeGreaterThan(1)
  const alerts = await alertsOf(large)
  expect(alerts?.incidents).toBe(60)
  expect(alerts?.messages).toBeLessThanOrEqual(4)
  await reviewAfterEdit(own.admin, large.customerId)
  expect(await settle(large)).toBeGreaterThan(1)
  const edited = await own.admin`
    select from escalations where owner_id = ${large.customerId} and progress ? 'edited_ms'
      and not progress ? 'missed_edit'`
  expect(edited).toHaveLength(60)
  expect(await alertsOf(large)).toEqual(alerts)
})

test('only a first alert that has waited long makes evaluation give way', async () => {
  const areLateAfter = async ({ context, customerId }: WatchedMonitor, waitedS: number) => {
    const precedence = new Precedence(new FakeRuntime())
    await own.admin`
      update alert_reviews set due_at = now() - ${waitedS} * interval '1 second' where owner_id = ${customerId}`
    expect(await reviewAlertsNext({ ...context, precedence })).toBe(true)
    return precedence.areAlertsLate
  }
  const outage = await outageOf(2)
  expect(await areLateAfter(outage, 60)).toBe(true)
  await reviewAfterEdit(own.admin, outage.customerId)
  expect(await areLateAfter(outage, 60)).toBe(false)
  expect(await areLateAfter(await outageOf(2), 0)).toBe(false)
})

test('one reply acknowledges more incidents than a page can list', async () => {
  const monitor = await outageOf(600)
  await settle(monitor)
  const { customerId, context } = monitor
  await own.admin`update pages set state = 'accepted', accepted_at = now() where customer_id = ${customerId}`
  const reply = { id: 'large', from: alicesPhone, text: 'ok' }
  await own.admin`delete from pages where customer_id <> ${customerId}`
  expect(await inTransaction(context, (tx) => takeReply(tx, 'kannel', reply))).toBe('acknowledged')
  expect(
    await own.admin`select from incidents where customer_id = ${customerId} and acknowledged_by = 'Alice'`,
  ).toHaveLength(600)
})
